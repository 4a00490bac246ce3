package pivm.engine.kinds.keep;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.model.backup.Retention;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.rails.rule.MissingGuestRail;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.engine.text.calendar.ProxmoxSchedule;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.WordList;

/**
 * Recognizes the changes that an intruder would make, and those that may hold a secret. Each method
 * returns what a change concerns; null if it is an ordinary one.
 */
public final class SensitiveChanges {
  public static final String NOTES = "notes may hold passwords";
  private static final String ACCESS = "it concerns access";
  private static final String FIREWALL = "it concerns the firewall";
  private static final String HOOK = "it runs a script";
  private static final String NODE = "it reaches into the node";
  private static final String BACKUPS = "it may weaken backups";

  private static final Set<String> LOGIN_KEYS = Set.of("sshkeys", "ciuser", "cipassword");
  private static final Set<String> LOGIN_OPTIONS =
      Set.of("webauthn", "u2f", "user-tag-access", "registered-tags");
  private static final Set<String> HARMLESS_TO_BACKUPS =
      Set.of(
          "comment",
          "notes-template",
          "compress",
          "zstd",
          "pigz",
          "bwlimit",
          "ionice",
          "performance",
          "fleecing",
          "mode",
          "lockwait",
          "stopwait",
          "pbs-change-detection-mode");

  /** Schedules are compared over a time that includes a whole month of 31 days. */
  private static final Duration COMPARED = Duration.ofDays(63);

  private SensitiveChanges() {}

  /**
   * The pools and tags that mean more than order, as {@code pool:shop} or {@code tag:web}.
   *
   * @param filtered those that declared firewall rules name
   * @param granted those that declared permissions cover
   * @param backedUp those that backup jobs select
   */
  public record Groups(Set<String> filtered, Set<String> granted, Set<String> backedUp) {
    @Nullable String of(ProxmoxChange change) {
      Difference one = change.difference();
      if (change.key().equals("tags")) {
        Set<String> declared = WordList.tags(one.declared());
        Set<String> actual = WordList.tags(one.actual());
        return Stream.concat(declared.stream(), actual.stream())
                .anyMatch(tag ->
                    declared.contains(tag) != actual.contains(tag)
                        && FieldSelection.of(one.paths()).has("tags." + tag)
                        && filtered.contains("tag:" + tag))
            ? FIREWALL
            : null;
      }
      return covers(filtered, one.actual()) || covers(filtered, one.declared())
          ? FIREWALL
          : covers(granted, one.actual())
              ? ACCESS
              : backedUp.contains("pool:" + one.declared()) ? BACKUPS : null;
    }

    private static boolean covers(Set<String> groups, @Nullable String pool) {
      String path = ("pool:" + pool + "/").toLowerCase(Locale.ROOT);
      return pool != null
          && groups.stream().anyMatch(one -> path.startsWith(one.toLowerCase(Locale.ROOT) + "/"));
    }
  }

  /** Judges a field of a declared guest. */
  public static @Nullable String ofGuest(ProxmoxChange change, ObservedGuest guest) {
    String key = change.key();
    Difference difference = change.difference();
    if (key.equals(Notes.KEY)) {
      return difference.actual() == null ? null : NOTES;
    }
    if (key.equals(DeclaredFirewall.FIELD) || difference.field().endsWith(".firewall")) {
      return FIREWALL;
    }
    if (LOGIN_KEYS.contains(key)) {
      return ACCESS;
    }
    if (key.equals(FileRole.HOOK_KEY) || key.equals(FileRole.CLOUD_INIT_KEY)) {
      return HOOK;
    }
    if (key.equals("unprivileged") || key.equals(GuestConfig.RAW)) {
      return NODE;
    }
    GuestConfig config = guest.config();
    String value = config == null ? null : config.next(key);
    if (value == null
        || difference.field().matches("mp\\d+\\.mp")
        || (difference.field().matches("mp\\d+\\.ro") && value.matches(".*,ro=1(,.*)?"))) {
      return null;
    }
    return difference.field().endsWith(".backup")
            && !GuestDisk.read(guest.type(), key, value).inBackup()
        ? BACKUPS
        : ofSetting(guest.type(), key, value);
  }

  /** Judges a guest without an entry. Its notes don't count, since its entry goes without them. */
  public static @Nullable String ofNewGuest(GuestType type, GuestConfig config) {
    // Its row shows no settings, and a person is to judge these.
    Map<String, List<String>> found = new LinkedHashMap<>();
    config
        .nextValues()
        .forEach((key, value) -> {
          String concern = ofSetting(type, key, value);
          if (concern != null) {
            found.computeIfAbsent(concern, _ -> new ArrayList<>()).add(shown(key, value));
          }
        });
    return found.isEmpty()
        ? null
        : found.entrySet().stream()
            .map(one -> one.getKey() + " (" + String.join("; ", one.getValue()) + ")")
            .collect(Collectors.joining(", and "));
  }

  private static String shown(String key, String value) {
    String redacted = RedactedValue.of(key, value);
    return key.equals(GuestConfig.RAW)
        ? String.join("; ", RawLines.own(redacted))
        : key + ": " + redacted;
  }

  private static @Nullable String ofSetting(GuestType type, String key, String value) {
    if (key.equals(FileRole.HOOK_KEY)) {
      return HOOK;
    }
    return key.matches("args|(dev|virtiofs)\\d+")
            || (key.startsWith("hostpci") && !value.contains("mapping="))
            || (key.equals("features") && value.contains("mount="))
            || (key.equals(GuestConfig.RAW) && !RawLines.own(value).isEmpty())
            || (GuestDisk.isDisk(type, key) && GuestDisk.read(type, key, value).isPath())
        ? NODE
        : null;
  }

  /**
   * Judges any other object.
   *
   * @param values the object's values in Proxmox, or the declared ones if it was deleted
   * @param mayExist true for a VMID whose guest may still need its backups
   */
  public static @Nullable String ofObject(
      ProxmoxChange change, Map<String, String> values, IntPredicate mayExist, Instant now) {
    ClusterCollection row = ClusterCollections.find(change.address().kind());
    String key = change.key();
    if (row == null) {
      return change.address().kind().equals(Address.NETWORK) ? null : FIREWALL;
    }
    if (row.family().equals(AccessRows.FAMILY)
        || row.family().equals(PermissionRows.FAMILY)
        || LOGIN_OPTIONS.contains(key)) {
      return ACCESS;
    }
    if (row.shape().needsShell()) {
      return NODE;
    }
    if (change.isNew()
        ? values.containsKey(Notes.KEY) && row.isSingle()
        : (key.equals(Notes.KEY) && row.isSingle())
            || Notes.seemToHoldPassword(key, values.get(key))) {
      return NOTES;
    }
    if (row.word().equals("directory-mappings")) {
      return NODE;
    }
    if (row.equals(BackupRows.BACKUP_JOBS)) {
      return key.equals("script") || (change.isNew() && values.containsKey("script"))
          ? HOOK
          : !change.isNew() && weakensJob(change, values, mayExist, now) ? BACKUPS : null;
    }
    return row.equals(StorageRows.STORAGES) && weakensStorage(change, values) ? BACKUPS : null;
  }

  private static boolean weakensJob(
      ProxmoxChange change, Map<String, String> values, IntPredicate mayExist, Instant now) {
    String declared = change.difference().declared();
    String actual = values.get(change.key());
    return switch (change.key()) {
      // Without its own retention, a job has that of its storage.
      case Retention.FIELD -> actual == null || keepsFewer(declared, actual);
      case "enabled" -> actual != null && !BooleanText.isOn(actual);
      case "all", "repeat-missed", "protected" -> !BooleanText.isOn(actual);
      case "vmid" ->
          !takesAll(values)
              && namesGuest(
                  change, mayExist, word -> !CollectionField.words(actual).contains(word));
      case "exclude" ->
          namesGuest(change, mayExist, word -> CollectionField.words(actual).contains(word));
      case "pool" -> !takesAll(values);
      case "node", "exclude-path" -> actual != null;
      case "schedule" -> isRarer(declared, actual, now);
      default -> !HARMLESS_TO_BACKUPS.contains(change.key());
    };
  }

  private static boolean takesAll(Map<String, String> job) {
    return BooleanText.isOn(job.get("all")) && CollectionField.words(job.get("exclude")).isEmpty();
  }

  /** True if one of the changed members passes a test, and may still exist. */
  private static boolean namesGuest(
      ProxmoxChange change, IntPredicate mayExist, Predicate<String> test) {
    Difference difference = change.difference();
    return difference.paths().stream()
        .flatMap(path ->
            path.contains(".")
                ? Stream.of(path.substring(path.indexOf('.') + 1))
                : Stream.of(difference.declared(), difference.actual())
                    .flatMap(list -> CollectionField.words(list).stream()))
        .filter(test.and(word -> word.matches("\\d{1,9}")))
        .mapToInt(Integer::parseInt)
        .anyMatch(mayExist);
  }

  private static boolean weakensStorage(ProxmoxChange change, Map<String, String> values) {
    boolean holds = MissingGuestRail.mayHoldBackups(values);
    String actual = values.get(change.key());
    return switch (change.key()) {
      case "content" -> !holds && String.valueOf(change.difference().declared()).contains("backup");
      case Retention.FIELD -> actual != null && keepsFewer(change.difference().declared(), actual);
      case "disable" -> holds && BooleanText.isOn(actual);
      case "nodes" -> holds && actual != null;
      case "server",
          "export",
          "share",
          "path",
          "datastore",
          "namespace",
          "fingerprint",
          "encryption-key",
          "master-pubkey" ->
          holds;
      default -> holds && change.isDeleted();
    };
  }

  private static boolean keepsFewer(@Nullable String declared, String actual) {
    Retention now = Retention.read(actual);
    return now == null
        || !now.keepsAsMany(
            Objects.requireNonNullElse(Retention.read(declared), Retention.KEEP_ALL));
  }

  private static boolean isRarer(@Nullable String declared, @Nullable String actual, Instant now) {
    Duration before = longestPause(declared, now);
    Duration after = longestPause(actual, now);
    return before == null || after == null || after.compareTo(before) > 0;
  }

  /** Returns null if the schedule is invalid, or ends. */
  private static @Nullable Duration longestPause(@Nullable String schedule, Instant now) {
    CalendarExpression times;
    try {
      times = ProxmoxSchedule.parse(String.valueOf(schedule), ZoneOffset.UTC);
    } catch (IllegalArgumentException invalid) {
      return null;
    }
    Duration longest = Duration.ZERO;
    for (Instant last = now; last.isBefore(now.plus(COMPARED)); ) {
      Instant next = times.next(last);
      if (next == null) {
        return null;
      }
      longest = Collections.max(List.of(longest, Duration.between(last, next)));
      last = next;
    }
    return longest;
  }
}
