package pivm.engine.procedures.node;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import pivm.engine.text.PackagedText;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/** Runs the subcommands of {@code host.sh} on nodes, as root. */
public final class HostScript {

  /** The subcommands that change nothing. */
  private static final Set<String> READING = Set.of("look", "facts", "state", "poll");

  private final NodeShell shell;

  public HostScript(NodeShell shell) {
    this.shell = shell;
  }

  public NodeShell shell() {
    return shell;
  }

  /**
   * Runs a subcommand.
   *
   * @throws IOException if the script can't be run or fails; the message is part of a sentence
   */
  public String run(String node, Duration limit, String... words)
      throws IOException, InterruptedException {
    return other(node, limit, PackagedText.of(HostScript.class, "host.sh"), "pivm-host", words);
  }

  /** Runs a subcommand of another script. */
  String other(String node, Duration limit, String text, String name, String... words)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("sh", "-c", text, name));
    command.addAll(List.of(words));
    WriteAccess access = READING.contains(words[0]) ? null : WriteAccess.SYSTEM;
    NodeShell.Result result =
        shell.run(node, new NodeShell.Task(command, null, limit).needing(access));
    if (result.exitCode() == NodeShell.Result.TIMED_OUT) {
      throw new IOException(node + " did not respond within " + limit.toSeconds() + " s");
    }
    if (!result.ok()) {
      String output = (result.output() + result.errors()).strip();
      throw new IOException(
          output.isEmpty()
              ? words[0] + " failed on " + node
              : output.substring(output.lastIndexOf('\n') + 1));
    }
    return result.output();
  }

  /**
   * Archives a node before its system is changed. The archives and the snapshot of its last updates
   * stay.
   */
  public void archiveSettings(String node, Instant now) throws IOException, InterruptedException {
    run(
        node,
        Duration.ofMinutes(10),
        "archive",
        "/var/lib/pivm/system/archive",
        now.truncatedTo(ChronoUnit.SECONDS).toString().replace(":", ""),
        "files");
  }
}
