package pivm.engine.kinds.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.firewall.order.FirewallSteps;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Comparison;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.ManualChanges;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;

/**
 * Merges the drafts into a plan. A guest's firewall becomes a part of the guest's change.
 *
 * @param then the inventory after the plan's other steps
 * @param root true if PIVM has a root shell on the nodes
 */
record PlanWithFirewall(
    Plan plan,
    Inventory inventory,
    Inventory then,
    Map<FirewallScope, OwnerDraft> drafts,
    boolean root) {
  /**
   * @param compared the number of declared firewalls that aren't counted with their guests
   */
  Plan merged(List<UnreadPart> unread, int compared) {
    // A guest must neither start nor get firewall=1 without its rules.
    Set<Integer> stuck = new HashSet<>();
    drafts.values().stream()
        .filter(one -> !one.obstacles.isEmpty())
        .forEach(one -> stuck.add(one.owner.vmid()));
    Set<Address> unknown =
        unread.stream().map(one -> one.about().address()).collect(Collectors.toSet());
    plan.steps().stream()
        .filter(step ->
            unknown.contains(step.operation().address()) && GuestOrder.needsRules(step, inventory))
        .forEach(step -> stuck.add(step.vmid()));
    stuck.remove(0);
    Plan whole = withSteps().without(List.of(), stuck);
    List<Obstacle> obstacles = new ArrayList<>(whole.obstacles());
    drafts
        .values()
        .forEach(draft ->
            draft.obstacles.forEach(text -> obstacles.add(new Obstacle(draft.subject, text))));
    Coverage old = plan.coverage();
    var counts = new TreeMap<>(old.byKind());
    if (compared > 0 && old.compares()) {
      counts.put(FirewallOperation.KIND, compared);
    }
    Set<Address> reported =
        old.unseen().stream()
            .map(one -> one.about().address())
            .filter(Address::isGuest)
            .collect(Collectors.toSet());
    List<UnreadPart> more =
        unread.stream().filter(one -> !reported.contains(one.about().address())).toList();
    return new Plan(
        whole.id(),
        whole.changes(),
        whole.steps(),
        obstacles,
        whole.foreign(),
        both(whole.unknown(), more),
        new Coverage(
            old.compares(),
            counts,
            both(
                old.unseen(),
                old.compares()
                        || plan.steps().stream()
                            .map(Step::operation)
                            .noneMatch(FirewallRequest::follows)
                    ? more
                    : List.of()),
            old.absent(),
            Comparison.of(
                List.of(
                    old.comparison(),
                    new Comparison(
                        drafts.values().stream().map(draft -> draft.compared).toList(),
                        List.of())))),
        whole.basis(),
        whole.guests());
  }

  private Plan withSteps() {
    List<OwnerDraft> valid =
        drafts.values().stream().filter(one -> one.obstacles.isEmpty()).toList();
    List<FirewallSteps.Target> targets =
        valid.stream().filter(OwnerDraft::changes).map(this::target).toList();
    if (targets.isEmpty()) {
      return plan.withChanges(changes(valid));
    }
    FirewallSteps own = FirewallSteps.plan(inventory, targets, root);
    valid.forEach(draft -> draft.notes.addAll(own.notes().getOrDefault(draft.owner, List.of())));
    var basis = new TreeMap<>(plan.basis());
    own.steps().stream()
        .filter(Step::onGuest)
        .forEach(step ->
            basis.computeIfAbsent(step.vmid(), vmid -> GuestBasis.of(vmid, inventory.guest(vmid))));
    return Planner.revised(
        new Plan(
            plan.id(),
            plan.changes(),
            plan.steps(),
            plan.obstacles(),
            plan.foreign(),
            plan.unknown(),
            plan.coverage(),
            basis),
        changes(valid),
        new GuestOrder(plan.steps(), own.steps()).arranged(drafts, inventory));
  }

  private FirewallSteps.Target target(OwnerDraft draft) {
    ObservedGuest guest = (draft.fresh ? then : inventory).guest(draft.owner.vmid());
    String node =
        guest != null
            ? guest.node()
            : inventory.online(draft.owner.id()) ? draft.owner.id() : inventory.firstOnlineNode();
    return new FirewallSteps.Target(
        draft.owner,
        draft.after,
        guest == null ? GuestType.QEMU : guest.type(),
        node,
        draft.fresh,
        List.copyOf(draft.only),
        draft.handWritten);
  }

  private List<Change> changes(List<OwnerDraft> valid) {
    List<Change> changes = new ArrayList<>(plan.changes());
    var positions = new HashMap<Address, Integer>();
    for (int i = 0; i < changes.size(); i++) {
      positions.putIfAbsent(changes.get(i).about().address(), i);
    }
    for (OwnerDraft draft : valid) {
      if (draft.changes() || !draft.undeclared.isEmpty() || !draft.kept.isEmpty()) {
        Integer position = positions.get(draft.subject.address());
        ObservedGuest guest = then.guest(draft.owner.vmid());
        if (position == null) {
          changes.add(
              change(
                  draft,
                  new Change(
                      guest == null ? FirewallOperation.KIND : ObjectKind.GUESTS,
                      draft.subject,
                      guest == null ? null : guest.node(),
                      ChangeAction.REPORT,
                      draft.kept.isEmpty() ? "undeclared" : "drift",
                      List.of(),
                      List.of())));
        } else {
          changes.set(position, change(draft, changes.get(position)));
        }
      }
    }
    return changes;
  }

  private Change change(OwnerDraft draft, Change rest) {
    OwnerDraft keeper = drafts.getOrDefault(MaintainedSet.keeper(draft.owner), draft);
    ObservedGuest guest = inventory.guest(draft.owner.vmid());
    List<FieldChange> fields = new ArrayList<>(rest.fields());
    fields.addAll(
        FirewallDiff.between(
            MaintainedSet.written(
                draft.fresh && guest == null ? FirewallConfig.EMPTY : draft.before,
                draft.owner,
                keeper.before),
            MaintainedSet.written(draft.after, draft.owner, keeper.after),
            draft.fresh || (guest != null && !guest.running())
                ? ChangeEffect.NONE
                : ChangeEffect.LIVE));
    fields.addAll(draft.undeclared);
    boolean idle = rest.action() == ChangeAction.REPORT || rest.action() == ChangeAction.PENDING;
    if (idle && !draft.changes()) {
      fields.addAll(draft.kept);
    }
    Change change = (idle && draft.changes() ? rest.asDrift() : rest).withFields(fields);
    for (String note : draft.changes() ? draft.notes : Set.<String>of()) {
      change = change.withMomentary(note);
    }
    return new ManualChanges(draft.kept, draft.overwritten).by(draft.compared).noteIn(change);
  }

  private static <T> List<T> both(List<T> some, List<T> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }
}
