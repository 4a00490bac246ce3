package pivm.engine.kinds.guest.change;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.PlanOptions;
import pivm.proxmox.config.DiskValue;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Plans the destruction of a guest that a manifest declares as absent. */
public final class GuestRemoval {
  private GuestRemoval() {}

  public static GuestPlan plan(
      DesiredGuest guest, ObservedGuest observed, Inventory inventory, PlanOptions options) {
    String declaredName = guest.hostname();
    String name = GuestDiff.nameOf(observed);
    if (declaredName != null && !name.isEmpty() && !declaredName.equals(name)) {
      return GuestPlan.obstacle(
          guest.asSubject(),
          "the guest with this VMID is named '"
              + name
              + "', so it is not the one marked as absent; correct the hostname or vmid in the"
              + " manifest");
    }
    var chain = new StepChain(guest.vmid(), observed.node());
    if (observed.running()) {
      chain.add(
          "shutdown",
          new Operation.Shutdown(guest.type(), guest.vmid(), options.shutdownTimeoutSeconds()),
          ChangeEffect.RESTART,
          -observed.maxMemory(),
          Set.of());
    }
    chain.add("destroy", new Operation.Destroy(guest.type(), guest.vmid()), ChangeEffect.NONE);
    Change change =
        Change.of(
            observed,
            ChangeAction.DESTROY,
            "absent",
            disks(observed),
            observed.running() ? List.of("it is running and will be shut down first") : List.of());
    boolean withReplicas = guest.replication().declared() && guest.replication().nodes().isEmpty();
    return new GuestPlan(
        change.withMomentary(withReplicas ? null : replicas(observed, guest, inventory)),
        chain.steps(),
        List.of(),
        null);
  }

  /** The volumes that are destroyed with the guest. */
  public static List<FieldChange> disks(ObservedGuest observed) {
    List<FieldChange> disks = new ArrayList<>();
    GuestConfig config = observed.config();
    if (config == null) {
      return disks;
    }
    config
        .values()
        .forEach((name, text) -> {
          GuestKey key = GuestKeys.of(observed.type()).find(name);
          if (key != null
              && key.holdsVolume()
              && owned(key, text)
              && !GuestDisk.read(observed.type(), name, text).isForeignTo(observed.vmid())) {
            disks.add(new FieldChange(name, text, null));
          }
        });
    return disks;
  }

  private static boolean owned(GuestKey key, String text) {
    try {
      DiskValue disk = DiskValue.parse(key, text);
      return !disk.cdrom() && disk.volume().storage() != null;
    } catch (PropertyString.Malformed unreadable) {
      return true;
    }
  }

  /**
   * Proxmox removes a destroyed guest's replication jobs, but not their replicas. Returns null if
   * it has none.
   */
  public static @Nullable String replicas(
      ObservedGuest observed, @Nullable DesiredGuest entry, Inventory inventory) {
    List<ReplicationJob> jobs = inventory.cluster().replicationOf(observed.vmid());
    List<String> edits =
        entry != null && entry.replication().declared()
            ? List.of("pivm guest set " + entry.vmid() + " replicate=null")
            : jobs.stream().map(job -> "pivm replication-job remove " + job.id()).toList();
    return jobs.isEmpty()
        ? null
        : "its replica stays on %s; to delete it too, first run: %s; pivm apply replication-jobs"
            .formatted(
                String.join(" and ", jobs.stream().map(ReplicationJob::target).toList()),
                String.join("; ", edits));
  }
}
