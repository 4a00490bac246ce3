package pivm.proxmox.config;

import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ValueKind;

/**
 * Normalises the spelling of values in config files as Proxmox does when it reads them ({@code
 * check_type}).
 */
final class ValueSpelling {
  private ValueSpelling() {}

  /**
   * Converts booleans to 0 and 1, and removes the quotes around plain text values in VM configs.
   */
  static String shown(GuestType type, String name, String value) {
    GuestKey key = GuestKeys.of(type).find(name);
    if (key == null) {
      return value;
    }
    if (key.kind() == ValueKind.BOOLEAN) {
      return BooleanText.isOn(value) ? "1" : "0";
    }
    boolean quoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
    boolean plainText = key.kind() == ValueKind.TEXT && key.constraint().format() == null;
    return type == GuestType.QEMU && quoted && plainText && !name.equals("args")
        ? value.substring(1, value.length() - 1)
        : value;
  }
}
