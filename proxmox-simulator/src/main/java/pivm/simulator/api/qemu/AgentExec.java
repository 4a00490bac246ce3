package pivm.simulator.api.qemu;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.inside.GuestProcess;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Guest;

/** {@code …/agent/exec} and {@code exec-status}, which {@code qm guest} uses too. */
public final class AgentExec {
  /** Of each stream (QEMU, qga/commands.c). */
  private static final int MOST_OUTPUT = 16 << 20;

  /** Ends the part of PIVM's text for {@code /bin/sh} that holds the command and its input. */
  private static final String LOGIN = "\nexport HOME=";

  private AgentExec() {}

  public static Doc start(Call call) {
    AgentApi.reachable(call);
    Guest guest = QemuApi.guest(call);
    List<String> words =
        call.values().get("command") instanceof List<?> list
            ? list.stream().map(String::valueOf).toList()
            : List.of(call.need("command"));
    String input = call.get("input-data", "");
    refuse(guest, words, input);
    byte[] bytes = input.getBytes(ISO_8859_1);
    if (input.startsWith("input=") && input.contains(LOGIN)) {
      List<String> sent = ShellWords.of(input.substring(0, input.lastIndexOf(LOGIN)));
      String script = sent.get(1).substring("script=".length());
      bytes = Base64.getDecoder().decode(sent.getFirst().substring("input=".length()));
      words = sent.stream().skip(4).map(one -> one.equals("\"$script\"") ? script : one).toList();
    }
    var spawned = new Spawned(call.cluster(), new GuestProcess(call.cluster(), guest, words));
    spawned.process().input(bytes);
    spawned.run();
    return Doc.of("pid", guest.system().spawn(spawned));
  }

  private static void refuse(Guest guest, List<String> words, String input) {
    if (input.chars().anyMatch(one -> one > 255)) {
      throw ApiError.die(
          "Wide character in subroutine entry at /usr/share/perl5/PVE/QemuServer/Agent.pm line 135.");
    }
    // The message to the agent is cut short or isn't UTF-8 (src/PVE/QMPClient.pm).
    if (String.join("", words).chars().anyMatch(one -> one > 127)) {
      throw ApiError.die("VM " + guest.vmid() + " qga command 'guest-exec' failed - got timeout");
    }
    if (!guest.system().allowsExec()) {
      throw ApiError.die("Agent error: Command guest-exec has been disabled");
    }
    if (guest.config().get("ostype", "other").startsWith("w") && words.getFirst().startsWith("/")) {
      throw ApiError.die(
          "Agent error: Guest agent command failed, error was 'Failed to execute child process (No such file or directory)'");
    }
  }

  private record Spawned(Cluster cluster, GuestProcess process) implements ContainerSystem.Spawned {
    /** It goes on whether or not anybody asks. */
    void run() {
      Long wakes = process.advance() == null ? process.wakesMillis() : null;
      if (wakes != null) {
        cluster.time().after(Duration.ofMillis(wakes - cluster.time().millis()), this::run);
      }
    }

    @Override
    public void stop() {
      process.stop();
    }

    @Override
    public @Nullable Doc end() {
      Integer code = process.advance();
      if (code == null) {
        return null;
      }
      Doc end = new Doc().put("exited", 1).put("exitcode", code);
      put(end, "out", process.takeOutput());
      put(end, "err", process.takeErrors());
      return end;
    }

    private static void put(Doc end, String stream, byte[] bytes) {
      if (bytes.length > 0) {
        int length = Math.min(bytes.length, MOST_OUTPUT);
        end.put(stream + "-data", new String(bytes, 0, length, ISO_8859_1))
            .put(stream + "-truncated", length < bytes.length ? 1 : 0);
      }
    }
  }

  /**
   * The agent forgets a process once it has reported that the process exited (QEMU,
   * qga/commands.c).
   */
  public static Doc status(Call call) {
    AgentApi.reachable(call);
    long pid = Long.parseLong(call.need("pid"));
    var processes = QemuApi.guest(call).system().processes();
    ContainerSystem.Spawned process = processes.get(pid);
    if (process == null) {
      throw ApiError.die("Agent error: PID " + pid + " does not exist");
    }
    Doc ended = process.end();
    if (ended == null) {
      return Doc.of("exited", 0);
    }
    processes.remove(pid);
    return ended;
  }
}
