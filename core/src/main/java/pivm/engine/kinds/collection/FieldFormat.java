package pivm.engine.kinds.collection;

import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.Retention;
import pivm.engine.text.calendar.ProxmoxSchedule;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.config.Subnet;

/**
 * A format that Proxmox checks in its code, so that the API's schema has at most its name ({@code
 * register_format} in pve-common's JSONSchema.pm, pve-storage's plugins and pve-guest-common's
 * VZDump/Common.pm).
 *
 * @param valid describes the valid values, to follow the word "write"
 * @param check returns the problem of a normalized value, to follow the field's name; null if it is
 *     valid. A list of lines is checked line by line
 * @param normal gives all spellings of a value the same text; it must leave invalid text unchanged
 * @param sent turns a normalized value into what Proxmox expects
 */
public record FieldFormat(
    String valid,
    Function<String, @Nullable String> check,
    UnaryOperator<String> normal,
    UnaryOperator<String> sent) {
  public FieldFormat(String valid, Function<String, @Nullable String> check) {
    this(valid, check, UnaryOperator.identity(), UnaryOperator.identity());
  }

  public FieldFormat normalized(UnaryOperator<String> spelling) {
    return new FieldFormat(valid, check, spelling, sent);
  }

  public FieldFormat sentAs(UnaryOperator<String> spelling) {
    return new FieldFormat(valid, check, normal, spelling);
  }

  /** Returns a copy for a list of lines whose order doesn't matter. */
  public FieldFormat unordered() {
    return normalized(text -> String.join("\n", normal.apply(text).lines().sorted().toList()));
  }

  /** Variant of {@link #unordered} that also gives all spellings of a line the same text. */
  public FieldFormat normalizedLines(UnaryOperator<String> spelling) {
    return normalized(text -> String.join("\n", text.lines().map(spelling).toList())).unordered();
  }

  /** Returns a copy that gives all spellings of one part of a property string the same text. */
  public FieldFormat normalizedPart(String name, UnaryOperator<String> spelling) {
    return normalized(text ->
        Stream.of(normal.apply(text).split(",", -1))
            .map(part ->
                part.startsWith(name + "=")
                    ? name + "=" + spelling.apply(part.substring(name.length() + 1))
                    : part)
            .collect(Collectors.joining(",")));
  }

  /** Returns a copy for a set of words that are sent as lines, and may be written with commas. */
  public FieldFormat eachLine() {
    return normalized(text -> String.join("\n", CollectionField.words(text)));
  }

  /** The pattern of a mail address or a user name. */
  public static final String MAIL =
      "[\\w+~-]+(\\.[\\w+~-]+)*+(@[a-zA-Z0-9-]+(\\.[a-zA-Z0-9-]+)*+)?";

  private static final String LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
  public static final String DNS_NAME = LABEL + "(?:\\." + LABEL + ")*+";
  private static final String STORAGE_ID = "[a-zA-Z][a-zA-Z0-9._-]*[a-zA-Z0-9]";
  private static final String PATH = "/[^;()].*";
  private static final List<String> CONTENT =
      List.of(
          "backup,ct-vol,images,import,iso,none,rootdir,snippets,vm-state,vm-vol,vztmpl"
              .split(","));
  private static final List<String> VARIABLES = List.of("cluster", "guestname", "node", "vmid");
  private static final List<String> WEEKDAYS =
      List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat", "sun");
  private static final Pattern CRON =
      Pattern.compile("(\\d\\d?) +(\\d\\d?) +\\* +\\* +(?:\\*|([0-7])(?:-([0-7]))?)");
  private static final Pattern TEMPLATE = Pattern.compile("\\\\(.)|\\{\\{([^\\s{}]+)}}");
  private static final int LONGEST_COMMENT = 512;

  /** Accepts every value. */
  public static final FieldFormat ANY = new FieldFormat("", _ -> null);

  public static final FieldFormat POOL = matching("[\\w.-]+(/[\\w.-]+){0,2}", "the name of a pool");

  public static final FieldFormat MOUNT_POINT =
      of(
          value -> BooleanText.parse(value) != null || value.startsWith("/"),
          "\"yes\", \"no\" or the path of the mount point");

  public static final FieldFormat ISCSI_PROVIDER =
      matching("comstar|istgt|iet|LIO", "comstar, istgt, iet or LIO");

  public static final FieldFormat BANDWIDTH =
      parts(
          "limits in KiB/s, such as \"default=100000,restore=50000\"",
          Map.of(),
          "default",
          "restore",
          "migration",
          "clone",
          "move");

  public static final FieldFormat NOTES =
      new FieldFormat(
          "text with {{" + String.join("}}, {{", VARIABLES) + "}}, \\n and \\\\",
          FieldFormat::notes);

  /** Perl takes the text "0" for no text. */
  public static final FieldFormat COMMENT =
      new FieldFormat("text", value -> value.equals("0") ? "is '0', which Proxmox drops" : null);

  public static final FieldFormat JOB_COMMENT = new FieldFormat("text", FieldFormat::jobComment);

  private static final FieldFormat IP = of(Subnet::isValidAddress, "an IP address");

  private static final FieldFormat ADDRESS =
      of(
          value -> CachedPatterns.matches(DNS_NAME, value) || Subnet.isValidAddress(value),
          "a host name or an IP address, without a port");

  private static final FieldFormat PORTAL =
      of(
          value ->
              value.matches("([\\p{Alnum}.-]+|\\[[\\p{Alnum}.:-]+])(:\\d+)?")
                  || Subnet.isValidAddress(value.replaceFirst("^([^.]*)\\.\\d+$", "$1")),
          "a host name or an IP address, with an optional port");

  private static final FieldFormat PERFORMANCE =
      parts(
          "\"max-workers=16,pbs-entries-max=1048576\" (1 to 256 workers)",
          Map.of(
              "max-workers",
              "\\+?0*([1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-6])",
              "pbs-entries-max",
              "\\+?0*[1-9]\\d*"));

  private static final FieldFormat FLEECING =
      parts(
          "\"enabled=1,storage=STORAGE\" or \"enabled=0\"",
          Map.of("enabled", "[01]", "storage", STORAGE_ID));

  /** Returns the format with Proxmox's name; {@link #ANY} if it needs no further check. */
  public static FieldFormat named(@Nullable String name) {
    if (name == null) {
      return ANY;
    }
    return switch (name) {
      case "address", "pve-storage-server" -> ADDRESS;
      case "pve-storage-portal-dns" -> PORTAL;
      case "pve-storage-portal-dns-list" -> PORTAL.each();
      case "ip" -> IP;
      case "ip-list" -> IP.each();
      case "CIDR" -> of(Subnet::isValid, "an address with a prefix length, such as 10.0.0.0/24");
      case "pve-node" -> matching(LABEL, "the name of a node");
      case "pve-node-list" -> matching(LABEL, "the name of a node").each();
      case "pve-storage-id-list" -> matching(STORAGE_ID, "the id of a storage").each();
      case "pve-vmid-list" -> matching("[1-9]\\d{2,8}", "a VMID").each();
      case "email-or-username-list" -> matching(MAIL, "a mail address or a user name").each();
      case "graphite-path" -> matching(DNS_NAME, "names joined by dots, such as proxmox.lab");
      case "pve-storage-path" -> matching(PATH, "an absolute path below /");
      case "pve-storage-options" -> matching("\\S+", "a list of mount options without spaces");
      case "pve-storage-vgname" ->
          matching("\\p{Alnum}[\\w.-]*\\p{Alnum}", "an LVM name of at least two characters");
      case "pve-storage-zfs-blocksize" ->
          of(FieldFormat::isBlockSize, "a power of 2 from 512 to 16m, such as 16k");
      case "pve-storage-content-list" ->
          new FieldFormat("a list of " + String.join(", ", CONTENT), FieldFormat::content);
      case "pve-dir-override-list" ->
          new FieldFormat("\"backup=my/backups,iso=my/iso\"", FieldFormat::folders);
      case "pve-calendar-event" ->
          new FieldFormat("a schedule such as \"sat 03:00\"", FieldFormat::schedule);
      case "prune-backups" ->
          new FieldFormat("\"keep-daily=7,keep-weekly=4\" or \"keep-all=1\"", FieldFormat::kept);
      case "backup-performance" -> PERFORMANCE;
      case "backup-fleecing" -> new FieldFormat(FLEECING.valid, FieldFormat::fleecing);
      default -> ANY;
    };
  }

  public static FieldFormat matching(String pattern, String valid) {
    return of(value -> CachedPatterns.matches(pattern, value), valid);
  }

  public static FieldFormat of(Predicate<String> accepts, String valid) {
    return new FieldFormat(
        valid, value -> accepts.test(value) ? null : "is '" + value + "', which is not " + valid);
  }

  public FieldFormat each() {
    return new FieldFormat(
        "a list, each item " + valid,
        list ->
            CollectionField.words(list).stream()
                .filter(word -> check.apply(word) != null)
                .map(word -> "has '" + word + "', which is not " + valid)
                .findFirst()
                .orElse(null));
  }

  /**
   * @param patterns the patterns of the parts' values, by name
   * @param numbers the names of further parts, whose values are numbers
   */
  private static FieldFormat parts(String valid, Map<String, String> patterns, String... numbers) {
    var known = new TreeMap<>(patterns);
    List.of(numbers).forEach(name -> known.put(name, "\\+?(\\d+\\.?\\d*|\\.\\d+)"));
    return new FieldFormat(
        valid,
        value -> {
          for (var part : CollectionField.parts(value).entrySet()) {
            String pattern = known.get(part.getKey());
            if (pattern == null) {
              return "has '%s', which is not one of %s; write %s"
                  .formatted(part.getKey(), String.join(", ", known.keySet()), valid);
            } else if (!CachedPatterns.matches(pattern, part.getValue())) {
              return "has the invalid value '%s' for %s; write %s"
                  .formatted(part.getValue(), part.getKey(), valid);
            }
          }
          return null;
        });
  }

  private static @Nullable String fleecing(String value) {
    String problem = FLEECING.check.apply(value);
    return problem == null && value.equals("enabled=1")
        ? "needs a storage for its temporary images; write " + FLEECING.valid
        : problem;
  }

  private static @Nullable String kept(String value) {
    try {
      Retention.parse(value);
      return null;
    } catch (IllegalArgumentException wrong) {
      return "is invalid: " + wrong.getMessage() + "; write for example keep-daily=7,keep-weekly=4";
    }
  }

  private static @Nullable String schedule(String value) {
    try {
      ProxmoxSchedule.parse(value, ZoneOffset.UTC);
      return null;
    } catch (IllegalArgumentException wrong) {
      Matcher cron = CRON.matcher(value);
      return cron.matches()
          ? "'" + value + "' is in cron's format, not in Proxmox's; write \"" + event(cron) + "\""
          : wrong.getMessage() + "; write for example \"02:00\" or \"mon..fri 21:30\"";
    }
  }

  private static String event(Matcher cron) {
    String days =
        cron.group(3) == null
            ? ""
            : weekday(cron.group(3))
                + (cron.group(4) == null ? " " : ".." + weekday(cron.group(4)) + " ");
    return days + twoDigits(cron.group(2)) + ":" + twoDigits(cron.group(1));
  }

  private static String weekday(String number) {
    return WEEKDAYS.get(Integer.parseInt(number));
  }

  private static String twoDigits(String number) {
    return number.length() == 1 ? "0" + number : number;
  }

  /** From pve-manager, {@code verify_notes_template} in PVE/VZDump.pm. */
  private static @Nullable String notes(String value) {
    for (Matcher found = TEMPLATE.matcher(value); found.find(); ) {
      if (found.group(1) == null
          ? !VARIABLES.contains(found.group(2))
          : !Set.of("n", "\\").contains(found.group(1))) {
        return "has " + found.group() + ", which Proxmox doesn't know; write " + NOTES.valid;
      }
    }
    return null;
  }

  /** Proxmox stores the comment percent-encoded, and drops it if that form is too long. */
  private static @Nullable String jobComment(String value) {
    if (value.indexOf('\n') >= 0) {
      return "must be one line";
    }
    int stored = 0;
    for (byte one : value.getBytes(StandardCharsets.UTF_8)) {
      stored += one < ' ' || one == '%' || one == ':' ? 3 : 1;
    }
    return stored > LONGEST_COMMENT
        ? "is too long: Proxmox needs %d bytes to store it, and drops comments of more than %d"
            .formatted(stored, LONGEST_COMMENT)
        : COMMENT.check.apply(value);
  }

  private static @Nullable String content(String value) {
    Set<String> words = CollectionField.words(value);
    for (String word : words) {
      if (!CONTENT.contains(word)) {
        return "includes '" + word + "', which is not one of " + String.join(", ", CONTENT);
      }
    }
    return words.contains("none") && words.size() > 1
        ? "combines none with other content types; remove none"
        : null;
  }

  private static @Nullable String folders(String value) {
    var seen = new HashSet<String>();
    for (String word : CollectionField.words(value)) {
      String[] part = word.split("=", 2);
      if (part.length < 2 || !CONTENT.contains(part[0]) || !isFolder(part[1])) {
        return "has '"
            + word
            + "'; write a content type and a folder in the storage, such as backup=my/backups";
      } else if (!seen.add(part[0])) {
        return "has two folders for " + part[0] + "; remove one";
      }
    }
    return null;
  }

  private static boolean isFolder(String path) {
    return path.matches(".{0,1021}[^.]") && !path.contains("..") && !path.matches(".*[^/]{255}.*");
  }

  private static boolean isBlockSize(String value) {
    if (!value.matches("(?i)[1-9]\\d{0,8}[km]?")) {
      return false;
    }
    int unit = "km".indexOf(Character.toLowerCase(value.charAt(value.length() - 1))) + 1;
    long bytes = Long.parseLong(value.replaceFirst("\\D", "")) << (10 * unit);
    return bytes >= 512 && bytes <= 16 << 20 && Long.bitCount(bytes) == 1;
  }
}
