package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.StartOrder;
import pivm.proxmox.json.Json;

/**
 * Keeps the {@code needs} and {@code template} of other entries valid when PIVM gives an entry
 * another name.
 */
public final class RenamedNeeds {
  public static final List<String> PATH = List.of("needs");
  public static final List<String> TEMPLATE = List.of("template");

  private RenamedNeeds() {}

  /**
   * Returns the edits that have to go with the new names.
   *
   * @param renamed the new names, by VMID
   * @param declared the entries with their old names, and with what their templates mean
   */
  public static List<EntryEdit> following(Map<Integer, String> renamed, DesiredState declared) {
    if (renamed.isEmpty()) {
      return List.of();
    }
    StartOrder order = StartOrder.of(declared);
    List<EntryEdit> edits = new ArrayList<>();
    for (DesiredGuest guest : declared.guests()) {
      if (guest.named() != null && guest.origin() instanceof Origin.Clone(int source, _)) {
        String name = renamed.get(source);
        if (name != null) {
          String template = Origin.Named.is(name) ? name : Integer.toString(source);
          edits.add(new EntryEdit(guest.vmid(), TEMPLATE, Json.of(template)));
        }
      }
      List<String> names = new ArrayList<>();
      for (String name : guest.needs().names()) {
        SortedSet<Integer> vmids = order.named(name);
        boolean byName = vmids.size() == 1 && !name.equals(vmids.first().toString());
        names.add(byName ? renamed.getOrDefault(vmids.first(), name) : name);
      }
      if (!names.equals(guest.needs().names())) {
        // A list from the defaults may name the guest itself, but its own list may not.
        names.removeIf(name ->
            name.equals(renamed.get(guest.vmid()))
                || order.named(name).equals(Set.of(guest.vmid())));
        edits.add(new EntryEdit(guest.vmid(), PATH, Json.texts(names)));
      }
    }
    return List.copyOf(edits);
  }
}
