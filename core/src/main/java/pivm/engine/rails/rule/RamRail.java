package pivm.engine.rails.rule;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.FormerMemory;
import pivm.engine.rails.MemoryEffect;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.text.SpelledNumbers;

/**
 * Rail 2: enough memory stays free on each node. A guest counts in full until the node's figures
 * show what it uses. If it only fits once the guests before it are measured, the run measures them,
 * as a second run would. So repeating a run gains nothing.
 */
public final class RamRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    MemoryEffect effect = MemoryEffect.of(step, before);
    Long bytes = effect.bytes();
    if (bytes == null) {
      return List.of(
          Rail.RAM
              .blocks(
                  step,
                  "the memory that "
                      + before.subject(step)
                      + " would need on "
                      + effect.node()
                      + " is unknown, so PIVM can't check that it fits")
              .advising("grant VM.Audit to read its configuration"));
    }
    return bytes <= 0 ? tooLarge(step, before) : List.of(judge(step, effect, bytes, before));
  }

  /**
   * A pending change doesn't use memory yet, but the guest must be able to start with the new
   * amount.
   */
  private static List<Verdict> tooLarge(Step step, ProjectedCluster before) {
    Long wanted = MemoryEffect.atNextStart(step, before);
    if (wanted == null) {
      return List.of();
    }
    String node = home(step, before);
    NodeMemory.Known memory = before.memory(node).known();
    return memory == null || wanted <= memory.total()
        ? List.of()
        : List.of(
            Rail.RAM
                .blocks(
                    step,
                    "with "
                        + SpelledNumbers.memory(wanted)
                        + " of memory, it could not be restarted: "
                        + node
                        + " has "
                        + SpelledNumbers.memory(memory.total()))
                .advising("give the guest less memory, or move it to a larger node"));
  }

  /** Returns the node that the guest will be on after the plan has run. */
  private static String home(Step step, ProjectedCluster before) {
    return before
        .plan()
        .stepsOf(step.vmid())
        .map(Step::operation)
        .filter(Operation.Migrate.class::isInstance)
        .map(move -> ((Operation.Migrate) move).target())
        .findFirst()
        .orElseGet(() -> before.node(step));
  }

  private static Verdict judge(
      Step step, MemoryEffect effect, long bytes, ProjectedCluster before) {
    String node = effect.node();
    return switch (before.memory(node)) {
      case NodeMemory.Unknown unknown ->
          isReturn(step, effect, before)
              ? asBefore(step, node)
              : Rail.RAM.blocks(step, unknown(unknown));
      case NodeMemory.Known memory -> {
        RailPolicy policy = before.request().policy();
        long promised = memory.promised(policy.ramBasis()) + before.added(node);
        if (memory.holds(promised + bytes, policy)) {
          yield Rail.RAM
              .allows(step, left(memory, promised + bytes, policy))
              .with(new VerdictDetail.Headroom(node));
        }
        if (isReturn(step, effect, before)) {
          yield asBefore(step, node);
        }
        long credit = credit(node, before);
        if (memory.holds(promised - credit + bytes, policy)) {
          yield Rail.RAM
              .allows(
                  step,
                  left(memory, promised - credit + bytes, policy)
                      + ", once "
                      + SpelledNumbers.memory(credit)
                      + " has been freed on that node")
              .with(new VerdictDetail.Headroom(node));
        }
        long added = before.added(node);
        long least =
            (canWait(step, before)
                    ? memory.promised(
                        policy.ramBasis(),
                        added - before.refusable(node, step.vmid(), bytes),
                        added - before.unmeasured(node, step.vmid()))
                    : promised)
                - credit;
        yield memory.holds(least + bytes, policy)
            ? ifRoomIsLeft(step, node, bytes, before)
            : refusal(step.id(), memory, least, bytes, policy);
      }
    };
  }

  /** True if a refusal during the run would leave the guest running, or off as it was. */
  private static boolean canWait(Step step, ProjectedCluster before) {
    return MemoryEffect.grants(step) && !before.wasStopped(step.vmid());
  }

  private static Verdict ifRoomIsLeft(Step step, String node, long bytes, ProjectedCluster before) {
    return Rail.RAM.warns(
        step,
        before.subject(step),
        "only %s if %d %% of %s's memory then stays free; PIVM first measures what the guests before it use, which can take a minute"
            .formatted(
                MemoryEffect.starts(step)
                    ? "starts"
                    : "gets its " + SpelledNumbers.memory(bytes) + " more",
                before.request().policy().ramHeadroomPercent(),
                node));
  }

  /** True if the verdict leaves it to the run to measure whether its step fits. */
  public static boolean measuresFirst(Verdict verdict) {
    return verdict.rail() == Rail.RAM && verdict.detail() instanceof VerdictDetail.Caveat;
  }

  /** True if the step only gives a guest the memory back that an earlier run took from it. */
  static boolean isReturn(Step step, MemoryEffect effect, ProjectedCluster before) {
    return isReturn(step, effect, before, credit(effect.node(), before));
  }

  private static boolean isReturn(
      Step step, MemoryEffect effect, ProjectedCluster before, long credit) {
    String node = effect.node();
    Long bytes = effect.bytes();
    FormerMemory former = before.request().background().formerMemory(step.vmid(), node);
    NodeMemory.Known memory = former == null ? null : before.memory(node).allocations();
    return former != null
        && memory != null
        && bytes != null
        && former.covers(memory, effect.afterwards(), before.added(node) - credit + bytes);
  }

  private static Verdict asBefore(Step step, String node) {
    return Rail.RAM
        .allows(step, node + " gets no fuller than it was before")
        .with(new VerdictDetail.Headroom(node));
  }

  /**
   * Warns if this rail would refuse to start a guest that the plan leaves stopped; otherwise null.
   *
   * @param after the cluster after the whole plan
   */
  public static @Nullable String noReturn(int vmid, ProjectedCluster after) {
    ObservedGuest was = after.inventory().guest(vmid);
    ProjectedGuest guest = after.guest(vmid);
    if (was == null || !was.running() || guest == null || guest.running() || guest.template()) {
      return null;
    }
    NodeMemory.Known memory = after.memory(guest.node()).known();
    Long next = guest.next();
    if (memory == null || next == null) {
      return null;
    }
    RailPolicy policy = after.request().policy();
    long had = memory.running().getOrDefault(vmid, 0L);
    long added = after.added(memory.node());
    long credit = credit(memory.node(), after);
    boolean asBefore = next <= had && added + next <= Math.max(had, credit);
    return asBefore
            || memory.holds(memory.promised(policy.ramBasis()) + added - credit + next, policy)
        ? null
        : "warning: PIVM won't start it again until "
            + memory.node()
            + " has room for its "
            + SpelledNumbers.memory(next)
            + " of memory (rails.ramHeadroomPercent)";
  }

  private static long credit(String node, ProjectedCluster before) {
    return before.freed(node).stream().mapToLong(ProjectedCluster.Freed::bytes).sum();
  }

  /**
   * Returns the steps that must release memory before this step can run; empty if enough memory is
   * already free.
   */
  public static SortedSet<String> waitsFor(Step step, ProjectedCluster before) {
    MemoryEffect effect = MemoryEffect.of(step, before);
    Long bytes = effect.bytes();
    var steps = new TreeSet<String>();
    if (bytes == null || bytes <= 0) {
      return steps;
    }
    NodeMemory.Known memory = before.memory(effect.node()).known();
    RailPolicy policy = before.request().policy();
    boolean fits =
        memory == null
            ? isReturn(step, effect, before, 0)
            : memory.holds(
                memory.promised(policy.ramBasis()) + before.added(effect.node()) + bytes, policy);
    if (!fits) {
      before.freed(effect.node()).forEach(freed -> steps.add(freed.step()));
    }
    return steps;
  }

  private static String left(NodeMemory.Known memory, long promised, RailPolicy policy) {
    return memory.node()
        + " "
        + Math.max(0, SpelledNumbers.percent(memory.total() - promised, memory.total()))
        + " % free after (at least "
        + policy.ramHeadroomPercent()
        + " %"
        + basis(policy)
        + ")";
  }

  private static String basis(RailPolicy policy) {
    return policy.ramBasis() == RailPolicy.RamBasis.USED
        ? "; only memory in use is counted, because rails.ramBasis is set to 'used'"
        : "";
  }

  static String unknown(NodeMemory memory) {
    String reason = memory instanceof NodeMemory.Unknown unknown ? ": " + unknown.reason() : "";
    return "nothing can be allocated on " + memory.node() + reason;
  }

  /** Names the figure that the rail started from: the memory in use, or the guests' allocations. */
  private static String counted(NodeMemory.Known memory, long promised, RailPolicy policy) {
    String amount = SpelledNumbers.memory(promised);
    if (policy.ramBasis() == RailPolicy.RamBasis.COMMITTED && memory.committed() >= memory.used()) {
      return amount + " is already allocated";
    }
    return amount
        + (promised == memory.used() ? " is already in use" : " may be in use after other changes");
  }

  static Verdict refusal(
      String step, NodeMemory.Known memory, long promised, long bytes, RailPolicy policy) {
    long after = promised + bytes;
    long limit = memory.total() * (100L - policy.ramHeadroomPercent()) / 100;
    return new Verdict(
            Rail.RAM,
            step,
            Verdict.Result.BLOCKED,
            SpelledNumbers.memory(bytes)
                + " more would leave "
                + memory.node()
                + " "
                + Math.max(0, SpelledNumbers.percent(memory.total() - after, memory.total()))
                + " % free of "
                + SpelledNumbers.memory(memory.total())
                + " (at least "
                + policy.ramHeadroomPercent()
                + " % must stay free"
                + basis(policy)
                + "): "
                + counted(memory, promised, policy))
        .advising(
            "another "
                + SpelledNumbers.memory(after - limit)
                + " is needed; give the guest less memory, choose another node, or stop other guests on this node"
                + memory.setting(after, bytes, policy));
  }
}
