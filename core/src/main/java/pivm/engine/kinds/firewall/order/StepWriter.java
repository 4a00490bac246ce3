package pivm.engine.kinds.firewall.order;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.kinds.firewall.order.Move.Phase;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.FirewallOperation.WayBack;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;

/** Turns ordered moves into steps and notes. */
final class StepWriter {
  /** The steps of guests mostly wait, so many of them run at once. */
  private static final String GUEST_LANE = "guest-firewalls#64";

  private final Inventory inventory;
  private final FirewallState state;
  private final Map<FirewallScope, FirewallSteps.Target> targets;
  private final boolean root;
  private final Map<FirewallScope, FirewallConfig> configs = new HashMap<>();
  private final Map<FirewallScope, Integer> counts = new HashMap<>();
  private final Map<MoveBatch, String> ids = new HashMap<>();
  private final Map<FirewallScope, List<String>> notes = new HashMap<>();

  StepWriter(Inventory inventory, Map<FirewallScope, FirewallSteps.Target> targets, boolean root) {
    this.inventory = inventory;
    this.state = Objects.requireNonNull(inventory.firewall());
    this.targets = targets;
    this.root = root;
  }

  FirewallSteps write(List<MoveBatch> batches) {
    List<Step> steps = new ArrayList<>();
    boolean waitsForGuest =
        batches.stream()
            .anyMatch(one ->
                one.owner.vmid() == 0
                    && one.after.stream().anyMatch(earlier -> earlier.owner.vmid() != 0));
    for (MoveBatch batch : batches) {
      Step step = step(batch);
      // One blocked guest must not keep the names that other guests need from being created.
      boolean apart = step.onGuest() || (waitsForGuest && isWithoutEffect(batch));
      steps.add(apart ? step : step.inTransaction(FirewallOperation.KIND.word()));
      noteFaults(batch);
      noteUnread(batch);
    }
    return new FirewallSteps(steps, notes);
  }

  private static boolean isWithoutEffect(MoveBatch batch) {
    return !batch.has(Phase.CHANGE) && !batch.has(Phase.ACTIVATION);
  }

  private FirewallConfig target(FirewallScope owner) {
    FirewallSteps.Target target = targets.get(owner);
    return target == null ? state.config(owner) : target.config();
  }

  private Step step(MoveBatch batch) {
    FirewallSteps.Target target = Objects.requireNonNull(targets.get(batch.owner));
    FirewallConfig before =
        configs.getOrDefault(
            batch.owner, target.fresh() ? FirewallConfig.EMPTY : state.config(batch.owner));
    List<FirewallEdit> edits = batch.moves.stream().flatMap(move -> move.edits().stream()).toList();
    configs.put(batch.owner, FirewallDraft.after(before, edits));
    boolean on = target(FirewallScope.CLUSTER).isOn("enable", false);
    List<FirewallScope> affected =
        batch.moves.stream()
            .filter(
                move -> on && (move.phase() == Phase.CHANGE || move.phase() == Phase.ACTIVATION))
            .flatMap(move -> move.affected().stream())
            .distinct()
            .toList();
    WayBack wayBack =
        affected.stream().anyMatch(one -> one.level() == FirewallScope.Level.NODE)
            ? wayBack(batch)
            : WayBack.NOT_NEEDED;
    note(batch.owner, wayBack.promise());
    var work =
        new FirewallOperation(
            batch.owner,
            target.type(),
            FirewallFile.lines(before),
            edits,
            target.fresh(),
            target.only(),
            wayBack,
            batch.awaited
                || (target.fresh()
                    && on
                    && target.config().isOn("enable", !target.only().isEmpty())),
            affected.stream().map(FirewallScope::vmid).filter(vmid -> vmid != 0).sorted().toList(),
            counts.containsKey(batch.owner) ? null : target.handWritten());
    String id = id(batch.owner);
    ids.put(batch, id);
    return new Step(
            id,
            batch.after.stream().map(ids::get).collect(Collectors.toCollection(TreeSet::new)),
            work,
            target.node())
        .withEffect(target.fresh() ? ChangeEffect.NONE : ChangeEffect.LIVE)
        .withLanes(work.vmid() == 0 ? Set.of() : Set.of(GUEST_LANE));
  }

  /** The firewall of nftables can't read the time that a trial minute stores. */
  private WayBack wayBack(MoveBatch batch) {
    if (root) {
      return WayBack.TIMER;
    }
    return batch.has(Phase.ACTIVATION)
            && inventory.nodes().keySet().stream()
                .map(FirewallScope::node)
                .noneMatch(node ->
                    state.unread().containsKey(node) || target(node).isOn("nftables", false))
        ? WayBack.TRIAL_MINUTE
        : WayBack.NONE;
  }

  private String id(FirewallScope owner) {
    int count = counts.merge(owner, 1, Integer::sum);
    String suffix = count == 1 ? "" : "-" + count;
    return switch (owner.level()) {
      case CLUSTER -> "firewall/cluster" + suffix;
      case NODE -> "firewall/node" + suffix + "/" + owner.id();
      case GUEST -> owner.id() + "/firewall-rules" + suffix;
      case VNET -> "firewall/vnet" + suffix + "/" + owner.id();
    };
  }

  /** Guests are only counted, because not everybody who sees the note may see them. */
  private void noteFaults(MoveBatch batch) {
    var places = new TreeMap<String, Set<FirewallScope>>();
    batch.moves.stream()
        .flatMap(move -> move.faults().stream())
        .forEach(fault ->
            places
                .computeIfAbsent(
                    (fault.accepted() ? "accept " : "drop ") + fault.filter().text(fault.packets()),
                    _ -> new HashSet<>())
                .add(fault.filter().owner()));
    places.forEach((traffic, owners) ->
        note(
            batch.owner,
            "no safe order was found: during the change, "
                + (owners.equals(Set.of(batch.owner)) ? "it" : counted(owners))
                + " may wrongly "
                + traffic));
  }

  private static String counted(Collection<FirewallScope> owners) {
    var counts = new TreeMap<String, Integer>();
    owners.forEach(one -> counts.merge(one.level().word(), 1, Integer::sum));
    return counts.entrySet().stream()
        .map(one -> CountedNouns.of(one.getValue(), one.getKey()))
        .collect(Collectors.joining(" and "));
  }

  private void noteUnread(MoveBatch batch) {
    if (batch.owner.equals(FirewallScope.CLUSTER)
        && !state.isOff()
        && batch.moves.stream()
                .flatMap(move -> move.edits().stream())
                .filter(edit -> !edit.preparing())
                .count()
            > 1) {
      List<FirewallScope> unread =
          state.unread().keySet().stream().filter(this::mayFilter).toList();
      note(
          batch.owner,
          unread.isEmpty()
              ? ""
              : "the order of its calls wasn't checked for "
                  + counted(unread)
                  + " whose rules are unknown");
    }
  }

  private boolean mayFilter(FirewallScope owner) {
    ObservedGuest guest = inventory.guest(owner.vmid());
    return guest == null
        ? owner.vmid() == 0
        : !guest.template()
            && (guest.config() == null
                || NetworkCard.of(guest.config()).stream().anyMatch(NetworkCard::firewall));
  }

  private void note(FirewallScope owner, String text) {
    if (!text.isEmpty() && !notes.getOrDefault(owner, List.of()).contains(text)) {
      notes.computeIfAbsent(owner, _ -> new ArrayList<>()).add(text);
    }
  }
}
