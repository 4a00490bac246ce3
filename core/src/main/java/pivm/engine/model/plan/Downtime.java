package pivm.engine.model.plan;

import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;

/** Determines which operations start a guest's downtime and which ones end it. */
public final class Downtime {

  public static boolean begins(Operation operation) {
    return switch (operation) {
      case Operation.Reboot _, Operation.Shutdown _, Operation.Stop _ -> true;
      case Operation.Migrate move -> restarts(move);
      default -> false;
    };
  }

  public static boolean ends(Operation operation) {
    return switch (operation) {
      case Operation.Reboot _, Operation.Start _ -> true;
      case Operation.Migrate move -> restarts(move);
      default -> false;
    };
  }

  /** A VM keeps running while it is moved, but a container is restarted. */
  private static boolean restarts(Operation.Migrate move) {
    return move.running() && move.type() == GuestType.LXC;
  }

  private Downtime() {}
}
