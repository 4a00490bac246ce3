package pivm.engine.plan;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.RestorePlanner;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.IdentityReader;
import pivm.engine.observe.SavedConfig;
import pivm.engine.observe.VersionReading;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;

/** Asks the cluster for what a planner only needs once it has chosen a backup. */
public record ClusterBackups(Proxmox proxmox, NodeShell shell)
    implements RestorePlanner.BackupConfigReader {
  @Override
  public @Nullable GuestConfig in(String backup, GuestType type, String node) {
    return SavedConfig.in(proxmox, backup, type, node);
  }

  @Override
  public Inventory withHosting(Inventory inventory, IntendedRestore restore) {
    Inventory read = SavedConfig.withHosting(proxmox, inventory, restore.needs(), restore.node());
    return restore.meetsOtherUid() ? VersionReading.completed(proxmox, read) : read;
  }

  @Override
  public String refusal(String backup, GuestType type, String node) {
    try {
      var _ = SavedConfig.read(proxmox, backup, type, node);
      return "";
    } catch (ProxmoxException refused) {
      return ". Proxmox says: " + String.valueOf(refused.getMessage()).strip();
    }
  }

  @Override
  public boolean hasRootOn(String node) {
    return shell.reaches(node);
  }

  @Override
  public GuestTasks tasks(int vmid, Instant since, Inventory inventory) {
    return IdentityReader.byNodesClocks(proxmox, inventory).tasks(vmid, since);
  }
}
