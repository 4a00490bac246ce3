package pivm.engine.kinds.datacenter.ha;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * The calls for replication jobs. Deleting a job only marks it; at its next run, it deletes its
 * replica and then itself. A marked job counts as removed.
 */
final class ReplicationShape extends KeyedShape {
  ReplicationShape() {
    super("id");
  }

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    SortedMap<String, Json.Obj> jobs = super.list(path, reader);
    jobs.values().removeIf(job -> job.has("remove_job"));
    return jobs;
  }

  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    ApiCall call = super.call(method, path, key);
    return method == ApiCall.Method.POST ? call.with("type", "local") : call;
  }

  /** A marked job still holds its id and its target. */
  @Override
  public @Nullable String awaitedBefore(ObjectOperation write, ObjectReader reader) {
    return write.action() == ChangeAction.CREATE ? removal(write, reader) : null;
  }

  @Override
  public @Nullable String awaitedAfter(ObjectOperation write, ObjectReader reader) {
    return write.action() == ChangeAction.DESTROY ? removal(write, reader) : null;
  }

  private static @Nullable String removal(ObjectOperation write, ObjectReader reader) {
    return reader.call(ApiCall.get(HaRows.REPLICATION_JOBS.path(""))).objects().stream()
        .map(row -> ReplicationJob.of(row.text("id", ""), row::text))
        .filter(job -> job.removing() && job.vmid() == ReplicationJob.guestOf(write.id()))
        .filter(job ->
            job.id().equals(write.id())
                || Setting.of(job.target()).equals(write.values().get("target")))
        .map(job -> "for Proxmox to delete the replica on " + job.target())
        .findFirst()
        .orElse(null);
  }
}
