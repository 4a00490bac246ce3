package pivm.engine.observe.inside;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell.Unanswered;
import pivm.engine.observe.inside.GuestShell.Unavailable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The two calls of a guest agent that run a command, by either route. */
sealed interface AgentCalls {
  /**
   * What Proxmox says before it has asked the agent, or when the agent declines (qemu-server,
   * src/PVE/QemuServer/Agent.pm).
   */
  Pattern DECLINED =
      Pattern.compile("No QEMU guest agent|is not running|Agent error: (?!can't execute)|disabled");

  /** The most characters that {@link #start} takes as input. */
  int mostInput();

  /**
   * Starts a program, and returns its process id.
   *
   * @throws IOException {@link Unavailable} or {@link Unanswered}
   */
  long start(List<String> words, String input) throws IOException, InterruptedException;

  /** Asks how a process stands. Its end is reported only once. */
  Json.Obj status(long pid) throws IOException, InterruptedException;

  static Unavailable unavailable(String message, @Nullable ProxmoxException cause) {
    return new Unavailable(message, DECLINED.matcher(message).find(), cause);
  }

  private static long pid(Json.Obj answer) throws Unanswered {
    Long pid = answer.integer("pid");
    if (pid == null) {
      throw Unanswered.lost("the guest agent names no process", null);
    }
    return pid;
  }

  /** Needs the privilege VM.GuestAgent.Unrestricted. */
  record Api(Proxmox proxmox, GuestLocation guest) implements AgentCalls {
    @Override
    public int mostInput() {
      return 64 << 10;
    }

    @Override
    public long start(List<String> words, String input) throws IOException, InterruptedException {
      ApiCall call =
          ApiCall.post(guest.path() + "/agent/exec").with("command", String.join("\n", words));
      return pid(ask(input.isEmpty() ? call : call.with("input-data", input)));
    }

    @Override
    public Json.Obj status(long pid) throws IOException, InterruptedException {
      return ask(ApiCall.get(guest.path() + "/agent/exec-status").with("pid", pid));
    }

    private Json.Obj ask(ApiCall call) throws IOException, InterruptedException {
      try {
        return proxmox.call(call).asObject();
      } catch (ProxmoxException failed) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        String message = String.valueOf(failed.getMessage()).strip();
        boolean mayHaveArrived =
            switch (failed) {
              case ProxmoxException.Unreachable away -> away.mayHaveTakenEffect();
              case ProxmoxException.NodeUnreachable away -> away.mayHaveTakenEffect();
              case ProxmoxException.Forbidden _,
                  ProxmoxException.NotFound _,
                  ProxmoxException.Locked _,
                  ProxmoxException.InvalidParameters _ ->
                  false;
              default -> !failed.concernsAllCalls() && !DECLINED.matcher(message).find();
            };
        throw mayHaveArrived ? Unanswered.lost(message, failed) : unavailable(message, failed);
      }
    }
  }

  /** Needs root on the VM's node (qemu-server, src/PVE/CLI/qm.pm). */
  record Qm(NodeShell nodes, GuestLocation guest) implements AgentCalls {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Twice the agent's 16 MiB, of which JSON may write each byte as six. */
    private static final int LARGEST_ANSWER = 200 << 20;

    @Override
    public int mostInput() {
      return 1 << 20;
    }

    @Override
    public long start(List<String> words, String input) throws IOException, InterruptedException {
      var options = new ArrayList<>(List.of("--synchronous", "0", "--pass-stdin", "1", "--"));
      options.addAll(words);
      return pid(ask("exec", options, input));
    }

    @Override
    public Json.Obj status(long pid) throws IOException, InterruptedException {
      return ask("exec-status", List.of(Long.toString(pid)), "");
    }

    private Json.Obj ask(String verb, List<String> arguments, String input)
        throws IOException, InterruptedException {
      var words = new ArrayList<>(List.of("qm", "guest", verb, Integer.toString(guest.vmid())));
      words.addAll(arguments);
      var output = new KeptBytes(LARGEST_ANSWER);
      var errors = new KeptBytes(1 << 16);
      int code;
      try {
        code =
            nodes.stream(
                guest.node(),
                new NodeShell.Task(words, null, LIMIT),
                new ByteArrayInputStream(input.getBytes(US_ASCII)),
                output,
                errors);
      } catch (NodeShell.Lost lost) {
        throw Unanswered.lost(String.valueOf(lost.getMessage()), lost);
      } catch (IOException away) {
        throw new Unavailable(String.valueOf(away.getMessage()), false, away);
      }
      if (code == 0) {
        return JsonText.readLeniently(output.text()).asObject();
      }
      String message = GuestShell.lastLine(errors.text());
      if (DECLINED.matcher(message).find()
          || message.endsWith("does not exist")
          || NodeShell.isFailedLogin(message)) {
        throw unavailable(message, null);
      }
      throw Unanswered.lost(message.isEmpty() ? "the node got no answer" : message, null);
    }
  }
}
