package pivm.engine.run.workers.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.system.SystemDraft;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.datacenter.system.SystemShape;
import pivm.engine.kinds.network.NetworkRollback;
import pivm.engine.kinds.network.RollbackScript;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.network.NodeRollback;
import pivm.engine.run.workers.script.ScriptAnswer;
import pivm.engine.store.secret.SecretUnavailable;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/**
 * Changes one node's system: it archives the node, has it make the changes with its timer armed,
 * checks it, and confirms. Scripts have no way back, so they only run after that.
 */
public record SystemWorker(
    NodeShell shell,
    boolean onNode,
    Supplier<SystemReading> readings,
    SecretReader secrets,
    Archive archive)
    implements OperationWorker {
  private static final int SECONDS_TO_CONFIRM = 90;
  private static final String SCRIPTS = "-scripts";

  /** Saves a node's configuration on that node. */
  public interface Archive {
    void of(String node, Instant now) throws IOException, InterruptedException;
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    var change = (SystemChange) step.operation();
    String node = change.node();
    try {
      SystemDraft draft;
      try {
        ShareServers.await(step, change, shell, context);
        draft = draft(change);
        if (!draft.refusals().isEmpty()) {
          throw new IOException(String.join("; ", draft.refusals()));
        }
        archive.of(node, context.now());
      } catch (IOException | SecretUnavailable refused) {
        return WorkEnd.refused(node + " was left unchanged: " + refused.getMessage());
      }
      return apply(node, draft, context);
    } catch (IOException away) {
      return unknown(node, away);
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      return WorkEnd.unsettled("the run is ending; pivm resume checks the result");
    }
  }

  /** Drafts what is left to do, from a fresh reading. */
  private SystemDraft draft(SystemChange change) throws IOException, InterruptedException {
    SystemReading reading = readings.get();
    var hidden = new HashMap<String, byte[]>();
    for (CommitOperation.Write write : change.writes()) {
      ObjectOperation one = write.operation();
      ClusterCollection row = ClusterCollections.get(one.kind().word());
      var wanted = new HashMap<>(write.before());
      wanted.putAll(SystemReading.wanted(one.values()));
      reading.with(
          row, one.id(), one.action() == ChangeAction.DESTROY ? NodeSystem.ABSENT : wanted);
      Setting.secrets(one.values())
          .forEach((name, reference) ->
              hidden.put(
                  one.id(),
                  secrets
                      .read(reference, row.secretOf(one.id(), name))
                      .getBytes(StandardCharsets.UTF_8)));
    }
    NodeSystem system = reading.read(change.node());
    var draft =
        new SystemDraft(
            system,
            name -> hidden.containsKey(name) ? hidden.get(name) : reading.bytes(name),
            change.writes().stream().map(CommitOperation.Write::operation).toList());
    for (ClusterCollection row : SystemRows.ALL) {
      Map<String, Json.Obj> objects = SystemShape.of(row).objects(system);
      for (CommitOperation.Write write : change.writes()) {
        if (write.operation().kind().equals(row.kind())
            && isOpen(
                row,
                ObjectDifference.madeBy(write),
                objects.get(row.key(write.operation().id())))) {
          draft.add(row, ObjectDifference.madeBy(write));
        }
      }
    }
    return draft;
  }

  /**
   * @throws IOException if the object is neither as it was planned from, nor as it is wanted
   */
  private static boolean isOpen(
      ClusterCollection row, ObjectDifference change, Json.@Nullable Obj seen) throws IOException {
    if (seen == null && change.action() != ChangeAction.CHANGE) {
      return !change.removes();
    }
    SortedMap<String, String> now = seen == null ? new TreeMap<>() : row.values(seen);
    if (seen != null
        && !change.removes()
        && change.written().keySet().stream().noneMatch(row::isSecret)
        && new ObjectDifference(change.id(), ChangeAction.CHANGE, now, change.written())
            .isApplied(row)
        && !change.changes("service")) {
      return false;
    }
    if (seen == null
        || change.action() == ChangeAction.CREATE
        || !SystemShape.of(row).isSame(change.before(), now)) {
      throw new IOException(
          row.subject(change.id())
              + " was changed by someone else after the plan was made; plan again");
    }
    return true;
  }

  private WorkEnd apply(String node, SystemDraft draft, WorkContext context)
      throws IOException, InterruptedException {
    var checks = new NodeChecks(new StateScript(shell), node, onNode, context);
    Set<String> before = checks.troubles();
    NodeChecks.withoutUnits(before).stream()
        .forEach(one -> context.remark("already before the change of " + node + ", " + one));
    String id = java.util.UUID.randomUUID().toString();
    List<String> actions = draft.guarded();
    if (!actions.isEmpty()) {
      var job = new SystemJob(shell, node, id, context);
      context.mark(id);
      if (!job.begin(
          Stream.concat(
                  Stream.of(
                      "arm "
                          + SECONDS_TO_CONFIRM
                          + " "
                          + SecretForm.base64(RollbackScript.SYSTEM.text())),
                  actions.stream())
              .toList())) {
        return WorkEnd.refused(node + " is still busy with an earlier change; try again later");
      }
      ScriptAnswer end = job.follow();
      String failure = SystemJob.failure(end);
      end.result().stream()
          .filter(line -> line.startsWith("remark "))
          .forEach(line -> context.remark(node + ":" + line.substring("remark".length())));
      failure = failure == null ? confirm(job, checks.since(before)) : failure;
      Reverted reverted = failure == null ? null : revert(job, end, failure);
      if (reverted != null) {
        return WorkEnd.failed(reverted.message);
      }
    }
    if (!draft.scripts().isEmpty()) {
      var job = new SystemJob(shell, node, id + SCRIPTS, context);
      context.mark(job.id());
      String failure =
          job.begin(draft.scripts())
              ? SystemJob.failure(job.follow())
              : "it is still busy with an earlier change";
      failure = failure == null ? checks.since(before) : failure;
      if (failure != null) {
        return scriptsFailed(node, failure);
      }
    }
    context.forgetLog();
    return WorkEnd.done("changed the system of " + node);
  }

  private NodeRollback timer() {
    return new NodeRollback(shell, RollbackScript.SYSTEM);
  }

  /** Returns why the change can't stay; null if it does. */
  private @Nullable String confirm(SystemJob job, @Nullable String broken)
      throws InterruptedException {
    if (broken != null) {
      return "after the change, " + broken;
    }
    try {
      timer().confirm(job.node(), job.id());
      return null;
    } catch (NodeRollback.CommandFailedException late) {
      return "the change has cut PIVM off, or wasn't confirmed in time (" + late.getMessage() + ")";
    }
  }

  /**
   * @param wholly true if nothing of the change is left
   */
  private record Reverted(String message, boolean wholly) {}

  /**
   * Takes a change back now, or waits until the node has. Returns null if it turns out to be
   * confirmed.
   */
  private @Nullable Reverted revert(SystemJob job, ScriptAnswer end, String failure)
      throws IOException, InterruptedException {
    String node = job.node();
    try {
      job.awaitNode();
      NetworkRollback.Status status = timer().status(node);
      if (job.id().equals(status.id())) {
        if (status.state() == NetworkRollback.State.CONFIRMED) {
          return null;
        }
        timer().back(node);
      }
      boolean wholly = !end.result().contains("packages changed");
      return new Reverted(
          node
              + ": "
              + failure
              + ". "
              + (wholly ? "It" : "Apart from its packages, it")
              + " is as it was before",
          wholly);
    } catch (NodeRollback.CommandFailedException stuck) {
      String[] left = String.valueOf(stuck.getMessage()).split("not back: ", 2);
      if (left.length == 2) {
        return new Reverted(
            node
                + ": "
                + failure
                + ". It went back, except for this, which you have to check before a reboot: "
                + left[1],
            false);
      }
      throw new IOException(failure + "; " + stuck.getMessage(), stuck);
    }
  }

  private static WorkEnd scriptsFailed(String node, String failure) {
    return WorkEnd.failed(
        node + ": " + failure + ". What its scripts did stays, and so do its other changes");
  }

  private static WorkEnd unknown(String node, IOException cause) {
    return WorkEnd.unsettled(
        node
            + ": "
            + cause.getMessage()
            + ". It takes back by itself what wasn't confirmed; pivm resume checks the result");
  }

  /** Nobody has checked an unconfirmed change, so it goes back. */
  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException {
    var change = (SystemChange) cutOff.work();
    String node = change.node();
    if (cutOff.marks().isEmpty()) {
      return new CallSettlement.NotDone(node + " is unchanged");
    }
    var job = new SystemJob(shell, node, cutOff.marks().getLast(), context);
    try {
      ScriptAnswer end = job.follow();
      String failure;
      if (job.id().endsWith(SCRIPTS)) {
        failure = SystemJob.failure(end);
        failure =
            failure == null
                ? new NodeChecks(new StateScript(shell), node, onNode, context).lockOut()
                : failure;
      } else {
        Reverted reverted = revert(job, end, "the run was interrupted");
        if (reverted != null) {
          return reverted.wholly
              ? new CallSettlement.NotDone(reverted.message)
              : WorkEnd.failed(reverted.message).asSettlement(List.of());
        }
        failure =
            change.writes().stream()
                    .anyMatch(one ->
                        one.operation().kind().equals(SystemRows.SCRIPTS.kind())
                            && one.operation().action() != ChangeAction.DESTROY)
                ? "the run was interrupted before its scripts"
                : null;
      }
      return (failure == null
              ? WorkEnd.done("changed the system of " + node)
              : scriptsFailed(node, failure))
          .asSettlement(context.logged());
    } catch (IOException away) {
      return unknown(node, away).asSettlement(List.of());
    }
  }
}
