package pivm.engine.kinds.datacenter.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Provision;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.json.Json;

/**
 * NFS and CIFS shares, each with a mount unit of its own. A key is the folder's path without its
 * first slash.
 */
final class NodeMounts extends PathShape {
  static final String SHARE = "share";
  static final String OPTIONS = "options";
  static final String PASSWORD = "password";
  static final String MOUNTED = "mounted";
  private static final String UNITS = "/etc/systemd/system/";
  private static final String LOGINS = "/etc/cifs-credentials/zz-pivm.";

  /** PIVM's own options follow the declared ones. */
  private static final Pattern WRITTEN =
      Pattern.compile(
          "(?:(.*),)?nofail(?:,username=([^,]*))?(?:,domain=([^,]*))?(?:,(credentials)=.*|,guest)?");

  /** The password is all that its file has, which is compared by its checksum. */
  record Password() implements SecretForm {
    @Override
    public Shown shows() {
      return Shown.FINGERPRINT;
    }

    @Override
    public String sent(String secret) {
      return "password=" + secret.replaceFirst("\\R\\z", "") + "\n";
    }

    @Override
    public Comparison compare(String secret, String shown) {
      return TextDigest.of(sent(secret), 32).equals(shown) ? Comparison.SAME : Comparison.DIFFERENT;
    }

    @Override
    public @Nullable String problem(String secret) {
      return sent(secret).lines().count() > 1 ? "it has several lines" : null;
    }
  }

  @Override
  Stream<String> paths(String key, Map<String, String> values) {
    return super.paths(key, values).map(path -> path + Provision.CONTENTS);
  }

  /** Takes a share as Windows or a URL spells it. */
  static String normalShare(String share) {
    return share
        .replace('\\', '/')
        .replaceFirst("^(smb|cifs)://", "//")
        .replaceFirst("^nfs://([^/]+?):?/", "$1:/")
        .replaceFirst("(?<=[^:/])/+$", "");
  }

  /** Never quotes the options, which may hold a password. */
  static @Nullable String optionsProblem(String options) {
    if (options.matches("(?i)(.*,)?(pass(word)?2?=|user(name)?=[^,]*%).*")) {
      return "has a password, which plans and git would show; use the field password";
    } else if (!options.matches("[\\w=.:/+@\\[\\]-]++(,[\\w=.:/+@\\[\\]-]++)*+")) {
      return "must be mount options with commas between them and no spaces, such as vers=4.2,ro";
    }
    return Stream.of(options.split(",", -1))
        .filter(one -> one.matches("bg|noauto|x-systemd\\.(automount|idle-timeout.*)"))
        .map(one ->
            "has "
                + one
                + ", with which a guest could get the empty folder; leave it out, since the node doesn't wait for a share anyway")
        .findFirst()
        .orElse(null);
  }

  /** See systemd.unit(5), "String escaping for inclusion in unit names". */
  static String unit(String key) {
    var name = new StringBuilder();
    for (int i = 0; i < key.length(); i++) {
      char one = key.charAt(i);
      boolean plain = Character.isLetterOrDigit(one) || one == '_' || (one == '.' && i > 0);
      name.append(one == '/' ? "-" : plain ? String.valueOf(one) : "\\x%02x".formatted((int) one));
    }
    return name + ".mount";
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return Stream.concat(
            MountGuard.questions().stream(),
            Stream.of(
                "path /" + key,
                "covers /" + key,
                "path " + UNITS + unit(key),
                "path " + LOGINS + unit(key)))
        .toList();
  }

  @Override
  public List<String> survey() {
    return MountGuard.questions();
  }

  @Override
  @Nullable String forbidden(String key) {
    String reason = unit(key).length() > 240 ? "it is too long" : ReservedPaths.ofMount("/" + key);
    return reason == null ? null : "nothing can be mounted on this folder: " + reason;
  }

  @Override
  public Map<String, Setting> defaults() {
    return Map.of(MOUNTED, Setting.of("1"));
  }

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    var all = new TreeMap<String, String>();
    if (values.containsKey(SHARE) && !isCifs(values)) {
      Stream.of("username", "domain")
          .filter(values::containsKey)
          .forEach(name -> all.put(name, "is only for a CIFS share, such as //nas/photos"));
    }
    return all;
  }

  private static boolean isCifs(Map<String, String> values) {
    return values.getOrDefault(SHARE, "").startsWith("//");
  }

  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    // What is left of one whose unit was deleted can still be removed.
    MountGuard.listed(MountGuard.SHARE, system).keySet().stream()
        .map(path -> path.substring(1))
        .filter(key -> NodeSystem.ABSENT.equals(asked(system).get(key)))
        .forEach(key -> all.put(key, Json.object().build()));
    system
        .below(UNITS)
        .forEach((file, lines) -> {
          String key = setting(lines, "Where").replaceFirst("^/", "");
          if (lines.contains(SystemDraft.HEADER) && file.equals(UNITS + unit(key))) {
            all.put(key, object(key, lines, system));
          }
        });
    return all;
  }

  private static String setting(List<String> lines, String name) {
    return lines.stream()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.substring(name.length() + 1))
        .reduce("", (_, last) -> last);
  }

  private Json.Obj object(String key, List<String> lines, NodeSystem system) {
    var tree = new NodeTree(system);
    String path = "/" + key;
    String share = setting(lines, "What");
    boolean enabled = system.has("at-boot", unit(key));
    boolean mounted =
        "0".equals(wanted(system, key, MOUNTED))
            ? enabled || tree.isMounted(path)
            : enabled
                && tree.isMounted(path)
                && MountGuard.isInstalled(system)
                && MountGuard.listed(MountGuard.SHARE, system).containsKey(path);
    Json.Builder object = Json.object().put(SHARE, share).put(MOUNTED, mounted ? "1" : "0");
    Matcher options = WRITTEN.matcher(setting(lines, "Options"));
    if (!options.matches()) {
      return object.put(OPTIONS, hidden(setting(lines, "Options"))).build();
    }
    return object
        .put(OPTIONS, hidden(Objects.requireNonNullElse(options.group(1), "")))
        .putIfPresent("username", options.group(2))
        .putIfPresent("domain", options.group(3))
        .putIfPresent(
            PASSWORD,
            options.group(4) == null
                ? null
                : system.all("sum").getOrDefault(LOGINS + unit(key), "unread"))
        .build();
  }

  /** Somebody may have written a password into the unit. */
  private static String hidden(String options) {
    return options.replaceAll("(?i)((^|,)pass(word)?2?=|%).*", "$1…");
  }

  private static boolean isSameShare(String mounted, String declared) {
    return normalShare(mounted.replace("\\134", "/"))
        .replace(":/", ":")
        .replaceAll("/+", "/")
        .equalsIgnoreCase(declared.replace(":/", ":").replaceAll("/+", "/"));
  }

  @Override
  public Json.Obj imported(Json.Obj entry) {
    return entry.without(MOUNTED);
  }

  /** A container's start may have mounted it since the plan. */
  @Override
  public boolean isSame(Map<String, String> planned, Map<String, String> now) {
    return Stream.of(SHARE, OPTIONS, "username", "domain")
        .allMatch(name -> Objects.equals(planned.get(name), now.get(name)));
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    String path = "/" + key;
    String unit = unit(key);
    var tree = new NodeTree(draft.before());
    MountGuard.set(MountGuard.SHARE, unit, change.removes() ? null : path, draft);
    draft.run(SystemDraft.Stage.CHECK, draft.expectation(UNITS + unit));
    if (change.removes()) {
      draft.note("the files stay on the share");
      Stream.of(
              "unmount " + path + " " + unit,
              "delete " + UNITS + unit,
              "delete " + LOGINS + unit,
              "unseal " + path)
          .forEach(action -> draft.run(SystemDraft.Stage.OLD_PATHS, path, action));
      draft.run(SystemDraft.Stage.SERVICES, "refresh units");
      return;
    }
    Map<String, String> after = change.after();
    boolean mounts = !"0".equals(after.get(MOUNTED));
    check(key, change, draft);
    List<String> actions = new ArrayList<>();
    // The kernel may know a share by another name than its unit does.
    boolean own =
        change.action() == ChangeAction.CHANGE
            ? tree.isMounted(path)
            : isSameShare(tree.source(path), after.getOrDefault(SHARE, "?"));
    if (!own) {
      NodeTree.checkVacant(path, draft);
      if (mounts && change.changes(MOUNTED)) {
        draft.note("if its server doesn't answer, the node's other changes fail with it");
      }
    } else if (change.action() == ChangeAction.CREATE && mounts) {
      draft.note("it is mounted already, so its options only count from the next reboot");
    }
    if (!mounts || isMountedAnew(change)) {
      actions.add("unmount " + path + " " + unit);
    }
    actions.add("seal " + path);
    actions.add("put " + UNITS + unit + " 644 root:root " + SecretForm.base64(text(key, after)));
    if (change.written().get(PASSWORD) instanceof Setting.Secret) {
      String secret = Objects.requireNonNullElse(draft.content(change.id()), "");
      actions.add(
          "put "
              + LOGINS
              + unit
              + " 600 root:root "
              + SecretForm.base64(new Password().sent(secret)));
    } else if (change.changes(PASSWORD)) {
      actions.add("delete " + LOGINS + unit);
    }
    if (mounts) {
      actions.add("mount " + path + " " + unit);
    }
    actions.forEach(action -> draft.run(SystemDraft.Stage.MOUNTS, path, action));
  }

  private static boolean isMountedAnew(ObjectDifference change) {
    return change.action() == ChangeAction.CHANGE
        && !Set.of(MOUNTED).containsAll(change.written().keySet());
  }

  private static void check(String key, ObjectDifference change, SystemDraft draft) {
    NodeSystem system = draft.before();
    Map<String, String> after = change.after();
    String path = "/" + key;
    NodeTree.checkReachable(path.substring(0, path.lastIndexOf('/')), draft);
    if (change.action() == ChangeAction.CREATE && system.has("file", UNITS + unit(key))) {
      draft.refuse(UNITS + unit(key) + " is for this folder already; delete that file first");
    }
    if (system.has("fstab", path)) {
      draft.refuse("/etc/fstab has a line for this folder; take it out there");
    }
    if (!system.has("helper", isCifs(after) ? "cifs" : "nfs") && !draft.installsPackages()) {
      draft.refuse(
          "it needs the package "
              + (isCifs(after) ? "cifs-utils" : "nfs-common")
              + "; declare that");
    }
    if (after.containsKey(PASSWORD) && !after.containsKey("username")) {
      draft.refuse("a password is for a CIFS share, and needs a username");
    }
  }

  /**
   * With {@code nofail}, the boot doesn't wait for the share (systemd.mount(5)). Without a password
   * or {@code guest}, mount.cifs would ask for one.
   */
  private static String text(String key, Map<String, String> values) {
    String declared = values.getOrDefault(OPTIONS, "");
    var options = new StringBuilder(declared.isEmpty() ? "nofail" : declared + ",nofail");
    Stream.of("username", "domain")
        .filter(values::containsKey)
        .forEach(name -> options.append(",").append(name).append("=").append(values.get(name)));
    if (values.containsKey(PASSWORD)) {
      options.append(",credentials=").append(LOGINS).append(unit(key));
    } else if (isCifs(values) && !declared.matches("(.*,)?(cred(entials)?=|sec=krb5).*")) {
      options.append(",guest");
    }
    return """
    %s
    [Mount]
    What=%s
    Where=/%s
    Type=%s
    Options=%s
    TimeoutSec=30

    [Install]
    WantedBy=remote-fs.target
    """
        .formatted(
            SystemDraft.HEADER, values.get(SHARE), key, isCifs(values) ? "cifs" : "nfs", options);
  }

  @Override
  @Nullable String effectOnUsers(ObjectDifference change) {
    return "0".equals(change.after().get(MOUNTED))
        ? "can't start without it"
        : isMountedAnew(change)
            ? "keeps the earlier mount until it is restarted"
            : super.effectOnUsers(change);
  }

  @Override
  public @Nullable UndoRemainder notUndone(ObjectRunChanges done, Json.@Nullable Obj now) {
    return onlyTurnedOn(MOUNTED, done) ? done.remainder("it stays mounted", "") : null;
  }
}
