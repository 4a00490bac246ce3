package pivm.engine.run.workers.script;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.preflight.AgentShell;
import pivm.engine.observe.preflight.AgentText;
import pivm.engine.text.PackagedText;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Runs the subcommands of a script inside guests. It uses {@code pct exec} for containers and the
 * guest agent for VMs. Two scripts are assembled from the same parts: one upgrades a system, and
 * the other sets up a new one.
 */
public final class GuestScript {
  private static final Duration LONGEST = Duration.ofSeconds(60);

  /**
   * Sealing does its work within one call. In a VM it goes on after a timeout, so that a second
   * attempt would only slow down the first.
   */
  private static final Duration LONGEST_SEAL = Duration.ofMinutes(5);

  /** Name of the upgrade script in a container's process list. */
  public static final String NAME = "pivm-patch";

  /** Name of the setup script in a guest's process list. */
  public static final String SETUP_NAME = "pivm-setup";

  /**
   * The parts of the upgrade script: common functions, one part for each package manager, the job
   * control, and the upgrade itself.
   */
  static final List<String> PARTS =
      List.of("common", "apt", "apk", "dnf", "pacman", "zypper", "work", "upgrade", "verbs");

  static final List<String> SETUP_PARTS =
      List.of("common", "apt", "apk", "dnf", "pacman", "zypper", "work", "setup", "verbs");

  /** Holds the scripts' texts. They are read on first use, since most commands run no script. */
  private static final class Texts {
    static final String UPGRADE = read(PARTS);
    static final String SETUP = read(SETUP_PARTS);
  }

  private final NodeShell shell;
  private final @Nullable AgentShell agent;
  private final GuestType type;
  private final String name;
  private final Supplier<String> text;
  private final Duration limit;

  /**
   * Returns a script with the given name and text, for tasks other than upgrades and setup. It runs
   * through a node's shell.
   */
  public static GuestScript of(NodeShell shell, GuestType type, String name, String text) {
    return new GuestScript(shell, null, type, name, () -> text, LONGEST);
  }

  private GuestScript(
      NodeShell shell,
      @Nullable AgentShell agent,
      GuestType type,
      String name,
      Supplier<String> text,
      Duration limit) {
    this.agent = agent;
    this.shell = shell;
    this.type = type;
    this.name = name;
    this.text = text;
    this.limit = limit;
  }

  public GuestScript(NodeShell shell) {
    this(shell, null, GuestType.LXC, NAME, GuestScript::upgradeText, LONGEST);
  }

  /** Returns the upgrade script for VMs. It runs through the API, so it only needs an API token. */
  public static GuestScript throughAgent(AgentShell agent) {
    return new GuestScript(
        NodeShell.none(), agent, GuestType.QEMU, NAME, GuestScript::upgradeText, LONGEST);
  }

  /** Returns the script that sets up a new system. */
  public static GuestScript ofSetup(NodeShell shell, GuestType type) {
    return new GuestScript(shell, null, type, SETUP_NAME, () -> Texts.SETUP, LONGEST);
  }

  /** Returns the script that prepares a system for being cloned. */
  public static GuestScript ofSeal(NodeShell shell, GuestType type) {
    return new GuestScript(
        shell, null, type, "pivm-seal", () -> read(List.of("seal")), LONGEST_SEAL);
  }

  GuestType type() {
    return type;
  }

  public String text() {
    return text.get();
  }

  public static String upgradeText() {
    return Texts.UPGRADE;
  }

  /** Concatenates the parts. Each part can use the functions defined in earlier ones. */
  public static String read(List<String> parts) {
    return parts.stream()
        .map(part -> PackagedText.of(GuestScript.class, part + ".sh"))
        .collect(Collectors.joining());
  }

  /**
   * Returns the command to run on the node.
   *
   * @param typed true if the script reads standard input
   */
  public List<String> command(int vmid, boolean typed, String... words) {
    String guest = Integer.toString(vmid);
    List<String> command = new ArrayList<>();
    if (type == GuestType.LXC) {
      command.addAll(List.of("pct", "exec", guest));
    } else {
      String timeout = Long.toString(limit.toSeconds() - 10);
      command.addAll(List.of("qm", "guest", "exec", guest, "--timeout", timeout));
      command.addAll(typed ? List.of("--pass-stdin", "1") : List.of());
    }
    List<String> inside = new ArrayList<>(List.of("/bin/sh", "-c", text(), name));
    inside.addAll(List.of(words));
    command.add("--");
    command.addAll(type == GuestType.LXC ? inside : AgentText.command(inside));
    return command;
  }

  /**
   * Runs a subcommand.
   *
   * @param input text for standard input; null for no input
   * @return the output
   * @throws IOException if the script can't be run or fails; the message is part of a sentence
   * @throws InterruptedException if the thread is interrupted
   */
  public String run(String node, int vmid, @Nullable String input, String... words)
      throws IOException, InterruptedException {
    if (agent != null) {
      AgentShell.Result ran =
          agent.run(new GuestLocation(type, vmid, node).path(), forAgent(words), limit);
      return output(
          "its guest agent",
          new NodeShell.Result((int) ran.exitCode(), ran.output(), ran.errors()));
    }
    String execCommand = (type == GuestType.LXC ? "pct exec " : "qm guest exec ") + vmid;
    var task = new NodeShell.Task(command(vmid, input != null, words), input, limit);
    // A container's package manager would inherit the sandbox, which forbids setuid files.
    NodeShell.Result result =
        shell.run(node, type == GuestType.LXC ? task.needing(WriteAccess.SYSTEM) : task);
    return output(
        execCommand, type == GuestType.QEMU && result.ok() ? inside(result.output()) : result);
  }

  /**
   * Returns the standard input for the shell that runs a subcommand. The API accepts at most 64
   * KiB, so the script's text is only sent once, even if it is also passed as an argument.
   */
  public String forAgent(String... words) {
    var line = new StringBuilder("exec /bin/sh -c \"$script\" " + name);
    for (String word : words) {
      line.append(' ').append(word.equals(text()) ? "\"$script\"" : AgentText.quoted(word));
    }
    return "script=" + AgentText.quoted(text()) + "\n" + line + " </dev/null\n";
  }

  private String output(String execCommand, NodeShell.Result result) throws IOException {
    if (result.exitCode() == NodeShell.Result.TIMED_OUT) {
      throw new IOException(execCommand + " did not respond within " + limit.toSeconds() + " s");
    }
    if (!result.ok()) {
      String stderr = result.errors().strip();
      throw new IOException(
          execCommand + " failed" + (stderr.isEmpty() ? "" : ": " + lastLine(stderr)));
    }
    return result.output();
  }

  /**
   * Parses the guest agent's response. If the response has no exit code, the command is still
   * running.
   */
  private static NodeShell.Result inside(String answer) throws IOException {
    try {
      Json.Obj response = JsonText.read(answer).asObject();
      return new NodeShell.Result(
          (int) response.integer("exitcode", NodeShell.Result.TIMED_OUT),
          AgentText.output(response.text("out-data", "")),
          AgentText.output(response.text("err-data", "")));
    } catch (JsonText.Malformed nonsense) {
      throw new IOException("the guest agent's response can't be read", nonsense);
    }
  }

  private static String lastLine(String text) {
    return text.substring(text.lastIndexOf('\n') + 1);
  }
}
