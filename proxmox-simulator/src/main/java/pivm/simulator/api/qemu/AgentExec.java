package pivm.simulator.api.qemu;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.UpgradeScript;

/**
 * {@code …/agent/exec} and {@code exec-status}. Simulated guests have no shell: PIVM's scripts are
 * recognised, and any other program ends at once without output.
 */
final class AgentExec {
  private static final String UPGRADE = "\nexec /bin/sh -c \"$script\" pivm-patch ";

  private AgentExec() {}

  static Doc start(Call call) {
    AgentApi.reachable(call);
    Guest guest = QemuApi.guest(call);
    return Doc.of(
        "pid", guest.system().spawn(process(call.cluster(), guest, call.get("input-data", ""))));
  }

  private static Supplier<@Nullable Doc> process(Cluster cluster, Guest guest, String input) {
    boolean lvm = guest.system().isRootOnLvm();
    if (input.contains("*/start")) {
      Doc ended =
          ended(
              0,
              lvm
                  ? "sda1/start:2048\nsda2/start:2099200\nsda2/holders/dm-0/dm/uuid:LVM-simulated\n"
                  : "sda1/start:262144\nsda14/start:2048\nsda15/start:8192\n");
      return () -> ended;
    }
    if (!lvm
        && guest.unusedDisk() > 0
        && input.contains("growpart /dev/sda 1 && resize2fs /dev/sda1")) {
      guest.growFileSystem();
    }
    if (input.chars().anyMatch(one -> one > 255)) {
      throw ApiError.die(
          "Wide character in subroutine entry at /usr/share/perl5/PVE/QemuServer/Agent.pm line 135.");
    }
    int line = input.indexOf(UPGRADE);
    if (line < 0) {
      Doc ended = ended(0, input.contains("== systemd") ? guest.system().listing() : "");
      return () -> ended;
    }
    List<String> words = ShellWords.of(input.substring(line + UPGRADE.length()));
    var script = new UpgradeScript(cluster, guest.system(), guest.startedMillis());
    if (!words.getFirst().equals("poll")) {
      Doc ended = run(script, words);
      return () -> ended;
    }
    long until = cluster.time().millis() + Long.parseLong(words.get(3)) * 1000;
    return () -> script.running() && cluster.time().millis() < until ? null : run(script, words);
  }

  private static Doc run(UpgradeScript script, List<String> words) {
    var output = new StringBuilder();
    int code = script.run(words, output::append);
    return ended(code, output.toString());
  }

  private static Doc ended(int code, String output) {
    return new Doc().put("exited", 1).put("exitcode", code).put("out-data", output);
  }

  /**
   * The agent forgets a process once it has reported that the process exited (QEMU,
   * qga/commands.c).
   */
  static Doc status(Call call) {
    AgentApi.reachable(call);
    long pid = Long.parseLong(call.need("pid"));
    var processes = QemuApi.guest(call).system().processes();
    Supplier<@Nullable Doc> process = processes.get(pid);
    if (process == null) {
      throw ApiError.die("Agent error: PID " + pid + " does not exist");
    }
    Doc ended = process.get();
    if (ended == null) {
      return Doc.of("exited", 0);
    }
    processes.remove(pid);
    return ended;
  }
}
