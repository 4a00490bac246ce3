package pivm.engine.run.workers.health;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import pivm.engine.observe.inside.GuestShell;
import pivm.proxmox.command.NodeShell;

/**
 * Connects to guests from the node they run on. That node has access to their networks even if
 * other machines don't.
 */
record GuestReachFromNode(NodeShell nodes, String node) implements GuestReach {
  private static final Duration LONGEST = Duration.ofSeconds(20);
  private static final String ADDRESS = "[0-9A-Fa-f:.]{2,45}";

  /**
   * Rejects addresses that belong to the node. The address is reported by the guest itself, so it
   * can't be trusted.
   */
  static final String SCRIPT =
      """
      case $(ip -o route get "$1" 2>/dev/null) in
        local*|broadcast*|multicast*|'') echo "$1 is not a guest's address" >&2; exit 1 ;;
      esac
      exec 3<>"/dev/tcp/$1/$2" || exit 1
      [ -z "$3" ] && exit 0
      printf 'GET %s HTTP/1.0\\r\\nHost: %s\\r\\nConnection: close\\r\\n\\r\\n' "$3" "$1" >&3
      read -r _ status _ <&3
      echo "$status"
      """;

  @Override
  public void connect(String address, int port) throws IOException {
    run(address, port, "");
  }

  @Override
  public int get(String address, int port, String path) throws IOException {
    String status = run(address, port, path).strip();
    if (!status.matches("[1-5]\\d\\d")) {
      throw new IOException("the service on that port is not a web server");
    }
    return Integer.parseInt(status);
  }

  private String run(String address, int port, String path) throws IOException {
    if (!address.matches(ADDRESS)) {
      throw new IOException(address + " is not a valid address");
    }
    List<String> command =
        List.of(
            "sh",
            "-c",
            "exec timeout 5 bash -c \"$4\" \"$0\" \"$1\" \"$2\" \"$3\"",
            "pivm-reach",
            address,
            String.valueOf(port),
            path,
            SCRIPT);
    try {
      NodeShell.Result result = asked(command);
      if (result.exitCode() == NodeShell.Result.NO_SSH) {
        throw new GuestShell.Unavailable("can't reach " + node + ": " + result.errors().strip());
      }
      if (!result.ok()) {
        throw new IOException(reason(result));
      }
      return result.output();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", ended);
    }
  }

  /** An unreachable node doesn't mean that its guests have failed. */
  private NodeShell.Result asked(List<String> command) throws IOException, InterruptedException {
    try {
      return nodes.run(node, new NodeShell.Task(command, null, LONGEST));
    } catch (IOException away) {
      throw new GuestShell.Unavailable(String.valueOf(away.getMessage()));
    }
  }

  /**
   * Extracts the relevant part of {@code pivm-reach: line 4: /dev/tcp/10.0.0.5/80: Connection
   * refused}.
   */
  private static String reason(NodeShell.Result result) {
    String errorOutput = result.errors().strip();
    String last = errorOutput.substring(errorOutput.lastIndexOf('\n') + 1);
    return last.isEmpty()
        ? "nothing answers within 5 s"
        : last.startsWith("pivm-reach: ") ? last.substring(last.lastIndexOf(": ") + 2) : last;
  }
}
