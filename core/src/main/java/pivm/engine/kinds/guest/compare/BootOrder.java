package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Handles Proxmox's automatic changes to a VM's boot order: a removed device is dropped from the
 * order, and a new CD-ROM drive is appended (qemu-server, src/PVE/API2/Qemu.pm {@code
 * update_vm_api}). If the same call also sets a new order, the result is unpredictable.
 */
public final class BootOrder {
  private static final String KEY = "boot";

  /** The placeholder for a predicted boot order whose devices are not known. */
  public static final String UNKNOWN = "order=";

  private final DesiredGuest desired;
  private final @Nullable String present;
  private final List<String> devices;

  public BootOrder(DesiredGuest desired, GuestConfig config) {
    this.desired = desired;
    this.present = config.value(KEY);
    this.devices = devices(present);
  }

  /** The devices in a boot order; empty for the older format. */
  public static List<String> devices(@Nullable String boot) {
    return boot == null || !boot.startsWith("order=")
        ? List.of()
        : Arrays.stream(boot.substring("order=".length()).split("[;,]"))
            .filter(device -> !device.isEmpty())
            .toList();
  }

  /**
   * Adds the changes to the steps. The boot order is set in a separate call if Proxmox would also
   * change the order automatically.
   */
  public void configure(
      Map<String, Setting> set,
      Set<String> delete,
      ChangeEffect effect,
      long memory,
      Set<String> lanes,
      StepChain chain) {
    var first = new TreeMap<>(set);
    var firstDelete = new TreeSet<>(delete);
    Setting declared = desired.settings().get(KEY);
    boolean again =
        declared != null && (adjustedOrder(set, delete) != null || mayChange(set, delete));
    if (again) {
      first.remove(KEY);
      firstDelete.remove(KEY);
    }
    chain.add(
        "configure",
        new Operation.Configure(desired.type(), desired.vmid(), first, firstDelete),
        effect,
        memory,
        lanes);
    if (again) {
      var order = new TreeMap<String, Setting>();
      var none = new TreeSet<String>();
      if (declared instanceof Setting.Value) {
        order.put(KEY, declared);
      } else {
        none.add(KEY);
      }
      chain.add(
          "boot-order",
          new Operation.Configure(desired.type(), desired.vmid(), order, none),
          ChangeEffect.NONE);
    }
  }

  /**
   * Describes how Proxmox will change a boot order that the manifest doesn't declare; null if it
   * won't.
   */
  public @Nullable String note(Map<String, Setting> set, Set<String> delete) {
    String becomes = adjustedOrder(set, delete);
    return becomes == null || desired.settings().containsKey(KEY)
        ? null
        : "Proxmox changes its boot order from '" + present + "' to '" + becomes + "'";
  }

  /** The boot order after Proxmox has adjusted it; null if unchanged. */
  private @Nullable String adjustedOrder(Map<String, Setting> set, Set<String> delete) {
    if (devices.isEmpty()) {
      return null;
    }
    List<String> after = new ArrayList<>(devices);
    after.removeAll(delete);
    set.forEach((key, setting) -> {
      if (setting instanceof Setting.Value(String text)
          && !after.contains(key)
          && isMedium(key, text)) {
        after.add(key);
      }
    });
    return after.equals(devices) ? null : "order=" + String.join(";", after);
  }

  /**
   * True if the boot order may change, but PIVM doesn't know which devices it lists. This happens
   * if the VM is a clone of a guest that the same plan creates.
   */
  private boolean mayChange(Map<String, Setting> set, Set<String> delete) {
    return UNKNOWN.equals(present)
        && (!delete.isEmpty()
            || set.entrySet().stream()
                .anyMatch(one ->
                    one.getValue() instanceof Setting.Value(String text)
                        && isMedium(one.getKey(), text)));
  }

  private static boolean isMedium(String key, String text) {
    return DiskSetting.isDisk(GuestType.QEMU, key)
        && DiskSetting.parse(GuestType.QEMU, key, text)
            instanceof DiskSetting.CdRom(DiskSetting.CdRom.Medium medium, var _)
        && !(medium instanceof DiskSetting.CdRom.CloudInit);
  }
}
