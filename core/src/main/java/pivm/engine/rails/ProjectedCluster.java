package pivm.engine.rails;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.move.MoveChecker;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.GuestType;

/**
 * The cluster after the steps reviewed so far: the predicted state, and the memory that those steps
 * have allocated and released. It is only used for one review.
 */
public final class ProjectedCluster {

  /** Memory that a step releases on its node. */
  public record Freed(String step, long bytes) {}

  private final ReviewRequest request;

  /**
   * The guests that were changed or looked up so far; all other guests keep their observed state.
   */
  private final SortedMap<Integer, ProjectedGuest> guests = new TreeMap<>();

  private final Set<Integer> gone = new HashSet<>();
  private final Map<String, NodeMemory> memories = new HashMap<>();
  private final Map<String, Long> added = new TreeMap<>();
  private final Map<String, List<Freed>> freed = new TreeMap<>();

  /** The part of {@link #added} that guests may not use, by node and VMID. */
  private final Map<String, Map<Integer, Long>> unmeasured = new HashMap<>();

  /** The part of {@link #unmeasured} that the run may refuse. */
  private final Map<String, Map<Integer, Long>> refusable = new HashMap<>();

  private final Set<Integer> stopped = new HashSet<>();
  private final Map<Integer, Long> kept = new HashMap<>();
  private final PredictedState state;
  private @Nullable AddressUse addresses;
  private @Nullable Inventory outcome;
  private @Nullable MoveChecker moves;

  public ProjectedCluster(ReviewRequest request) {
    this.request = request;
    this.state = new PredictedState(request.inventory(), request.now());
  }

  public ReviewRequest request() {
    return request;
  }

  public Plan plan() {
    return request.plan();
  }

  public Inventory inventory() {
    return request.inventory();
  }

  public @Nullable ProjectedGuest guest(int vmid) {
    ProjectedGuest known = guests.get(vmid);
    ObservedGuest observed = known == null ? inventory().guest(vmid) : null;
    return observed == null || gone.contains(vmid) ? known : projected(observed);
  }

  private ProjectedGuest projected(ObservedGuest observed) {
    ProjectedGuest guest = ProjectedGuest.of(observed);
    guests.put(observed.vmid(), guest);
    return guest;
  }

  /** True if an earlier step destroys the guest with this VMID. */
  public boolean wasDestroyed(int vmid) {
    return gone.contains(vmid);
  }

  /** True if an earlier step stops the guest. */
  public boolean wasStopped(int vmid) {
    return stopped.contains(vmid);
  }

  /** Returns all guests by VMID. */
  public Iterable<ProjectedGuest> guests() {
    for (ObservedGuest observed : inventory().guests().values()) {
      if (!guests.containsKey(observed.vmid()) && !gone.contains(observed.vmid())) {
        projected(observed);
      }
    }
    return guests.values();
  }

  /** Returns the cluster after the whole plan. */
  public Inventory outcome() {
    Inventory known = outcome;
    if (known == null) {
      known = PredictedState.after(inventory(), plan().steps(), request.now());
      outcome = known;
    }
    return known;
  }

  /** Returns the addresses of all guests after the whole plan. */
  public AddressUse addresses() {
    AddressUse known = addresses;
    if (known == null) {
      known = new AddressUse(plan(), inventory());
      addresses = known;
    }
    return known;
  }

  /** Returns a guest as the steps reviewed so far leave it; null if it doesn't exist then. */
  public @Nullable ObservedGuest predicted(int vmid) {
    return state.guest(vmid);
  }

  /** Returns the guest as a step starts it, directly or through HA; null if it starts none. */
  public @Nullable ObservedGuest started(Step step) {
    if (step.restoresLive()) {
      // A guest that already runs would count as proof that it can.
      Step stop = step.with(new Operation.Stop(GuestType.QEMU, step.vmid()));
      return PredictedState.after(state.inventory(), List.of(step, stop), request.now())
          .guest(step.vmid());
    }
    ObservedGuest guest = predicted(step.vmid());
    return step.boots() ? guest : step.startsByHa(guest) ? outcome().guest(step.vmid()) : null;
  }

  /**
   * Returns a checker that knows the guests' nodes, the bridges and the storages after the steps
   * reviewed so far.
   */
  public MoveChecker moves() {
    MoveChecker known = moves;
    if (known == null) {
      known = new MoveChecker(state.inventory(), this::node, false);
      moves = known;
    }
    return known;
  }

  private String node(ObservedGuest observed) {
    ProjectedGuest guest = guest(observed.vmid());
    return guest == null ? observed.node() : guest.node();
  }

  /** Returns the other guests that HA moves when it is asked for this migration. */
  public List<ObservedGuest> partners(Operation.Migrate move) {
    ObservedGuest guest = inventory().guest(move.vmid());
    return guest == null || !guest.byHa()
        ? List.of()
        : moves().together(guest).stream()
            .filter(other -> !node(other).equals(move.target()))
            .toList();
  }

  /** Returns a node's memory before the plan. */
  public NodeMemory memory(String node) {
    return memories.computeIfAbsent(node, name -> NodeMemory.of(inventory(), name));
  }

  /** Returns the node that a step's guest will be on when the step runs. */
  public String node(Step step) {
    ProjectedGuest guest = guest(step.vmid());
    return guest == null ? step.node() : guest.node();
  }

  /** Returns the name that messages use for a step's guest. */
  public String subject(Step step) {
    if (!step.onGuest() && step.operation() instanceof Work work) {
      return work.subject();
    }
    ProjectedGuest guest = guest(step.vmid());
    return guest == null ? request.subject(step.vmid()) : guest.subject();
  }

  /**
   * @param finding the rest of a sentence that starts with the step's {@link #subject}
   */
  public Verdict blocked(Rail rail, Step step, String finding) {
    return rail.blocks(step, subject(step), finding);
  }

  /** Returns the memory that the steps reviewed so far allocate on a node, in bytes. */
  public long added(String node) {
    return added.getOrDefault(node, 0L);
  }

  /**
   * Returns the part of {@link #added} that starts or enlarges other guests. Only a run can tell
   * how much of it they use.
   */
  public long unmeasured(String node, int besides) {
    return unmeasured.getOrDefault(node, Map.of()).entrySet().stream()
        .filter(one -> one.getKey() != besides)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Notes that the run may refuse a step's memory. Call this before {@link #apply}. */
  public void mayRefuse(Step step) {
    MemoryEffect memory = MemoryEffect.of(step, this);
    refusable
        .computeIfAbsent(memory.node(), _ -> new HashMap<>())
        .merge(step.vmid(), Objects.requireNonNullElse(memory.bytes(), 0L), Long::sum);
  }

  /**
   * Returns the part of {@link #added} that the run may refuse to other guests, and still have room
   * for this one. Only those that ask for more can lack room where it doesn't.
   */
  public long refusable(String node, int vmid, long bytes) {
    return refusable.getOrDefault(node, Map.of()).entrySet().stream()
        .filter(one -> one.getKey() != vmid && one.getValue() > bytes)
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Returns the memory that the steps reviewed so far release on a node. */
  public List<Freed> freed(String node) {
    return freed.getOrDefault(node, List.of());
  }

  /** True if the plan starts the guest again after that step. */
  public boolean startsAgain(Step step) {
    return later(step).anyMatch(one -> one.operation() instanceof Operation.Start);
  }

  /** True if the guest runs on the same node again after that step, so its memory stays its own. */
  public boolean keepsMemory(Step step) {
    return later(step)
        .takeWhile(one -> !(one.operation() instanceof Operation.Migrate))
        .anyMatch(one -> MemoryEffect.starts(one) && one.node().equals(step.node()));
  }

  /** Returns the steps that follow for the same guest. */
  public Stream<Step> later(Step step) {
    List<Step> steps = plan().steps();
    return steps.subList(steps.indexOf(step) + 1, steps.size()).stream()
        .filter(one -> one.vmid() == step.vmid());
  }

  /** Reserves memory for a guest that the plan has stopped, until it is started again. */
  public void keep(int vmid, long bytes) {
    kept.put(vmid, bytes);
  }

  long kept(int vmid) {
    return kept.getOrDefault(vmid, 0L);
  }

  /** Adds the effects of a step. */
  public void apply(Step step) {
    if (!step.onGuest()) {
      project(step);
      return;
    }
    MemoryEffect memory = MemoryEffect.of(step, this);
    Long known = memory.bytes();
    long bytes = known == null ? 0 : known;
    added.merge(memory.node(), Math.max(0, bytes), Long::sum);
    if (bytes > 0 && MemoryEffect.grants(step)) {
      unmeasured
          .computeIfAbsent(memory.node(), _ -> new HashMap<>())
          .merge(step.vmid(), bytes, Long::sum);
    }
    // The guest is only started so that it can be upgraded. A later step can wait until the guest
    // is stopped
    // again.
    boolean passing = step.operation() instanceof Work work && work.has(Trait.STARTS_GUEST);
    free(memory.node(), step, passing ? bytes : counted(step, -bytes));
    String left = memory.leaves();
    if (left != null) {
      free(left, step, counted(step, bytes));
    }
    ProjectedGuest guest = guest(step.vmid());
    Long current = guest == null || !guest.running() ? null : guest.current();
    if (current != null && MemoryEffect.stops(step) && keepsMemory(step)) {
      keep(step.vmid(), current);
    } else if (MemoryEffect.starts(step)) {
      kept.remove(step.vmid());
    }
    if (MemoryEffect.stops(step)) {
      stopped.add(step.vmid());
    }
    project(step);
  }

  /** If only memory in use counts, a guest can't release more than it uses. */
  private long counted(Step step, long released) {
    ObservedGuest guest = inventory().guest(step.vmid());
    return guest != null && request.policy().ramBasis() == RailPolicy.RamBasis.USED
        ? Math.min(released, guest.usedMemory())
        : released;
  }

  private void free(String node, Step step, long bytes) {
    if (bytes > 0) {
      freed.computeIfAbsent(node, _ -> new ArrayList<>()).add(new Freed(step.id(), bytes));
    }
  }

  private void project(Step step) {
    if (PredictedState.isShared(step)) {
      moves = null;
    }
    ProjectedGuest before = guest(step.vmid());
    ProjectedGuest source =
        step.operation() instanceof Operation.Clone clone ? guest(clone.source()) : null;
    for (int vmid : state.apply(step)) {
      ObservedGuest after = state.guest(vmid);
      ProjectedGuest known = vmid == step.vmid() ? before : guest(vmid);
      if (after == null) {
        guests.remove(vmid);
        gone.add(vmid);
      } else if (step.operation().makesGuest()) {
        guests.put(vmid, ProjectedGuest.created(after, memoryOfNew(step, source)));
      } else if (known != null) {
        guests.put(vmid, (vmid == step.vmid() ? withMemory(step, known, after) : known).as(after));
      }
    }
  }

  private static ProjectedGuest withMemory(Step step, ProjectedGuest guest, ObservedGuest after) {
    return switch (step.operation()) {
      case Operation.Call call when call.power().boots() -> guest.started();
      case Operation.Rollback _ when after.config() != null ->
          guest.withMemory(guest.current(), GuestMemory.next(after));
      case Operation.SetHa ha when ha.starts() -> guest.started();
      case Operation.Configure configure -> configured(step, configure, guest);
      default -> guest;
    };
  }

  private static ProjectedGuest configured(
      Step step, Operation.Configure configure, ProjectedGuest guest) {
    Long memory = MemoryEffect.configured(configure);
    if (memory == null) {
      return guest;
    }
    boolean atOnce = !guest.running() || MemoryEffect.live(step, configure);
    return guest.withMemory(atOnce ? memory : guest.current(), memory);
  }

  private static @Nullable Long memoryOfNew(Step step, @Nullable ProjectedGuest source) {
    if (step.operation() instanceof Operation.Create create) {
      Setting memory = create.parameters().get("memory");
      if (memory == null && create.restores()) {
        // Only the step that starts it knows the memory in its backup.
        return null;
      }
      return memory == null ? ConfiguredMemory.bytes(null) : GuestMemory.set(memory);
    }
    return source == null ? null : source.next();
  }

  public static String name(GuestType type, Map<String, Setting> settings, String otherwise) {
    String key = type == GuestType.QEMU ? "name" : "hostname";
    return settings.get(key) instanceof Setting.Value(String name) ? name : otherwise;
  }

  /** Returns true if the plan restores the step's guest from a backup. */
  public boolean isRestored(Step step) {
    return plan().stepsOf(step.vmid()).anyMatch(Step::restores);
  }

  /** Returns the permissions after the steps reviewed so far; null if they weren't read. */
  public @Nullable AccessState access() {
    return state.access();
  }
}
