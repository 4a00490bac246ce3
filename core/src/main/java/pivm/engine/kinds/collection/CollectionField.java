package pivm.engine.kinds.collection;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.Retention;
import pivm.engine.model.inventory.Inventory;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.config.Digits;
import pivm.proxmox.config.ValueCheck;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.ReadValues;
import pivm.proxmox.schema.ApiTable;
import pivm.proxmox.schema.ValueConstraint;
import pivm.proxmox.schema.ValueKind;

/**
 * A field of a collection's objects. Values are compared in a normalized form that Proxmox also
 * accepts. The normalized form of an unset field is empty.
 *
 * @param firstPart the part of a property string that may be written without its name
 * @param fixed true if it can't change after the object's creation
 * @param needed true if a new object must have it
 * @param requires another field that must be set with this one; null if there is none
 * @param description empty if the row has none
 * @param knownParts the parts of a property string, or of each line; empty if the schema has none
 * @param whenUnset the value in effect while it isn't set, if that isn't the schema's default
 * @param unicode true if Proxmox stores any text as it is
 * @param secret only matters for the form {@code SECRET}
 */
public record CollectionField(
    String name,
    Form form,
    ValueConstraint constraint,
    FieldFormat format,
    String firstPart,
    boolean fixed,
    boolean needed,
    @Nullable String requires,
    String description,
    Map<String, ApiTable.Parameter> knownParts,
    @Nullable String whenUnset,
    boolean unicode,
    SecretForm secret) {

  /** The types of values. */
  public enum Form {
    FLAG,
    WHOLE,
    TEXT,
    /** Text that Proxmox stores encoded, so that any character survives. */
    PROSE,
    /** Words whose order doesn't matter. */
    SET,
    /** An ordered list of strings, each sent as a separate parameter. */
    LINES,
    /** A property string, whose parts may be in any order. */
    PARTS,
    SECRET
  }

  public static SequencedMap<String, CollectionField> of(ClusterCollection row) {
    var created = new TreeMap<>(row.shape().parameters(ApiCall.Method.POST, row.path("")));
    var changed = new TreeSet<>(row.shape().parameters(ApiCall.Method.PUT, row.path("")).keySet());
    created.putAll(row.ownFields);
    changed.addAll(row.ownFields.keySet());
    changed.removeAll(row.fixed);
    var names = new LinkedHashSet<>(row.descriptions.keySet());
    names.addAll(created.keySet());
    names.removeAll(row.leftOut);
    var fields = new LinkedHashMap<String, CollectionField>();
    for (String name : names) {
      ApiTable.Parameter parameter = Objects.requireNonNull(created.get(name), name);
      fields.put(
          name,
          new CollectionField(
              name,
              row.forms.getOrDefault(name, form(row, parameter)),
              parameter.constraint(),
              row.formats.getOrDefault(name, FieldFormat.named(parameter.constraint().format())),
              parameter.parts().values().stream()
                  .filter(ApiTable.Parameter::unnamed)
                  .map(ApiTable.Parameter::name)
                  .findFirst()
                  .orElse(row.firstParts.getOrDefault(name, "")),
              !changed.contains(name),
              parameter.required() || row.needed.contains(name),
              parameter.requires(),
              row.descriptions.getOrDefault(name, ""),
              parameter.parts(),
              row.unset.get(name),
              row.unicode || row.prose.contains(name),
              row.isSecret(name) ? row.secret(name).form() : SecretForm.hidden()));
    }
    return fields;
  }

  private static Form form(ClusterCollection row, ApiTable.Parameter parameter) {
    String format = parameter.constraint().format();
    if (row.secrets.containsKey(parameter.name())) {
      return Form.SECRET;
    } else if (row.prose.contains(parameter.name())) {
      return Form.PROSE;
    } else if (parameter.repeated()) {
      return Form.LINES;
    } else if (!parameter.parts().isEmpty() || row.firstParts.containsKey(parameter.name())) {
      return Form.PARTS;
    } else if (format != null && format.endsWith("-list")) {
      return Form.SET;
    }
    ValueKind kind = parameter.constraint().kind();
    return kind == ValueKind.BOOLEAN
        ? Form.FLAG
        : kind == ValueKind.INTEGER ? Form.WHOLE : Form.TEXT;
  }

  /** Returns the normalized form of a value, whether it comes from a manifest or from Proxmox. */
  public String normal(Json value) {
    if (value instanceof Json.Null && form != Form.SECRET) {
      return "";
    }
    String text =
        value instanceof Json.Obj || value instanceof Json.Arr
            ? joined(value)
            : plain(Objects.requireNonNullElse(value.asText(), ""));
    String normal =
        switch (form) {
          case FLAG -> flag(text);
          case WHOLE -> whole(text);
          case TEXT, PROSE ->
              constraint.kind() == ValueKind.NUMBER ? decimal(text) : choice(constraint, text);
          case SECRET -> secret.mark(value);
          case LINES ->
              text.lines()
                  .map(String::strip)
                  .filter(line -> !line.isEmpty())
                  .map(line -> knownParts.isEmpty() ? line : normalParts(line))
                  .collect(Collectors.joining("\n"));
          case SET -> set(words(text));
          case PARTS -> normalParts(text);
        };
    if (normal.isEmpty() || form == Form.SECRET) {
      return normal;
    }
    // Proxmox stores some values encoded, or in files that aren't JSON.
    String decoded = format.normal().apply(normal);
    ReadValues.report(name, decoded);
    return decoded;
  }

  private String joined(Json value) {
    var text = new StringJoiner(form == Form.LINES ? "\n" : ",");
    items(value).forEach(item -> text.add(plain(item)));
    return text.toString();
  }

  private String plain(String item) {
    return (unicode ? item : StoredText.read(item)).strip();
  }

  /** Sorts the numbers in a set by value, so shorter numbers come before longer ones. */
  private static int compareWords(String one, String other) {
    int order = Integer.compare(rank(one), rank(other));
    return order == 0 ? one.compareTo(other) : order;
  }

  private static int rank(String word) {
    return Digits.only(word, Integer.MAX_VALUE) ? word.length() : Integer.MAX_VALUE;
  }

  private static String choice(ValueConstraint constraint, String text) {
    return constraint.words().isEmpty() || constraint.words().contains(text)
        ? text
        : constraint.words().stream().filter(text::equalsIgnoreCase).findFirst().orElse(text);
  }

  private static String whole(String text) {
    if (Digits.only(text, Integer.MAX_VALUE) && text.charAt(0) != '0') {
      return text;
    }
    return text.replaceFirst("^(?:\\+|(-))?0*(?=\\d)", "$1").replaceFirst("^-0$", "0");
  }

  private static String decimal(String text) {
    return CachedPatterns.matches("[+-]?(\\d{1,20}(\\.\\d{0,20})?|\\.\\d{1,20})", text)
        ? new BigDecimal(text).stripTrailingZeros().toPlainString()
        : text;
  }

  /** Proxmox returns some property strings and lists as objects; their members become parts. */
  private static List<String> items(Json value) {
    if (value instanceof Json.Obj object) {
      List<String> items = new ArrayList<>();
      object.members().forEach((name, one) -> items.add(name + "=" + String.join(";", items(one))));
      return List.of(String.join(",", items));
    }
    if (value instanceof Json.Arr list) {
      return list.values().stream().flatMap(one -> items(one).stream()).toList();
    }
    String text = value.asText();
    return text == null ? List.of() : List.of(text);
  }

  /** Returns a normalized value as it is sent to Proxmox. */
  public String sent(String normal) {
    String value = form == Form.SECRET ? NamedSecrets.kept(normal) : format.sent().apply(normal);
    if (unicode) {
      return value;
    }
    return switch (form) {
      case PROSE -> value;
      case LINES -> value.lines().map(StoredText::stored).collect(Collectors.joining("\n"));
      case FLAG, WHOLE, TEXT, SET, PARTS, SECRET -> StoredText.stored(value);
    };
  }

  private static String flag(String text) {
    Boolean on = BooleanText.parse(text);
    return on == null ? text : on ? "1" : "0";
  }

  /** Keeps a part that is given twice, so that {@link #problem} finds it. */
  private String normalParts(String text) {
    String sorted =
        Stream.of(text.split(",", -1))
            .filter(part -> !part.isBlank())
            .map(this::normalPart)
            .sorted()
            .collect(Collectors.joining(","));
    if (!name.equals("prune-backups") || sorted.isEmpty() || format.check().apply(sorted) != null) {
      return sorted;
    }
    // Proxmox rewrites a job's retention: it drops keep-all=0, and turns all zeros into keep-all=1.
    return set(words(Retention.parse(sorted).toString()));
  }

  private String normalPart(String part) {
    int equals = part.indexOf('=');
    String key = equals < 0 ? firstPart : part.substring(0, equals).strip();
    String value = part.substring(equals + 1).strip();
    ApiTable.Parameter known = knownParts.get(key);
    return key
        + "="
        + (known == null
            ? value
            : known.constraint().kind() == ValueKind.BOOLEAN
                ? flag(value)
                : choice(known.constraint(), value));
  }

  /** Splits a property string; a part without a name is stored under an empty key. */
  public static SortedMap<String, String> parts(String text) {
    var parts = new TreeMap<String, String>();
    for (String part : text.split(",", -1)) {
      int equals = part.indexOf('=');
      if (!part.isBlank()) {
        parts.put(
            part.substring(0, Math.max(0, equals)).strip(), part.substring(equals + 1).strip());
      }
    }
    return parts;
  }

  /** Splits a list of values in the same way as Proxmox (pve-common, {@code split_list}). */
  public static SortedSet<String> words(@Nullable String text) {
    var words = new TreeSet<String>(CollectionField::compareWords);
    String all = Objects.requireNonNullElse(text, "");
    int start = 0;
    for (int end = 0; end <= all.length(); end++) {
      if (end == all.length() || ",; \t\n\013\f\r".indexOf(all.charAt(end)) >= 0) {
        if (end > start) {
          words.add(all.substring(start, end));
        }
        start = end + 1;
      }
    }
    return words;
  }

  /** Returns the nodes that a field {@code nodes} selects, which are all if it is empty. */
  public static List<String> nodes(@Nullable String listed, Inventory inventory) {
    Set<String> named = words(listed);
    return inventory.nodes().keySet().stream()
        .filter(node -> named.isEmpty() || named.contains(node))
        .toList();
  }

  public static String set(SortedSet<String> words) {
    return String.join(",", words);
  }

  /** Returns the value in effect if the field isn't set; empty if unknown. */
  public String unset() {
    if (whenUnset != null) {
      return whenUnset;
    }
    String text = Objects.requireNonNullElse(constraint.defaultText(), "");
    return switch (form) {
      case FLAG -> BooleanText.isOn(text) ? "1" : "0";
      case WHOLE -> CachedPatterns.matches("-?\\d+", text) ? text : "";
      case TEXT -> constraint.words().contains(text) ? text : "";
      case PROSE, SET, LINES, PARTS, SECRET -> "";
    };
  }

  /**
   * Returns the reason why a normalized value is invalid, or null if it is valid. The text is meant
   * to be appended to the field's name.
   */
  public @Nullable String problem(String value) {
    if (value.indexOf('\n') >= 0 && !hasLines()) {
      return "must be one line";
    } else if (hasUnwritable(value)) {
      return "has a control character or damaged text; write it again";
    }
    String problem =
        switch (form) {
          case PARTS -> partsProblem(value);
          case WHOLE ->
              value.length() >= 19 && CachedPatterns.matches("-?\\d{19,}", value)
                  ? "is too large"
                  : ValueCheck.problem(constraint, value);
          case FLAG, TEXT, PROSE -> ValueCheck.problem(constraint, sent(value));
          case SET, LINES, SECRET -> null;
        };
    if (problem != null) {
      return problem;
    }
    return form == Form.LINES
        ? value.lines().map(this::lineProblem).filter(Objects::nonNull).findFirst().orElse(null)
        : formatProblem(value);
  }

  private @Nullable String lineProblem(String line) {
    String problem =
        knownParts.isEmpty() ? ValueCheck.problem(constraint, line) : partsProblem(line);
    return problem == null ? formatProblem(line) : problem;
  }

  private @Nullable String formatProblem(String value) {
    String problem = format.check().apply(value);
    return problem != null || knownParts.isEmpty()
        ? problem
        : PartCheck.problem(knownParts, parts(value));
  }

  /** True if 0 is only the way to unset a number, and no value in its own right. */
  boolean zeroMeansNone() {
    return form != Form.FLAG && "0".equals(whenUnset);
  }

  private boolean hasLines() {
    return form == Form.LINES || form == Form.PROSE;
  }

  private static boolean hasUnwritable(String value) {
    for (int i = 0; i < value.length(); ) {
      int character = value.codePointAt(i);
      if (isUnwritable(character)) {
        return true;
      }
      i += Character.charCount(character);
    }
    return false;
  }

  private static boolean isUnwritable(int character) {
    return Character.getType(character) == Character.SURROGATE
        || (Character.isISOControl(character) && character != '\n' && character != '\t');
  }

  private @Nullable String partsProblem(String value) {
    if (parts(value).containsKey("")) {
      return "has a value without a name; write "
          + valid()
          + (value.contains(",") ? ". No part can contain a comma" : "");
    }
    return parts(value).size() < value.split(",", -1).length
        ? "has the same part twice; remove one"
        : null;
  }

  /** Describes the valid values, to follow the word "write". */
  public String valid() {
    if (!format.valid().isEmpty()) {
      return format.valid();
    } else if (!constraint.words().isEmpty()) {
      return "one of " + String.join(", ", constraint.words());
    }
    if (form == Form.PARTS && !knownParts.isEmpty()) {
      return "NAME=VALUE,NAME=VALUE with the names " + String.join(", ", knownParts.keySet());
    }
    return switch (form) {
      case FLAG -> "true or false";
      case WHOLE -> "a whole number";
      case SET, LINES -> "a list of texts";
      case TEXT, PROSE, PARTS, SECRET -> "text in quotes";
    };
  }

  boolean listsGuests() {
    return isVmids() || "pve-ha-resource-id-list".equals(constraint.format());
  }

  public boolean isVmids() {
    return "pve-vmid-list".equals(constraint.format());
  }

  /** Returns a normalized value as it is written in manifests. */
  public Json written(String value) {
    return switch (form) {
      case FLAG -> Json.of(value.equals("1"));
      case WHOLE -> number(value);
      case SET -> Json.array(words(value), word -> isVmids() ? number(word) : Json.of(word));
      case LINES -> Json.array(value.lines().map(Json::of).toList());
      case TEXT, PROSE, PARTS, SECRET -> Json.of(value);
    };
  }

  private static Json number(String text) {
    return CachedPatterns.matches("-?\\d{1,18}", text)
        ? Json.of(Long.parseLong(text))
        : Json.of(text);
  }

  /** Formats a normalized value for display in plans; null if it isn't set. */
  public @Nullable String shown(String value) {
    if (value.isEmpty()) {
      return null;
    }
    return switch (form) {
      case FLAG -> Boolean.toString(value.equals("1"));
      case SECRET -> secret.worded(value);
      case PROSE -> value.replace("\n", "\\n");
      case WHOLE, TEXT, SET, LINES, PARTS ->
          value.replace(
              "\n",
              knownParts.isEmpty() && !value.contains(",") && !value.contains("=")
                  ? ","
                  : CollectionEditor.NEXT_LINE);
    };
  }
}
