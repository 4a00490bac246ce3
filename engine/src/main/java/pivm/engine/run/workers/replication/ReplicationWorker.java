package pivm.engine.run.workers.replication;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Starts replication jobs and waits for their result. */
public final class ReplicationWorker implements OperationWorker {

  /** Proxmox's scheduler looks for due jobs once a minute, and runs one job at a time. */
  private static final Duration LONGEST = Duration.ofMinutes(10);

  private static final Duration POLL = Duration.ofSeconds(3);

  /** A node's clock is only known to about a second. */
  private static final Duration SKEW = Duration.ofSeconds(2);

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof ReplicationRun run)) {
      return WorkEnd.failed("not a replication");
    }
    GuestLocation now = context.observer().locate(run.vmid());
    List<String> problems = run(run.jobs(), now == null ? step.node() : now.node(), context);
    return problems.isEmpty()
        ? WorkEnd.done("its replicas are up to date")
        : WorkEnd.failed(String.join("; ", problems));
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.NotDone("the replication also runs on its own schedule");
  }

  /** Runs all enabled jobs of a guest; returns the problems, as parts of a sentence. */
  public static List<String> runAll(int vmid, String node, WorkContext context) {
    List<String> jobs =
        context.proxmox().call(ApiCall.get("/cluster/replication")).objects().stream()
            .map(row -> ReplicationJob.of(row.text("id", ""), row::text))
            .filter(job -> job.vmid() == vmid && job.enabled())
            .map(ReplicationJob::id)
            .toList();
    return run(jobs, node, context);
  }

  private static List<String> run(List<String> jobs, String node, WorkContext context) {
    List<String> problems = new ArrayList<>();
    for (String job : jobs) {
      String problem = run(job, node, context);
      if (problem != null) {
        problems.add(
            "the replica still has the discarded data: the replication job " + job + " " + problem);
      }
    }
    return problems;
  }

  private static @Nullable String run(String job, String node, WorkContext context) {
    String path = "/nodes/" + node + "/replication/" + job;
    Instant began = context.now();
    long since = context.clockOf(node, began).minus(SKEW).getEpochSecond();
    try {
      context.proxmox().call(ApiCall.post(path + "/schedule_now"));
    } catch (ProxmoxException.Forbidden refused) {
      return "can't be started without "
          + ReplicationRun.PRIVILEGE
          + "; wait for its next run, or start it on "
          + node
          + ": "
          + ReplicationRun.command(job);
    }
    Predicate<Json.Obj> ended = now -> !now.has("pid") && now.integer("last_try", 0) >= since;
    Json.Obj status =
        context.await(
            Wait.upTo(LONGEST).every(POLL).unlessStopped(),
            () -> context.proxmox().call(ApiCall.get(path + "/status")).asObject(),
            now -> ended.test(now) ? null : "for the replication job " + job);
    if (!ended.test(status)) {
      return "hasn't finished yet; follow it on " + node + " with: pvesr status";
    }
    return status.integer("fail_count", 0) == 0
        ? null
        : "failed: " + status.text("error", "see pvesr status on " + node).strip();
  }
}
