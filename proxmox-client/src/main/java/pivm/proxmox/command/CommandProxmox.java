package pivm.proxmox.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxErrors;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.ProxmoxMessages;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.proxmox.tasklog.TaskFailure;

/**
 * Accesses Proxmox by running its command-line tools on a node, as root@pam.
 *
 * <p>Commands wait for the task that they start. The direct commands, such as {@code qm} and {@code
 * pct}, don't print the task's ID, so the answer contains {@link Json.Null} and the task's log.
 * {@code pvesh} prints the ID, but exits with 0 even if the task failed, so the task's status must
 * be read. Exit codes other than 0 have no specific meaning; errors are classified by message.
 */
public final class CommandProxmox implements Proxmox {
  private static final Pattern STATUS = Pattern.compile("(\\d{3}) (.*)");
  private static final Pattern PARAMETER = Pattern.compile("([A-Za-z][A-Za-z0-9_.\\[\\]-]*): (.*)");
  private static final Pattern FORWARDED_TASK = Pattern.compile("\"(UPID:[^\"\\s]+)\"\\s*$");
  private static final Pattern UNKNOWN_OPTION = Pattern.compile("Unknown option: (.*)");
  private static final Pattern USAGE = Pattern.compile("(?:qm|pct|pvesh|pvesm|vzdump) .*[<\\[].*");

  /**
   * Direct commands that start a task and exit with 0 even if it fails (no {@code upid_exit} in
   * src/PVE/CLI/qm.pm and pct.pm, src/PVE/CLI/pvesm.pm). {@code pvesh} is used instead, because it
   * prints the task's ID.
   */
  private static final Pattern HIDES_FAILURE =
      Pattern.compile("PUT .*/resize|POST .*/qemu/\\d+/template|DELETE .*/storage/.*/content/.*");

  /** The status with which Proxmox reports that it can't connect to another node. */
  private static final int NO_CONNECTION = 595;

  /** The time limits of a read's attempts. The last one allows for a slow storage. */
  private static final List<Duration> READ_LIMITS =
      List.of(Duration.ofSeconds(40), Duration.ofSeconds(120));

  private final CommandRunner runner;
  private final String localNode;
  private final NodeShell others;
  private final @Nullable Path shared;

  /** Connects to one node; calls for other nodes go through {@code pvesh}. */
  public CommandProxmox(CommandRunner runner, String localNode) {
    this(runner, localNode, NodeShell.none(), null);
  }

  /**
   * Connects by running Proxmox's commands on a node.
   *
   * @param localNode the node's name; calls for other nodes go through {@code pvesh}, which
   *     forwards them
   * @param others shells on the other nodes, for calls with a secret: {@code pvesh} would expose
   *     the secret in its own arguments and in those of the ssh command that forwards the call
   * @param shared a folder that all nodes share and only root can read; null if there isn't one
   */
  public CommandProxmox(
      CommandRunner runner, String localNode, NodeShell others, @Nullable Path shared) {
    this.runner = runner;
    this.localNode = localNode;
    this.others = others;
    this.shared = shared;
  }

  /** Returns the command that executes a call. */
  public NodeCommand command(ApiCall call) {
    if (VariableList.isIn(call)) {
      return NodeCommand.of(call);
    }
    boolean passedOn = !node(call).equals(localNode) && !call.hasSecret();
    return passedOn || HIDES_FAILURE.matcher(call.method() + " " + call.path()).matches()
        ? NodeCommand.pvesh(call)
        : NodeCommand.of(call);
  }

  /** Returns the target node of a call, or the local node if the call's path doesn't name one. */
  private String node(ApiCall call) {
    String[] segments = call.path().split("/");
    return segments.length > 2 && segments[1].equals("nodes") ? segments[2] : localNode;
  }

  @Override
  public Response answer(ApiCall call) {
    return answer(call, _ -> {});
  }

  /**
   * A command prints its task's log while the task is running (pve-common,
   * src/PVE/RESTEnvironment.pm).
   */
  @Override
  public Response answer(ApiCall call, Consumer<String> lines) {
    NodeCommand command = command(call);
    if (!command.hidden().isEmpty() && !node(call).equals(localNode)) {
      throw ProxmoxErrors.of(
          call,
          501,
          "running this call as a command on the node would expose the secret to other users",
          Map.of());
    }
    NodeShell.Result result = run(call, command, line -> lines.accept(call.redacted(line)));
    if (!result.ok()) {
      throw failure(call, result.errors(), result.output());
    }
    boolean pvesh = command.arguments().getFirst().equals("pvesh");
    Json.Builder answer =
        pvesh
            ? Json.object().put("data", unwrapped(call, lastValue(result.output())))
            : Json.object()
                .put("data", Json.Null.NULL)
                .put("log", lines(call.redacted(result.output())));
    return new Response(answer.build());
  }

  private static Json lines(String output) {
    return Json.array(
        output.lines().filter(line -> !line.isBlank()).map(line -> Json.of(line)).toList());
  }

  private NodeShell.Result run(ApiCall call, NodeCommand command, Consumer<String> lines) {
    List<Path> written = new ArrayList<>();
    CommandRunner changing = runner.needing(WriteAccess.SYSTEM);
    try {
      if (VariableList.isIn(call)) {
        NodeShell.Task task = VariableList.task(command);
        if (node(call).equals(localNode)) {
          return changing.run(task.command(), task.input(), lines);
        }
        NodeShell.Result there = others.run(node(call), task, lines);
        return new NodeShell.Result(there.exitCode(), there.output(), there.errors());
      }
      List<String> words = new ArrayList<>(command.arguments());
      for (var file : command.files().entrySet()) {
        Path folder = shared == null ? Path.of(System.getProperty("java.io.tmpdir")) : shared;
        Path path = Files.createTempFile(folder, "pivm-", ".keys");
        written.add(path);
        Files.writeString(path, file.getValue());
        words.set(file.getKey(), path.toString());
      }
      if (!command.hidden().isEmpty()) {
        return changing.runHiding(words, command.hidden(), lines);
      }
      String node = node(call);
      if (!node.equals(localNode) && isDamagedByForwarding(call) && others.reaches(node)) {
        words.addAll(0, List.of("env", "LC_ALL=C.UTF-8"));
      } else if (node.equals(localNode) || command.input() == null) {
        return call.isRead() ? read(call, words) : changing.run(words, command.input(), lines);
      }
      Duration limit = call.isRead() ? READ_LIMITS.getLast() : null;
      NodeShell.Result remote =
          others.run(node, new NodeShell.Task(words, command.input(), limit), lines);
      return new NodeShell.Result(remote.exitCode(), remote.output(), remote.errors());
    } catch (IOException missing) {
      throw new ProxmoxException.Unreachable(
          call,
          "the command '"
              + command.arguments().getFirst()
              + "' cannot be started: "
              + missing.getMessage()
              + "; it must be run as root on a Proxmox VE node",
          false,
          missing);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ProxmoxException.Unreachable(
          call, "interrupted while '" + command + "' ran", !call.isRead(), interrupted);
    } finally {
      written.forEach(CommandProxmox::delete);
    }
  }

  /**
   * When {@code pvesh} forwards a call, it drops empty values, and the other node decodes the rest
   * as ASCII (pve-manager, PVE/CLI/pvesh.pm {@code proxy_handler}).
   */
  private static boolean isDamagedByForwarding(ApiCall call) {
    return call.parameters().values().stream()
        .anyMatch(value -> value.isEmpty() || value.chars().anyMatch(one -> one > 0x7F));
  }

  /**
   * {@code pvesh} forwards calls over ssh without keep-alives, so it waits forever if packets get
   * dropped. A new connection often works.
   */
  private NodeShell.Result read(ApiCall call, List<String> words)
      throws IOException, InterruptedException {
    for (Duration limit : READ_LIMITS) {
      NodeShell.Result result = runner.runWithin(words, limit);
      List<String> other = SchemalessReads.replacement(call, result);
      if (other != null) {
        result = runner.runWithin(other, limit);
      }
      if (result.exitCode() != NodeShell.Result.TIMED_OUT) {
        return result;
      }
    }
    throw ProxmoxErrors.of(
        call,
        NO_CONNECTION,
        "pvesh got no answer from "
            + node(call)
            + " within "
            + READ_LIMITS.getLast().toSeconds()
            + " seconds",
        Map.of());
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException stays) {
      // A leftover file is harmless: it contains public keys and is readable only by root.
    }
  }

  /**
   * For a task on another node, {@code pvesh} returns a single string that contains the whole log
   * and the quoted task ID (pve-manager, PVE/CLI/pvesh.pm {@code proxy_handler}). The only way to
   * tell whether the task failed is to look up its status by that ID.
   */
  private static Json unwrapped(ApiCall call, Json answer) {
    String text = call.isRead() ? null : answer.asText();
    Matcher task = FORWARDED_TASK.matcher(text == null ? "" : text);
    return task.find() ? Json.of(task.group(1)) : answer;
  }

  /** Log lines may precede the JSON answer. */
  private static Json lastValue(String output) {
    String text = output.strip();
    if (text.isEmpty()) {
      return Json.Null.NULL;
    }
    try {
      return JsonText.read(text);
    } catch (JsonText.Malformed mixed) {
      return JsonText.readLeniently(text.substring(text.lastIndexOf('\n') + 1));
    }
  }

  /**
   * Converts a command's error output to the exception that would have been thrown if the call had
   * been made over the API.
   */
  static ProxmoxException failure(ApiCall call, String standardError) {
    return failure(call, standardError, "");
  }

  /**
   * @param log the standard output, to which a command copies the log of its task
   */
  private static ProxmoxException failure(ApiCall call, String standardError, String log) {
    List<String> lines = new ArrayList<>();
    for (String line : standardError.strip().split("\n")) {
      if (!line.isBlank() && !USAGE.matcher(line).matches()) {
        lines.add(line.strip());
      }
    }
    for (String line : lines) {
      // pvesh forwards a call for another node over ssh.
      if (line.contains("ssh: connect to host ")) {
        return ProxmoxErrors.of(call, NO_CONNECTION, line, Map.of());
      }
    }
    for (int i = 0; i < lines.size(); i++) {
      Matcher status = STATUS.matcher(lines.get(i));
      if (status.matches()) {
        return ProxmoxErrors.of(
            call, Integer.parseInt(status.group(1)), status.group(2), parameters(lines, i));
      }
    }
    String words =
        lines.isEmpty()
            ? "the command failed without an error message"
            : TaskFailure.of(lines.getLast(), Stream.concat(log.lines(), lines.stream()).toList())
                .message();

    return ProxmoxErrors.of(
        call, ProxmoxMessages.isUnknownCall(words) ? 501 : 500, words, Map.of());
  }

  private static Map<String, String> parameters(List<String> lines, int statusLine) {
    var errors = new TreeMap<String, String>();
    for (String before : lines.subList(0, statusLine)) {
      Matcher unknown = UNKNOWN_OPTION.matcher(before);
      if (unknown.matches()) {
        errors.put(unknown.group(1), "unknown option");
      }
    }
    for (String line : lines.subList(statusLine + 1, lines.size())) {
      Matcher parameter = PARAMETER.matcher(line);
      if (parameter.matches()) {
        errors.put(parameter.group(1), parameter.group(2));
      }
    }
    return errors;
  }

  @Override
  public void close() {
    // No connection stays open between commands.
  }
}
