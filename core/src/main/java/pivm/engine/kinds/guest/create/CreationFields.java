package pivm.engine.kinds.guest.create;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.FieldChange;

/** Lists the fields that a plan shows for a new guest. */
final class CreationFields {
  static List<FieldChange> of(DesiredGuest guest, Map<String, Setting> settings) {
    List<FieldChange> fields = new ArrayList<>();
    switch (guest.origin()) {
      case Origin.ContainerTemplate(String volume) -> fields.add(field("template", volume));
      case Origin.Iso(String volume) -> fields.add(field("template", volume));
      case Origin.DiskImage(String volume) -> fields.add(field("template", volume));
      case Origin.Image image -> fields.add(field("template", image.text()));
      case Origin.Clone _, Origin.Named _, Origin.Existing _, Origin.Blank _ -> {}
    }
    settings.forEach((name, setting) -> add(fields, name, setting));
    guest.creation().forEach((name, setting) -> add(fields, name, setting));
    if (guest.pool() != null && !guest.pool().isEmpty()) {
      fields.add(field("pool", guest.pool()));
    }
    return fields;
  }

  static void add(List<FieldChange> fields, String name, Setting setting) {
    switch (setting) {
      case Setting.Value(String text) -> fields.add(field(name, text));
      case Setting.Secret(var reference) ->
          fields.add(field(name, "(secret " + reference.shown() + ")"));
      case Setting.Unset _ -> {}
    }
  }

  private static FieldChange field(String path, String to) {
    return new FieldChange(path, null, to);
  }

  private CreationFields() {}
}
