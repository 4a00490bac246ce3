package pivm.engine.request;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.restore.RebuildPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.model.inventory.Leftover;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.ManualChoice;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.settings.Settings;
import pivm.engine.rails.move.StayingGuests;
import pivm.proxmox.config.RedactedValue;

/**
 * Describes what the manager is asked to do. A request can be planned again, to check whether its
 * plan is still current or whether any work remains after the run.
 */
public sealed interface Request {

  /**
   * True if the request can be planned again after its run to find out what remains to be done. A
   * one-off action is not repeated.
   */
  default boolean isRepeatable() {
    return this instanceof Reconcile || this instanceof ChangeOnce || this instanceof Undo;
  }

  /**
   * Returns a copy of this request with the given run options.
   *
   * @throws IllegalArgumentException if this kind of request can only be run in the usual manner
   */
  default Request in(RunOptions runOptions) {
    if (runOptions.isUsual()) {
      return this;
    }
    if (this
        instanceof
        Reconcile(
            var resources,
            var guests,
            var network,
            boolean reset,
            _,
            var only,
            var asks,
            var manual)) {
      return new Reconcile(resources, guests, network, reset, runOptions, only, asks, manual);
    }
    if (this instanceof Act(var vmids, var action, _)) {
      return new Act(vmids, action, runOptions);
    }
    throw new IllegalArgumentException(
        "guests can only be handled one by one when they are changed, started, stopped or moved");
  }

  /**
   * True if the request is about this guest. Its plan may change others too, whose firewalls have
   * sets that follow the targets' addresses.
   */
  default boolean targets(int vmid) {
    return switch (this) {
      case Act act -> act.vmids().contains(vmid);
      case ChangeOnce change -> change.vmid() == vmid;
      case Recreate recreate -> recreate.vmid() == vmid;
      case Resume resume -> resume.vmid() == vmid;
      case Restore restore -> restore.vmid() == vmid && restore.options().as() == null;
      case UpdateSets _ -> false;
      default -> true;
    };
  }

  /** Returns the snapshot or backup that a rollback goes to; null for any other request. */
  default @Nullable String rollbackTarget() {
    return switch (this) {
      case Act(_, GuestActionPlanner.Rollback(String snapshot, _), _) -> snapshot;
      case Restore(_, RestoreOptions options) when options.rollback() != null -> options.backup();
      default -> null;
    };
  }

  /** Returns the request that only finishes what an interrupted run of this one has begun. */
  default Request continuing() {
    return switch (this) {
      case RebootNode(var node, var staying, _) -> new RebootNode(node, staying, true);
      case UpdateAll(_, var staying, var allVms) -> new UpdateAll(true, staying, allVms);
      case UpdateHosts(var nodes, _, var staying) -> new UpdateHosts(nodes, true, staying);
      default -> this;
    };
  }

  /** True if this request takes precedence over other runs and can run without quorum. */
  default boolean urgent() {
    return this instanceof ShutDownCluster down && down.options().unattended();
  }

  /** True if entries may have to be updated afterwards, or the next apply would revert it. */
  default boolean outdatesEntries() {
    return (this instanceof Act && commanding() == null) || this instanceof Undo;
  }

  /** Returns the action of a request that runs a command in guests; null for any other. */
  default GuestActionPlanner.@Nullable Commanding commanding() {
    return this instanceof Act(_, GuestActionPlanner.Commanding command, _) ? command : null;
  }

  /** True if its plan ignores some declared fields, so that an empty one doesn't mean "in sync". */
  default boolean isPartial() {
    return this instanceof Undo || (this instanceof Reconcile apply && apply.fields() != null);
  }

  /** True if the request must be carried out completely or not at all. */
  default boolean atomic() {
    return switch (this) {
      case Recreate _,
          Restore _,
          Resume _,
          RevertNetwork _,
          Maintenance _,
          RebootNode _,
          DeleteVolumes _ ->
          true;
      default -> false;
    };
  }

  /**
   * Applies the manifests.
   *
   * @param guests selected guests; empty for all
   * @param reset true to also revert power states that users changed manually
   * @param manner null for the usual one
   * @param fields the only fields to change; null for all that the manifests declare
   * @param asksRestarts true to ask for a restart that a new value needs, instead of leaving the
   *     value pending, if the guest's entry doesn't allow restarts; otherwise null
   * @param manual null to do what the folder's setting says
   */
  record Reconcile(
      SortedSet<ResourceKind<?>> resources,
      SortedSet<Integer> guests,
      NetworkOptions network,
      boolean reset,
      @Nullable RunOptions manner,
      @Nullable RequestedFields fields,
      @Nullable Boolean asksRestarts,
      @Nullable ManualChoice manual)
      implements Request {
    public Reconcile(
        SortedSet<ResourceKind<?>> resources,
        SortedSet<Integer> guests,
        NetworkOptions network,
        boolean reset) {
      this(resources, guests, network, reset, null, null, null, null);
    }

    /** Returns a copy that leaves all other fields as they are; see {@link ManifestDifference}. */
    public Reconcile only(RequestedFields only) {
      return new Reconcile(resources, guests, network, reset, manner, only, asksRestarts, manual);
    }

    /** Returns a copy for other guests. */
    public Reconcile on(SortedSet<Integer> others) {
      return new Reconcile(resources, others, network, reset, manner, fields, asksRestarts, manual);
    }

    public Reconcile askingRestarts() {
      return new Reconcile(resources, guests, network, reset, manner, fields, true, manual);
    }

    /** Returns a copy that keeps or reverts changes made in Proxmox, whatever the setting says. */
    public Reconcile keeping(boolean keeps) {
      return with(choice().keeping(keeps));
    }

    /** Returns a copy in which the manifest wins for some differences that a plan has spared. */
    public Reconcile overwriting(List<Difference> differences) {
      return with(choice().overwriting(differences));
    }

    /**
     * Returns a copy for a timer, which reverts less than a person would. Downloads revert nothing.
     */
    public Reconcile byTimer() {
      return resources.equals(Set.of(ResourceKinds.IMAGES)) ? this : with(choice().byTimer());
    }

    private Reconcile with(ManualChoice other) {
      return new Reconcile(resources, guests, network, reset, manner, fields, asksRestarts, other);
    }

    public ManualChoice choice() {
      return manual == null ? ManualChoice.USUAL : manual;
    }

    public RequestedFields requested() {
      return fields == null ? RequestedFields.ALL : fields;
    }

    public Reconcile {
      guests = Collections.unmodifiableSortedSet(new TreeSet<>(guests));
      resources = Collections.unmodifiableSortedSet(new TreeSet<>(resources));
    }

    /**
     * True if the request covers just one kind of resource, and that kind isn't applied by default.
     * In this case {@code --manifest} names the manifest of that kind, and guests are not read.
     */
    public boolean isSingleKind() {
      return resources.size() == 1 && resources.first().apply() == ResourceKind.Apply.IF_NAMED;
    }

    public Reconcile(
        SortedSet<ResourceKind<?>> resources, SortedSet<Integer> guests, NetworkOptions network) {
      this(resources, guests, network, false);
    }

    public Reconcile(SortedSet<ResourceKind<?>> resources, SortedSet<Integer> guests) {
      this(resources, guests, NetworkOptions.DEFAULT);
    }

    public static Reconcile of(ResourceKind<?>... resources) {
      return new Reconcile(new TreeSet<ResourceKind<?>>(List.of(resources)), new TreeSet<>());
    }

    /** Applies the manifests of every resource kind that is included by default. */
    public static Reconcile usual() {
      return new Reconcile(new TreeSet<>(ResourceKinds.applied()), new TreeSet<>());
    }

    /** This variant is for callers that can't confirm a network change. */
    public static Reconcile unattended(
        SortedSet<ResourceKind<?>> resources, SortedSet<Integer> guests, Settings settings) {
      return new Reconcile(resources, guests, NetworkOptions.unattended(settings));
    }
  }

  /**
   * Performs an action on guests.
   *
   * @param manner null for the usual one
   */
  record Act(SortedSet<Integer> vmids, GuestActionPlanner action, @Nullable RunOptions manner)
      implements Request {
    public Act(SortedSet<Integer> vmids, GuestActionPlanner action) {
      this(vmids, action, null);
    }

    public Act {
      vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
    }

    public Act(int vmid, GuestActionPlanner action) {
      this(new TreeSet<>(List.of(vmid)), action);
    }

    /** See {@link RunOptions#until}. */
    public Act lasting(Instant until) {
      RunOptions other = manner == null ? RunOptions.USUAL : manner;
      return new Act(
          vmids, action, new RunOptions(other.oneByOne(), other.growFileSystems(), until));
    }
  }

  /**
   * Changes a guest that isn't in any manifest.
   *
   * @param fields the fields, written as in a manifest entry: {@code memory=2048}
   */
  record ChangeOnce(int vmid, List<String> fields) implements Request {
    public ChangeOnce {
      fields = List.copyOf(fields);
    }

    /** True if plans hide a part of one of its values. */
    public boolean holdsPassword() {
      return fields.stream()
          .map(field -> field.replaceFirst("^options\\.", "").split("=", 2))
          .anyMatch(pair ->
              pair.length == 2 && RedactedValue.isMasked(RedactedValue.of(pair[0], pair[1])));
    }
  }

  /**
   * Deletes disks, backups or images that nothing uses.
   *
   * @param volumes in the form of {@link pivm.engine.model.inventory.VolumeName}
   * @param goesOn true to finish an interrupted run, which may have deleted some; otherwise null
   */
  record DeleteVolumes(List<String> volumes, @Nullable Boolean goesOn) implements Request {
    public DeleteVolumes(List<String> volumes) {
      this(volumes, null);
    }

    public DeleteVolumes {
      volumes = List.copyOf(volumes);
    }
  }

  /**
   * Deletes leftovers. Only a person may ask for that.
   *
   * @param guests selected guests, which may be gone; empty for all, and for images
   * @param storage null for all
   * @param only empty for all
   * @param before snapshots, copies and images from before this time are old; null for the usual
   *     age
   * @param chosen null for all
   */
  record Clean(
      SortedSet<Integer> guests,
      @Nullable String storage,
      List<Leftover.Group> only,
      @Nullable Instant before,
      @Nullable Chosen chosen)
      implements Request {
    public static final Clean ALL = new Clean(new TreeSet<>(), null, List.of(), null, null);

    /**
     * @param ids see {@link Leftover#id}
     */
    public record Chosen(List<String> ids) {}

    public static Clean of(List<String> ids) {
      return new Clean(new TreeSet<>(), null, List.of(), null, new Chosen(List.copyOf(ids)));
    }

    public Clean {
      guests = Collections.unmodifiableSortedSet(new TreeSet<>(guests));
      only = List.copyOf(only);
    }

    public boolean covers(int vmid) {
      return guests.isEmpty() || guests.contains(vmid);
    }

    public boolean covers(Storage one) {
      return storage == null || storage.equals(one.id());
    }

    public boolean covers(Leftover item) {
      return covers(item.kind().group()) && (chosen == null || chosen.ids().contains(item.id()));
    }

    public boolean covers(Leftover.Group group) {
      return only.isEmpty() || only.contains(group);
    }
  }

  /** Re-creates a guest from its entry and keeps its data disks. */
  record Recreate(int vmid) implements Request {}

  /** Restores a guest from a backup, either replacing the existing guest or creating a new one. */
  record Restore(int vmid, RestoreOptions options) implements Request {}

  /** Finishes the restore or re-creation of a guest that was interrupted or has failed. */
  record Resume(int vmid) implements Request {}

  /** Brings the addresses of some guests up to date in the firewall's maintained sets. */
  record UpdateSets(SortedSet<Integer> vmids) implements Request {
    public UpdateSets {
      vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
    }
  }

  /** One stage of a rebuild, for the guests of a lost cluster. */
  record Rebuild(RebuildPlanner stage) implements Request {}

  /**
   * Backs up guests now.
   *
   * @param storage null to let PIVM choose
   * @param note the user's words for the backups' notes; null for none
   */
  record BackUp(SortedSet<Integer> vmids, @Nullable String storage, @Nullable String note)
      implements Request {
    public BackUp {
      vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
    }
  }

  /**
   * Tests backups by restoring them as temporary copies, and removes any copies that earlier runs
   * left behind.
   *
   * @param vmids selected guests; empty for all
   * @param share the percentage of these guests to test, starting with those that have waited
   *     longest
   * @param storage the storage for the copies; null for the usual one
   */
  record Rehearse(SortedSet<Integer> vmids, int share, @Nullable String storage)
      implements Request {
    public Rehearse {
      vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
    }
  }

  /**
   * Restores copies of the guests from backups, and tests the manifests' changes on those copies.
   *
   * @param vmids selected guests; empty for all
   * @param upgrades true to upgrade the packages of containers too
   */
  record TryOut(SortedSet<Integer> vmids, boolean upgrades) implements Request {
    public TryOut {
      vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
    }

    /** Returns the request that produces the changes to be tested. */
    public Reconcile changes() {
      return new Reconcile(new TreeSet<ResourceKind<?>>(List.of(ResourceKinds.GUESTS)), vmids);
    }
  }

  /**
   * Undoes the changes that a run made, including its edits to manifests.
   *
   * @param run the run's full name, or the id of a change in Proxmox
   * @param guests selected guests; empty for all that it changed
   */
  record Undo(String run, SortedSet<Integer> guests) implements Request {
    public Undo {
      guests = Collections.unmodifiableSortedSet(new TreeSet<>(guests));
    }
  }

  /**
   * Installs updates in containers.
   *
   * @param vmids selected containers; empty for all that the manifest selects
   * @param ended null unless it finishes an earlier run
   */
  record UpdateContainers(SortedSet<Integer> vmids, @Nullable EndedUpdates ended)
      implements Request {
    public UpdateContainers(SortedSet<Integer> vmids) {
      this(vmids, null);
    }

    public UpdateContainers {
      vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
    }
  }

  /**
   * Installs updates in VMs.
   *
   * @param vmids selected VMs; empty for all that the manifest selects
   * @param ended null unless it finishes an earlier run
   */
  record UpdateVms(SortedSet<Integer> vmids, @Nullable EndedUpdates ended) implements Request {
    public UpdateVms(SortedSet<Integer> vmids) {
      this(vmids, null);
    }

    public UpdateVms {
      vmids = Collections.unmodifiableSortedSet(new TreeSet<>(vmids));
    }
  }

  /**
   * Updates containers, VMs and nodes in one run.
   *
   * @param goesOn true to finish what the previous update left undone
   * @param staying choices for guests that can't move; null for none
   * @param allVms true to include the running VMs that the manifest leaves out; otherwise null
   */
  record UpdateAll(boolean goesOn, @Nullable StayingGuests staying, @Nullable Boolean allVms)
      implements Request {
    public UpdateAll {
      staying = StayingGuests.NONE.equals(staying) ? null : staying;
      allVms = Boolean.TRUE.equals(allVms) ? allVms : null;
    }
  }

  /** Shuts down all guests and nodes. */
  record ShutDownCluster(ShutdownOptions options) implements Request {}

  /**
   * Reverses a cluster shutdown.
   *
   * @param forget true if no guests should be started
   */
  record StartCluster(boolean forget) implements Request {}

  /**
   * Updates nodes, one after the other.
   *
   * @param nodes selected nodes; empty for all
   * @param goesOn true to continue an update that was interrupted by a restart
   * @param staying choices for guests that can't move; null for none
   */
  record UpdateHosts(List<String> nodes, boolean goesOn, @Nullable StayingGuests staying)
      implements Request {
    public UpdateHosts {
      nodes = List.copyOf(nodes);
      staying = StayingGuests.NONE.equals(staying) ? null : staying;
    }

    public UpdateHosts(List<String> nodes, boolean goesOn) {
      this(nodes, goesOn, null);
    }
  }

  /**
   * Takes a node out of service, or returns it to service.
   *
   * @param end true to bring it back
   * @param reason an explanation for other users; may be empty
   * @param staying guests that aren't moved; when maintenance ends, guests that aren't moved back
   * @param window true if it may only start in the maintenance window
   * @param stopped true to move stopped guests too; otherwise null, so that the field isn't stored
   */
  record Maintenance(
      String node,
      boolean end,
      String reason,
      StayingGuests staying,
      boolean window,
      @Nullable Boolean stopped)
      implements Request {
    private static final int LONGEST_REASON = 200;

    public Maintenance(
        String node, boolean end, String reason, StayingGuests staying, boolean window) {
      this(node, end, reason, staying, window, null);
    }

    /**
     * @throws IllegalArgumentException if a detail is wrong
     */
    public Maintenance {
      stopped = (Boolean.TRUE.equals(stopped) && !end) ? Boolean.TRUE : null;
      reason = reason.strip().replaceAll("\\s+", " ");
      checkNodeName(node);
      if (reason.length() > LONGEST_REASON) {
        throw new IllegalArgumentException(
            "the reason can be at most " + LONGEST_REASON + " characters long");
      }
      if (end && !staying.shutDown().isEmpty()) {
        throw new IllegalArgumentException(
            "a request that ends maintenance can't also shut down guests");
      }
    }

    public Maintenance inWindow() {
      return new Maintenance(node, end, reason, staying, true, stopped);
    }

    /** Returns a copy that moves the node's stopped guests too. */
    public Maintenance withStopped() {
      return new Maintenance(node, end, reason, staying, window, true);
    }

    public Maintenance with(StayingGuests choices) {
      return new Maintenance(node, end, reason, choices, window, stopped);
    }
  }

  /** Restores a node's network configuration to its state before the last confirmed change. */
  record RevertNetwork(String node, NetworkOptions network) implements Request {}

  /**
   * Empties a node, reboots it and brings its guests back. A node that is already out of service
   * stays so. If an interrupted run has rebooted the node, only its guests are brought back.
   *
   * @param staying the guests to shut down instead of moving them
   * @param goesOn true to only bring back the guests of an interrupted reboot, and never to reboot
   */
  record RebootNode(String node, StayingGuests staying, boolean goesOn) implements Request {
    /**
     * @throws IllegalArgumentException if the name can't be that of a node
     */
    public RebootNode {
      checkNodeName(node);
    }
  }

  private static void checkNodeName(String node) {
    if (!node.matches("[A-Za-z0-9][A-Za-z0-9-]*")) {
      throw new IllegalArgumentException("a node name may only contain letters, digits and -");
    }
  }
}
