package pivm.engine.observe.inside;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell.Command;
import pivm.engine.observe.inside.GuestShell.Result;
import pivm.engine.observe.inside.GuestShell.Unanswered;
import pivm.engine.observe.inside.GuestShell.Unavailable;
import pivm.engine.text.PackagedText;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/**
 * Runs commands in VMs, through their guest agents. An agent has no time limit, can't end a
 * process, and passes little input and output, so further commands make up for that.
 */
record AgentExec(Proxmox proxmox, NodeShell nodes, TimeSource time) {
  private static final int MOST_OUTPUT = 16 << 20;

  /**
   * Proxmox's time for an answer grows with the square of its size, and it gives up after 5 s
   * (qemu-server, src/PVE/QMPClient.pm).
   */
  private static final int PIECE = 128 << 10;

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(20);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

  /** Proxmox calls a busy agent "not running", so it gets this long to answer again. */
  private static final Duration SILENCE = Duration.ofSeconds(60);

  private static final Duration FOR_A_PIECE = Duration.ofSeconds(60);
  private static final Duration FOR_STOPPING = Duration.ofSeconds(8);

  /** The agent forgets a process once it has reported its end (QEMU, qga/commands.c). */
  private static final Pattern FORGOTTEN =
      Pattern.compile("does not exist|Invalid parameter 'pid'|VM \\d+ (is )?not running");

  private static final String NO_PROGRAM = "Failed to execute";
  private static final int NOT_FOUND = 127;
  private static final int SIGNALS = 128;

  Result run(
      GuestLocation guest,
      Command command,
      @Nullable InputStream in,
      OutputStream out,
      OutputStream err)
      throws IOException, InterruptedException {
    byte[] input = in == null ? new byte[0] : in.readNBytes(GuestShell.MOST_VM_INPUT + 1);
    if (input.length > GuestShell.MOST_VM_INPUT) {
      throw new Unavailable("a VM's guest agent gets at most 64 MiB of input");
    }
    // The API is faster. But qm takes more input, hides it from other users, and needs no right.
    boolean hasRoot = nodes.reaches(guest.node());
    if (!hasRoot || input.length == 0) {
      try {
        return run(new AgentCalls.Api(proxmox, guest), command, input, out, err);
      } catch (Unavailable refused) {
        if (!hasRoot || !(refused.getCause() instanceof ProxmoxException.Forbidden)) {
          throw refused;
        }
      }
    }
    return run(new AgentCalls.Qm(nodes, guest), command, input, out, err);
  }

  private Result run(
      AgentCalls agent, Command command, byte[] input, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    String spool = "/dev/shm/pivm-output-" + UUID.randomUUID();
    Json.Obj end = runToEnd(agent, command, input, spool);
    byte[] output = bytes(end, "out");
    byte[] errors = bytes(end, "err");
    try {
      boolean outputCut = passOn(agent, output, spool + "/out", out);
      boolean errorsCut = passOn(agent, errors, spool + "/err", err);
      boolean flagged = end.flag("out-truncated") || end.flag("err-truncated");
      return new Result(exitCode(end), "", "", outputCut || errorsCut || flagged);
    } finally {
      if (output.length == PIECE || errors.length == PIECE) {
        var _ = succeeds(agent, List.of("rm", "-rf", spool));
      }
    }
  }

  /**
   * Passes on a stream's first piece, and fetches the rest. Returns true if it is cut off; older
   * agents don't say so themselves (QEMU, qga/commands.c).
   */
  private boolean passOn(AgentCalls agent, byte[] first, String file, OutputStream to)
      throws IOException, InterruptedException {
    int passed = 0;
    for (byte[] piece = first; piece != null; piece = piece(agent, file, passed / PIECE)) {
      to.write(piece);
      to.flush();
      passed += piece.length;
      if (piece.length != PIECE || passed >= MOST_OUTPUT) {
        return passed >= MOST_OUTPUT;
      }
    }
    return true;
  }

  /** Returns null if it can't be read. */
  private byte @Nullable [] piece(AgentCalls agent, String file, int number)
      throws InterruptedException {
    var read = List.of("dd", "if=" + file, "bs=" + PIECE, "skip=" + number, "count=1");
    Json.Obj end = succeeded(agent, read, FOR_A_PIECE);
    return end == null ? null : bytes(end, "out");
  }

  private Json.Obj runToEnd(AgentCalls agent, Command command, byte[] input, String spool)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(command.words());
    // A look writes nothing, and limits its own output.
    if (!command.confined()) {
      String text = PackagedText.of(AgentExec.class, "spool.sh");
      words.addAll(0, script("pivm-spool", text, spool, Integer.toString(PIECE)));
    }
    long pid;
    try {
      pid = startInShell(agent, words, input);
    } catch (Unavailable refused) {
      if (!String.valueOf(refused.getMessage()).contains(NO_PROGRAM)) {
        throw refused;
      }
      return runWithoutShell(agent, command, input);
    }
    return awaitOrStop(agent, pid, command);
  }

  private long startInShell(AgentCalls agent, List<String> words, byte[] input)
      throws IOException, InterruptedException {
    String script = AgentText.script(words, input);
    if (script.length() <= agent.mostInput()) {
      return agent.start(List.of(GuestShell.SH), script);
    }
    String file = "/var/tmp/pivm-input-" + UUID.randomUUID();
    var staged =
        new ArrayList<>(
            script("pivm-staged", "exec <\"$1\" && rm \"$1\" && shift && exec \"$@\"", file));
    staged.addAll(words);
    script = AgentText.script(staged, new byte[0]);
    if (script.length() > agent.mostInput()) {
      throw new Unavailable("the command is too long for the guest agent; pass it as input");
    }
    stage(agent, file, input);
    return agent.start(List.of(GuestShell.SH), script);
  }

  /** Puts the input into a file in the VM, piece by piece. */
  private void stage(AgentCalls agent, String file, byte[] input)
      throws IOException, InterruptedException {
    int size = (agent.mostInput() - 1024) / 4 * 3;
    List<String> append = script("pivm-stage", "umask 077; cat >>\"$1\"", file);
    boolean whole = false;
    try {
      for (int at = 0; at < input.length; at += size) {
        byte[] piece = Arrays.copyOfRange(input, at, Math.min(input.length, at + size));
        Json.Obj end = await(agent, startInShell(agent, append, piece), FOR_A_PIECE, SILENCE);
        if (end == null || exitCode(end) != 0) {
          String reason = end == null ? "it takes too long" : end.text("err-data", "");
          throw new Unavailable(
              "its input can't be stored in /var/tmp: " + GuestShell.lastLine(reason), true, null);
        }
      }
      whole = true;
    } catch (Unanswered lost) {
      throw new Unavailable(
          "its input didn't arrive: " + lost.getMessage(), false, lost.getCause());
    } finally {
      if (!whole) {
        var _ = succeeds(agent, List.of("rm", "-f", file));
      }
    }
  }

  /** For Windows, where Proxmox's limits apply in full, and nothing ends the command. */
  private Json.Obj runWithoutShell(AgentCalls agent, Command command, byte[] input)
      throws IOException, InterruptedException {
    if (command.words().getFirst().equals(GuestShell.SH)) {
      throw new Unavailable("it has no " + GuestShell.SH, true, null);
    }
    var text = new String(input, ISO_8859_1);
    if (!command.words().stream().allMatch(word -> word.matches("[\\t -~]+"))
        || !text.chars().allMatch(one -> one < 128)
        || text.length() > agent.mostInput()) {
      throw new Unavailable(
          "without /bin/sh, its agent only takes ASCII: one line for each argument, and "
              + agent.mostInput() / 1024
              + " KiB of input",
          true,
          null);
    }
    long pid;
    try {
      pid = agent.start(command.words(), text);
    } catch (Unavailable refused) {
      if (!String.valueOf(refused.getMessage()).contains(NO_PROGRAM)) {
        throw refused;
      }
      return Json.object()
          .put("exitcode", NOT_FOUND)
          .put("err-data", command.words().getFirst() + ": not found\n")
          .build();
    }
    return awaitOrStop(agent, pid, command);
  }

  private Json.Obj awaitOrStop(AgentCalls agent, long pid, Command command)
      throws IOException, InterruptedException {
    Duration limit = command.limit();
    Json.Obj end;
    try {
      end = await(agent, pid, limit, command.hasty() ? Duration.ZERO : SILENCE);
    } catch (InterruptedException interrupted) {
      throw stop(agent, pid) ? new GuestShell.Stopped() : interrupted;
    }
    if (end == null) {
      throw Unanswered.late(limit == null ? Duration.ZERO : limit, stop(agent, pid));
    }
    return end;
  }

  /** Returns true if the process has ended. Fetching its result also frees the agent's memory. */
  private boolean stop(AgentCalls agent, long pid) throws InterruptedException {
    String text = PackagedText.of(AgentExec.class, "stop.sh");
    try {
      return succeeds(agent, script("pivm-stop", text, Long.toString(pid)))
          && await(agent, pid, LONGEST_PAUSE, SILENCE) != null;
    } catch (IOException silent) {
      return false;
    }
  }

  private boolean succeeds(AgentCalls agent, List<String> words) throws InterruptedException {
    return succeeded(agent, words, FOR_STOPPING) != null;
  }

  /** Returns the agent's report of the end; null unless the command has succeeded. */
  private Json.@Nullable Obj succeeded(AgentCalls agent, List<String> words, Duration limit)
      throws InterruptedException {
    try {
      Json.Obj end = await(agent, startInShell(agent, words, new byte[0]), limit, SILENCE);
      return end != null && exitCode(end) == 0 ? end : null;
    } catch (IOException silent) {
      return null;
    }
  }

  /**
   * Returns the agent's report of the end; null if the process still runs at the limit.
   *
   * @param silence how long the agent may fail to answer
   */
  private Json.@Nullable Obj await(
      AgentCalls agent, long pid, @Nullable Duration limit, Duration silence)
      throws Unanswered, InterruptedException {
    // Other threads advance a simulated clock too, so this counts its own time.
    Duration waited = Duration.ZERO;
    Duration heard = Duration.ZERO;
    while (true) {
      long before = System.nanoTime();
      IOException failure = null;
      try {
        Json.Obj status = agent.status(pid);
        if (status.flag("exited")) {
          return status;
        }
      } catch (IOException failed) {
        failure = failed;
      }
      waited = waited.plusNanos(System.nanoTime() - before);
      boolean late = limit != null && waited.compareTo(limit) >= 0;
      if (failure == null) {
        heard = waited;
      } else if (late
          || waited.minus(heard).compareTo(silence) >= 0
          || FORGOTTEN.matcher(String.valueOf(failure.getMessage())).find()) {
        throw Unanswered.lost(
            "it is unknown how the command has ended: " + failure.getMessage(), failure.getCause());
      }
      if (late) {
        return null;
      }
      Duration pause =
          Duration.ofMillis(
              Math.clamp(
                  waited.toMillis() / 2, SHORTEST_PAUSE.toMillis(), LONGEST_PAUSE.toMillis()));
      time.sleep(pause);
      waited = waited.plus(pause);
    }
  }

  boolean isWindows(GuestLocation guest) throws Unavailable {
    try {
      Json answer = proxmox.call(ApiCall.get(guest.path() + "/agent/get-osinfo"));
      return "mswindows".equals(answer.asObject().get("result").asObject().text("id"));
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      throw AgentCalls.unavailable(String.valueOf(refused.getMessage()).strip(), refused);
    }
  }

  private static List<String> script(String name, String text, String... arguments) {
    return Command.script(name, text, null, arguments).words();
  }

  /** For a process that was killed, the agent has a signal; on Windows, an exception's code. */
  private static int exitCode(Json.Obj end) {
    long signal = end.integer("signal", 0);
    return (int)
        end.integer("exitcode", signal > 0 && signal < SIGNALS ? SIGNALS + signal : signal);
  }

  /** Proxmox reports each byte as one character. */
  private static byte[] bytes(Json.Obj end, String stream) {
    String reported = end.text(stream + "-data", "");
    return reported.getBytes(reported.chars().allMatch(one -> one < 256) ? ISO_8859_1 : UTF_8);
  }
}
