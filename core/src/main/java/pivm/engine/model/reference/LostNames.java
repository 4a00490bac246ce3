package pivm.engine.model.reference;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.text.SpelledNumbers;

/** The names that a plan takes away, by removing or renaming their objects. */
public final class LostNames {
  private static final int MOST_PLACES = 5;

  private final Plan plan;
  private final Map<Change, List<Address>> lost = new HashMap<>();

  public LostNames(Plan plan, Inventory inventory) {
    this.plan = plan;
    for (Change change : plan.changes()) {
      List<Address> names = names(change, inventory);
      if (!names.isEmpty()) {
        lost.put(change, names);
      }
    }
  }

  private static List<Address> names(Change change, Inventory inventory) {
    Address address = change.about().address();
    boolean removed = change.action() == ChangeAction.DESTROY;
    ObservedGuest guest = inventory.guest(address.vmid());
    if (guest == null) {
      return !removed
          ? List.of()
          : address.scope().isEmpty()
              ? List.of(address)
              : Stream.of(address.scope(), "*")
                  .map(node -> Address.of(address.kind(), node + "/" + address.id()))
                  .toList();
    }
    List<Address> names = new ArrayList<>(removed ? List.of(address) : List.of());
    if ((removed || change.fields().stream().anyMatch(LostNames::renames))
        && inventory.guests().values().stream()
                .filter(one -> one.name().equalsIgnoreCase(guest.name()))
                .count()
            == 1) {
      names.add(Address.of(Address.GUESTS, guest.name().toLowerCase(Locale.ROOT)));
    }
    return names;
  }

  private static boolean renames(FieldChange field) {
    return List.of("name", "hostname").contains(field.path())
        && field.effect() != ChangeEffect.REPORTED
        && field.from() != null
        && !field.from().equalsIgnoreCase(field.to());
  }

  /** Returns the kinds of the objects; empty if the plan takes no name away. */
  public Set<String> kinds() {
    return lost.values().stream().map(names -> names.getFirst().kind()).collect(Collectors.toSet());
  }

  /** Returns the plan, with a note on each object that something else still names afterwards. */
  public Plan noted(List<Reference> references) {
    Set<Address> removed =
        lost.keySet().stream()
            .filter(one -> one.action() == ChangeAction.DESTROY)
            .map(one -> one.about().address())
            .collect(Collectors.toSet());
    Map<Address, List<Reference>> users =
        references.stream()
            .filter(one -> !removed.contains(one.from()))
            .collect(Collectors.groupingBy(Reference::to));
    return plan.withChanges(
        plan.changes().stream().map(change -> change.withMomentary(note(change, users))).toList());
  }

  private @Nullable String note(Change change, Map<Address, List<Reference>> users) {
    List<String> places =
        lost.getOrDefault(change, List.of()).stream()
            .flatMap(name -> users.getOrDefault(name, List.of()).stream())
            .map(one -> one.place() + " (" + one.link().field() + ")")
            .distinct()
            .toList();
    return places.isEmpty()
        ? null
        : (change.action() == ChangeAction.DESTROY
                ? "it is still named in "
                : "its old name is still in ")
            + SpelledNumbers.first(MOST_PLACES, places);
  }
}
