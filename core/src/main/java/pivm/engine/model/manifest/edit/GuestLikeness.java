package pivm.engine.model.manifest.edit;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The fields for a new guest that is modelled on a declared guest. Data, passwords, values that
 * must be unique, and settings that give access to the node are not copied.
 */
public final class GuestLikeness {
  private static final String FROM = "ssh_keys=from:";
  private static final Set<String> FIELDS = Set.of("memory", "swap", "cores", "sockets", "cpu");

  private static final Set<String> OPTIONS =
      Set.of(
          "agent",
          "balloon",
          "cpulimit",
          "cpuunits",
          "features",
          "nameserver",
          "onboot",
          "searchdomain",
          "startup",
          "tags",
          "timezone");

  /** Returns the fields, keyed by name, with their values in the form in which users type them. */
  public static SequencedMap<String, String> of(DesiredGuest model) {
    SequencedMap<String, String> fields = new LinkedHashMap<>();
    fields.put("type", model.type().manifestName());
    if (model.named() != null) {
      fields.put("template", model.named().name());
    } else if (model.origin() instanceof Origin.Clone(int source, _)) {
      fields.put("template", String.valueOf(source));
    } else if (model.origin() instanceof Origin.ContainerTemplate(String volume)) {
      fields.put("template", volume);
    } else if (model.origin() instanceof Origin.Image image) {
      fields.put("template", image.text());
    } else if (model.origin() instanceof Origin.DiskImage(String volume)) {
      fields.put("template", volume);
    }
    Setting.values(model.settings())
        .forEach((key, value) -> setting(model.type(), key, value, fields));
    if (model.pool() != null && !model.pool().isEmpty()) {
      fields.put("pool", model.pool());
    }
    if (!keys(model).isEmpty()) {
      fields.put("ssh_keys", "from:" + model.vmid());
    }
    GuestSetup setup = model.setup();
    GuestHealth health = model.health();
    if (setup != null) {
      put(
          fields,
          "setup.packages",
          setup.packages().isEmpty() ? null : String.join(",", setup.packages()));
      put(fields, "setup.script", setup.script());
    }
    // Without the setup, the new guest wouldn't pass the health checks.
    if (setup != null && health != null) {
      put(fields, "health.tcp", health.tcp());
      put(fields, "health.http", health.http());
      put(fields, "health.command", health.command());
    }
    return fields;
  }

  private static void put(Map<String, String> fields, String name, @Nullable Object value) {
    if (value != null) {
      fields.put(name, value.toString());
    }
  }

  private static void setting(
      GuestType type, String name, String value, Map<String, String> fields) {
    GuestKey key = GuestKeys.of(type).find(name);
    if (key == null) {
      return;
    }
    if (FIELDS.contains(name)) {
      fields.put(name, value);
    } else if (OPTIONS.contains(name)) {
      fields.put("options." + name, value);
    } else if (name.equals("ciuser")) {
      fields.put("cloud_init.user", value);
    } else if (key.base().equals("net") || key.base().equals("ipconfig")) {
      fields.put(
          name.startsWith("net") ? name : "cloud_init." + name, withoutAddresses(type, key, value));
    } else if (name.equals(DeclaredField.key(type, List.of("storage")))
        && DiskSetting.parse(type, name, value)
            instanceof DiskSetting.Allocate(String storage, Long bytes, _)
        && bytes != null) {
      fields.put("storage", storage + ":" + Math.ceilDiv(bytes, 1L << 30));
    }
  }

  /** Static addresses become DHCP, and Proxmox assigns a new MAC address. */
  private static String withoutAddresses(GuestType type, GuestKey key, String value) {
    PropertyString card =
        PropertyString.parseLeniently(key, value).with(NetworkCard.mac(type), null);
    for (String family : List.of("", "6")) {
      if (Subnet.parse(String.valueOf(card.get("ip" + family))) != null) {
        card = card.with("ip" + family, "dhcp").with("gw" + family, null);
      }
    }
    return card.print();
  }

  /** Returns the public keys in an entry, one per line; empty if the entry has no keys. */
  public static String keys(DesiredGuest guest) {
    if (guest.creation().get("ssh-public-keys") instanceof Setting.Value(String lines)) {
      return lines.strip();
    }
    return guest.settings().get("sshkeys") instanceof Setting.Value(String encoded)
        ? PercentEscapes.decode(encoded).strip()
        : "";
  }

  /** Returns true if a field copies the SSH keys of another guest: {@code ssh_keys=from:web-1}. */
  public static boolean takesKeys(String field) {
    return field.startsWith(FROM);
  }

  /**
   * Replaces the name or VMID in {@code ssh_keys=from:GUEST} with that guest's keys.
   *
   * @throws IllegalArgumentException unless exactly one declared guest has that name, and has keys
   */
  public static String withKeys(String field, DesiredState declared) {
    GuestSelector selector = GuestSelector.of(field.substring(FROM.length()));
    List<String> keys =
        declared.guests().stream()
            .filter(one ->
                selector.selects(
                    one.vmid(),
                    Objects.requireNonNullElse(one.hostname(), ""),
                    Set.of(),
                    null,
                    null))
            .map(GuestLikeness::keys)
            .toList();
    if (keys.size() != 1 || keys.getFirst().isEmpty()) {
      throw new IllegalArgumentException(
          field + " must refer to exactly one declared guest, and that guest must have ssh_keys");
    }
    return "ssh_keys=" + keys.getFirst();
  }

  private GuestLikeness() {}
}
