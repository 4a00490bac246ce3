package pivm.engine.procedures.hostupdate;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.procedures.guestupdate.PatchResult;
import pivm.engine.procedures.maintenance.CephNode;
import pivm.engine.procedures.maintenance.DrainSettings;
import pivm.engine.procedures.maintenance.NodeDrain;
import pivm.engine.procedures.maintenance.NodeDrains;
import pivm.engine.procedures.maintenance.NodeReturn;
import pivm.engine.procedures.maintenance.OnlyNode;
import pivm.engine.procedures.node.HostScript;
import pivm.engine.procedures.node.NodeRestart;
import pivm.engine.procedures.node.NodeSession;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.run.workers.script.ScriptAnswer;

/** Executes the steps of a host update. */
final class HostWorker implements OperationWorker, NodeDrains.Ends {
  private static final String ID = "upgrade ";
  private static final String AGAIN = "pivm update hosts --continue";

  private static final String ARCHIVES = "/var/lib/pivm/archive";
  private static final Duration ARCHIVING = Duration.ofMinutes(15);
  private static final int LOCK_WAIT = 300;
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

  private final HostScript script;
  private final HostRecords records;
  private final @Nullable String local;
  private final String goOn;
  private final Supplier<DrainSettings> settings;
  private final NodeDrains drains = new NodeDrains();

  /**
   * @param local the node that PIVM runs on; null if it doesn't run on a node
   * @param goOn the command that resumes the run after this node has restarted
   */
  HostWorker(
      HostScript script,
      HostRecords records,
      @Nullable String local,
      String goOn,
      Supplier<DrainSettings> settings) {
    this.script = script;
    this.records = records;
    this.local = local;
    this.goOn = goOn;
    this.settings = settings;
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) throws InterruptedException {
    var node = new NodeSession(script, context, step.node());
    try {
      return switch (step.operation()) {
        case HostOperation.Archive archive -> archive(node, archive);
        case HostOperation.Upgrade upgrade -> upgrade(node, upgrade);
        case HostOperation.Drain drain -> drain(node, drain);
        case HostOperation.Reboot reboot -> reboot(node, reboot);
        case HostOperation.Undrain undrain -> undrain(node, undrain);
        case DrainOperation part -> drains.work(node, part, this);
        default -> WorkEnd.failed("not a host update");
      };
    } catch (IOException failed) {
      return WorkEnd.failed(node.name() + ": " + failed.getMessage());
    }
  }

  private WorkEnd archive(NodeSession node, HostOperation.Archive archive)
      throws IOException, InterruptedException {
    // From here on, the run can be resumed after a restart of PIVM's own node.
    records.open(archive.ahead());
    records.restarted(node.name());
    String name = STAMP.format(node.context().now());
    String output = node.once(ARCHIVING, "archive", ARCHIVES, name);
    output.lines().forEach(node.context()::log);
    long archived = output.lines().filter(line -> line.startsWith("kept ")).count();
    return WorkEnd.done(
        CountedNouns.of(archived, "file is", "files are")
            + " kept in "
            + ARCHIVES
            + "/"
            + name
            + " on "
            + node.name());
  }

  private WorkEnd upgrade(NodeSession node, HostOperation.Upgrade upgrade)
      throws IOException, InterruptedException {
    Instant since = node.context().now();
    String id = node.name() + "-" + since.getEpochSecond();
    node.context().mark(ID + id);
    String output =
        node.patch(
                "begin",
                id,
                Integer.toString(LOCK_WAIT),
                "",
                GuestScript.upgradeText(),
                upgrade.securityOnly() ? "security" : "dist-upgrade",
                Integer.toString(upgrade.minFreeMib()),
                String.join(" ", upgrade.hold()))
            .strip();
    if (output.startsWith("busy ")) {
      return WorkEnd.skipped(
          "another upgrade (" + output.substring(5) + ") is running on " + node.name());
    }
    ScriptAnswer answer = node.follow(id, since.plus(Duration.ofMinutes(upgrade.timeout())));
    PatchResult result =
        switch (answer.state()) {
          case ENDED -> PatchResult.parse(answer.result());
          case RUNNING ->
              PatchResult.failed(
                  "it did not finish within "
                      + CountedNouns.of(upgrade.timeout(), "minute")
                      + " and is still running; its log on the node is /var/lib/pivm-patch/"
                      + id
                      + "/log");
          case DIED -> PatchResult.failed("it was interrupted; dpkg may need repair");
          case UNSTARTED, ABSENT -> PatchResult.failed("it did not start");
        };
    records.upgraded(node.name(), result, since, node.context().now());
    if (result.good()) {
      tidy(node);
    }
    return switch (result.outcome()) {
      case REFUSED, UNSUPPORTED -> WorkEnd.refused(result.summary());
      default -> result.good() ? WorkEnd.done(result.summary()) : WorkEnd.failed(result.summary());
    };
  }

  /**
   * Removes older archives. A snapshot of the root file system retains all data that is deleted
   * after it was taken, so one snapshot per update is enough.
   */
  private static void tidy(NodeSession node) throws InterruptedException {
    try {
      node.once(ARCHIVING, "tidy").lines().forEach(node.context()::log);
    } catch (IOException failed) {
      node.context().log("older root snapshots could not be removed: " + failed.getMessage());
    }
  }

  private boolean required(NodeSession node, boolean always)
      throws IOException, InterruptedException {
    return always || records.needsRestart(node.name()) || node.readFacts().reboot() != null;
  }

  private WorkEnd drain(NodeSession node, HostOperation.Drain drain)
      throws IOException, InterruptedException {
    drains.open(node.name(), null);
    if (!required(node, drain.always())) {
      return WorkEnd.done("no restart is needed, so its guests stay on it");
    }
    String unsafe = awaitCeph(node, drain.timeout());
    if (unsafe != null) {
      return WorkEnd.failed(unsafe);
    }
    boolean all = drain.mode().equals(HostUpdates.Drain.SHUTDOWN.word());
    List<Integer> shutDown = Objects.requireNonNullElse(drain.shutDown(), List.of());
    var parameters =
        new NodeDrain.Parameters(
            vmid -> all || shutDown.contains(vmid),
            ObservedGuest::running,
            Map.of(),
            List.of(),
            false,
            OnlyNode.isRemote(node.nodes(), local));
    drains.open(
        node.name(),
        new NodeDrain(
            node,
            records.drainLog(node.name()),
            settings.get().losing(drain.loses()),
            parameters,
            deadline(node, drain.timeout())));
    return WorkEnd.done(node.name() + " needs a restart, so it is emptied");
  }

  @Override
  public WorkEnd emptied(NodeSession node, NodeDrain drain) {
    List<String> problems = drain.finish(node);
    return problems.isEmpty()
        ? WorkEnd.done(node.name() + " is ready to restart")
        : WorkEnd.failed(String.join("; ", problems) + "; it is not restarted");
  }

  private static Instant deadline(NodeSession node, int minutes) {
    return node.context().now().plus(Duration.ofMinutes(minutes));
  }

  private static NodeRestart restart(NodeSession node, List<String> healthChecks, int minutes) {
    return new NodeRestart(
        node,
        healthChecks,
        minutes,
        "the other nodes are not updated. Once the node is healthy, bring its guests back with: "
            + AGAIN);
  }

  /** Returns why the node must stay up; null if it may restart. */
  private static @Nullable String awaitCeph(NodeSession node, int minutes) {
    String problem = new CephNode(node).awaitRecovery(minutes);
    return problem == null
        ? null
        : node.name()
            + " was not restarted: "
            + problem
            + "; the other nodes are not updated. Once Ceph is healthy: "
            + AGAIN;
  }

  private WorkEnd reboot(NodeSession node, HostOperation.Reboot reboot)
      throws IOException, InterruptedException {
    if (!required(node, reboot.always())) {
      return WorkEnd.done("no restart is needed");
    }
    String busy = node.awaitDiskTasks(reboot.timeout());
    if (busy != null) {
      return WorkEnd.failed(
          node.name() + " was not restarted: " + busy + "; once it has ended: " + AGAIN);
    }
    String unsafe = awaitCeph(node, reboot.timeout());
    if (unsafe != null) {
      return WorkEnd.failed(unsafe);
    }
    new CephNode(node).preventRebalancing(records.drainLog(node.name()));
    String own = node.name().equals(local) ? goOn : null;
    WorkEnd end =
        restart(node, reboot.healthChecks(), reboot.timeout())
            .run(own, before -> records.restarting(node.name(), before));
    if (end.status() == StepStatus.DONE) {
      records.clearRestartReason(node.name());
    }
    return end;
  }

  private WorkEnd undrain(NodeSession node, HostOperation.Undrain undrain)
      throws IOException, InterruptedException {
    NodeRestart.Before before = records.restart(node.name());
    if (before != null) {
      if (!node.context().unmet().isEmpty()) {
        return WorkEnd.skipped("its guests stay away until it is back: " + AGAIN);
      }
      WorkEnd back = restart(node, undrain.healthChecks(), undrain.timeout()).back(before);
      if (back.status() != StepStatus.DONE) {
        return back;
      }
      records.clearRestartReason(node.name());
    }
    if (records.drainLog(node.name()).read().noout()) {
      new CephNode(node).awaitOsds();
    }
    drains.openReturn(
        node.name(),
        new NodeReturn(
            node,
            records.drainLog(node.name()),
            settings.get(),
            _ -> true,
            deadline(node, undrain.timeout())));
    return WorkEnd.done(node.name() + " is ready for its guests");
  }

  @Override
  public WorkEnd returned(NodeSession node, NodeReturn back)
      throws IOException, InterruptedException {
    List<String> problems = back.finish(node, true);
    if (!problems.isEmpty()) {
      return WorkEnd.failed(String.join("; ", problems) + "; to retry: " + AGAIN);
    }
    if (back.anyUnmet(node)) {
      return WorkEnd.skipped(
          node.name() + " was not restarted, and its guests are back; to retry: " + AGAIN);
    }
    records.restarted(node.name());
    records.done(node.name());
    if (node.name().equals(local)) {
      node.once(Duration.ofSeconds(60), "offboot");
    }
    return WorkEnd.done(node.name() + " is as before");
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException {
    if (cutOff.work() instanceof DrainOperation part) {
      return NodeDrains.settle(part, context, "To resume: " + AGAIN);
    }
    if (!(cutOff.work() instanceof HostOperation host)) {
      return new CallSettlement.Unclear("not a host update");
    }
    var node = new NodeSession(script, context, host.node());
    try {
      return switch (host) {
        case HostOperation.Archive _ ->
            new CallSettlement.NotDone("the archive was not finished and will be created again");
        case HostOperation.Upgrade upgrade -> upgraded(node, upgrade, cutOff);
        case HostOperation.Drain _ ->
            new CallSettlement.NotDone(
                "PIVM recorded which guests it moved or shut down; to bring the guests back: "
                    + AGAIN);
        case HostOperation.Reboot reboot -> rebooted(node, reboot, cutOff);
        case HostOperation.Undrain _ -> new CallSettlement.NotDone("to resume: " + AGAIN);
      };
    } catch (IOException silent) {
      return new CallSettlement.OutOfReach(node.name() + ": " + silent.getMessage());
    }
  }

  private static @Nullable String marked(CutOff cutOff, String mark) {
    String found = null;
    for (String one : cutOff.marks()) {
      found = one.startsWith(mark) ? one.substring(mark.length()) : found;
    }
    return found;
  }

  private CallSettlement upgraded(NodeSession node, HostOperation.Upgrade upgrade, CutOff cutOff)
      throws IOException, InterruptedException {
    String id = marked(cutOff, ID);
    if (id == null) {
      return new CallSettlement.NotDone("the upgrade was not started");
    }
    ScriptAnswer answer =
        node.follow(id, node.context().now().plus(Duration.ofMinutes(upgrade.timeout())));
    return switch (answer.state()) {
      case ENDED -> {
        PatchResult result = PatchResult.parse(answer.result());
        records.upgraded(node.name(), result, cutOff.begun(), node.context().now());
        yield result.good()
            ? new CallSettlement.Done(result.summary(), answer.log())
            : new CallSettlement.Failed(result.summary(), result.outcome().word(), answer.log());
      }
      case RUNNING -> new CallSettlement.OutOfReach("the upgrade is still running");
      case DIED ->
          new CallSettlement.Failed(
              "the upgrade was interrupted; dpkg may need repair", "cut off", List.of());
      case UNSTARTED, ABSENT -> new CallSettlement.NotDone("the upgrade was not started");
    };
  }

  private CallSettlement rebooted(NodeSession node, HostOperation.Reboot reboot, CutOff cutOff)
      throws IOException, InterruptedException {
    NodeRestart.Before before = records.restart(node.name());
    String boot = marked(cutOff, NodeRestart.BOOT);
    // A manager on another node has the journal, but not the record.
    if (before == null && boot != null) {
      before = new NodeRestart.Before(boot, null, List.of(), List.of(), List.of());
    }
    return restart(node, reboot.healthChecks(), reboot.timeout())
        .settle(before, () -> records.restarted(node.name()));
  }
}
