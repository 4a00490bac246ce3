package pivm.engine.kinds.guest.restore;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;

/** Builds the steps of a {@link DiskKeeper}. */
final class KeeperSteps {
  private KeeperSteps() {}

  /**
   * @param template the file that a container is created from; null for a VM
   * @param storage for a container's root disk
   */
  static Operation.Create creation(
      int vmid,
      String name,
      @Nullable String template,
      @Nullable String storage,
      @Nullable String pool,
      AccessRights rights) {
    var parameters = new TreeMap<String, Setting>();
    String naming = template == null ? "VM.Config.Options" : "VM.Config.Network";
    if (pool != null && rights.needsPool(vmid, pool, "VM.Allocate", "VM.Config.Disk", naming)) {
      parameters.put("pool", Setting.of(pool));
    }
    if (template == null) {
      parameters.put("name", Setting.of(name));
      return new Operation.Create(GuestType.QEMU, vmid, parameters);
    }
    parameters.put("hostname", Setting.of(name));
    parameters.put("ostemplate", Setting.of(template));
    parameters.put("rootfs", Setting.of(storage + ":4"));
    return new Operation.Create(GuestType.LXC, vmid, parameters);
  }

  /**
   * Returns the smallest template on a container's node, preferably of its own distribution; null
   * if there is none.
   */
  static @Nullable String template(ObservedGuest container, Inventory inventory) {
    String node = container.node();
    String own = "/" + container.value("ostype");
    return inventory.storages().values().stream()
        .filter(storage -> storage.usableOn(node))
        .flatMap(storage ->
            Stream.ofNullable(storage.listedOn(node)).map(on -> storage.volumes().get(on)))
        .filter(Objects::nonNull)
        .flatMap(listed -> listed.values().stream())
        .filter(volume -> volume.content().equals("vztmpl"))
        .min(
            Comparator.comparing((Storage.Volume one) -> !one.id().contains(own))
                .thenComparingLong(Storage.Volume::size))
        .map(Storage.Volume::id)
        .orElse(null);
  }

  /**
   * Gives disks back to their guest.
   *
   * @param emptied true if the keeper has no other disks, so that it is destroyed
   */
  static void giveBack(
      StepChain chain, GuestType type, int keeper, int vmid, Set<String> disks, boolean emptied) {
    disks.forEach(disk ->
        chain.addForOther("return-" + disk, new Operation.HandOver(type, keeper, disk, vmid)));
    if (emptied) {
      chain.addForOther("destroy", new Operation.Destroy(type, keeper));
    }
  }

  static String unread(ObservedGuest keeper) {
    return keeper.subject()
        + " may hold its data disks, and can't be read; try again when "
        + keeper.node()
        + " responds";
  }

  /** Says what becomes of the keeper of an interrupted attempt, once it has returned some disks. */
  static String note(ObservedGuest keeper, Set<String> returned) {
    List<String> left =
        DataDisks.all(keeper).keySet().stream().filter(key -> !returned.contains(key)).toList();
    return "the temporary "
        + keeper.subject()
        + (left.isEmpty()
            ? " is destroyed once it holds no data disk"
            : " still holds its former "
                + SpelledNumbers.list(left)
                + "; remove that guest once you no longer need the data");
  }
}
