package pivm.simulator.command;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.api.qemu.ShellWords;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.json.JsonOut;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Guest;
import pivm.simulator.state.UpgradeScript;

/**
 * {@code pct exec} and {@code qm guest exec}. Simulated guests have no shell: PIVM's scripts are
 * recognised by their name and arguments, and get the answer that a real system would give. For any
 * other command, the answer is "not found".
 */
final class ContainerScripts {
  private static final String PATCH = "pivm-patch";
  private static final String EXEC = "exec ";
  private static final int FAILED = 255;
  private static final int NOT_FOUND = 127;
  private static final int NO_FILE = 2;

  private final Caller caller;

  ContainerScripts(Caller caller) {
    this.caller = caller;
  }

  /**
   * @param words the arguments of {@code pct exec}
   */
  int run(List<String> words, Terminal terminal) {
    if (words.size() < 2) {
      terminal.err("400 not enough arguments\npct exec <vmid> [<extra-args>] [OPTIONS]\n");
      return FAILED;
    }
    List<String> command = words.subList(words.get(1).equals("--") ? 2 : 1, words.size());
    awaitEnd(words.getFirst(), command);
    return caller.with(cluster -> run(cluster, words.getFirst(), command, terminal));
  }

  private void awaitEnd(String vmid, List<String> command) {
    if (command.size() > 7 && isOurs(command.get(3)) && command.get(4).equals("poll")) {
      await(vmid, Integer.parseInt(command.get(7)));
    }
  }

  /**
   * Runs a command through a VM's guest agent, which answers in JSON (qemu-server,
   * src/PVE/CLI/qm.pm).
   *
   * @param words the arguments of {@code qm guest exec}
   */
  int runInVm(List<String> words, Terminal terminal) {
    int end = words.indexOf("--");
    if (end < 1 || end + 1 == words.size()) {
      terminal.err("400 not enough arguments\nqm guest exec <vmid> [<extra-args>] [OPTIONS]\n");
      return FAILED;
    }
    String vmid = words.getFirst();
    String agent = "/nodes/" + caller.node() + "/qemu/" + vmid + "/agent/ping";
    SimResponse answer = caller.ask("POST", agent, Map.of());
    if (!answer.isOk()) {
      terminal.err(answer.reason() + "\n");
      return answer.reason().endsWith("does not exist") ? NO_FILE : FAILED;
    }
    List<String> given = words.subList(end + 1, words.size());
    // The message to the agent is cut short or isn't UTF-8 (src/PVE/QMPClient.pm).
    if (String.join("", given).chars().anyMatch(one -> one > 127)) {
      terminal.err("VM " + vmid + " qga command 'guest-exec' failed - got timeout\n");
      return FAILED;
    }
    List<String> command =
        given.size() == 3 && given.getLast().startsWith(EXEC)
            ? ShellWords.of(given.getLast().substring(EXEC.length()))
            : given;
    awaitEnd(vmid, command);
    var guestTerminal = new GuestTerminal(terminal);
    int code =
        caller.with(cluster -> {
          Guest guest = Objects.requireNonNull(cluster.findGuest(Integer.parseInt(vmid)));
          return run(cluster, guest, command, guestTerminal);
        });
    terminal.out(
        JsonOut.write(
                new Doc()
                    .put("err-data", guestTerminal.errors.toString())
                    .put("exitcode", code)
                    .put("exited", 1)
                    .put("out-data", guestTerminal.output.toString()))
            + "\n");
    return 0;
  }

  /** The standard input and output of a command in a VM. */
  private static final class GuestTerminal implements Terminal {
    private final Terminal outside;
    private final StringBuilder output = new StringBuilder();
    private final StringBuilder errors = new StringBuilder();

    GuestTerminal(Terminal outside) {
      this.outside = outside;
    }

    @Override
    public void out(String text) {
      output.append(text);
    }

    @Override
    public void err(String text) {
      errors.append(text);
    }

    @Override
    public @Nullable String line() {
      return outside.line();
    }
  }

  /** Waits for a container's upgrade to finish, but no longer than the given number of seconds. */
  private void await(String vmid, int seconds) {
    long until =
        caller.with(cluster -> {
          cluster.time().after(Duration.ofSeconds(seconds), () -> {});
          return cluster.time().millis() + seconds * 1000L;
        });
    while (caller.with(cluster -> cluster.time().millis() < until && busy(cluster, vmid))
        && !Thread.currentThread().isInterrupted()) {
      caller.pause();
    }
  }

  private static boolean busy(Cluster cluster, String vmid) {
    Guest guest = vmid.matches("\\d{1,9}") ? cluster.findGuest(Integer.parseInt(vmid)) : null;
    return guest != null
        && guest.isRunning()
        && isBusy(new Machine(cluster, guest.system(), guest.startedMillis()));
  }

  private static boolean isBusy(Machine machine) {
    return upgrade(machine).running() || new SetupScript(machine).running();
  }

  private static boolean isOurs(String name) {
    return name.equals(PATCH) || name.equals(SetupScript.NAME);
  }

  private int run(Cluster cluster, String vmid, List<String> command, Terminal terminal) {
    Guest guest = vmid.matches("\\d{1,9}") ? cluster.findGuest(Integer.parseInt(vmid)) : null;
    if (guest == null || guest.kind() != Kind.LXC || !guest.node().equals(caller.node())) {
      terminal.err(
          "Configuration file 'nodes/"
              + caller.node()
              + "/lxc/"
              + vmid
              + ".conf' does not exist\n");
      return NO_FILE;
    }
    if (!guest.isRunning()) {
      terminal.err("container '" + vmid + "' not running!\n");
      return FAILED;
    }
    return run(cluster, guest, command, terminal);
  }

  private static int run(Cluster cluster, Guest guest, List<String> command, Terminal terminal) {
    boolean script =
        command.size() > 2 && command.getFirst().equals("/bin/sh") && command.get(1).equals("-c");
    if (script && command.size() > 4 && isOurs(command.get(3))) {
      var machine = new Machine(cluster, guest.system(), guest.startedMillis());
      List<String> verb = command.subList(4, command.size());
      return command.get(3).equals(PATCH)
          ? patch(machine, verb, terminal)
          : new SetupScript(machine).run(verb, terminal);
    }
    if (script && command.size() > 4 && command.get(3).equals("pivm-inside")) {
      terminal.out(inside(guest.system(), command.subList(4, command.size())) + "\n");
      return 0;
    }
    if (script && command.size() > 4 && command.get(3).equals("pivm-seal")) {
      terminal.out(
          new SetupScript(new Machine(cluster, guest.system(), guest.startedMillis())).seal()
              + "\n");
      return 0;
    }
    if (script && command.get(2).contains("== systemd")) {
      terminal.out(guest.system().listing());
      return 0;
    }
    if (script && command.size() == 3) {
      // An entry's health command.
      return guest.system().isHealthy() && !guest.isUnhealthy() ? 0 : 1;
    }
    terminal.err(
        "lxc-attach: "
            + guest.vmid()
            + ": "
            + command.getFirst()
            + ": No such file or directory\n");
    return NOT_FOUND;
  }

  /** {@code check TCP WEB PATH COMMAND} and {@code explain}. */
  private static String inside(ContainerSystem system, List<String> words) {
    if (words.getFirst().equals("explain")) {
      return system.isHealthy() ? "" : "app.service has failed:\nnot well";
    }
    if (!words.get(4).isEmpty() && !system.isHealthy()) {
      return "fails its health command exits with 1";
    }
    for (String port : words.subList(1, 3)) {
      if (!port.isEmpty() && !system.listens(Integer.parseInt(port))) {
        return "fails port " + port + " doesn't answer";
      }
    }
    return "ok";
  }

  /** The system in which the script runs. */
  record Machine(Cluster cluster, ContainerSystem system, long startedMillis) {}

  static int patch(Machine machine, List<String> words, Terminal terminal) {
    return upgrade(machine).run(words, terminal::out);
  }

  private static UpgradeScript upgrade(Machine machine) {
    return new UpgradeScript(machine.cluster(), machine.system(), machine.startedMillis());
  }
}
