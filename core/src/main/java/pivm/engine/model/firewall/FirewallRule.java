package pivm.engine.model.firewall;

import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.BooleanText;

/**
 * A line of a rule list, as it is written. {@link RuleCheck} tells whether Proxmox would use it.
 *
 * @param action {@code ACCEPT}, {@code DROP} or {@code REJECT}, or the name of a security group
 * @param macro empty if there is none
 * @param comment empty if there is none
 */
public record FirewallRule(
    boolean enabled,
    Type type,
    String action,
    String macro,
    Map<Field, String> fields,
    String comment) {
  public static final String ACCEPT = "ACCEPT";
  public static final String DROP = "DROP";
  public static final String REJECT = "REJECT";

  private static final Pattern WITH_MACRO = Pattern.compile("(\\S+)\\((\\w+)\\)");
  private static final Pattern STORED_START =
      Pattern.compile("(?i)(\\|?)(in|out|forward|group)\\s+(\\S+)\\s*");
  private static final Pattern STORED_OPTION =
      Pattern.compile("(-[ip]|--?(?:source|dest|proto|[ds]port|log|icmp-type)) (\\S+)\\s*");
  private static final Pattern SPACE = Pattern.compile("\\h+");

  /** The direction of a rule, unless it stands for a group's rules. */
  public enum Type {
    IN,
    OUT,
    FORWARD,
    GROUP
  }

  /** A rule's options, in the order in which Proxmox writes them. */
  public enum Field {
    INTERFACE("iface", "i"),
    SOURCE("source", "source"),
    DESTINATION("dest", "dest"),
    PROTOCOL("proto", "p"),
    PORT("dport", "dport"),
    SOURCE_PORT("sport", "sport"),
    LOG("log", "log"),
    ICMP_TYPE("icmp-type", "icmp-type");

    private final String parameter;
    private final String option;

    Field(String parameter, String option) {
      this.parameter = parameter;
      this.option = "-" + option;
    }

    /** Returns the name in the API. */
    public String parameter() {
      return parameter;
    }

    private static Field of(String word) {
      String name = word.startsWith("--") ? word.substring(1) : word;
      for (Field field : values()) {
        if (field.option.equalsIgnoreCase(name) || ("-" + field.parameter).equalsIgnoreCase(name)) {
          return field;
        }
      }
      throw new IllegalArgumentException(
          "'"
              + word
              + "' isn't an option; a rule has "
              + Stream.of(values()).map(one -> one.option).collect(Collectors.joining(", "))
              + ", and a comment after #");
    }
  }

  public FirewallRule {
    fields = fields.isEmpty() ? Map.of() : Collections.unmodifiableMap(new EnumMap<>(fields));
  }

  /**
   * Parses a line of a {@code .fw} file (pve-firewall, src/PVE/Firewall.pm {@code parse_fw_rule}).
   * Unlike Proxmox, it accepts any letter case and spacing.
   *
   * @throws IllegalArgumentException if it isn't a rule; the message says why
   */
  public static FirewallRule parse(String line) {
    String[] halves = line.strip().split("#", 2);
    if (line.strip().chars().anyMatch(one -> one != '\t' && Character.isISOControl(one))) {
      throw new IllegalArgumentException("a rule is a single line");
    }
    boolean enabled = !halves[0].startsWith("|");
    String[] words = SPACE.split(halves[0].substring(enabled ? 0 : 1).strip());
    if (words.length < 2) {
      throw new IllegalArgumentException(
          "a rule starts with a direction and an action, such as IN ACCEPT");
    }
    Type type = type(words[0]);
    Matcher call = WITH_MACRO.matcher(words[1]);
    boolean macro = type != Type.GROUP && call.matches();
    return new FirewallRule(
        enabled,
        type,
        type == Type.GROUP ? words[1] : (macro ? call.group(2) : words[1]).toUpperCase(Locale.ROOT),
        macro ? RuleNames.spelled("macro", call.group(1)) : "",
        options(words),
        halves.length == 1 ? "" : halves[1].strip());
  }

  /** Reads a line as Proxmox does, without correcting it. Returns null if it is no rule. */
  public static @Nullable FirewallRule stored(String line) {
    String[] halves = line.strip().split("#", 2);
    Matcher start = STORED_START.matcher(halves[0]);
    if (!start.lookingAt()) {
      return null;
    }
    Type type = type(start.group(2));
    var fields = new EnumMap<Field, String>(Field.class);
    Matcher option = STORED_OPTION.matcher(halves[0]);
    for (int at = start.end(); at < halves[0].length(); at = option.end()) {
      if (!option.region(at, halves[0].length()).lookingAt()
          || (type == Type.GROUP && !option.group(1).equals("-i"))) {
        return null;
      }
      fields.put(Field.of(option.group(1)), option.group(2));
    }
    Matcher call = WITH_MACRO.matcher(start.group(3));
    boolean macro =
        type != Type.GROUP
            && call.matches()
            && List.of(ACCEPT, DROP, REJECT).contains(call.group(2));
    return RuleCheck.LOG_LEVELS.contains(fields.getOrDefault(Field.LOG, "nolog"))
        ? new FirewallRule(
            start.group(1).isEmpty(),
            type,
            macro ? call.group(2) : start.group(3),
            macro ? call.group(1) : "",
            kept(fields),
            halves.length == 1 ? "" : kept(halves[1]))
        : null;
  }

  /** Proxmox drops the comment 0 at its next write. */
  private static String kept(String comment) {
    return comment.strip().equals("0") ? "" : comment.strip();
  }

  /** Proxmox ignores a port or protocol 0, and drops it at its next write. ICMP has a type 0. */
  private static Map<Field, String> kept(Map<Field, String> fields) {
    var kept = new HashMap<>(fields);
    kept.remove(Field.SOURCE_PORT, "0");
    kept.remove(Field.PROTOCOL, "0");
    if (!fields.getOrDefault(Field.PROTOCOL, "").contains("icmp")) {
      kept.remove(Field.PORT, "0");
    }
    return kept;
  }

  private static Type type(String word) {
    for (Type type : Type.values()) {
      if (type.name().equalsIgnoreCase(word)) {
        return type;
      }
    }
    throw new IllegalArgumentException(
        "a rule starts with IN, OUT, FORWARD or GROUP, not with '" + word + "'");
  }

  private static Map<Field, String> options(String[] words) {
    var fields = new EnumMap<Field, String>(Field.class);
    for (int i = 2; i < words.length; i += 2) {
      Field field = Field.of(words[i]);
      if (i + 1 == words.length || words[i + 1].startsWith("-")) {
        throw new IllegalArgumentException(words[i] + " needs a value");
      }
      String value =
          switch (field) {
            case PROTOCOL, PORT, SOURCE_PORT, LOG ->
                RuleNames.spelled("icmp", words[i + 1].toLowerCase(Locale.ROOT));
            case INTERFACE, SOURCE, DESTINATION, ICMP_TYPE -> words[i + 1];
          };
      String earlier = fields.put(field, value);
      if (earlier != null && !earlier.equals(value)) {
        throw new IllegalArgumentException(
            words[i] + " is given twice; separate several values with commas");
      }
    }
    return fields;
  }

  /**
   * Reads a rule from the API's parameters.
   *
   * @throws IllegalArgumentException if its type is unknown
   */
  public static FirewallRule of(Function<String, @Nullable String> parameters) {
    UnaryOperator<String> text = name -> Objects.requireNonNullElse(parameters.apply(name), "");
    var fields = new EnumMap<Field, String>(Field.class);
    for (Field field : Field.values()) {
      fields.put(field, text.apply(field.parameter));
    }
    fields.values().removeIf(String::isEmpty);
    return new FirewallRule(
        BooleanText.isOn(text.apply("enable")),
        type(text.apply("type")),
        text.apply("action"),
        text.apply("macro"),
        kept(fields),
        kept(text.apply("comment")));
  }

  /** Returns the API's parameters, without the empty ones. */
  public SortedMap<String, String> parameters() {
    var all =
        new TreeMap<>(
            Map.of(
                "enable",
                enabled ? "1" : "0",
                "type",
                type.name().toLowerCase(Locale.ROOT),
                "action",
                action,
                "macro",
                macro,
                "comment",
                comment));
    fields.forEach((field, value) -> all.put(field.parameter, value));
    all.values().removeIf(String::isEmpty);
    return all;
  }

  /** Returns an empty text if the rule doesn't have the option. */
  public String get(Field field) {
    return fields.getOrDefault(field, "");
  }

  public boolean has(Field field) {
    return fields.containsKey(field);
  }

  /**
   * @param value empty to remove the option
   */
  public FirewallRule with(Field field, String value) {
    var others = new HashMap<>(fields);
    others.put(field, value);
    others.remove(field, "");
    return new FirewallRule(enabled, type, action, macro, others, comment);
  }

  public FirewallRule withEnabled(boolean on) {
    return new FirewallRule(on, type, action, macro, fields, comment);
  }

  public FirewallRule withComment(String other) {
    return new FirewallRule(enabled, type, action, macro, fields, other);
  }

  /** Returns the line as Proxmox writes it. */
  @Override
  public String toString() {
    var line =
        new StringBuilder(enabled ? "" : "|")
            .append(type)
            .append(' ')
            .append(macro.isEmpty() ? action : macro + "(" + action + ")");
    fields.forEach(
        (field, value) -> line.append(' ').append(field.option).append(' ').append(value));
    return line + (comment.isEmpty() ? "" : " # " + comment);
  }
}
