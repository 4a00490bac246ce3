package pivm.proxmox.command;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How the system's ssh reaches a cluster's nodes.
 *
 * @param program the ssh command
 * @param user anybody but root needs {@code sudo} without a password
 * @param key null for the keys of the user's agent and configuration
 * @param hosts by node
 * @param others machines that are nodes, but it isn't known which
 * @param state a folder for the host keys and addresses that the cluster has named
 * @param failsOver true to connect to the other nodes themselves while those machines are down
 */
public record SshSettings(
    String program,
    String user,
    @Nullable Path key,
    Map<String, SshHost> hosts,
    List<SshHost> others,
    Path state,
    boolean failsOver) {

  /**
   * Returns the command that logs in, up to the remote command. Its options override the user's
   * configuration.
   */
  public List<String> command(SshHost host, List<String> options) {
    List<String> line = new ArrayList<>(List.of(program, "-a", "-x", "-e", "none", "-l", user));
    line.addAll(options);
    for (String one :
        List.of(
            "BatchMode=yes",
            "StrictHostKeyChecking=yes",
            "PasswordAuthentication=no",
            "KbdInteractiveAuthentication=no",
            "ConnectTimeout=10",
            "ServerAliveInterval=5",
            "ServerAliveCountMax=4",
            "ClearAllForwardings=yes",
            "PermitLocalCommand=no",
            "RemoteCommand=none",
            "ControlPersist=no",
            "LogLevel=ERROR")) {
      line.addAll(List.of("-o", one));
    }
    if (key != null) {
      line.addAll(List.of("-i", key.toString(), "-o", "IdentitiesOnly=yes"));
    }
    if (host.port() != 0) {
      line.addAll(List.of("-p", Integer.toString(host.port())));
    }
    line.addAll(List.of("--", host.name()));
    return line;
  }

  /** Returns the text that makes the user's login shell run a command as root. */
  String asRoot(List<String> command) {
    return (user.equals("root") ? "" : "sudo -n ")
        + command.stream().map(SshSettings::quoted).collect(Collectors.joining(" "));
  }

  /** Within single quotes, fish still reads a backslash, and csh an exclamation mark. */
  private static String quoted(String word) {
    return "'" + word.replaceAll("['\\\\!]", "'\\\\$0'") + "'";
  }
}
