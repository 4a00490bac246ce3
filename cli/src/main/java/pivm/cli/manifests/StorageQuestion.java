package pivm.cli.manifests;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.kinds.guest.create.DefaultStorage;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.orders.Manager;
import pivm.proxmox.ProxmoxException;

/**
 * Chooses the storage for the disks of new guests. If the command line doesn't name one, suggests a
 * storage and asks the user.
 */
public record StorageQuestion(CommandCall call) {
  private static final String NONE = "none";

  /**
   * @return null for no default
   * @throws PivmException when the named storage can't hold disks
   */
  @Nullable
  public String answer() throws InterruptedException {
    String named = call.parsed().text("--storage");
    Inventory inventory = cluster();
    if (inventory == null) {
      return named;
    }
    if (named != null) {
      return checked(named, inventory);
    }
    List<String> good = DefaultStorage.suggestions(inventory);
    if (good.isEmpty()) {
      call.printProgress(
          "note: PIVM sees no storage that supports thin provisioning and snapshots for"
              + " both VMs and containers, so it can't suggest a value for defaults.storage");
      return null;
    }
    String suggested = good.getFirst();
    if (call.parsed().has("--import") && new Prompt(call).present()) {
      // This is part of the first login, which has enough questions.
      call.printProgress(
          "New guests get their disks on " + suggested + " (defaults.storage in the manifest).");
      return suggested;
    }
    String typed =
        new Prompt(call)
            .answer(
                "Storage for the disks of new guests, with thin provisioning and snapshots"
                    + " ("
                    + String.join(", ", good)
                    + ", or "
                    + NONE
                    + ") ["
                    + suggested
                    + "]: ");
    if (typed == null) {
      call.printProgress(
          "note: the disks of new guests could go on "
              + suggested
              + ", which supports thin provisioning and snapshots: \"defaults\": {\"storage\": \""
              + suggested
              + "\"}");
      return null;
    }
    if (typed.equals(NONE)) {
      return null;
    }
    return typed.isEmpty() ? suggested : checked(typed, inventory);
  }

  private String checked(String named, Inventory inventory) {
    if (!inventory.rights().listsStorage(named)) {
      call.printProgress(
          "note: PIVM can't check " + named + " without Datastore.Audit on /storage/" + named);
      return named;
    }
    List<String> possible = DefaultStorage.possible(inventory);
    if (!possible.contains(named)) {
      throw new PivmException(
          ExitCode.FAILED,
          "Storage " + named + " can't hold guest disks on this cluster.",
          "Storages that can: " + String.join(", ", possible));
    }
    return named;
  }

  /**
   * Returns null if no cluster is configured, since the manifest folder can be created without one.
   */
  private @Nullable Inventory cluster() throws InterruptedException {
    if (!Manager.isConfigured(call.workspace())) {
      return null;
    }
    try (Manager manager = call.manager()) {
      return manager.ask(InventoryQuery.OUTLINE);
    } catch (ProxmoxException unreachable) {
      call.printProgress("note: PIVM can't suggest a storage: " + unreachable.getMessage());
      return null;
    }
  }
}
