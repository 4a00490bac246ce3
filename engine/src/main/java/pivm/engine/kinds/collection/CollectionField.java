package pivm.engine.kinds.collection;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.ValueCheck;
import pivm.proxmox.json.Json;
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
 * @param description empty if the row has none
 */
public record CollectionField(
    String name,
    Form form,
    ValueConstraint constraint,
    String firstPart,
    boolean fixed,
    boolean needed,
    String description) {

  /** The types of values. */
  public enum Form {
    FLAG,
    WHOLE,
    TEXT,
    /** Words whose order doesn't matter. */
    SET,
    /** An ordered list of strings, each sent as a separate parameter. */
    LINES,
    /** A property string, whose parts may be in any order. */
    PARTS,
    SECRET
  }

  /** Sorts the numbers in a set by value, so shorter numbers come before longer ones. */
  private static final Comparator<String> WORDS =
      Comparator.comparingInt(
              (String word) -> word.matches("\\d+") ? word.length() : Integer.MAX_VALUE)
          .thenComparing(Comparator.naturalOrder());

  static SequencedMap<String, CollectionField> of(ClusterCollection row) {
    Map<String, ApiTable.Parameter> created = row.parameters(ApiCall.Method.POST);
    Set<String> changed = row.parameters(ApiCall.Method.PUT).keySet();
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
              form(row, parameter),
              parameter.constraint(),
              row.firstParts.getOrDefault(name, ""),
              !changed.contains(name),
              parameter.required() || row.needed.contains(name),
              row.descriptions.getOrDefault(name, "")));
    }
    return fields;
  }

  private static Form form(ClusterCollection row, ApiTable.Parameter parameter) {
    String format = parameter.constraint().format();
    if (row.secrets.containsKey(parameter.name())) {
      return Form.SECRET;
    } else if (row.firstParts.containsKey(parameter.name())) {
      return Form.PARTS;
    } else if (ApiCall.isRepeated(parameter.name())) {
      return Form.LINES;
    } else if (format != null && format.endsWith("-list")) {
      return Form.SET;
    }
    ValueKind kind = parameter.constraint().kind();
    return kind == ValueKind.BOOLEAN
        ? Form.FLAG
        : kind == ValueKind.INTEGER ? Form.WHOLE : Form.TEXT;
  }

  /** Returns the normalized form of a value, whether it comes from a manifest or from Proxmox. */
  String normal(Json value) {
    List<Json> all = value instanceof Json.Arr list ? list.values() : List.of(value);
    Stream<String> texts =
        all.stream().map(Json::asText).filter(Objects::nonNull).map(String::strip);
    return switch (form) {
      case FLAG -> flag(texts.collect(Collectors.joining(",")));
      case WHOLE -> texts.collect(Collectors.joining(",")).replaceFirst("^\\+?0*(?=\\d)", "");
      case TEXT, SECRET -> texts.collect(Collectors.joining(","));
      case LINES -> texts.collect(Collectors.joining("\n"));
      case SET -> set(words(texts.collect(Collectors.joining(","))));
      case PARTS -> normalParts(value);
    };
  }

  private static String flag(String text) {
    Boolean on = BooleanText.parse(text);
    return on == null ? text : on ? "1" : "0";
  }

  private String normalParts(Json value) {
    var parts = new TreeMap<String, String>();
    value
        .asObject()
        .members()
        .forEach((part, one) -> parts.put(part, String.valueOf(one.asText())));
    parts(Objects.requireNonNullElse(value.asText(), ""))
        .forEach((part, one) -> parts.put(part.isEmpty() ? firstPart : part, one));
    return parts.entrySet().stream()
        .map(one -> one.getKey() + "=" + part(one.getKey(), one.getValue()))
        .collect(Collectors.joining(","));
  }

  /** A storage name may look like a boolean, but must not be converted to one. */
  private static String part(String name, String value) {
    return name.equals("storage") ? value : flag(value);
  }

  /** Splits a property string; a part without a name is stored under an empty key. */
  static SortedMap<String, String> parts(String text) {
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
  static SortedSet<String> words(@Nullable String text) {
    var words = new TreeSet<>(WORDS);
    words.addAll(List.of(Objects.requireNonNullElse(text, "").split("[,;\\s]+")));
    words.remove("");
    return words;
  }

  static String set(SortedSet<String> words) {
    return String.join(",", words);
  }

  /** Returns the value in effect if the field isn't set; empty if unknown. */
  String unset() {
    String text = Objects.requireNonNullElse(constraint.defaultText(), "");
    return switch (form) {
      case FLAG -> BooleanText.isOn(text) ? "1" : "0";
      case WHOLE -> text.matches("-?\\d+") ? text : "";
      case TEXT -> constraint.words().contains(text) ? text : "";
      case SET, LINES, PARTS, SECRET -> "";
    };
  }

  /**
   * Returns the reason why a normalized value is invalid, or null if it is valid. The text is meant
   * to be appended to the field's name.
   */
  @Nullable String problem(String value) {
    if (value
        .chars()
        .anyMatch(one -> Character.isISOControl(one) && (one != '\n' || form != Form.LINES))) {
      return "must be one line";
    }
    return switch (form) {
      case SET ->
          words(value).stream()
              .filter(word -> isVmids() && !word.matches("[1-9]\\d{2,8}"))
              .map(word -> "has '" + word + "', which is not a VMID")
              .findFirst()
              .orElse(null);
      case PARTS ->
          parts(value).containsKey("")
              ? "has a value without a name; use the form NAME=VALUE,NAME=VALUE"
              : null;
      case FLAG, WHOLE, TEXT -> ValueCheck.problem(constraint, value);
      case LINES, SECRET -> null;
    };
  }

  boolean isVmids() {
    return "pve-vmid-list".equals(constraint.format());
  }

  /** Returns a normalized value as it is written in manifests. */
  Json written(String value) {
    return switch (form) {
      case FLAG -> Json.of(value.equals("1"));
      case WHOLE -> number(value);
      case SET ->
          Json.array(
              words(value).stream().map(word -> isVmids() ? number(word) : Json.of(word)).toList());
      case LINES -> Json.array(value.lines().map(Json::of).toList());
      case TEXT, PARTS, SECRET -> Json.of(value);
    };
  }

  private static Json number(String text) {
    return text.matches("-?\\d{1,18}") ? Json.of(Long.parseLong(text)) : Json.of(text);
  }

  /** Formats a normalized value for display in plans; null if it isn't set. */
  public @Nullable String shown(String value) {
    return value.isEmpty()
        ? null
        : form == Form.FLAG ? Boolean.toString(value.equals("1")) : value.replace('\n', ',');
  }
}
