package pivm.engine.kinds.firewall;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.guest.compare.RequestedEntry;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Sides;

/**
 * What a plan is to do about the firewall, apart from giving new guests theirs.
 *
 * @param declared also has the owners that aren't compared, since their sets may have to follow
 * @param compared the fields that may change, for each owner that is compared
 * @param members the guests whose addresses are brought up to date in all maintained sets
 * @param entries all declared guests, for their names
 */
public record FirewallRequest(
    DesiredFirewall declared,
    Map<FirewallScope, FieldSelection> compared,
    Set<Integer> members,
    DesiredState entries,
    Sides sides) {

  public FirewallRequest(
      DesiredFirewall declared, Map<FirewallScope, FieldSelection> compared, Set<Integer> members) {
    this(declared, compared, members, new DesiredState(List.of()), Sides.NONE);
  }

  public FirewallRequest withEntries(DesiredState all) {
    return new FirewallRequest(declared, compared, members, all, sides);
  }

  public FirewallRequest with(Sides known) {
    return new FirewallRequest(declared, compared, members, entries, known);
  }

  /**
   * @param withShared true to compare the cluster, the nodes and the vnets
   * @param guests the guests whose firewalls are compared
   */
  public static FirewallRequest of(
      DesiredFirewall declared, boolean withShared, DesiredState guests, RequestedFields fields) {
    var compared = new LinkedHashMap<FirewallScope, FieldSelection>();
    for (FirewallScope owner : declared.owners().keySet()) {
      DesiredGuest guest = guests.guest(owner.vmid());
      if (owner.vmid() == 0 && withShared) {
        compared.put(owner, fields.of(FirewallOperation.KIND, owner.word()));
      } else if (guest != null && !guest.ignored().contains(DeclaredFirewall.FIELD)) {
        FieldSelection own = fields.ofGuest(guest.vmid());
        compared.put(owner, RequestedEntry.isWhole(own) ? FieldSelection.ALL : own);
      }
    }
    compared.values().removeIf(FieldSelection::isEmpty);
    return new FirewallRequest(
        declared,
        compared,
        guests.guests().stream()
            .map(DesiredGuest::vmid)
            .filter(vmid -> !fields.ofGuest(vmid).isEmpty())
            .collect(Collectors.toSet()));
  }

  /** Returns the request of a command that compares nothing. */
  public static FirewallRequest following(DesiredFirewall declared) {
    return new FirewallRequest(declared, Map.of(), Set.of());
  }

  /** True if a step may create a guest, or change which sets have which of its addresses. */
  public static boolean follows(Operation operation) {
    return switch (operation) {
      case Operation.Configure change ->
          Stream.concat(change.set().keySet().stream(), change.delete().stream())
              .anyMatch(key -> key.matches("(net|ipconfig)\\d+|tags|name|hostname"));
      case Operation.Create _,
          Operation.Clone _,
          Operation.Destroy _,
          Operation.Rollback _,
          Operation.SetPool _,
          Operation.ConvertToTemplate _ ->
          true;
      default -> false;
    };
  }
}
