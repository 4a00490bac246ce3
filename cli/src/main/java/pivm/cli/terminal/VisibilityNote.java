package pivm.cli.terminal;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.answers.viewer.HiddenGuests;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.orders.Manager;

/** Warns about guests that the user may not be able to see. */
public final class VisibilityNote {

  /** Warns that a list may be incomplete. */
  public static void warn(CommandCall call, Inventory inventory, @Nullable String user) {
    List<String> lines = HiddenGuests.lines(inventory, user);
    if (!lines.isEmpty()) {
      call.shell().err().println("warning: " + String.join(" ", lines));
    }
  }

  public static void warn(CommandCall call, Inventory inventory, Manager manager)
      throws InterruptedException {
    warn(call, inventory, manager.ask(new ConnectionQuery()).user());
  }

  private VisibilityNote() {}
}
