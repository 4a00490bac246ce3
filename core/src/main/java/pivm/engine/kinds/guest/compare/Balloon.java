package pivm.engine.kinds.guest.compare;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.proxmox.config.GuestConfig;

/**
 * Proxmox compares a VM's new memory with a {@code balloon} that the same call removes
 * (qemu-server, src/PVE/API2/Qemu.pm).
 */
public final class Balloon {
  private static final String KEY = "balloon";

  private Balloon() {}

  /** Takes such a removal out of {@code delete}, and gives it a step of its own. */
  public static void removeFirst(
      DesiredGuest guest,
      GuestConfig config,
      Map<String, Setting> set,
      Set<String> delete,
      StepChain chain) {
    String balloon = delete.contains(KEY) ? config.next(KEY) : null;
    if (balloon == null || !(set.get("memory") instanceof Setting.Value(String text))) {
      return;
    }
    Long least = ConfiguredMemory.bytes(balloon);
    Long memory = ConfiguredMemory.bytes(text);
    if (least != null && memory != null && least > memory) {
      delete.remove(KEY);
      chain.add(
          KEY,
          new Operation.Configure(
              guest.type(), guest.vmid(), new TreeMap<>(), new TreeSet<>(Set.of(KEY))),
          ChangeEffect.NONE);
    }
  }
}
