package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.MemoryKeys;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.proxmox.schema.GuestKeys;

/**
 * Applies field assignments in the form in which users type them: {@code memory=2048} sets a value,
 * {@code memory=+256} adds to the declared value, {@code net0.tag=20} sets part of a value, and
 * {@code memory=} removes the field.
 */
public final class EntryFields {

  /**
   * Sets fields of several guests. If the guests make up a whole range, the field is set on the
   * range.
   *
   * @throws IllegalArgumentException as for a single guest
   */
  public static String set(String text, SortedSet<Integer> vmids, List<String> fields) {
    String edited = withFirewall(text, vmids, fields);
    for (String field : withoutFirewall(fields)) {
      int equals = field.indexOf('=');
      if (equals < 1
          || field.endsWith("=")
          || vmids.size() == 1
          || FieldPart.dependsOnEntry(field)) {
        for (int vmid : vmids) {
          edited = set(edited, vmid, List.of(field));
        }
      } else {
        List<String> path = path(field.substring(0, equals));
        for (var one : values(edited, vmids, path, field.substring(equals + 1)).entrySet()) {
          edited = ManifestEditor.set(edited, one.getValue(), path, one.getKey());
        }
      }
    }
    return edited;
  }

  /**
   * Groups the guests by their new value. The values can differ when a relative amount is added.
   */
  private static SequencedMap<Json, Set<Integer>> values(
      String text, SortedSet<Integer> vmids, List<String> path, String value) {
    RelativeAmount addition = RelativeAmount.of(path, value);
    SequencedMap<Json, Set<Integer>> values = new LinkedHashMap<>();
    for (int vmid : vmids) {
      Json one = addition == null ? json(path, value) : addition.sum(text, vmid);
      values.computeIfAbsent(one, _ -> new TreeSet<>()).add(vmid);
    }
    return values;
  }

  /**
   * Rejects relative amounts for a guest that isn't declared yet.
   *
   * @throws IllegalArgumentException if a field is a relative amount
   */
  public static void requireAbsolute(List<String> fields) {
    for (String field : fields) {
      RelativeAmount addition = addition(field);
      if (addition != null) {
        throw new IllegalArgumentException(
            addition
                + ": a new guest has no current value to add this amount to; use an absolute value, without the"
                + " sign");
      }
    }
  }

  /**
   * Resolves relative amounts to absolute values, so that the fields can be applied more than once.
   *
   * @param actual null if the guest doesn't exist or can't be read
   * @throws IllegalArgumentException if the guest has no declared value to add the amount to, or
   *     has another value than the declared one
   */
  public static List<String> toAbsolute(
      DesiredGuest guest, @Nullable GuestConfig actual, List<String> fields) {
    List<String> absolute = new ArrayList<>();
    for (String field : fields) {
      RelativeAmount addition = addition(field);

      absolute.add(
          addition == null
              ? field
              : String.join(".", addition.path()) + "=" + addition.sum(guest, actual).asText());
    }
    return absolute;
  }

  /** Returns true if a field is a relative amount. */
  public static boolean isRelative(String field) {
    return field.matches("[\\w-]+(\\.[\\w-]+)*=.*") && addition(field) != null;
  }

  private static @Nullable RelativeAmount addition(String field) {
    int equals = field.indexOf('=');
    return equals < 1
        ? null
        : RelativeAmount.of(path(field.substring(0, equals)), field.substring(equals + 1));
  }

  /**
   * Rejects relative amounts if the change may be applied more than once.
   *
   * @throws IllegalArgumentException with the absolute value to use instead
   */
  public static void requireAbsolute(String text, SortedSet<Integer> vmids, List<String> fields) {
    for (String field : fields) {
      RelativeAmount addition = addition(field);
      if (addition != null) {
        List<String> absolute = new ArrayList<>();
        values(text, vmids, addition.path(), addition.amount())
            .forEach((value, guests) ->
                absolute.add(
                    String.join(".", addition.path())
                        + "="
                        + value.asText()
                        + " for "
                        + String.join(", ", guests.stream().map(String::valueOf).toList())));
        throw new IllegalArgumentException(
            addition
                + " would be added again each time the change is planned; instead, write "
                + String.join(" and ", absolute));
      }
    }
  }

  /**
   * Sets fields of a guest.
   *
   * @throws IllegalArgumentException if a field isn't in the form {@code FIELD=VALUE}, or would
   *     remove a value that comes from the range, a profile or the defaults
   */
  public static String set(String text, int vmid, List<String> fields) {
    String edited = withFirewall(text, Set.of(vmid), fields);
    for (String typed : withoutFirewall(fields)) {
      String field = FieldPart.toFullField(edited, vmid, typed);
      int equals = field.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException(field + " is not FIELD=VALUE");
      }
      List<String> path = path(field.substring(0, equals));
      String value = field.substring(equals + 1);
      String before = edited;
      edited =
          value.isEmpty()
              ? ManifestEditor.unset(edited, vmid, path)
              : ManifestEditor.set(edited, vmid, path, value(edited, vmid, path, value));
      FieldSource source = edited.equals(before) ? FieldSource.of(edited, vmid, path) : null;
      if (value.isEmpty() && source != null) {
        throw new IllegalArgumentException(
            "guest "
                + vmid
                + " inherits "
                + String.join(".", path)
                + " from "
                + source
                + "; change the inherited value, or give the guest its own value");
      }
    }
    return edited;
  }

  private static String withFirewall(String text, Set<Integer> vmids, List<String> fields) {
    List<String> own =
        fields.stream()
            .filter(EntryFields::editsFirewall)
            .flatMap(field -> Stream.ofNullable(FirewallEditor.ofGuest(field)))
            .toList();
    return own.isEmpty()
        ? text
        : FirewallEditor.guests(
            text, vmids.stream().collect(Collectors.toMap(vmid -> vmid, _ -> own)));
  }

  private static List<String> withoutFirewall(List<String> fields) {
    return fields.stream().filter(field -> !editsFirewall(field)).toList();
  }

  /** The field as a whole is removed like any other. */
  private static boolean editsFirewall(String field) {
    return field.startsWith(DeclaredFirewall.FIELD)
        && FirewallEditor.ofGuest(field) != null
        && !field.matches("firewall=(null)?");
  }

  /**
   * Returns all field names: {@code memory}, {@code cloud_init.user}, {@code options.onboot}. A
   * numbered field is listed only once, with its lowest number.
   */
  public static SortedSet<String> names() {
    var names = new TreeSet<String>();
    for (SchemaField field : SchemaFields.ENTRY.all()) {
      switch (field.shape()) {
        case FieldShape.Group group ->
            group.fields().names().forEach(one -> names.add(field.name() + "." + first(one)));
        case FieldShape.Options _ -> {
          for (GuestType type : GuestType.values()) {
            GuestKeys.of(type)
                .all()
                .forEach(key -> names.add(field.name() + "." + first(key.pattern())));
          }
        }
        case FieldShape.Vmids _, FieldShape.Exceptions _ -> {}
        default -> names.add(first(field.name()));
      }
    }
    return names;
  }

  private static String first(String pattern) {
    return pattern.replace("[n]", "0");
  }

  /**
   * Rejects alternative spellings such as {@code state.}, so that callers only have to check for
   * {@code state}.
   */
  private static List<String> path(String name) {
    List<String> path = List.of(name.split("\\.", -1));
    if (path.contains("")) {
      throw new IllegalArgumentException(name + " is not a field");
    }
    return path;
  }

  private static Json value(String text, int vmid, List<String> path, String value) {
    RelativeAmount addition = RelativeAmount.of(path, value);
    return addition == null ? json(path, value) : addition.sum(text, vmid);
  }

  /** Memory is written in MiB, as in Proxmox. */
  private static Json json(List<String> path, String value) {
    SchemaField field = path.size() > 2 ? null : SchemaFields.ENTRY.find(path.getFirst());
    if (field != null && path.size() == 2) {
      field =
          field.shape() instanceof FieldShape.Group group
              ? group.fields().find(path.getLast())
              : null;
    }
    if (path.equals(List.of(GuestConfig.RAW)) && !value.equals("null")) {
      return rawLines(value);
    }
    if (field != null
        && field.shape() instanceof FieldShape.Names
        && (value.contains(",") || value.startsWith("["))) {
      return Json.array(
          Stream.of(value.replaceAll("^\\[|]$|\"", "").split(","))
              .map(String::strip)
              .filter(name -> !name.isEmpty())
              .<Json>map(Json::of)
              .toList());
    }
    boolean size = MemoryKeys.contains(path.getLast()) && Size.isSize(value);
    return json(size ? MemoryKeys.inMib(path.getLast(), value) : value);
  }

  /** Converts the text to a JSON number or boolean if possible, and otherwise to a string. */
  private static Json json(String value) {
    if (value.matches("0|[1-9][0-9]{0,14}")) {
      return new Json.Num(value);
    }
    return switch (value) {
      case "true" -> Json.of(true);
      case "false" -> Json.of(false);
      case "null" -> Json.Null.NULL;
      default -> new Json.Str(value);
    };
  }

  private EntryFields() {}

  /** A line may contain commas and quotes. */
  private static Json rawLines(String value) {
    try {
      return value.startsWith("[")
          ? JsonText.read(value)
          : Json.array(
              Stream.of(value.strip().split("[,\n]\\s*(?=lxc\\.)", -1))
                  .<Json>map(Json::of)
                  .toList());
    } catch (JsonText.Malformed wrong) {
      throw new IllegalArgumentException("lxc is not a list in JSON", wrong);
    }
  }
}
