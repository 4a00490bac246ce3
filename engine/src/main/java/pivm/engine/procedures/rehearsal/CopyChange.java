package pivm.engine.procedures.rehearsal;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.guest.restore.GuestCopy;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/** Applies a trial's changes to a running copy, and then leaves the copy stopped. */
record CopyChange(NodeShell shell, WorkContext context, CopyNetwork network, GuestLocation copy) {

  private static final String UPGRADE = InsideCheck.script("upgrade.sh");
  private static final Duration LONGEST = Duration.ofHours(1);
  private static final int SHUTDOWN_SECONDS = 60;
  private static final int NOT_TRIED = 3;

  /**
   * @return whether the changes were made; the result's reason holds the number of packages
   */
  InsideCheck.Result make(RehearsalOperation.Trial trial, int original, GuestConfig config)
      throws IOException, InterruptedException {
    var result = new InsideCheck.Result(HealthDiagnosis.State.WORKS, "", List.of());
    if (trial.upgrade()) {
      result =
          BooleanText.isOn(config.value("unprivileged"))
              ? upgrade(original)
              : InsideCheck.Result.unknown("upgrades can't be tested in a privileged container");
      if (result.state() != HealthDiagnosis.State.WORKS) {
        return result;
      }
    }
    if (!send(new Operation.Shutdown(copy.type(), copy.vmid(), SHUTDOWN_SECONDS)).ok()) {
      send(new Operation.Stop(copy.type(), copy.vmid()));
    }
    var set = new TreeMap<String, Setting>();
    trial
        .set()
        .forEach((key, value) ->
            set.put(
                key,
                Setting.of(
                    GuestCopy.isCard(key)
                        ? network.isolated(GuestCopy.card(copy.type(), key, value)).print()
                        : value)));
    var delete = new TreeSet<>(trial.delete());
    delete.retainAll(config.values().keySet());
    if (set.isEmpty() && delete.isEmpty()) {
      return result;
    }
    network.open();
    TaskEnd end = send(new Operation.Configure(copy.type(), copy.vmid(), set, delete));
    return end.ok()
        ? result
        : new InsideCheck.Result(
            HealthDiagnosis.State.FAILS, "Proxmox rejected the change", List.of(end.exitStatus()));
  }

  private TaskEnd send(Operation.Call call) {
    return context.run(call, copy.node());
  }

  private InsideCheck.Result upgrade(int original) throws IOException, InterruptedException {
    var command =
        List.of(
            "sh",
            "-c",
            UPGRADE,
            "pivm-try-upgrade",
            Integer.toString(copy.vmid()),
            Integer.toString(original));
    NodeShell.Result result =
        shell.run(
            copy.node(), new NodeShell.Task(command, null, LONGEST).needing(WriteAccess.SYSTEM));
    List<String> lines =
        (result.ok() ? result.output() : result.output() + result.errors()).lines().toList();
    String last = lines.isEmpty() ? "" : lines.getLast();
    if (result.ok() && last.matches("\\d{1,6}")) {
      return new InsideCheck.Result(
          HealthDiagnosis.State.WORKS,
          CountedNouns.of(Integer.parseInt(last), "package") + " upgraded",
          List.of());
    }
    return result.exitCode() == NOT_TRIED || result.exitCode() == NodeShell.Result.NO_SSH
        ? new InsideCheck.Result(
            HealthDiagnosis.State.UNKNOWN, "its upgrades couldn't be downloaded", lines)
        : new InsideCheck.Result(HealthDiagnosis.State.FAILS, "its upgrade fails", lines);
  }
}
