package pivm.engine.kinds.rehearsal;

import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** Stores the last rehearsal of each guest. On nodes, all of them share it. */
public record RehearsalRecords(Store store, String document) {

  public RehearsalRecords(Store store) {
    this(store, "rehearsals");
  }

  /** Returns the results of changes that were tried on copies. They stay on this machine. */
  public RehearsalRecords trials() {
    return new RehearsalRecords(store, "trials");
  }

  /** Returns the results from a time on. */
  public List<RehearsalResult> since(Instant began) {
    return last().values().stream().filter(one -> !one.at().isBefore(began)).toList();
  }

  /** Returns the last result of each guest that was ever rehearsed, by VMID. */
  public SortedMap<Integer, RehearsalResult> last() {
    var last = new TreeMap<Integer, RehearsalResult>();
    RecordCodec.COMMON
        .map(RehearsalResult.class, store.read(document))
        .values()
        .forEach(one -> last.put(one.vmid(), one));
    return last;
  }

  /** Replaces a guest's result. */
  public void add(RehearsalResult result) {
    String key = Integer.toString(result.vmid());
    store.change(
        document,
        all -> {
          Json old = all.asObject().get(key);
          RehearsalResult earlier =
              old.isNull() ? null : RecordCodec.COMMON.read(RehearsalResult.class, old.asObject());
          return all.asObject().with(key, RecordCodec.COMMON.write(result.after(earlier)));
        });
  }
}
