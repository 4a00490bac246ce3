package pivm.engine.kinds.firewall;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.model.firewall.DroppedLines;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.reach.ConnectionWords;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.prediction.PredictedState;

/**
 * Adds the firewall to a plan. It comes after all other kinds, and after commands on guests too,
 * because rules name guests as the plan leaves them.
 */
public final class FirewallPlanner {
  private static final int MOST_LINES = 20;

  private final FirewallRequest request;
  private final FirewallFacts facts;
  private final Plan plan;
  private final Map<FirewallScope, FieldSelection> compared;
  private final Set<Integer> members;
  private final Map<FirewallScope, Operation> creations = new HashMap<>();
  private final Map<FirewallScope, OwnerDraft> drafts = new LinkedHashMap<>();
  private final Set<UnreadPart> unread = new LinkedHashSet<>();

  private Inventory inventory;
  private Inventory then;

  /**
   * @param inventory includes what was read for the plan
   * @param warnings what is amiss with firewalls that the plan doesn't change
   */
  public record Result(Plan plan, Inventory inventory, List<String> warnings) {}

  private FirewallPlanner(
      FirewallRequest request, FirewallFacts facts, Plan plan, Inventory inventory) {
    this.request = request;
    this.facts = facts;
    this.plan = plan;
    this.inventory = inventory;
    then = predicted(inventory, plan);
    compared = new LinkedHashMap<>(request.compared());
    members = new HashSet<>(request.members());
  }

  public static Result plan(
      FirewallRequest request, FirewallFacts facts, Plan plan, Inventory inventory, boolean root) {
    return new FirewallPlanner(request, facts, plan, inventory).result(root);
  }

  private static Inventory predicted(Inventory inventory, Plan plan) {
    return PredictedState.after(inventory, plan.steps(), Instant.EPOCH);
  }

  private Result result(boolean root) {
    select();
    Set<FirewallScope> keepers = new LinkedHashSet<>();
    Set<MaintainedSet> sets = new HashSet<>();
    request
        .declared()
        .owners()
        .forEach((owner, declared) -> {
          List<MaintainedSet> named = declared.sets();
          if (exists(owner)
              && named.stream()
                  .anyMatch(set ->
                      compared.containsKey(owner) || !(members.isEmpty() || set.isNodes()))) {
            keepers.add(MaintainedSet.keeper(owner));
            sets.addAll(named);
          }
        });
    if (compared.isEmpty() && keepers.isEmpty()) {
      return new Result(plan, inventory, List.of());
    }
    read(keepers, sets);
    fill(keepers, declare());
    drafts.values().forEach(this::keepUnknownParts);
    drafts.values().forEach(this::keepRestOpen);
    review();
    long counted =
        compared.keySet().stream()
            .filter(owner ->
                owner.vmid() == 0 || !plan.coverage().byKind().containsKey(ObjectKind.GUESTS))
            .count();
    return new Result(
        new PlanWithFirewall(plan, inventory, then, drafts, root)
            .merged(List.copyOf(unread), (int) counted),
        inventory,
        drafts.values().stream()
            .filter(draft -> !draft.changes())
            .flatMap(draft -> draft.notes.stream().map(note -> draft.subject + ": " + note))
            .toList());
  }

  /** What a backup or an unreadable source has beyond the declared parts must survive. */
  private void keepUnknownParts(OwnerDraft draft) {
    boolean fromBackup =
        creations.get(draft.owner) instanceof Operation.Create create
            && create.restores()
            && inventory.guest(draft.owner.vmid()) == null;
    if (fromBackup
        || (draft.fresh
            && draft.owner.vmid() != 0
            && state().unread().containsKey(source(draft.owner)))) {
      draft.only.addAll(request.declared().of(draft.owner).parts());
      MaintainedSet.in(draft.after).forEach(set -> draft.only.add(set.part()));
    }
  }

  /** An undo declares earlier values in place of the entry's, and puts back exactly those. */
  private void keepRestOpen(OwnerDraft draft) {
    DesiredGuest entry = request.entries().guest(draft.owner.vmid());
    OwnerDraft cluster = drafts.get(FirewallScope.CLUSTER);
    if (entry != null
        && entry.firewall().equals(request.declared().of(draft.owner))
        && draft.only.isEmpty()) {
      FirstRules.keepRestOpen(
          draft,
          entry.firewall().parts(),
          inventory.guest(draft.owner.vmid()),
          cluster == null ? state().cluster() : cluster.after);
    }
  }

  private void review() {
    OwnerDraft cluster = drafts.get(FirewallScope.CLUSTER);
    Set<FirewallScope> tidied =
        drafts.values().stream()
            .filter(draft ->
                compared.containsKey(draft.owner)
                    && (draft.changes() || compared.get(draft.owner).isAll()))
            .map(draft -> MaintainedSet.keeper(draft.owner))
            .collect(Collectors.toSet());
    if (cluster != null
        && tidied.contains(cluster.owner)
        && NameRemoval.mayConcernOthers(cluster, drafts.values())) {
      inventory = facts.withAllConfigs(inventory, inventory.guests().keySet());
    }
    var removal = new NameRemoval(drafts, state(), then);
    removal.dropUnusedSets(tidied);
    if (drafts.values().stream().anyMatch(OwnerDraft::changes)) {
      inventory = facts.withTraffic(inventory);
      drafts.values().stream()
          .filter(draft -> !draft.followed.isEmpty())
          .forEach(new CopiedSets(state(), drafts.keySet(), then)::noteIn);
    }
    var review =
        new DraftReview(
            drafts,
            state(),
            then,
            plan.hasStep(step -> step.operation() instanceof CommitOperation));
    review.blockInvalid();
    removal.blockUsed();
    // If that has blocked the cluster, its new names are missing for the others.
    review.blockInvalid();
    drafts.values().stream()
        .filter(draft -> compared.containsKey(draft.owner))
        .forEach(review::note);
    facts
        .files(
            drafts.values().stream()
                .filter(draft -> !draft.fresh && draft.changes())
                .map(draft -> draft.owner)
                .toList(),
            inventory)
        .forEach(
            (owner, text) -> noteDroppedLines(Objects.requireNonNull(drafts.get(owner)), text));
  }

  private static void noteDroppedLines(OwnerDraft draft, String text) {
    List<String> numbers =
        DroppedLines.of(text.lines().toList(), draft.before).stream().map(String::valueOf).toList();
    if (!numbers.isEmpty()) {
      draft.handWritten = text;
      draft.notes.add(
          "Proxmox will drop the comment lines and unusable lines of /etc/pve/"
              + draft.owner.file()
              + (numbers.size() == 1 ? " (line " : " (lines ")
              + String.join(", ", numbers.stream().limit(MOST_LINES).toList())
              + (numbers.size() > MOST_LINES ? " and more" : "")
              + "); pivm history keeps the earlier text");
    }
  }

  private FirewallState state() {
    return Objects.requireNonNull(inventory.firewall());
  }

  private SetMembers setMembers() {
    Set<Integer> restored = new HashSet<>();
    for (Step step : plan.steps()) {
      if (step.operation() instanceof Operation.Create create
          && create.restores()
          && Objects.equals(BackupName.owner(create.backup()), step.vmid())) {
        restored.add(step.vmid());
      }
    }
    return new SetMembers(then, state(), restored, renamedByHand());
  }

  /**
   * Returns the guests whose names differ from their entries' before and after the plan, by
   * declared name.
   */
  private Map<String, ObservedGuest> renamedByHand() {
    var renamed = new HashMap<String, ObservedGuest>();
    for (DesiredGuest entry : request.entries().guests()) {
      String name = entry.hostname();
      ObservedGuest was = inventory.guest(entry.vmid());
      ObservedGuest will = then.guest(entry.vmid());
      if (name != null
          && was != null
          && will != null
          && !will.template()
          && !name.equalsIgnoreCase(was.name())
          && !name.equalsIgnoreCase(will.name())) {
        renamed.put(name.toLowerCase(Locale.ROOT), will);
      }
    }
    return renamed;
  }

  private boolean exists(FirewallScope owner) {
    return owner.vmid() == 0 || then.guest(owner.vmid()) != null;
  }

  /** A guest that is blocked or unknown for another reason is left alone as a whole. */
  private void select() {
    for (Step step : plan.steps()) {
      if (FirewallRequest.follows(step.operation())) {
        members.add(step.vmid());
      }
      FirewallScope guest = FirewallScope.guest(step.vmid());
      if (step.operation().makesGuest() && !request.declared().of(guest).isEmpty()) {
        creations.put(guest, step.operation());
        compared.put(guest, FieldSelection.ALL);
      } else if (step.operation() instanceof ObjectOperation write
          && write.kind().equals(SdnRows.VNETS.kind())
          && write.action() == ChangeAction.CREATE) {
        creations.put(FirewallScope.vnet(write.id()), write);
      }
    }
    Stream.concat(
            plan.obstacles().stream().map(Obstacle::about),
            plan.coverage().unseen().stream().map(UnreadPart::about))
        .forEach(one -> compared.remove(FirewallScope.guest(one.address().vmid())));
    compared.keySet().removeIf(owner -> !exists(owner) && inventory.wouldShow(owner.vmid()));
  }

  private void read(Set<FirewallScope> keepers, Set<MaintainedSet> sets) {
    List<FirewallScope> owners = new ArrayList<>(List.of(FirewallScope.CLUSTER));
    Stream.concat(keepers.stream(), compared.keySet().stream())
        .map(this::source)
        .forEach(owners::add);
    inventory = facts.withConfigs(inventory, owners);
    // Whether rules have an effect depends on their guest's cards.
    Set<Integer> named =
        compared.keySet().stream()
            .flatMap(owner -> Stream.ofNullable(inventory.guest(owner.vmid())))
            .filter(guest -> guest.config() == null)
            .map(ObservedGuest::vmid)
            .collect(Collectors.toCollection(HashSet::new));
    if (!sets.isEmpty() || !named.isEmpty()) {
      named.addAll(setMembers().guests(sets));
      inventory = facts.withAddresses(inventory, guest -> named.contains(guest.vmid()));
      then = predicted(inventory, plan);
    }
  }

  /** A clone starts with its source's firewall, and a replaced guest with its former one. */
  private FirewallScope source(FirewallScope owner) {
    return creations.get(owner) instanceof Operation.Clone clone
            && inventory.guest(owner.vmid()) == null
        ? FirewallScope.guest(clone.source())
        : owner;
  }

  /** Returns null, and reports it, if the owner's configuration is unknown. */
  private @Nullable OwnerDraft draft(FirewallScope owner) {
    ObservedGuest guest = then.guest(owner.vmid());
    Subject subject = guest == null ? FirewallOperation.subject(owner) : guest.asSubject();
    String reason =
        exists(owner)
            ? state().unread().get(source(owner))
            : "PIVM needs VM.Audit on /vms/" + owner.id();
    if (reason != null && !creations.containsKey(owner)) {
      String node = guest == null ? owner.id() : guest.node();
      unread.add(
          new UnreadPart(
              subject,
              (guest == null ? "it" : "its firewall") + " can't be read: " + reason,
              inventory.node(node) != null && !inventory.online(node)));
      return null;
    }
    return drafts.computeIfAbsent(
        owner,
        _ ->
            new OwnerDraft(
                owner, subject, state().config(source(owner)), creations.containsKey(owner)));
  }

  /** Returns the sets that the requested rules name, by keeper. */
  private Map<FirewallScope, Set<MaintainedSet>> declare() {
    var named = new HashMap<FirewallScope, Set<MaintainedSet>>();
    compared.forEach((owner, fields) -> {
      OwnerDraft draft = draft(owner);
      FirewallScope keeper = MaintainedSet.keeper(owner);
      if (draft != null && owner.level() == Level.NODE && inventory.node(owner.id()) == null) {
        draft.obstacles.add(
            "the cluster has no node "
                + owner.id()
                + NearestName.hint(owner.id(), List.copyOf(inventory.nodes().keySet())));
      } else if (draft != null) {
        named
            .computeIfAbsent(keeper, _ -> new LinkedHashSet<>())
            .addAll(
                draft.declare(
                    request.declared().of(owner), fields, state().config(keeper), request.sides()));
        if (!MaintainedSet.in(state().config(keeper)).isEmpty()) {
          draft(keeper);
        }
      }
    });
    return named;
  }

  private void fill(Set<FirewallScope> keepers, Map<FirewallScope, Set<MaintainedSet>> requested) {
    SetMembers addresses = setMembers();
    var former = new SetMembers(inventory, state(), Set.of(), Map.of());
    for (FirewallScope keeper : keepers) {
      OwnerDraft draft = draft(keeper);
      if (draft == null) {
        continue;
      }
      Set<MaintainedSet> whole = requested.getOrDefault(keeper, Set.of());
      MaintainedSet.in(draft.after).stream()
          .filter(set -> !whole.contains(set))
          .forEach(set -> draft.fill(set, addresses, members::contains));
      for (MaintainedSet set : whole) {
        draft.fill(set, addresses, _ -> true);
        gaps(draft, set, addresses);
      }
      Stream.concat(
              MaintainedSet.in(draft.after).stream(), request.declared().of(keeper).sets().stream())
          .distinct()
          .filter(set -> !whole.contains(set))
          .filter(set -> {
            Set<Integer> guests = addresses.guests(Set.of(set));
            return guests.isEmpty()
                ? !Collections.disjoint(former.guests(Set.of(set)), members)
                : !Collections.disjoint(guests, draft.followed);
          })
          .forEach(set -> gaps(draft, set, addresses));
    }
  }

  private void gaps(OwnerDraft draft, MaintainedSet set, SetMembers addresses) {
    SetMembers.Members found = addresses.of(set);
    ObservedGuest renamed = addresses.renamed(set);
    if (renamed != null) {
      draft.notes.add(
          set.word()
              + " gets no new addresses while "
              + renamed.subject()
              + " lacks its declared name");
    } else if (found.isEmpty()) {
      draft.notes.add(set.word() + " has no members, so its rules match nothing");
    }
    if (!found.automatic().isEmpty()) {
      draft.notes.add(
          set.word()
              + " lacks an address of "
              + ConnectionWords.some(found.automatic())
              + ", since only static addresses and those in IPAM are known");
    }
    if (!found.unread().isEmpty()) {
      unread.add(
          new UnreadPart(
              Subject.plain("IP set " + set.word()),
              "the addresses of "
                  + ConnectionWords.some(found.unread())
                  + " are unknown, so their entries stay as they are"));
    }
  }
}
