package pivm.engine.manager.assistant;

import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The guest entries that assistants have edited with PIVM's commands, and that haven't been applied
 * since. An entry stops counting when somebody else edits it.
 */
public record AssistantEdits(Store store) {

  private static final String DOCUMENT = "assistant-edits";

  /**
   * @param entry see {@link Hold#entry}
   */
  private record Edited(String by, String entry) {}

  /** Records the entries that differ between two versions of the manifests. */
  public void note(Actor by, DesiredState before, DesiredState after) {
    for (DesiredGuest guest : after.guests()) {
      DesiredGuest was = before.guest(guest.vmid());
      if (was == null || !Hold.entry(was).equals(Hold.entry(guest))) {
        Json edited = RecordCodec.COMMON.write(new Edited(by.label(), Hold.entry(guest)));
        store.change(DOCUMENT, all -> all.asObject().with(Integer.toString(guest.vmid()), edited));
      }
    }
  }

  /** Returns the assistant behind each entry that is still as the assistant left it. */
  SortedMap<Integer, Actor> open(DesiredState declared) {
    var open = new TreeMap<Integer, Actor>();
    RecordCodec.COMMON
        .map(Edited.class, store.read(DOCUMENT))
        .forEach((vmid, edited) -> {
          DesiredGuest guest = declared.guest(Integer.parseInt(vmid));
          if (guest != null && Hold.entry(guest).equals(edited.entry())) {
            open.put(guest.vmid(), Actor.parse(edited.by()));
          }
        });
    return open;
  }

  void forget(Collection<Integer> vmids) {
    Json.Obj known = store.read(DOCUMENT).asObject();
    vmids.stream()
        .map(String::valueOf)
        .filter(known::has)
        .forEach(vmid -> store.change(DOCUMENT, all -> all.asObject().without(vmid)));
  }
}
