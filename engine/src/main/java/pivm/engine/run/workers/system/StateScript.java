package pivm.engine.run.workers.system;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.system.SystemShape;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.run.workers.script.GuestScript;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/**
 * Runs {@code state.sh}, which changes nothing. Each message of an {@link IOException} is part of a
 * sentence.
 */
record StateScript(NodeShell shell) {
  /** A service's own sandbox hides root's folder, devices and the kernel's modules. */
  private static final WriteAccess READING =
      new WriteAccess(
          List.of(
              "ProtectSystem=strict",
              "ProtectHome=read-only",
              "PrivateTmp=yes",
              "NoNewPrivileges=yes"));

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String TEXT =
      GuestScript.read(List.of("/pivm/engine/run/workers/system/state"));

  /**
   * @param asked see {@link NodeSystem#asked}
   * @param more further questions
   */
  NodeSystem read(
      String node, Map<String, Map<String, Map<String, String>>> asked, List<String> more)
      throws IOException, InterruptedException {
    var questions = new LinkedHashSet<>(more);
    asked.forEach((kind, objects) ->
        objects.forEach((key, wanted) ->
            questions.addAll(SystemShape.of(ClusterCollections.get(kind)).questions(key, wanted))));
    NodeSystem system =
        NodeSystem.parse(
            node,
            output(
                shell.run(
                    node,
                    task(String.join("\n", questions) + "\n", LIMIT, "state").needing(READING))),
            asked);
    if (!system.has("node", "end") || system.boot().isEmpty()) {
      throw new IOException("the answer of " + node + " is incomplete");
    }
    return system;
  }

  /** Logs in anew to ask. */
  List<String> failedUnits(String node) throws IOException, InterruptedException {
    return output(shell.runAnew(node, task(null, Duration.ofSeconds(20), "failed")))
        .lines()
        .toList();
  }

  /** Returns which of {@code login} and {@code tunnel} work from one node to another. */
  List<String> logins(String from, ClusterStatus.Member to)
      throws IOException, InterruptedException {
    return output(
            shell.run(from, task(null, Duration.ofSeconds(25), "login", to.name(), to.address())))
        .lines()
        .toList();
  }

  private static NodeShell.Task task(@Nullable String input, Duration limit, String... words) {
    return new NodeShell.Task(
        Stream.concat(Stream.of("sh", "-c", TEXT, "pivm-system-state"), Stream.of(words)).toList(),
        input,
        limit);
  }

  static String output(NodeShell.Result result) throws IOException {
    return result.orFail("the node doesn't answer").output();
  }
}
