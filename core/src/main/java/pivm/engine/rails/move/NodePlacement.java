package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.GuestMemory;
import pivm.engine.rails.NodeMemory;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/** Chooses a node for a guest if its manifest entry doesn't specify one. */
public final class NodePlacement {

  private NodePlacement() {}

  /**
   * The requirements that a node must meet to host the guest.
   *
   * @param memory memory allocated to the guest in bytes; 0 if it won't run
   * @param needs what it needs in order to start
   * @param volumes images or templates ({@code local:vztmpl/FILE}) that must be available on the
   *     node
   */
  public record Requirements(long memory, StartNeeds needs, SortedSet<String> volumes) {

    public Requirements {
      volumes = Collections.unmodifiableSortedSet(new TreeSet<>(volumes));
    }

    /** Returns the requirements of a guest like this one, as far as its configuration was read. */
    public static Requirements like(ObservedGuest guest, SortedSet<String> volumes) {
      GuestConfig config = guest.config();
      return new Requirements(
          GuestMemory.afterMove(guest),
          StartNeeds.of(guest.type(), config == null ? Map.of() : config.nextValues()),
          volumes);
    }
  }

  /** The result. */
  public sealed interface Choice {}

  /**
   * A suitable node.
   *
   * @param reason {@code most headroom: 61 % free after}
   */
  public record Chosen(String node, String reason) implements Choice {}

  /**
   * No node is suitable.
   *
   * @param reason the reason for each node: {@code pve-01 has no bridge vmbr7; pve-02 is offline}
   */
  public record NoneSuitable(String reason) implements Choice {}

  private record Candidate(String node, int newGuests, boolean struggles, long free, long total) {
    /**
     * Prefers nodes with the fewest new guests, then nodes that aren't overloaded, then nodes with
     * the most free memory.
     */
    static final Comparator<Candidate> BEST =
        Comparator.comparingInt(Candidate::newGuests)
            .thenComparing(Candidate::struggles)
            .thenComparingDouble(one -> -(double) one.free / one.total)
            .thenComparing(Candidate::node);
  }

  /**
   * Resources that the plan has allocated so far.
   *
   * @param promised memory not yet included in the inventory, in bytes by node
   * @param newGuests the number of already placed guests that new guests should be kept apart from,
   *     by node
   * @param measured true if the run will find out how much of the promised memory is used
   */
  public record Allocations(
      Map<String, Long> promised, Map<String, Integer> newGuests, boolean measured) {
    public Allocations(Map<String, Long> promised, Map<String, Integer> newGuests) {
      this(promised, newGuests, false);
    }

    /** Returns a copy for a guest that may wait until the others' use is measured. */
    public Allocations onceMeasured() {
      return new Allocations(promised, newGuests, true);
    }
  }

  /**
   * Chooses the node with the most free memory among the online nodes on which the guest can start.
   * A node that is short of CPU time, memory or disk throughput is avoided.
   */
  public static Choice choose(
      Requirements requirements,
      Inventory inventory,
      RailPolicy policy,
      Map<String, Long> promised) {
    return choose(requirements, inventory, policy, new Allocations(promised, Map.of()));
  }

  /** Chooses among the nodes to which the plan has assigned the fewest guests. */
  public static Choice choose(
      Requirements requirements, Inventory inventory, RailPolicy policy, Allocations allocations) {
    return choose(requirements, inventory, policy, allocations, _ -> null);
  }

  /**
   * @param excluded returns a further reason against a node, or null
   */
  public static Choice choose(
      Requirements requirements,
      Inventory inventory,
      RailPolicy policy,
      Allocations allocations,
      Function<String, @Nullable String> excluded) {
    List<Candidate> candidates = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    for (Node node : inventory.nodes().values()) {
      String unmet = unmetRequirement(requirements, node, inventory);
      unmet = unmet == null ? excluded.apply(node.name()) : unmet;
      if (unmet != null) {
        reasons.add(unmet);
        continue;
      }
      switch (NodeMemory.of(inventory, node.name())) {
        case NodeMemory.Unknown unknown ->
            reasons.add(node.name() + " can't be checked: " + unknown.reason());
        case NodeMemory.Known memory -> {
          long planned = allocations.promised().getOrDefault(node.name(), 0L);
          long full = memory.promised(policy.ramBasis()) + planned + requirements.memory();
          long after =
              allocations.measured()
                  ? memory.promised(policy.ramBasis(), planned, 0) + requirements.memory()
                  : full;
          if (requirements.memory() == 0 || memory.holds(after, policy)) {
            candidates.add(
                new Candidate(
                    node.name(),
                    allocations.newGuests().getOrDefault(node.name(), 0),
                    node.shortage() != null,
                    memory.total() - full,
                    memory.total()));
          } else {
            reasons.add(
                node.name()
                    + " would have only "
                    + free(memory, after)
                    + " % free, but "
                    + policy.ramHeadroomPercent()
                    + " % of its memory must stay free"
                    + memory.setting(after, requirements.memory(), policy));
          }
        }
      }
    }
    return candidates.isEmpty() ? none(reasons) : best(candidates, allocations.measured());
  }

  private static long free(NodeMemory.Known memory, long after) {
    return Math.max(0, SpelledNumbers.percent(memory.total() - after, memory.total()));
  }

  /**
   * An overloaded node is only chosen if it is needed to keep guests apart, or if no other node
   * fits.
   */
  private static Choice best(List<Candidate> candidates, boolean measured) {
    List<Candidate> healthy = candidates.stream().filter(one -> !one.struggles()).toList();
    List<Candidate> ranked =
        (healthy.size() > 1 ? healthy : candidates).stream().sorted(Candidate.BEST).toList();
    Candidate best = ranked.getFirst();
    String why =
        candidates.size() == 1
            ? "the only node that fits"
            : best.newGuests() < ranked.getLast().newGuests()
                ? "spread over the nodes"
                : "most headroom";
    List<String> struggling =
        candidates.stream().filter(Candidate::struggles).map(Candidate::node).toList();
    String load = "";
    if (best.struggles()) {
      load = "; the node is under heavy load";
    } else if (!struggling.isEmpty()) {
      load = "; avoids " + String.join(", ", struggling) + " (heavy load)";
    }
    long free = Math.max(0, SpelledNumbers.percent(best.free(), best.total()));
    return new Chosen(best.node(), why + (measured ? "" : ": " + free + " % free after") + load);
  }

  private static Choice none(List<String> reasons) {
    return new NoneSuitable(reasons.isEmpty() ? "no node is known" : String.join("; ", reasons));
  }

  /** Returns a requirement that the node doesn't meet; null if it meets them all. */
  private static @Nullable String unmetRequirement(
      Requirements requirements, Node node, Inventory inventory) {
    if (!node.online()) {
      return node.name() + " is offline";
    }
    if (inventory.cluster().isOutOfService(node.name())) {
      return node.name() + " is out of service";
    }
    for (StartCheck.Finding one :
        StartCheck.arriving(inventory, null, requirements.needs(), node.name())
            .with(StartCheck.Answer.NO)) {
      // The plan may still fetch an ISO image; the images that must be there are among the volumes.
      if (one.cause() != GuestOutcome.Cause.ISO) {
        return one.reason();
      }
    }
    for (String volume : requirements.volumes()) {
      if (!has(inventory, node.name(), volume)) {
        return node.name() + " has no " + volume;
      }
    }
    return null;
  }

  /**
   * True if the node has the volume, or if the contents of the volume's storage could not be
   * listed.
   */
  private static boolean has(Inventory inventory, String node, String volume) {
    Storage storage = inventory.storage(volume.split(":", 2)[0]);
    if (storage == null || !storage.usableOn(node)) {
      return false;
    }
    if (storage.shared() && !storage.volumes().isEmpty()) {
      return storage.volumes().values().stream().anyMatch(held -> held.containsKey(volume));
    }
    var held = storage.volumes().get(node);
    return held == null || held.containsKey(volume);
  }
}
