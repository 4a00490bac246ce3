package pivm.engine.run.workers.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionPlanner;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.DueSecrets;
import pivm.engine.kinds.collection.EntryAliases;
import pivm.engine.kinds.collection.EveryNode;
import pivm.engine.kinds.collection.FoundObjects;
import pivm.engine.kinds.collection.MemberEdits;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.collection.ObjectUndo;
import pivm.engine.kinds.collection.Ownership;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.DeletedPermissions;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.guest.GuestNeeds;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Provision;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;

/**
 * The plan that reverts a run's changes to the objects of collections.
 *
 * @param plan includes the undo of the guests
 * @param edits the edits to the objects' entries
 * @param memberEdits the edits to the entries of guests that name or declare the objects
 */
public record CollectionsUndo(
    Plan plan,
    List<UndoRemainder> remains,
    List<ManifestChange.SetObject> edits,
    List<EntryEdit> memberEdits) {
  private static final DesiredState NO_GUESTS = new DesiredState(List.of());

  /**
   * Reads the objects and plans how to undo the changes to them.
   *
   * @param guests plans the undo for the guests; that undo may move guests into or out of a pool or
   *     storage
   * @param guestEdits the undo's edits to the guests' entries
   */
  public static CollectionsUndo of(
      List<ObjectRunChanges> done,
      Function<Inventory, Plan> guests,
      List<EntryEdit> guestEdits,
      Inventory inventory,
      ObjectReader reading,
      Function<ClusterCollection, DesiredObjects> declared,
      DesiredState entries) {
    List<UndoRemainder> remains = new ArrayList<>();
    List<ManifestChange.SetObject> edits = new ArrayList<>();
    List<EntryEdit> memberEdits = new ArrayList<>();
    List<CollectionPlanner> planners = new ArrayList<>();

    List<ObjectRunChanges> lost = new ArrayList<>();
    for (ClusterCollection row : ClusterCollections.ALL) {
      List<ObjectRunChanges> own = done.stream().filter(one -> one.row().equals(row)).toList();
      if (own.isEmpty()) {
        continue;
      }
      Set<Integer> withdrawn =
          guestEdits.stream()
              .filter(row.guestEnd()::isWithdrawnBy)
              .map(EntryEdit::vmid)
              .collect(Collectors.toSet());
      var naming =
          new DesiredState(
              entries.guests().stream().filter(one -> !withdrawn.contains(one.vmid())).toList());
      FoundObjects found = reading.objects(row);
      var wanted = new TreeMap<String, DesiredObject>();
      List<ManifestChange.SetObject> ownEdits = new ArrayList<>();
      var members = new MemberEdits(row, naming);
      List<ObjectUndo> undos = new ArrayList<>();
      var aliases =
          new EntryAliases(row, declared.apply(row), () -> entries, inventory.guests().values());
      DesiredObjects resolved = aliases.resolved();
      for (ObjectRunChanges one : own) {
        if (row.equals(PermissionRows.PERMISSIONS)
            && one.removed()
            && lost.stream()
                .anyMatch(
                    other -> DeletedPermissions.goesWith(one.id(), other.row(), other.id()))) {
          remains.addAll(one.lost("it isn't restored, since what it names doesn't come back", ""));
          continue;
        }
        UnreadPart unread = found.unread().get(row.owner(one.id()));
        if (unread != null) {
          remains.add(
              new UndoRemainder(
                  row.subject(one.id()),
                  "it can't be read: " + unread.reason(),
                  "repeat the undo later"));
          // The plan then lists it as not compared, instead of being in sync.
          wanted.put(
              one.id(),
              new DesiredObject(new Place(row.manifest(), 1, 1), one.id(), false, new TreeMap<>()));
          continue;
        }
        var undo = new ObjectUndo(one, found.objects().get(one.id()), resolved, naming, members);
        remains.addAll(undo.remains());
        DesiredObject former = undo.wanted();
        if (former == null && one.removed()) {
          lost.add(one);
        }
        if (former != null
            && one.removed()
            && row.guestEnd() instanceof Membership end
            && end.lacksGuests(former, inventory)) {
          remains.addAll(
              one.lost(
                  "it can't be restored, because too few of its guests are left",
                  "declare it again with other guests"));
          continue;
        }
        Optional.ofNullable(former).ifPresent(object -> wanted.put(object.id(), object));
        undos.add(undo);
      }
      undos.forEach(undo -> Optional.ofNullable(undo.edit()).ifPresent(ownEdits::add));
      ownEdits.replaceAll(edit ->
          new ManifestChange.SetObject(row.word(), aliases.written(edit.id()), edit.fields()));
      memberEdits.addAll(members.ofGuests());
      if (row.guestEnd() instanceof Ownership owners) {
        var present = found.values(row);
        naming
            .guests()
            .forEach(guest -> memberEdits.addAll(owners.following(guest, wanted, present)));
      }
      edits.addAll(
          new EveryNode(row, declared.apply(row), inventory.nodes().keySet()).edits(ownEdits));
      planners.add(
          new CollectionPlanner(
              row,
              new DesiredObjects(wanted, DesiredGuest.Others.IGNORE),
              NO_GUESTS,
              reading,
              RequestedFields.ALL,
              DueSecrets.NONE,
              Sides.NONE));
    }
    Inventory then = inventory;
    for (CollectionPlanner planner : planners) {
      then = planner.provide(then);
    }
    Plan ofGuests = guests.apply(then);
    return new CollectionsUndo(
        planners.isEmpty() ? ofGuests : together(ofGuests, planners, then),
        remains,
        edits,
        memberEdits);
  }

  /**
   * Merges the plans. Each collection is listed after the collections it refers to, because an
   * object can only be removed once the objects that refer to it have been dealt with.
   */
  private static Plan together(Plan guests, List<CollectionPlanner> planners, Inventory then) {
    List<Change> changes = new ArrayList<>(guests.changes());
    List<Step> steps = new ArrayList<>(guests.steps());
    List<Obstacle> obstacles = new ArrayList<>(guests.obstacles());
    List<UnreadPart> unknown = new ArrayList<>(guests.unknown());
    List<Provision> provisions = new ArrayList<>();
    for (CollectionPlanner planner : planners.reversed()) {
      KindPlanner.Fragment own = planner.among(then, List.copyOf(steps));
      steps.replaceAll(other -> planner.waiting(other, own.steps()));
      changes.addAll(own.changes());
      steps.addAll(own.steps());
      obstacles.addAll(own.obstacles());
      unknown.addAll(own.unknown());
      provisions.addAll(own.provisions());
    }
    provisions.addAll(GuestNeeds.servers(guests.steps(), then));
    List<KindPlanner> kinds = new ArrayList<>(planners);
    kinds.add(new GuestPlanner());
    return Planner.assemble(
            changes,
            Planner.linked(kinds, steps, provisions, then, NO_GUESTS),
            obstacles,
            unknown,
            guests.basis(),
            List.of(guests.id()))
        .covering(
            new Coverage(
                false, Map.of(), unknown.subList(guests.unknown().size(), unknown.size())));
  }
}
