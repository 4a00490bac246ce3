package pivm.engine.model.manifest.edit;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import pivm.engine.model.manifest.row.VmidText;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.manifest.schema.OptionNames;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.KeyNumber;

/** Formats manifest entries, with the fields in the usual order. */
public final class ManifestWriter {
  private ManifestWriter() {}

  /** True if {@code options} can contain the config key. Unknown keys are allowed. */
  public static boolean mayDeclare(GuestType type, String key) {
    return new OptionNames(type, KnownKeys.builtIn()).misplaced(key) == null;
  }

  /** Returns a manifest with these entries, as a plain list. */
  public static String manifest(List<Json.Obj> entries) {
    return ManifestFormatter.layOut(Json.array(entries, ManifestWriter::ordered), 2, 0) + "\n";
  }

  /** Escapes strings that would otherwise be read as {@code {vmid}} placeholders. */
  public static Json.Obj literally(Json.Obj entry) {
    var members = new LinkedHashMap<String, Json>();
    entry.members().forEach((name, value) -> members.put(name, literally(value)));
    return new Json.Obj(members);
  }

  private static Json literally(Json value) {
    return switch (value) {
      case Json.Str text -> new Json.Str(VmidText.escape(text.value()));
      case Json.Arr list -> Json.array(list.elements(), ManifestWriter::literally);
      case Json.Obj object -> literally(object);
      case Json.Num _, Json.Bool _, Json.Null _ -> value;
    };
  }

  /** Returns the entry with its known fields in the usual order, followed by any unknown fields. */
  static Json.Obj ordered(Json.Obj entry) {
    var members = new LinkedHashMap<String, Json>();
    entry.members().keySet().stream()
        .sorted(Comparator.comparingInt(ManifestWriter::rank).thenComparingInt(NumericSuffix::of))
        .forEach(name -> members.put(name, entry.get(name)));
    return new Json.Obj(members);
  }

  /** Returns the sort position of a field. */
  static int rank(String name) {
    int rank = 0;
    for (SchemaField field : SchemaFields.ENTRY.all()) {
      if (SchemaFields.matches(field.name(), name)) {
        return rank;
      }
      rank++;
    }
    return rank;
  }

  private static final class NumericSuffix {
    private NumericSuffix() {}

    /** Returns the number at the end of a field's name, so that net10 comes after net2. */
    static int of(String name) {
      int digits = KeyNumber.start(name);
      String number = name.substring(digits);
      return number.isEmpty() || number.length() > 6 ? 0 : Integer.parseInt(number);
    }
  }
}
