package pivm.engine.model.operation;

import java.util.Map;
import java.util.stream.Stream;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.ProxmoxVersion;

/** Lets a live migration take the VM's open connections along, where that is safe. */
public final class ConntrackState {
  /** With qemu-server 9.1.2. Before, the VM may crash on the target (fcb2c64a and b82c2578). */
  private static final ProxmoxVersion SAFE = new ProxmoxVersion(9, 1, 3);

  private ConntrackState() {}

  /** True if the operation's call or command depends on the nodes' versions. */
  public static boolean concern(Operation operation) {
    return switch (operation) {
      case Operation.Migrate move -> move.running() && move.type() == GuestType.QEMU;
      case DrainOperation.OfGuest part ->
          part.type() == GuestType.QEMU
              && (part.action() == DrainOperation.Action.LEAVE
                  || part.action() == DrainOperation.Action.RETURN);
      default -> false;
    };
  }

  /** Adds the option to an operation's call, if both nodes are known to be recent enough. */
  public static ApiCall along(
      ApiCall call, Operation.Call operation, String node, Map<String, ProxmoxVersion> versions) {
    return operation instanceof Operation.Migrate move
            && concern(move)
            && Stream.of(node, move.target())
                .map(versions::get)
                .allMatch(version -> version != null && !version.isBefore(SAFE))
        ? call.with("with-conntrack-state", true)
        : call;
  }
}
