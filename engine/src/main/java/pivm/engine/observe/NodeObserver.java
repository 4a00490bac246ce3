package pivm.engine.observe;

import java.nio.file.Path;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Permissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.files.ClusterFilesystem;

/**
 * Reads a cluster from one of its nodes, as root. The first pass only reads files, with one
 * exception: a guest's power state is read over the API if the guest is missing from the status
 * file, or if a task has changed the guest since that file was written. The API also supplies any
 * data that the files lack, or that may be up to ten seconds out of date in the files.
 */
final class NodeObserver implements Observer {
  private static final int MAX_ATTEMPTS = 3;

  private final Proxmox proxmox;
  private final FilesystemObserver files;
  private final ApiObserver api;
  private final boolean root;
  private final NodeShell shell;

  /**
   * @param root true if the API connection has the rights of root@pam
   */
  NodeObserver(Path pmxcfs, Proxmox proxmox, boolean root) {
    this(new FilesystemObserver(pmxcfs), proxmox, root, NodeShell.none());
  }

  private NodeObserver(FilesystemObserver files, Proxmox proxmox, boolean root, NodeShell shell) {
    this.files = files;
    this.shell = shell;
    this.proxmox = proxmox;
    this.api = new ApiObserver(proxmox, root);
    this.root = root;
  }

  @Override
  public Inventory observe(ObservationRequest request) {
    Inventory inventory = withTokenRights(files.observe(request));
    SortedSet<Integer> unseen =
        ApiObserver.withUncertainPower(files.recentTasks(), inventory, request);
    for (ObservedGuest guest : inventory.guests().values()) {
      boolean visible = inventory.online(guest.node());
      if (request.wants(guest.vmid()) && guest.power() == PowerState.UNKNOWN && visible) {
        unseen.add(guest.vmid());
      }
    }
    return unseen.isEmpty() ? inventory : api.details(inventory, PlanningNeeds.power(unseen));
  }

  @Override
  public Collection<ObservedGuest> listed() {
    return files.listed();
  }

  /** Replaces the access rights with the token's rights, which aren't available from the files. */
  private Inventory withTokenRights(Inventory inventory) {
    return root
        ? inventory
        : new Inventory(
            inventory.cluster(),
            inventory.nodes(),
            inventory.guests(),
            inventory.storages(),
            ClusterReading.rights(Permissions.read(proxmox, Permissions.CALL)),
            inventory.unknown());
  }

  @Override
  public Inventory details(Inventory inventory, PlanningNeeds needs) {
    PlanningNeeds snapshots = PlanningNeeds.snapshotsOf(needs.snapshots());
    var rest =
        new PlanningNeeds(
            new TreeSet<>(), needs.fresh(), needs.volumes(), needs.nodes(), needs.owners());
    return api.details(files.details(inventory, snapshots), rest);
  }

  @Override
  public Inventory withUses(Inventory inventory) {
    return files.withUses(inventory);
  }

  @Override
  public Inventory withListings(
      Inventory inventory, Collection<ObservedGuest> guests, Collection<String> targets) {
    return api.withListings(inventory, guests, targets);
  }

  @Override
  public Inventory withPaths(
      Inventory inventory, Collection<ObservedGuest> guests, Collection<String> targets) {
    return PathReading.withPaths(shell, inventory, guests, targets);
  }

  @Override
  public Observer with(NodeShell other) {
    return new NodeObserver(files, proxmox, root, other);
  }

  @Override
  public Inventory withAddresses(Inventory inventory) {
    return files.withAddresses(inventory);
  }

  @Override
  public @Nullable GuestLocation locate(int vmid) {
    return files.locate(vmid);
  }

  @Override
  public @Nullable ObservedGuest guest(int vmid) {
    for (int attempt = 1; ; attempt++) {
      try {
        return readGuest(vmid);
      } catch (ProxmoxException.NotFound moved) {
        // The guest has migrated since the file was read.
        if (attempt == MAX_ATTEMPTS) {
          throw moved;
        }
      }
    }
  }

  /**
   * Reads the guest from files, except for its power state. Reading files is instant, whereas
   * running a Proxmox command takes most of a second.
   */
  private @Nullable ObservedGuest readGuest(int vmid) {
    ObservedGuest seen = files.guest(vmid);
    if (seen == null) {
      return null;
    }
    String path = new GuestLocation(seen.type(), vmid, seen.node()).path();
    return GuestFacts.withStatus(
        seen, proxmox.call(ApiCall.get(path + "/status/current")).asObject());
  }

  @Override
  public ClusterFilesystem files() {
    return files.files();
  }
}
