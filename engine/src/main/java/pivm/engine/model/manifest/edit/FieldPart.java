package pivm.engine.model.manifest.edit;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Sets one property of a field whose value is a Proxmox property string: {@code net0.tag=20}. */
final class FieldPart {
  private static final Pattern PART =
      Pattern.compile("(net\\d+|options\\.\\w+|cloud_init\\.ipconfig\\d+)\\.([\\w-]+)=(.*)");

  static boolean isPart(String field) {
    return PART.matcher(field).matches();
  }

  /**
   * Returns the whole field with the part changed; other fields are returned unchanged.
   *
   * @param text the manifest's text
   * @throws IllegalArgumentException if the guest doesn't declare the field
   */
  static String toFullField(String text, int vmid, String field) {
    Matcher part = PART.matcher(field);
    DesiredGuest guest = part.matches() ? ManifestReader.read("", text).value().guest(vmid) : null;
    if (guest == null) {
      return field;
    }
    String name = part.group(1);
    List<String> path = List.of(name.split("\\."));
    GuestKey key = GuestKeys.of(guest.type()).find(path.getLast());
    if (key == null || key.parts().isEmpty() || DiskSetting.isDisk(guest.type(), path.getLast())) {
      return field;
    }
    String declared = DeclaredField.declaredValue(guest, path);
    if (declared == null || declared.isEmpty()) {
      throw new IllegalArgumentException(
          "guest "
              + vmid
              + " doesn't declare "
              + name
              + "; write the whole value: "
              + name
              + "=PART=VALUE,…");
    }
    String value = part.group(3);
    if (!key.parts().containsKey(part.group(2)) || value.contains(",")) {
      throw new IllegalArgumentException(
          field
              + " is not a part of "
              + name
              + ", which has "
              + String.join(", ", key.parts().keySet()));
    }
    return name
        + "="
        + PropertyString.parseLeniently(key, declared)
            .with(part.group(2), value.isEmpty() ? null : value)
            .print();
  }

  private FieldPart() {}
}
