package pivm.engine.run.workers.sdn;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.StagedWrites;
import pivm.engine.kinds.datacenter.sdn.FrrFile;
import pivm.engine.kinds.datacenter.sdn.SdnCommit;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.kinds.datacenter.sdn.SdnState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.sdn.SdnProgress.Mark;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;

/**
 * Locks SDN, writes the objects, applies them and checks the result. Wherever that stops, {@link
 * #finish} continues from the checkpoints, in this process or a later one.
 */
final class SdnTransaction {
  private static final Wait CONNECTION = Wait.upTo(Duration.ofMinutes(1));
  private static final String INSPECT = "; check Datacenter > SDN in Proxmox";
  private final SdnWorker parts;
  private final CommitOperation commit;
  private final WorkContext context;
  private final SdnProgress progress;
  private final SdnLock lock;
  private final SdnResults results;
  private final StagedWrites writes;

  SdnTransaction(SdnWorker parts, CommitOperation commit, WorkContext context, List<String> marks) {
    this.parts = parts;
    this.commit = commit;
    this.context = context;
    this.progress = new SdnProgress(context, marks);
    this.lock = new SdnLock(context.proxmox(), progress, parts.byCommands());
    this.results = new SdnResults(context, parts.shell(), parts.fromGit());
    this.writes = new StagedWrites(SdnRows.FAMILY, commit.writes());
  }

  WorkEnd run() {
    DesiredState guests = parts.guests().get();
    try {
      return finish(
          WorkEnd.refused(
              Objects.requireNonNullElse(forward(guests), "Proxmox didn't apply the changes")));
    } catch (ProxmoxException failed) {
      return SdnLock.isForeign(failed) && !progress.has(Mark.WRITING)
          ? WorkEnd.refused("SDN is locked by somebody else; try again later, or " + SdnLock.BREAK)
          : finish(WorkEnd.failed(reason(failed)));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return WorkEnd.unsettled("applying SDN was interrupted; pivm resume releases its lock");
    }
  }

  /** Returns the reason for stopping early; null once the changes are applied. */
  private @Nullable String forward(DesiredState guests) throws InterruptedException {
    lock.take(false);
    ObjectReader reader = results.reader();
    // Proxmox grants the lock despite pending changes to fabrics.
    List<String> pending = new SdnState(reader).pending();
    String objection = pending.isEmpty() ? writes.objection(reader) : SdnState.foreign(pending);
    if (objection != null) {
      return objection;
    }
    progress.note(Mark.WRITING, "");
    for (CommitOperation.Write write : commit.writes()) {
      if (context.stopping()) {
        return "the run was stopped";
      }
      lock.send(write.operation().call());
      write.operation().following().forEach(lock::send);
    }
    reader.inventory().onlineNodes().forEach(node -> FrrFile.dryRun(node, context.proxmox()::call));
    SdnResults.Baseline before = results.before(guests, commit.changing());
    List<String> unready =
        new SdnState(reader).unreadyNodes(editedNodes(reader.inventory())::contains);
    objection = unready.isEmpty() ? intrusion() : String.join("; ", unready);
    if (objection == null) {
      progress.note(Mark.APPLYING, before);
      apply();
    }
    return objection;
  }

  private List<String> editedNodes(Inventory inventory) throws InterruptedException {
    List<String> edited = new ArrayList<>();
    for (String node : inventory.nodes().keySet()) {
      if (inventory.online(node) && parts.networks().read(node).pending() != null) {
        edited.add(node);
      }
    }
    return edited;
  }

  private List<String> pending(boolean own) {
    Set<String> written =
        commit.writes().stream().map(one -> one.operation().subject()).collect(Collectors.toSet());
    return new SdnState(results.reader())
        .pending().stream().filter(one -> written.contains(one) == own).toList();
  }

  /** Returns null if all pending changes are this transaction's. */
  private @Nullable String intrusion() {
    List<String> foreign = pending(false);
    return !foreign.isEmpty()
        ? "somebody else has edited " + foreign.getFirst()
        : lock.isTaken() ? null : "PIVM no longer holds the lock";
  }

  private void apply() {
    Upid task = Upid.parse(lock.send(commit.activation().with("release-lock", "0")).asText());
    if (task != null) {
      TaskEnd end = context.follow(task, _ -> {});
      if (!end.ok()) {
        end.log().forEach(context::log);
      }
    }
  }

  /**
   * Keeps the changes if they are applied and work, reverts them otherwise, and releases the lock.
   *
   * @param unapplied the result if they turn out not to be applied
   */
  WorkEnd finish(WorkEnd unapplied) {
    return context.await(
        CONNECTION,
        () -> {
          try {
            if (!progress.has(Mark.ENDED)) {
              progress.note(Mark.ENDED, conclude(unapplied));
            }
            lock.release();
            return progress.value(Mark.ENDED, WorkEnd.class);
          } catch (ProxmoxException failed) {
            return WorkEnd.unsettled(
                "SDN may still be locked: " + reason(failed) + "; pivm resume finishes the change");
          }
        },
        end -> end.status() == StepStatus.UNSETTLED ? end.message() : null);
  }

  private WorkEnd conclude(WorkEnd unapplied) throws InterruptedException {
    try {
      if (progress.has(Mark.TOKEN) && !lock.hasToken() && lock.isTaken()) {
        return WorkEnd.failed(
            "SDN is locked, probably for PIVM, but the answer with the lock's token was lost; "
                + SdnLock.BREAK);
      } else if (progress.has(Mark.REVERTING)) {
        return revert();
      } else if (!progress.has(Mark.APPLYING) || !pending(true).isEmpty()) {
        return discard(unapplied);
      }
      String problems =
          String.join(
              "; ", results.problems(progress.value(Mark.APPLYING, SdnResults.Baseline.class)));
      if (problems.isEmpty()) {
        return WorkEnd.done("SDN is applied on all nodes");
      }
      progress.note(Mark.REVERTING, problems);
      return revert();
    } catch (ProxmoxException failed) {
      if (mayPass(failed)) {
        throw failed;
      }
      return WorkEnd.failed(
          (progress.has(Mark.REVERTING) ? progress.value(Mark.REVERTING) + "; " : "")
              + "the change of SDN could be neither completed nor reverted: "
              + reason(failed)
              + INSPECT);
    }
  }

  private WorkEnd discard(WorkEnd unapplied) {
    if (progress.has(Mark.WRITING) && !pending(true).isEmpty()) {
      String intrusion = intrusion();
      if (intrusion != null) {
        return WorkEnd.failed(
            "PIVM's changes to SDN are still pending, because " + intrusion + INSPECT);
      }
      // A rollback alone would leave the subnets changed in the IPAM.
      try {
        writeFormer();
      } catch (ProxmoxException refused) {
        if (mayPass(refused)) {
          throw refused;
        }
        context.remark("the IPAM may not match the subnets: " + reason(refused));
      }
      lock.send(ApiCall.post("/cluster/sdn/rollback").with("release-lock", "0"));
    }
    return new WorkEnd(unapplied.status(), "SDN was left unchanged: " + unapplied.message());
  }

  private WorkEnd revert() throws InterruptedException {
    String cause = progress.value(Mark.REVERTING);
    ObjectReader reader = results.reader();
    List<String> edited = editedNodes(reader.inventory());
    String objection =
        edited.isEmpty() ? intrusion() : edited.getFirst() + " has pending network changes";
    objection = objection == null ? SdnCommit.irreversible(commit, reader) : objection;
    if (objection != null) {
      return WorkEnd.failed(cause + "; SDN was not reverted, because " + objection + INSPECT);
    }
    writeFormer();
    SdnResults.Baseline first = progress.value(Mark.APPLYING, SdnResults.Baseline.class);
    var before =
        new SdnResults.Baseline(
            results.reloads(reader.inventory()), first.faults(), first.healthy());
    apply();
    List<String> left = new ArrayList<>(results.problems(before));
    left.addAll(writes.lasting());
    return WorkEnd.failed(
        cause + "; SDN was reverted" + (left.isEmpty() ? "" : ", but " + String.join("; ", left)));
  }

  private void writeFormer() {
    commit
        .writes()
        .reversed()
        .forEach(write -> writes.reverting(write, results.reader()).forEach(lock::send));
  }

  private static boolean mayPass(ProxmoxException failed) {
    return failed.concernsAllCalls()
        || failed.remedy() == ProxmoxException.Remedy.WAIT
        || failed.remedy() == ProxmoxException.Remedy.RETRY;
  }

  private static String reason(ProxmoxException failed) {
    return String.valueOf(failed.getMessage()).strip().replace('\n', ' ');
  }
}
