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
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/** Applies a trial's changes to a running copy, and then leaves the copy stopped. */
record CopyChange(NodeShell shell, WorkContext context, CopyNetwork network, GuestLocation copy) {

  private static final String DOWNLOAD = InsideCheck.script("download.sh");
  private static final String UPGRADE = InsideCheck.script("upgrade.sh");
  private static final Duration LONGEST = Duration.ofHours(1);
  private static final int SHUTDOWN_SECONDS = 60;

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
    var download =
        NodeShell.Task.of("sh", "-c", DOWNLOAD, "pivm-download", "" + copy.vmid(), "" + original);
    NodeShell.Result fetched =
        shell.run(copy.node(), download.within(LONGEST).needing(WriteAccess.SYSTEM));
    if (!fetched.ok()) {
      return new InsideCheck.Result(
          HealthDiagnosis.State.UNKNOWN,
          "its upgrades couldn't be downloaded",
          (fetched.output() + fetched.errors()).lines().toList());
    }
    GuestShell.Result result =
        new GuestShell(context.proxmox(), shell, context.time())
            .run(copy, GuestShell.Command.script("pivm-try-upgrade", UPGRADE, LONGEST));
    List<String> lines = result.output().lines().toList();
    String last = lines.isEmpty() ? "" : lines.getLast();
    return result.ok() && last.matches("\\d{1,6}")
        ? new InsideCheck.Result(
            HealthDiagnosis.State.WORKS,
            CountedNouns.of(Integer.parseInt(last), "package") + " upgraded",
            List.of())
        : new InsideCheck.Result(HealthDiagnosis.State.FAILS, "its upgrade fails", lines);
  }
}
