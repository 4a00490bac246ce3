package pivm.engine.model.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;

/**
 * A step of a plan.
 *
 * @param id unique in the plan and descriptive: {@code 210/create}
 * @param after ids of the steps that must succeed first
 * @param node the guest's expected node; if the guest has moved, the step runs on its new node
 * @param effect the step's effect on the running guest
 * @param memory additional memory allocated on the node, in bytes; negative if it is released
 * @param lanes resources that it shares with other steps, such as a template or storage. Steps that
 *     share a lane run one at a time, or at most N at a time if the lane's name ends in {@code #N}
 * @param stage a step doesn't start while a step of an earlier stage is running or ready to start.
 *     Unlike with {@link #after}, it doesn't matter whether the earlier steps succeed
 * @param despite those of the steps in {@code after} that only have to end, whether or not they
 *     succeed
 * @param reliance what it needs from the plan's other objects, besides their names
 */
public record Step(
    String id,
    SortedSet<String> after,
    Operation operation,
    String node,
    ChangeEffect effect,
    long memory,
    SortedSet<String> lanes,
    int stage,
    Set<String> despite,
    Provision.Reliance reliance) {
  /** The name of the step that has Proxmox look for a container's devices, and changes nothing. */
  public static final String DEVICE_CHECK = "check-devices";

  /**
   * The name of the step that takes passed disks out of a VM's backups before its safety backup.
   */
  public static final String LEAVE_OUT = "leave-out-disks";

  /**
   * The name of the step that gives a restored or re-created guest the volumes that outlast the old
   * one.
   */
  public static final String ATTACH = "attach-volumes";

  private static final String TRANSACTION = "transaction/";

  public Step {
    despite = Set.copyOf(despite);
    after = Collections.unmodifiableSortedSet(new TreeSet<>(after));
    lanes = Collections.unmodifiableSortedSet(new TreeSet<>(lanes));
  }

  /** Variant for a step of the first stage. */
  public Step(
      String id,
      SortedSet<String> after,
      Operation operation,
      String node,
      ChangeEffect effect,
      long memory,
      SortedSet<String> lanes) {
    this(id, after, operation, node, effect, memory, lanes, 0, Set.of(), Provision.Reliance.NONE);
  }

  /** Variant for a step that affects no running guest, and needs neither memory nor a lane. */
  public Step(String id, Collection<String> after, Operation operation, String node) {
    this(id, new TreeSet<>(after), operation, node, ChangeEffect.NONE, 0, new TreeSet<>());
  }

  /** Returns a copy that also waits for the given steps to end, whether or not they succeed. */
  public Step following(Collection<String> steps) {
    var all = new TreeSet<>(after);
    all.addAll(steps);
    var optional = new TreeSet<>(despite);
    optional.addAll(steps);
    return new Step(id, all, operation, node, effect, memory, lanes, stage, optional, reliance);
  }

  /** Returns a copy that only runs if the given steps succeed too. */
  public Step requiring(Collection<String> steps) {
    var all = new TreeSet<>(after);
    all.addAll(steps);
    var optional = new TreeSet<>(despite);
    optional.removeAll(steps);
    return new Step(id, all, operation, node, effect, memory, lanes, stage, optional, reliance);
  }

  /** True if the step's operation is work with the given trait. */
  public boolean has(WorkDescription.Trait trait) {
    return operation instanceof Work work && work.has(trait);
  }

  /** True if the step runs somebody's command in its guest. */
  public boolean isCommand() {
    return operation instanceof CommandRun;
  }

  /** Returns the snapshot or the backup from which it restores a path; null if it doesn't. */
  public @Nullable String pathSource() {
    return operation instanceof CommandRun run ? run.source() : null;
  }

  /** True if the step may start or restart its guest. */
  public boolean boots() {
    return operation.power().boots()
        || has(WorkDescription.Trait.STARTS_GUEST)
        || has(WorkDescription.Trait.RESTARTS_GUEST);
  }

  /**
   * True if the step asks HA to start its guest.
   *
   * @param was the guest before the step; null if it doesn't exist
   */
  public boolean startsByHa(@Nullable ObservedGuest was) {
    return operation instanceof Operation.SetHa set
        && set.starts()
        && (was == null || !was.running());
  }

  /**
   * True if the step starts or restarts its guest, directly or through HA.
   *
   * @param was the guest before the step; null if it doesn't exist
   */
  public boolean starts(@Nullable ObservedGuest was) {
    return boots() || startsByHa(was);
  }

  /** True if the step restores its guest from a backup. */
  public boolean restores() {
    return operation instanceof Operation.Create create && create.restores();
  }

  /** True if the step restores its guest, and starts it at once. */
  public boolean restoresLive() {
    return operation instanceof Operation.Create create && create.restoresLive();
  }

  /** Returns the id together with what the step acts on. */
  public StepId stepId() {
    return new StepId(id, operation.address(), JournalNames.of(operation));
  }

  /** Returns the guest's VMID; 0 for a step on a node. */
  public int vmid() {
    return operation.vmid();
  }

  /** True if the step acts on a guest; false if it acts on a node. */
  public boolean onGuest() {
    return operation.vmid() != 0;
  }

  /** Returns a copy that runs on the given node. */
  public Step on(String other) {
    return new Step(id, after, operation, other, effect, memory, lanes, stage, despite, reliance);
  }

  /** Returns a copy with the operation replaced. */
  public Step with(Operation other) {
    return new Step(id, after, other, node, effect, memory, lanes, stage, despite, reliance);
  }

  /** Returns a copy that runs in the given stage. */
  public Step inStage(int other) {
    return new Step(id, after, operation, node, effect, memory, lanes, other, despite, reliance);
  }

  Step relyingOn(Provision.Reliance other) {
    return new Step(id, after, operation, node, effect, memory, lanes, stage, despite, other);
  }

  public Step withAfter(SortedSet<String> others) {
    return new Step(id, others, operation, node, effect, memory, lanes, stage, despite, reliance);
  }

  /** Returns a copy that waits for further steps. */
  public Step alsoAfter(Collection<String> steps) {
    var all = new TreeSet<>(after);
    all.addAll(steps);
    return withAfter(all);
  }

  /** Returns a copy that is blocked and approved together with the other steps of a transaction. */
  public Step inTransaction(String name) {
    var more = new TreeSet<>(lanes);
    more.removeIf(lane -> lane.startsWith(TRANSACTION));
    more.add(TRANSACTION + name);
    return withLanes(more);
  }

  /** Returns null if the step is in no transaction. */
  public @Nullable String transaction() {
    return lanes.stream().filter(lane -> lane.startsWith(TRANSACTION)).findFirst().orElse(null);
  }

  public Step withEffect(ChangeEffect other) {
    return new Step(id, after, operation, node, other, memory, lanes, stage, despite, reliance);
  }

  public Step withMemory(long bytes) {
    return new Step(id, after, operation, node, effect, bytes, lanes, stage, despite, reliance);
  }

  public Step withLanes(Collection<String> others) {
    var sorted = new TreeSet<>(others);
    return new Step(id, after, operation, node, effect, memory, sorted, stage, despite, reliance);
  }

  /** True if it only waits for an earlier step because nodes change one at a time. */
  public boolean followsInTurn(Step earlier) {
    return operation instanceof HostOperation
        ? !earlier.onGuest() && !earlier.node.equals(node)
        : operation instanceof SystemChange && earlier.operation instanceof SystemChange;
  }

  /**
   * Names what is changed completely or not at all: a guest, a node's network, a node's update, a
   * transaction, or the object of this step alone.
   */
  public String unit() {
    if (onGuest()) {
      return "guest/" + vmid();
    }
    return operation instanceof Work work && work.kind().ofNode()
        ? work.kind() + "/" + node
        : Objects.requireNonNullElse(transaction(), id);
  }
}
