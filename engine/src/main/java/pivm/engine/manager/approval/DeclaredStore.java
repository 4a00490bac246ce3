package pivm.engine.manager.approval;

import java.util.ArrayList;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.DeclaredBefore;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Stores the previous declaration of each guest. If this record is missing, for example on another
 * machine, PIVM reports the parts of a guest that its entry doesn't list, but doesn't remove them.
 */
public final class DeclaredStore {
  private static final String DOCUMENT = "declared";

  private final Store store;

  public DeclaredStore(Store store) {
    this.store = store;
  }

  public DeclaredBefore read() {
    return of(store.read(DOCUMENT));
  }

  public void change(UnaryOperator<DeclaredBefore> change) {
    store.change(
        DOCUMENT,
        document -> {
          DeclaredBefore before = of(document);
          DeclaredBefore after = change.apply(before);
          return after.equals(before) ? document : form(after);
        });
  }

  /** Marks the entries of these guests as complete. */
  public void markComplete(Collection<Integer> vmids) {
    change(before -> before.withComplete(vmids));
  }

  /**
   * The stored form of an entry.
   *
   * @param whole true if the entry is complete; null if only its parts are known
   */
  private record Line(
      int vmid,
      @Nullable String name,
      @Nullable String identity,
      @Nullable Boolean whole,
      @Nullable SortedSet<String> parts) {}

  private static DeclaredBefore of(Json document) {
    var complete = new TreeSet<Integer>();
    var parts = new TreeMap<Integer, SortedSet<String>>();
    var names = new TreeMap<Integer, String>();
    var identities = new TreeMap<Integer, String>();
    // Every plan reads a line for each guest, and the codec's reflection takes several times as
    // long.
    for (Json.Obj line : document.objects()) {
      Integer vmid = Integer.valueOf(line.text("vmid", "0"));
      String name = line.text("name");
      if (name != null) {
        names.put(vmid, name);
      }
      String identity = line.text("identity");
      if (identity != null) {
        identities.put(vmid, identity);
      }
      if (line.flag("whole")) {
        complete.add(vmid);
      } else {
        var named = new TreeSet<String>();
        for (Json part : line.list("parts")) {
          if (part instanceof Json.Str(String path)) {
            named.add(path);
          }
        }
        parts.put(vmid, named);
      }
    }
    return new DeclaredBefore(complete, parts, names, identities);
  }

  private static Json form(DeclaredBefore known) {
    var lines = new ArrayList<Line>();
    known
        .whole()
        .forEach(vmid ->
            lines.add(
                new Line(vmid, known.names().get(vmid), known.identities().get(vmid), true, null)));
    known
        .parts()
        .forEach((vmid, named) ->
            lines.add(
                new Line(
                    vmid, known.names().get(vmid), known.identities().get(vmid), null, named)));
    return RecordCodec.COMMON.json(lines);
  }
}
