package pivm.engine.request;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;

/** Limits a request to some of its objects or fields. */
public final class RequestParts {
  private RequestParts() {}

  /** Limits a request to some of its guests; null if it can only be done as a whole. */
  public static @Nullable Request only(Request request, SortedSet<Integer> guests) {
    return switch (request) {
      case Request.Act act -> new Request.Act(guests, act.action(), act.manner());
      case Request.Reconcile all -> only(all, all.requested().ofGuests(guests));
      case Request.BackUp backUp -> new Request.BackUp(guests, backUp.storage(), backUp.note());
      case Request.UpdateContainers update -> new Request.UpdateContainers(guests, update.ended());
      case Request.UpdateVms update -> new Request.UpdateVms(guests, update.ended());
      default -> null;
    };
  }

  /** Limits an apply to what its plan changes on some objects. */
  public static Request.Reconcile limited(
      Request.Reconcile request, Plan plan, Set<Address> objects) {
    RequestedFields asked = Objects.requireNonNullElse(request.fields(), RequestedFields.ALL);
    var guests = new TreeMap<String, FieldSelection>();
    RequestedFields fields = RequestedFields.NONE;
    for (Change change : plan.changes()) {
      Address address = change.about().address();
      if (objects.contains(address)
          && change.keeps()
          && (address.isGuest() || ClusterCollections.ofEntry(change.kind().entry()) != null)) {
        fields =
            fields.and(
                RequestedFields.of(change.kind(), Map.of(address.id(), besidesKept(change, plan))));
      } else if (address.isGuest() && objects.contains(address)) {
        guests.merge(
            address.id(),
            GuestValues.open(asked.ofGuest(address.vmid()), change).and(bootOrder(plan, address)),
            FieldSelection::and);
      } else if (ClusterCollections.ofEntry(change.kind().entry()) != null
          && objects.contains(address)) {
        FieldSelection open = asked.of(change.kind(), address.id());
        if (change.action() == ChangeAction.CHANGE) {
          open =
              open.within(
                  change.fields().stream()
                      .map(field -> FieldSelection.key(field.path()))
                      .collect(Collectors.toSet()));
        }
        fields = fields.and(RequestedFields.of(change.kind(), Map.of(address.id(), open)));
      } else if (address.kind().equals(Address.NETWORK)
          || address.kind().equals(Address.IMAGES)
          || (change.kind().equals(FirewallOperation.KIND) && objects.contains(address))) {
        fields = fields.and(asked.ofKind(change.kind()));
      }
    }
    return only(request, fields.and(RequestedFields.of(ObjectKind.GUESTS, guests)));
  }

  /** Naming a whole key would also revert those of its parts that were changed in Proxmox. */
  private static FieldSelection besidesKept(Change change, Plan plan) {
    var paths = new TreeSet<String>();
    Address address = change.about().address();
    change.fields().stream()
        .filter(one -> one.effect() != ChangeEffect.REPORTED)
        .map(one -> FieldSelection.key(one.path()))
        .forEach(key -> paths.add(address.isGuest() ? GuestValues.field(key) : key));
    List<Difference> all = plan.comparison().differences(address);
    all.stream()
        .filter(Difference::spared)
        .forEach(one -> paths.remove(FieldSelection.key(one.paths().getFirst())));
    all.stream().filter(one -> !one.spared()).forEach(one -> paths.addAll(one.paths()));
    return FieldSelection.of(paths).and(bootOrder(plan, address));
  }

  /** A plan may set a boot order that doesn't differ yet, because an earlier step changes it. */
  private static FieldSelection bootOrder(Plan plan, Address guest) {
    boolean sets =
        plan.steps().stream()
            .anyMatch(step ->
                step.vmid() == guest.vmid()
                    && step.operation() instanceof Operation.Configure configure
                    && configure.set().keySet().equals(Set.of(BootDevices.KEY)));
    return sets ? FieldSelection.of(List.of(BootDevices.KEY)) : FieldSelection.NONE;
  }

  public static Request.Reconcile only(Request.Reconcile request, RequestedFields fields) {
    return request.on(fields.guests().isEmpty() ? request.guests() : fields.guests()).only(fields);
  }
}
