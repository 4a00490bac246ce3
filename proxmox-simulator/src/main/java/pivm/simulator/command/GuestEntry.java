package pivm.simulator.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.qemu.AgentExec;
import pivm.simulator.config.Kind;
import pivm.simulator.inside.GuestProcess;
import pivm.simulator.json.Doc;
import pivm.simulator.json.JsonOut;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Guest;

/** A node's ways into its guests: {@code pct exec}, PIVM's own script, and {@code qm guest}. */
final class GuestEntry {
  private static final int FAILED = 255;
  private static final int NO_FILE = 2;

  private final Caller caller;
  private final Terminal terminal;

  GuestEntry(Caller caller, Terminal terminal) {
    this.caller = caller;
    this.terminal = terminal;
  }

  /**
   * @param words the arguments of {@code pct exec}
   */
  int pct(List<String> words) {
    if (words.size() < (words.indexOf("--") == 1 ? 3 : 2)) {
      terminal.err("400 not enough arguments\npct exec <vmid> [<extra-args>] [OPTIONS]\n");
      return FAILED;
    }
    String vmid = words.getFirst();
    Guest guest = container(vmid);
    if (guest == null) {
      terminal.err(
          "Configuration file 'nodes/%s/lxc/%s.conf' does not exist\n"
              .formatted(caller.node(), vmid));
      return NO_FILE;
    }
    if (!caller.with(_ -> guest.isRunning())) {
      terminal.err("container '" + vmid + "' not running!\n");
      return FAILED;
    }
    List<String> command = words.subList(words.get(1).equals("--") ? 2 : 1, words.size());
    Integer code = run(guest, command, 0, terminal::err);
    return code == null ? FAILED : code;
  }

  /**
   * @param words {@code SCRIPT VMID SECONDS LOGIN WORD…}
   */
  int attach(List<String> words) {
    report("begun");
    Guest guest = container(words.get(1));
    if (guest == null) {
      report("elsewhere");
    } else if (!caller.with(_ -> guest.isRunning())) {
      report("unavailable container " + guest.vmid() + " isn't running");
    } else {
      Integer code =
          run(
              guest,
              words.subList(4, words.size()),
              Long.parseLong(words.get(2)),
              bytes -> report("errors " + HexFormat.of().formatHex(bytes)));
      report(code == null ? "late" : "exit " + code);
    }
    return 0;
  }

  private void report(String event) {
    terminal.err("pivm-attach " + event + "\n");
  }

  private @Nullable Guest container(String vmid) {
    return caller
        .with(cluster -> {
          Guest guest = vmid.matches("\\d{1,9}") ? cluster.findGuest(Integer.parseInt(vmid)) : null;
          return Optional.ofNullable(guest)
              .filter(one -> one.kind() == Kind.LXC && one.node().equals(caller.node()));
        })
        .orElse(null);
  }

  /**
   * @param seconds 0 for no limit
   * @return the exit code; null if it was stopped
   */
  private @Nullable Integer run(
      Guest guest, List<String> words, long seconds, Consumer<byte[]> errors) {
    GuestProcess process = caller.with(cluster -> new GuestProcess(cluster, guest, words));
    long until = seconds == 0 ? Long.MAX_VALUE : now() + seconds * 1000;
    long alarm = 0;
    while (!Thread.currentThread().isInterrupted()) {
      int code = caller.with(_ -> Objects.requireNonNullElse(process.advance(), -1));
      byte[] complaints = process.takeErrors();
      terminal.out(process.takeOutput());
      if (complaints.length > 0) {
        errors.accept(complaints);
      }
      Long wakes = process.wakesMillis();
      if (code >= 0) {
        return code;
      } else if (process.wantsInput()) {
        process.input(terminal.rest());
        continue;
      } else if (now() >= until) {
        break;
      } else if (wakes != null && alarm != Math.min(wakes, until)) {
        alarm = Math.min(wakes, until);
        wakeAt(alarm);
      }
      caller.pause();
      // Fails if the caller has hung up.
      terminal.out("");
    }
    return null;
  }

  private long now() {
    return caller.with(cluster -> cluster.time().millis());
  }

  /** A clock that nobody advances goes from one event to the next. */
  private void wakeAt(long millis) {
    var _ =
        caller.with(cluster -> {
          long left = Math.max(0, millis - cluster.time().millis());
          cluster.time().after(Duration.ofMillis(left), () -> {});
          return left;
        });
  }

  /**
   * The agent answers in JSON (qemu-server, src/PVE/CLI/qm.pm).
   *
   * @param words the arguments of {@code qm guest}
   */
  int qm(List<String> words) {
    int end = words.indexOf("--");
    boolean starts = words.getFirst().equals("exec");
    if (starts ? end < 2 || end + 1 == words.size() : words.size() != 3) {
      terminal.err("400 not enough arguments\nqm guest exec <vmid> [<extra-args>] [OPTIONS]\n");
      return FAILED;
    }
    Map<String, Object> given = new HashMap<>(Map.of("node", caller.node(), "vmid", words.get(1)));
    try {
      Doc answer;
      if (starts) {
        String options = String.join(" ", words.subList(2, end));
        given.put("command", words.subList(end + 1, words.size()));
        if (options.contains("--pass-stdin 1")) {
          given.put("input-data", new String(terminal.rest(), ISO_8859_1));
        }
        answer = ask(AgentExec::start, given);
        if (!options.contains("--synchronous 0")) {
          given.put("pid", String.valueOf(answer.get("pid")));
          answer = awaited(given);
        }
      } else {
        given.put("pid", words.get(2));
        answer = ask(AgentExec::status, given);
      }
      terminal.out(JsonOut.write(answer) + "\n");
      return 0;
    } catch (ApiError refused) {
      String reason = String.valueOf(refused.getMessage()).strip();
      terminal.err(reason + "\n");
      return reason.endsWith("does not exist") ? NO_FILE : FAILED;
    }
  }

  private Doc awaited(Map<String, Object> given) {
    Doc status = ask(AgentExec::status, given);
    while (status.get("exitcode") == null && !Thread.currentThread().isInterrupted()) {
      caller.pause();
      status = ask(AgentExec::status, given);
    }
    return status;
  }

  private Doc ask(Function<Call, Doc> agent, Map<String, Object> given) {
    return caller.with(cluster -> agent.apply(new Call(cluster, caller.node(), "root@pam", given)));
  }
}
