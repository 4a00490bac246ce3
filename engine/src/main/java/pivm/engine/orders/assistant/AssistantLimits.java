package pivm.engine.orders.assistant;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/**
 * Limits the objects that assistants may change, regardless of any approval. An empty set means no
 * limit. If the limits name pools or tags but no kinds, assistants may only change guests.
 *
 * @param kinds the kinds, named as in the tools: {@code guest}, {@code image}, {@code network},
 *     {@code container_updates}, {@code host_updates}
 * @param perHour the number of plans that may be applied in an hour without a person
 */
public record AssistantLimits(
    SortedSet<String> pools,
    SortedSet<String> tags,
    SortedSet<String> nodes,
    SortedSet<String> kinds,
    int perHour) {
  public static final List<String> KINDS =
      ResourceKinds.ALL.stream().map(kind -> kind.entry()).toList();

  /**
   * If an assistant applies more plans per hour than this without approval, it is probably stuck in
   * a loop or being manipulated.
   */
  private static final int USUAL = 20;

  private static final Set<String> OF_GUESTS = Set.of("guest", "container_updates");

  public AssistantLimits {
    pools = sorted(pools);
    tags = sorted(tags);
    nodes = sorted(nodes);
    kinds = sorted(kinds);
  }

  public static AssistantLimits none() {
    SortedSet<String> all = Collections.emptySortedSet();
    return new AssistantLimits(all, all, all, all, USUAL);
  }

  private static SortedSet<String> sorted(Collection<String> words) {
    return Collections.unmodifiableSortedSet(new TreeSet<>(words));
  }

  Json.Obj form() {
    return RecordCodec.COMMON.write(this);
  }

  static AssistantLimits of(Json.Obj form) {
    return RecordCodec.COMMON.read(none(), form);
  }

  /** Describes the limits: {@code guests in pool test, on pve-1}; empty if there are none. */
  public String words() {
    List<String> parts = new ArrayList<>();
    if (!kinds.isEmpty()) {
      parts.add(String.join(", ", kinds).replace('_', ' '));
    } else if (!pools.isEmpty() || !tags.isEmpty()) {
      parts.add("guests");
    } else if (!nodes.isEmpty()) {
      parts.add("what is");
    }
    named(parts, "in pool ", pools);
    named(parts, "with tag ", tags);
    named(parts, "on ", nodes);
    return String.join(" ", parts);
  }

  private static void named(List<String> parts, String before, SortedSet<String> names) {
    if (!names.isEmpty()) {
      parts.add(before + String.join(" or ", names));
    }
  }

  /**
   * Describes the part of a plan that exceeds the limits, worded as the start of a sentence;
   * returns null if the plan is within the limits.
   *
   * @param planned null if only manifests change
   */
  @Nullable String outside(Order order, @Nullable PlanningResult planned) {
    for (Edit edit : order.edits()) {
      if (!reaches(edit.kind())) {
        return "This affects " + edit.kindWords();
      }
      String wide = wide(edit.kind(), edit.id());
      if (wide != null) {
        return "This affects " + wide;
      }
    }
    if (planned == null) {
      return null;
    }
    for (Step step : planned.plan().steps()) {
      String outside = outside(step, planned);
      if (outside != null) {
        return outside;
      }
    }
    return declared(order, planned);
  }

  /**
   * Returns the scope of a declaration (a node, all containers, all nodes or the whole cluster) if
   * it exceeds the limits; otherwise returns null.
   */
  private @Nullable String wide(String kind, String id) {
    String node = id.replaceFirst("/.*", "");
    boolean all = nodes.isEmpty() && pools.isEmpty() && tags.isEmpty();
    return switch (kind) {
      case "network" -> holdsNode(node) ? null : "node " + node;
      case "host_updates" -> nodes.isEmpty() ? null : "all nodes";
      case "container_updates" -> all ? null : "all containers";
      case "guest", "image" -> null;
      default -> all ? null : "the whole cluster";
    };
  }

  private boolean holdsNode(@Nullable String node) {
    return nodes.isEmpty() || node == null || nodes.contains(node);
  }

  /**
   * The limits cover a guest's declared values even if nothing changes now, since those values will
   * be applied later.
   */
  private @Nullable String declared(Order order, PlanningResult planned) {
    for (Edit edit : order.edits()) {
      for (int vmid : edit.guests()) {
        ObservedGuest seen = planned.inventory().guest(vmid);
        DesiredGuest entry = planned.desired().guest(vmid);
        String node = seen != null ? seen.node() : entry != null ? entry.node() : null;
        if (!holdsNode(node) || !holds(vmid, planned)) {
          return "This affects guest " + vmid;
        }
      }
    }
    return null;
  }

  private boolean reaches(String kind) {
    return kinds.isEmpty()
        ? (pools.isEmpty() && tags.isEmpty()) || OF_GUESTS.contains(kind)
        : kinds.contains(kind);
  }

  private @Nullable String outside(Step step, PlanningResult planned) {
    String kind = kind(step.operation());
    if (!reaches(kind)) {
      return "This affects " + kind.replace('_', ' ');
    }
    for (String node : nodes(step)) {
      if (!holdsNode(node)) {
        return "This affects node " + node;
      }
    }
    if (step.operation() instanceof MaintenanceOperation
        && !(nodes.isEmpty() && pools.isEmpty() && tags.isEmpty())) {
      return "This moves all guests off a node";
    }
    if (step.operation() instanceof VolumeDeletion deletion && !holdsOwner(deletion, planned)) {
      return "This affects other nodes";
    }
    if (!nodes.isEmpty() && releasesToHa(step.operation())) {
      return "This lets HA move guest " + step.vmid() + " to other nodes";
    }
    for (int vmid : guests(step)) {
      if (!holds(vmid, planned)) {
        return "This affects guest " + vmid;
      }
    }
    return step.operation() instanceof Operation.SetPool move && !holdsPool(move.pool())
        ? "This affects pool " + Objects.requireNonNullElse(move.pool(), "none")
        : null;
  }

  private static boolean releasesToHa(Operation operation) {
    return operation instanceof Operation.JoinHaRule
        || (operation instanceof Operation.SetHa care && !care.exists());
  }

  /** The guests of a shared storage may be on any node, and so may the guest of a local backup. */
  private boolean holdsOwner(VolumeDeletion deletion, PlanningResult planned) {
    ObservedGuest owner = planned.inventory().guest(deletion.name().owner());
    return owner == null ? nodes.isEmpty() || !deletion.shared() : holdsNode(owner.node());
  }

  private static String kind(Operation operation) {
    if (operation instanceof VolumeDeletion deletion && deletion.name().owner() == 0) {
      return ImageOperation.KIND.entry();
    }
    return operation instanceof Work work
            && !(work instanceof FirewallOperation && work.vmid() != 0)
        ? work.kind().entry()
        : ObjectKind.GUESTS.entry();
  }

  private static List<String> nodes(Step step) {
    String target =
        switch (step.operation()) {
          case Operation.Migrate move -> move.target();
          case Operation.Clone clone when clone.target() != null -> clone.target();
          default -> step.node();
        };
    return List.of(step.node(), target);
  }

  /**
   * A step can involve two guests: a clone reads another guest's disks, and a disk can move from
   * one guest to another.
   */
  private static List<Integer> guests(Step step) {
    return switch (step.operation()) {
      case Operation.Clone clone -> List.of(clone.vmid(), clone.source());
      case VolumeDeletion deletion ->
          deletion.name().owner() == 0 ? List.of() : List.of(deletion.name().owner());
      case Operation.HandOver give -> List.of(give.vmid(), give.to());
      default -> step.onGuest() ? List.of(step.vmid()) : List.of();
    };
  }

  private boolean holds(int vmid, PlanningResult planned) {
    ObservedGuest seen = planned.inventory().guest(vmid);
    if (seen != null) {
      return holdsPool(seen.pool()) && holdsTag(seen.tags());
    }
    DesiredGuest fresh = planned.desired().guest(vmid);
    return fresh != null
        ? holdsPool(fresh.pool()) && holdsTag(tags(fresh))
        : pools.isEmpty() && tags.isEmpty();
  }

  private static List<String> tags(DesiredGuest guest) {
    return guest.settings().get("tags") instanceof Setting.Value(String text)
        ? List.of(text.toLowerCase(Locale.ROOT).split("[;, ]+"))
        : List.of();
  }

  private boolean holdsPool(@Nullable String pool) {
    return pools.isEmpty()
        || (pool != null
            && pools.stream().anyMatch(one -> pool.equals(one) || pool.startsWith(one + "/")));
  }

  private boolean holdsTag(Collection<String> theirs) {
    return tags.isEmpty() || theirs.stream().anyMatch(one -> tags.contains(one));
  }
}
