package pivm.engine.model.access;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.proxmox.config.WordList;

/** Plain words for privileges. Any one of a verb's privileges is enough. */
public enum AccessVerb {
  SEE(
      "see",
      "see view read audit",
      "VM.Audit Datastore.Audit Sys.Audit Pool.Audit SDN.Audit Mapping.Audit"),
  CONSOLE(
      "use the console of", "console use-the-console use-console shell", "VM.Console Sys.Console"),
  POWER(
      "start and stop",
      "start stop power reboot restart shutdown shut-down",
      "VM.PowerMgmt Sys.PowerMgmt"),
  CHANGE(
      "change",
      "change modify edit configure",
      "VM.Config.CDROM VM.Config.CPU VM.Config.Cloudinit VM.Config.Disk VM.Config.HWType VM.Config.Memory VM.Config.Network VM.Config.Options Datastore.Allocate Sys.Modify Pool.Allocate SDN.Allocate Mapping.Modify"),
  SNAPSHOT("snapshot", "snapshot", "VM.Snapshot"),
  BACKUP("back up", "backup", "VM.Backup"),
  /**
   * Either privilege overwrites a guest with a backup (qemu-server, src/PVE/API2/Qemu.pm {@code
   * create_vm}).
   */
  RESTORE("restore", "restore", "VM.Backup VM.Allocate"),
  ROLLBACK("roll back", "rollback", "VM.Snapshot VM.Snapshot.Rollback"),
  CLONE("clone", "clone copy", "VM.Clone"),
  MIGRATE("migrate", "migrate move", "VM.Migrate"),
  DELETE(
      "delete",
      "delete destroy remove",
      "VM.Allocate Datastore.Allocate Pool.Allocate SDN.Allocate Mapping.Modify"),
  EXEC(
      "run commands inside", "exec run run-commands run-commands-in", "VM.GuestAgent.Unrestricted"),
  USE("use", "use", "Datastore.AllocateSpace Datastore.AllocateTemplate SDN.Use Mapping.Use"),
  GRANT("grant access to", "grant grant-access", "Permissions.Modify");

  /** Ends the description of a pool's privileges if they are about guests. */
  static final String MEMBERS = " future guests in";

  private final String phrase;
  private final String words;
  private final String privileges;

  AccessVerb(String phrase, String words, String privileges) {
    this.phrase = phrase;
    this.words = words;
    this.privileges = privileges;
  }

  /** Finds a verb by its phrase or one of its words; null if there is none. */
  public static @Nullable AccessVerb find(String text) {
    String word = text.strip().toLowerCase(Locale.ROOT).replaceAll("[\\s_]+", "-");
    return Stream.of(values())
        .filter(verb ->
            verb.phrase.replace(' ', '-').equals(word) || WordList.split(verb.words).contains(word))
        .findFirst()
        .orElse(null);
  }

  /** Returns the words between "can" and an object. */
  public String phrase() {
    return phrase;
  }

  /** Returns the usual word in commands. */
  public String word() {
    return WordList.split(words).getFirst();
  }

  List<String> privileges() {
    return WordList.split(privileges);
  }

  /** Returns the privileges that allow this on a path; empty if the verb means nothing there. */
  public List<String> privileges(String path) {
    String area =
        switch (AccessPaths.kind(path)) {
          case "pool" -> "Pool.";
          case "", "access" -> "Sys.";
          default -> "";
        };
    return privileges().stream()
        .filter(one -> this == GRANT || (one.startsWith(area) && AccessPaths.counts(one, path)))
        .toList();
  }

  /**
   * Describes privileges that are held, gained or lost, the weightiest verb first.
   *
   * @param kept the privileges that are held anyway; their verbs are no news
   * @param most the number of verbs or privileges to name
   * @return the words between "can" and an object: {@code delete, change and see}
   */
  public static String describe(List<String> privileges, Set<String> kept, String path, int most) {
    boolean members =
        AccessPaths.kind(path).equals("pool")
            && privileges.stream().anyMatch(one -> one.startsWith("VM."));
    String on = members ? "/vms" : path;
    List<String> verbs =
        Stream.of(
                GRANT, DELETE, EXEC, CHANGE, CONSOLE, POWER, RESTORE, ROLLBACK, MIGRATE, CLONE,
                BACKUP, SNAPSHOT, USE, SEE)
            .filter(verb ->
                !Collections.disjoint(verb.privileges(on), privileges)
                    && Collections.disjoint(verb.privileges(on), kept))
            .map(AccessVerb::phrase)
            .toList();
    boolean managesAnyway =
        !AccessPaths.usable(kept, on).stream().allMatch(AccessRights::isReadPrivilege);
    boolean understates =
        verbs.equals(List.of(SEE.phrase))
            && !privileges.stream().allMatch(AccessRights::isReadPrivilege);
    String words =
        verbs.isEmpty() || understates
            ? "use " + some(privileges, most, (privileges.size() - most) + " more") + " on"
            : some(verbs, managesAnyway ? verbs.size() : most, "otherwise manage");
    return members
        ? words + MEMBERS
        : (words + " " + AccessPaths.members(privileges, path)).strip();
  }

  private static String some(List<String> words, int most, String more) {
    return words.size() == 1
        ? words.getFirst()
        : String.join(", ", words.subList(0, Math.min(most, words.size() - 1)))
            + " and "
            + (words.size() > most + 1 ? more : words.getLast());
  }

  /**
   * Returns the verbs that privileges allow on a path or a pool's guests; the privileges if no verb
   * fits.
   */
  public static List<String> words(List<String> privileges, String path) {
    if (!AccessPaths.isChecked(path)) {
      return List.of("nothing");
    }
    List<String> words =
        Stream.of(values())
            .filter(verb ->
                (AccessPaths.kind(path).equals("pool")
                        ? Stream.of(path, "/vms", "/storage")
                        : Stream.of(path))
                    .anyMatch(on -> !Collections.disjoint(verb.privileges(on), privileges)))
            .map(verb -> verb == POWER ? "start, stop" : verb.word())
            .toList();
    return words.isEmpty() || AccessPaths.kind(path).equals("access") ? privileges : words;
  }
}
