package pivm.engine.answers.viewer;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.memory.Run;
import pivm.engine.model.access.AccessGap;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inside.InsideRisks;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.operation.GuestCommand;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Question;
import pivm.engine.report.plan.PlanReport;
import pivm.proxmox.GuestType;

/**
 * Decides what a reader may see of the things that PIVM read with its own account. Whatever has no
 * address, such as a commit's title or a task's log, may be about any object, and is only shown to
 * readers who may see everything.
 */
public record Visibility(AccessRights rights) {
  private static final String GUEST = "VM.Audit";
  private static final String NODE = "Sys.Audit";
  private static final String STORAGE = "Datastore.Audit";

  /** True for an account that is at least PVEAuditor on all guests, nodes and storages. */
  public boolean seesEverything() {
    return seesAllGuests()
        && rights.hasBelow("/nodes", NODE)
        && rights.hasBelow("/storage", STORAGE);
  }

  /** Guards an answer whose texts may name any object. */
  public void requireEverything() {
    if (!seesEverything()) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "This requires the role PVEAuditor on all guests, nodes and storages.");
    }
  }

  /** A rebuild's forecast names guests, storages, users and backups alike. */
  public boolean seesRebuildForecast() {
    return seesPermissions()
        && (rights.hasBelow("/storage", "Datastore.Allocate")
            || (rights.hasBelow("/storage", "Datastore.AllocateSpace")
                && rights.hasBelow("/vms", "VM.Backup")));
  }

  /** True if Proxmox would show the reader everything that decides what others may do. */
  public boolean seesPermissions() {
    return seesEverything() && AccessGap.of(rights).isEmpty();
  }

  public boolean seesAllGuests() {
    return rights.hasBelow("/vms", GUEST);
  }

  /**
   * @param vmid 0 for something that isn't about a guest, and so has no address here
   */
  public boolean seesGuest(int vmid) {
    return vmid == 0 ? seesEverything() : rights.has("/vms/" + vmid, GUEST);
  }

  /** True if Proxmox would tell the reader a guest's addresses and how full its disks are. */
  public boolean seesFileSystems(ObservedGuest guest) {
    String path = "/vms/" + guest.vmid();
    return guest.type() == GuestType.LXC
        || rights.has(path, "VM.GuestAgent.Audit")
        || rights.has(path, "VM.GuestAgent.Unrestricted");
  }

  /**
   * Says what the reader lacks to see a guest's services, processes and logs; null if nothing. A
   * VM's console only shows its screen, so they must be allowed to read its files too.
   */
  public @Nullable String lacksToEnter(ObservedGuest guest) {
    return lacksToEnter(guest.type(), guest.vmid());
  }

  public @Nullable String lacksToEnter(GuestType type, int vmid) {
    String path = "/vms/" + vmid;
    boolean vm = type == GuestType.QEMU;
    if (vm && rights.has(path, "VM.GuestAgent.Unrestricted")) {
      return null;
    }
    return (vm ? List.of("VM.Console", "VM.GuestAgent.FileRead") : List.of("VM.Console"))
        .stream()
            .filter(privilege -> !rights.has(path, privilege))
            .map(privilege -> "you lack " + privilege + " on " + path)
            .findFirst()
            .orElse(null);
  }

  /** Leaves out a guest's services and ports, unless the reader may enter it. */
  public Preflight shown(Preflight check) {
    String lack = lacksToEnter(check.type(), check.vmid());
    return lack == null ? check : check.withoutInside(lack);
  }

  /** Whoever may approve a command may also enter its guest, and so reads it. */
  public PlanReport shown(PlanReport report) {
    return report.withPreflights(this::shown).withChanges(this::shown);
  }

  private Change shown(Change change) {
    Integer vmid = change.vmid();
    return vmid == null || lacksToEnter(HiddenInside.type(change.about()), vmid) == null
        ? change
        : change.withFields(
            change.fields().stream()
                .map(one -> one.isCommand() ? FieldChange.ofCommand(GuestCommand.HIDDEN) : one)
                .toList());
  }

  /** Leaves out what a run tells of the insides of guests that the reader may not enter. */
  public Run shown(Run run) {
    return rights.everything() ? run : HiddenInside.in(run, closed(HiddenInside.guests(run)));
  }

  /** Returns those of the guests that the reader may not enter. */
  public Set<Integer> closed(Map<Integer, GuestType> guests) {
    return guests.entrySet().stream()
        .filter(guest -> lacksToEnter(guest.getValue(), guest.getKey()) != null)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Says what the reader lacks to see a step's message and log; null if nothing. */
  public @Nullable String lacksForLog(Run.StepRecord step) {
    return step.reportsInside() && step.operation() instanceof Work work
        ? lacksToEnter(work.type(), work.vmid())
        : null;
  }

  /** True if the reader may ask for a change to a guest's entry. */
  public boolean mayEditGuest(int vmid) {
    return rights.everything()
        || (seesGuest(vmid)
            && rights.on("/vms/" + vmid).stream().anyMatch(one -> one.startsWith("VM.Config.")));
  }

  public boolean sees(Address address) {
    return switch (address.kind()) {
      case Address.GUESTS, Address.REHEARSALS -> seesGuest(address.owner());
      case Address.NODES, Address.NETWORK -> seesNode(address.node());
      case Address.VOLUMES ->
          address.id().isEmpty() ? seesEverything() : sees(new VolumeName(address.id(), ""));
      case Address.IMAGES -> seesImage(address.id());
      default -> {
        ClusterCollection row = ClusterCollections.find(address.kind());
        yield row == null ? seesEverything() : sees(row, address.id());
      }
    };
  }

  /** True if the reader may see the question's object, and every guest that it covers. */
  public boolean sees(Question question) {
    return (question.isAboutWholePlan() || sees(question.about().address()))
        && question.guests().stream().allMatch(this::seesGuest);
  }

  /** Returns what the reader lacks to see a firewall's rules; null if nothing. */
  public @Nullable String lacksFor(FirewallScope owner) {
    return switch (owner.level()) {
      case CLUSTER -> rights.has("/", NODE) ? null : "Sys.Audit on /";
      case NODE -> seesFigures(owner.id()) ? null : "Sys.Audit on /nodes/" + owner.id();
      case VNET -> rights.hasBelow("/sdn/zones", "SDN.Audit") ? null : "SDN.Audit on /sdn";
      case GUEST -> seesGuest(owner.vmid()) ? null : "VM.Audit on /vms/" + owner.id();
    };
  }

  /** A task's log may name any object. */
  public boolean sees(ClusterHealth.Risk risk, Inventory seen) {
    if (risk.task() != null) {
      return seesEverything();
    }
    return switch (risk.cause().scope()) {
      case CLUSTER -> true;
      case NODE -> seesFigures(String.valueOf(risk.node()));
      case GUEST ->
          risk.guests().isEmpty()
              ? seesEverything()
              : risk.guests().stream().allMatch(this::seesGuest);
      case STORAGE -> rights.listsStorage(risk.storage(seen));
      case TASK, BACKUP_SERVER -> seesEverything();
      case ACCOUNT -> rights.has("/access/groups", NODE);
    };
  }

  /** Leaves out the names of what has failed inside a guest, unless the reader may look there. */
  public ClusterHealth.Risk shown(ClusterHealth.Risk risk, Inventory seen) {
    ObservedGuest guest = risk.inside().isEmpty() ? null : seen.guest(risk.guests().getFirst());
    return guest == null ? risk : shown(risk, guest);
  }

  public ClusterHealth.Risk shown(ClusterHealth.Risk risk, ObservedGuest guest) {
    return InsideRisks.without(
        risk, one -> one.space() == null ? lacksToEnter(guest) != null : !seesFileSystems(guest));
  }

  /** True if Proxmox would list a guest's backup for the reader. */
  public boolean seesBackup(int vmid, String volume) {
    return seesGuest(vmid) && rights.listsBackup(vmid, volume);
  }

  public boolean sees(VolumeName volume) {
    return volume.isBackup()
        ? seesBackup(volume.owner(), volume.id())
        : volume.owner() == 0 ? rights.listsStorage(volume.storage()) : seesGuest(volume.owner());
  }

  /** True if the reader may see a node's figures, interfaces and state. */
  public boolean seesFigures(String node) {
    return rights.has("/nodes/" + node, NODE);
  }

  private boolean seesNode(String node) {
    return node.isEmpty()
        ? rights.hasBelow("/nodes", NODE)
        : rights.has("/nodes/" + node, NODE) || rights.has("/nodes/" + node, "Sys.Modify");
  }

  /** A declared image has no volume yet, so it may end up on any storage. */
  private boolean seesImage(String volume) {
    int colon = volume.indexOf(':');
    return colon < 0
        ? rights.hasBelow("/storage", STORAGE)
        : rights.listsStorage(volume.substring(0, colon));
  }

  /** A backup job lists its guests, and so do the plans for SDN. */
  private boolean sees(ClusterCollection row, String id) {
    return (id.isEmpty() ? row.toSee() : row.toSee(id)).holds(rights)
        && (!(row.equals(BackupRows.BACKUP_JOBS) || row.family().equals(SdnRows.FAMILY))
            || seesAllGuests());
  }
}
