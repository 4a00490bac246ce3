package pivm.cli.terminal;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.GrantCommands;

/**
 * Warns about guests that the user may not be able to see. Proxmox silently omits guests that the
 * user may not see, so a guest list is only complete if the user has sufficient privileges.
 */
public final class VisibilityNote {

  /** Returns the reason why the user can't see all guests; null if all are visible. */
  public static @Nullable String gap(Inventory inventory) {
    return inventory.rights().has("/vms", "VM.Audit")
        ? null
        : "some guests may not be visible: the token lacks VM.Audit on /vms";
  }

  /** Warns that a list may be incomplete. */
  public static void warn(CommandCall call, Inventory inventory, @Nullable String user) {
    String gap = gap(inventory);
    if (gap != null) {
      call.shell().err().println("warning: " + gap + ". " + remedy(inventory, user));
    }
  }

  public static void warn(CommandCall call, Inventory inventory, ClusterManager manager)
      throws InterruptedException {
    warn(call, inventory, manager.ask(new ConnectionQuery()).user());
  }

  /**
   * Checks that the user can see all guests. Any action that relies on a complete guest list must
   * call this method first.
   *
   * @throws PivmException if some guests may be hidden
   */
  public static void requireFullVisibility(
      Inventory inventory, @Nullable String user, String action) {
    String gap = gap(inventory);
    if (gap != null) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          List.of(action + ": " + gap + ".", remedy(inventory, user)),
          null);
    }
  }

  private static String remedy(Inventory inventory, @Nullable String user) {
    return "Grant it: "
        + new GrantCommands(user, inventory.rights(), null).command("/vms", List.of("VM.Audit"));
  }

  private VisibilityNote() {}
}
