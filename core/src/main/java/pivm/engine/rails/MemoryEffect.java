package pivm.engine.rails;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;

/**
 * The effect of a step on the memory allocated on a node.
 *
 * @param node the affected node
 * @param bytes additional memory; negative if it is released; null if unknown
 * @param total the memory allocated to the guest there afterwards; 0 if it didn't exist there
 *     before
 * @param leaves the node on which a migration releases {@code bytes}; null for other steps
 */
public record MemoryEffect(String node, @Nullable Long bytes, long total, @Nullable String leaves) {

  public static MemoryEffect of(Step step, ProjectedCluster before) {
    ProjectedGuest guest = before.guest(step.vmid());
    String node = before.node(step);
    if (starts(step)) {
      return start(
          step, step.operation().makesGuest() ? null : guest, node, before.kept(step.vmid()));
    }
    return switch (step.operation()) {
      case Work work when work.has(Trait.STARTS_GUEST) -> start(step, guest, node, 0);
      case Operation.Call call when call.stopsGuest() -> stop(step, guest, node, before);
      case Operation.Reboot _ -> reboot(step, guest, node);

      case Operation.Configure configure -> configure(step, configure, guest, node);
      case Operation.Migrate migrate -> migrate(migrate, guest, node, before);
      default -> new MemoryEffect(node, Math.max(0, step.memory()), 0, null);
    };
  }

  /**
   * True if the guest runs after the step. A creation only takes memory if it is a live restore.
   */
  public static boolean starts(Step step) {
    return switch (step.operation()) {
      case Operation.Start _ -> true;
      case Operation.SetHa ha -> ha.starts();
      case Operation.Create create -> create.restores() && step.memory() > 0;
      default -> false;
    };
  }

  /** True if the step's memory is a limit for a guest that stays on its node. */
  public static boolean grants(Step step) {
    return switch (step.operation()) {
      case Operation.SetHa _, Operation.Configure _ -> true;
      default -> step.operation().power().boots();
    };
  }

  /** True if the step stops a guest that runs. */
  public static boolean stops(Step step) {
    return step.operation().stopsGuest() || step.operation() instanceof Operation.Rollback;
  }

  private static MemoryEffect start(
      Step step, @Nullable ProjectedGuest guest, String node, long kept) {
    if (guest != null && guest.running()) {
      return new MemoryEffect(node, 0L, 0, null);
    }
    MemoryEffect whole = atLeast(step, node, guest == null ? null : guest.next(), 0);
    Long bytes = whole.bytes();
    return bytes == null
        ? whole
        : new MemoryEffect(node, Math.max(0, bytes - kept), whole.total(), null);
  }

  /** Returns the memory that the guest has on the node after a step that adds some. */
  public long afterwards() {
    return Math.max(total, bytes == null ? 0 : bytes);
  }

  private static MemoryEffect stop(
      Step step, @Nullable ProjectedGuest guest, String node, ProjectedCluster before) {
    Long current = guest == null || !guest.running() ? null : guest.current();
    long released = current == null || before.keepsMemory(step) ? 0 : current;
    return new MemoryEffect(node, -released, 0, null);
  }

  private static MemoryEffect reboot(Step step, @Nullable ProjectedGuest guest, String node) {
    Long current = guest == null || !guest.running() ? null : guest.current();
    return atLeast(step, node, guest == null ? null : guest.next(), current == null ? 0 : current);
  }

  private static MemoryEffect configure(
      Step step, Operation.Configure configure, @Nullable ProjectedGuest guest, String node) {
    Long memory = configured(configure);
    if (guest == null || memory == null || !guest.running() || !live(step, configure)) {
      return new MemoryEffect(node, Math.max(0, step.memory()), step.memory(), null);
    }
    Long current = guest.current();
    return current == null
        ? new MemoryEffect(node, null, memory, null)
        : atLeast(step, node, memory, current);
  }

  /**
   * A running VM keeps its current memory; a container is restarted, which applies pending changes.
   * The guests that HA moves along count too.
   */
  private static MemoryEffect migrate(
      Operation.Migrate migrate,
      @Nullable ProjectedGuest guest,
      String node,
      ProjectedCluster before) {
    long along =
        before.partners(migrate).stream()
            .filter(partner -> partner.power() != PowerState.STOPPED)
            .mapToLong(GuestMemory::afterMove)
            .sum();
    if (guest == null || !guest.running() || node.equals(migrate.target())) {
      return new MemoryEffect(migrate.target(), along, 0, null);
    }
    Long memory = migrate.type() == GuestType.QEMU ? guest.current() : guest.next();
    return new MemoryEffect(
        migrate.target(), memory == null ? null : (Long) (memory + along), 0, node);
  }

  /** Uses the planned or the observed memory increase, whichever is larger. */
  private static MemoryEffect atLeast(
      Step step, String node, @Nullable Long total, long alreadyPromised) {
    if (total == null) {
      boolean known = step.memory() > 0;
      return new MemoryEffect(node, known ? (Long) step.memory() : null, step.memory(), null);
    }
    return new MemoryEffect(node, Math.max(step.memory(), total - alreadyPromised), total, null);
  }

  /**
   * Returns the memory that a step sets, in bytes; null if the step doesn't set the memory, or the
   * value is invalid.
   */
  static @Nullable Long configured(Operation.Configure configure) {
    return configure.delete().contains("memory")
        ? ConfiguredMemory.bytes(null)
        : GuestMemory.set(configure.set().get("memory"));
  }

  /**
   * Returns the memory that the guest will need at its next start, in bytes; null if the step
   * doesn't set the memory, or if the new value takes effect immediately.
   */
  public static @Nullable Long atNextStart(Step step, ProjectedCluster before) {
    ProjectedGuest guest = before.guest(step.vmid());
    boolean now =
        guest != null
            && guest.running()
            && step.operation() instanceof Operation.Configure configure
            && live(step, configure);
    return !now && step.operation() instanceof Operation.Configure configure
        ? configured(configure)
        : null;
  }

  /** True if the running guest gets the new memory immediately, as containers always do. */
  static boolean live(Step step, Operation.Configure configure) {
    return configure.type() == GuestType.LXC
        || step.effect() == ChangeEffect.LIVE
        || step.memory() != 0;
  }
}
