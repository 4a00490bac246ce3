package pivm.engine.plan.pipeline;

import java.time.Instant;
import java.util.Map;
import java.util.Set;
import pivm.engine.model.operation.Operation;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The guests of a lost cluster that a rebuild has not brought back. Without it, nothing might show
 * that they ever existed.
 */
public record LostGuests(Store store) {
  private static final String DOCUMENT = "lost-guests";

  /** Returns when each was found missing, by VMID. */
  Map<String, Instant> read() {
    return RecordCodec.COMMON.map(Instant.class, store.read(DOCUMENT));
  }

  public void set(Set<Integer> vmids, Instant now) {
    store.change(
        DOCUMENT,
        before -> {
          Json.Builder all = Json.object();
          vmids.forEach(vmid ->
              all.put(vmid.toString(), before.asObject().text(vmid.toString(), now.toString())));
          return all.build();
        });
  }

  /** True if PIVM has created the guest empty since its loss. */
  public boolean isRecreated(int vmid) {
    Instant since = read().get(Integer.toString(vmid));
    return since != null
        && !new VmidHistory(store)
            .last(
                vmid,
                one ->
                    one.makesGuest()
                        && !(one instanceof Operation.Create create && create.restores()))
            .lostAt(since)
            .lost();
  }
}
