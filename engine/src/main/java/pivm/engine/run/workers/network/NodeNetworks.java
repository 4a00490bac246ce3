package pivm.engine.run.workers.network;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/** Reads the nodes' networks including pending changes. */
public final class NodeNetworks {
  private static final String DIFF =
      """
      cd /etc/network && [ -e interfaces.new ] || exit 0
      diff -b -N -u /etc/network/interfaces /etc/network/interfaces.new
      [ $? -lt 2 ]
      """;

  private final Proxmox proxmox;
  private final NodeShell shell;
  private final boolean byShell;
  private volatile BiConsumer<String, NodeNetwork> listener = (_, _) -> {};

  /**
   * @param byShell true if pending changes must be read with a shell command: pvesh returns only
   *     the data of a call, and the pending changes are in a separate field of the response
   */
  public NodeNetworks(Proxmox proxmox, NodeShell shell, boolean byShell) {
    this.proxmox = proxmox;
    this.shell = shell;
    this.byShell = byShell;
  }

  /** Sets who is told about each network that is read. */
  public NodeNetworks telling(BiConsumer<String, NodeNetwork> other) {
    listener = other;
    return this;
  }

  Proxmox proxmox() {
    return proxmox;
  }

  static String path(String node) {
    return "/nodes/" + node + "/network";
  }

  /**
   * Reads a node's network.
   *
   * @throws ProxmoxException if it can't be read
   */
  public NodeNetwork read(String node) throws InterruptedException {
    Proxmox.Response response = proxmox.answer(ApiCall.get(path(node)));
    NodeNetwork network =
        byShell ? NodeNetwork.of(response.data(), diff(node)) : NodeNetwork.of(response);
    listener.accept(node, network);
    return network;
  }

  private @Nullable String diff(String node) throws InterruptedException {
    ApiCall call = ApiCall.get(path(node));
    List<String> command = List.of("sh", "-s", "--", "pending");
    try {
      NodeShell.Result result =
          shell.run(node, new NodeShell.Task(command, DIFF, Duration.ofSeconds(15)));
      if (!result.ok()) {
        throw unreadable(call, node, result.errors().strip());
      }
      return result.output().isEmpty() ? null : result.output();
    } catch (IOException noShell) {
      throw unreadable(call, node, String.valueOf(noShell.getMessage()));
    }
  }

  private static ProxmoxException unreadable(ApiCall call, String node, String why) {
    return new ProxmoxException.NodeUnreachable(
        call, "the pending changes on " + node + " can't be read: " + why, false);
  }

  /** Reverts all pending changes. */
  void revert(String node) {
    proxmox.call(ApiCall.delete(path(node)));
  }
}
