package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.reference.Link;
import pivm.proxmox.config.WordList;

/** A link that either end may declare: an object lists its guests, or a guest names the object. */
public abstract class Membership extends GuestEnd {
  private final List<String> lists;

  /**
   * @param path the field of a guest's entry
   * @param lists the object's field that lists its members, then any other that lists guests
   */
  protected Membership(List<String> path, String... lists) {
    super(List.of(path));
    this.lists = List.of(lists);
  }

  /** Returns the link of a field that lists guests, as {@code 100} or {@code vm:100}. */
  public static Link list(String field) {
    return Link.loose(Address.GUESTS, field)
        .each(word -> word.substring(word.indexOf(':') + 1))
        .onRemoval(Link.OnRemoval.UNLISTS);
  }

  static int vmid(String member) {
    return Integer.parseInt(member.substring(member.indexOf(':') + 1));
  }

  /** Returns a guest as an object lists it. */
  protected abstract String member(DesiredGuest guest);

  /** Returns the edit after which an entry names these objects; null if it can't name them. */
  protected abstract @Nullable EntryEdit edit(DesiredGuest guest, List<String> ids);

  /**
   * Returns how many members Proxmox requires of an object with these fields; 0 if it needs no
   * list.
   */
  public abstract int fewest(Map<String, String> values);

  final String field() {
    return lists.getFirst();
  }

  @Override
  public Map<String, FieldSelection> requested(
      @Nullable DesiredGuest was, DesiredGuest now, DesiredObjects declared) {
    List<String> before = was == null ? List.of() : named(was);
    // Proxmox itself takes a destroyed guest out of the lists.
    List<String> after = now.power() == DesiredGuest.Power.ABSENT ? before : named(now);
    var requested = new TreeMap<String, FieldSelection>();
    Stream.concat(before.stream(), after.stream())
        .filter(id -> before.contains(id) != after.contains(id))
        .forEach(id ->
            requested.put(
                id,
                FieldSelection.of(lists.stream().map(list -> list + "." + member(now)).toList())));
    return requested;
  }

  /** Prepares an import: takes out of the lists the guests whose own entries name the object. */
  final void dropNamed(String id, Map<String, String> values, DesiredState guests) {
    for (String list : lists) {
      values.computeIfPresent(
          list,
          (_, listed) -> {
            SortedSet<String> others = CollectionField.words(listed);
            naming(id, guests).forEach(guest -> others.remove(member(guest)));
            return CollectionField.set(others);
          });
    }
  }

  /**
   * True if an entry has a list, but neither end declares a member that is to exist. Proxmox
   * deletes such an object with its last guest, and can't create it.
   */
  public final boolean isEmpty(DesiredObject entry, DesiredState guests) {
    return entry.settings().containsKey(field())
        && fewest(Setting.values(entry.settings())) > 0
        && CollectionField.words(entry.value(field())).stream()
            .map(member -> guests.guest(vmid(member)))
            .allMatch(guest -> guest != null && guest.power() == DesiredGuest.Power.ABSENT)
        && naming(entry.id(), guests).isEmpty();
  }

  /** True if too few of the listed guests exist for Proxmox to accept an object. */
  public final boolean lacksGuests(DesiredObject object, Inventory inventory) {
    return object.value(field()) != null
        && CollectionField.words(object.value(field())).stream()
                .map(Membership::vmid)
                .filter(vmid -> inventory.guest(vmid) != null || !inventory.wouldShow(vmid))
                .count()
            < fewest(Setting.values(object.settings()));
  }

  /** Names the guests that stay members although a new value of a field leaves them out. */
  public final List<String> staying(
      ObjectKind kind, String id, String field, String value, DesiredState guests) {
    return naming(id, guests).stream()
        .filter(guest -> field.equals(field()) && !WordList.split(value).contains(member(guest)))
        .map(guest ->
            "%s stays in %s, because its entry names the %s; to take it out: %s"
                .formatted(
                    guest.subject(),
                    id,
                    kind.noun().replaceFirst(".* ", ""),
                    leaving(guest, List.of(id))))
        .toList();
  }

  /** Returns the command after which an entry no longer names some objects. */
  protected final String leaving(DesiredGuest guest, List<String> ids) {
    return "pivm guest set %d %s=%s"
        .formatted(
            guest.vmid(),
            String.join(".", fields().getFirst()),
            named(guest).stream().filter(id -> !ids.contains(id)).collect(Collectors.joining(",")));
  }
}
