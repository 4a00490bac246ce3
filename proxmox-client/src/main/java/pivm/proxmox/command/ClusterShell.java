package pivm.proxmox.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.JsonText;

/**
 * Runs commands directly on this node, and over ssh on the other nodes. It uses the same ssh
 * options as Proxmox (pve-cluster, src/PVE/SSHInfo.pm), so host keys are looked up by node name in
 * the cluster's known hosts.
 */
record ClusterShell(String local, Path pmxcfs, @Nullable Path folder) implements NodeShell {
  @Override
  public boolean reaches(String node) {
    return node.equals(local) || address(node) != null;
  }

  @Override
  public int stream(
      String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    return node.equals(local)
        ? RunningCommand.run(here(task.command()), task, in, out, err)
        : RunningCommand.run(
            here(sshCommand(node, task.command())), task.needing(null), in, out, err);
  }

  @Override
  public int interact(String node, List<String> command) throws IOException, InterruptedException {
    if (folder != null) {
      return NodeShell.super.interact(node, command);
    }
    return RunningCommand.onTerminal(
        node.equals(local) ? command : sshCommand(node, command, "-t", "-o", "LogLevel=ERROR"));
  }

  private List<String> here(List<String> command) {
    List<String> line = new ArrayList<>(command);
    Path own = folder == null ? null : folder.resolve(command.getFirst());
    if (own != null && Files.isExecutable(own)) {
      line.set(0, own.toString());
    }
    return line;
  }

  private List<String> sshCommand(String node, List<String> command, String... options)
      throws IOException {
    String address = address(node);
    if (address == null) {
      throw new Missing("no shell on " + node + ": its address is unknown");
    }
    List<String> line = new ArrayList<>(List.of("ssh", "-e", "none", "-o", "BatchMode=yes"));
    line.addAll(List.of("-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=10"));
    line.addAll(List.of("-o", "HostKeyAlias=" + node));
    Path known = pmxcfs.resolve("nodes").resolve(node).resolve("ssh_known_hosts");
    if (Files.isRegularFile(known)) {
      line.addAll(List.of("-o", "UserKnownHostsFile=" + known, "-o", "GlobalKnownHostsFile=none"));
    }
    line.addAll(List.of(options));
    line.add("root@" + address);
    line.add("--");
    // Quote the arguments, because the remote shell splits the command line into words again.
    command.forEach(word -> line.add(NodeCommand.quoted(word)));
    return line;
  }

  private @Nullable String address(String node) {
    try {
      return addresses(Files.readString(pmxcfs.resolve(".members"))).get(node);
    } catch (IOException unknown) {
      return null;
    }
  }

  /** Reads the nodes' addresses from the cluster file system's {@code .members}. */
  static Map<String, String> addresses(String members) {
    var addresses = new HashMap<String, String>();
    JsonText.readLeniently(members)
        .asObject()
        .get("nodelist")
        .asObject()
        .members()
        .forEach((node, facts) -> addresses.compute(node, (_, _) -> facts.asObject().text("ip")));

    return Collections.unmodifiableMap(addresses);
  }
}
