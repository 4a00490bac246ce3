package pivm.engine.answers.viewer;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.GrantCommands;

/** Proxmox silently leaves out the guests that PIVM's own account may not see. */
public final class HiddenGuests {
  private HiddenGuests() {}

  /** Says that there may be some, and how to end that; empty if all are visible. */
  public static List<String> lines(Inventory seen, @Nullable String user) {
    return seen.rights().has("/vms", "VM.Audit")
        ? List.of()
        : List.of(
            "some guests may not be visible: the token lacks VM.Audit on /vms.",
            "Grant it: "
                + new GrantCommands(user, seen.rights(), null)
                    .command("/vms", List.of("VM.Audit")));
  }

  /** Guards whatever relies on a complete list of guests. */
  public static void requireNone(ClusterSession cluster, Inventory seen, String action) {
    List<String> lines = lines(seen, cluster.connection().user());
    if (!lines.isEmpty()) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED, action + ": " + lines.getFirst(), lines.getLast());
    }
  }
}
