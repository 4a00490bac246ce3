package pivm.engine.rebuild;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.kinds.datacenter.ceph.CephRows;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.node.NodeRows;
import pivm.engine.kinds.guest.restore.RebuildPlanner;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.identity.IdentityFile;
import pivm.engine.plan.pipeline.LostGuests;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.LostGuest.State;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;

/**
 * Runs the stages of a rebuild. Each compares before it acts, so running all of them again
 * continues an interrupted rebuild.
 */
public final class Rebuild {
  private static final String PREPARED = "prepared";
  private static final String PROTECTED = "its backups are now protected";

  private final ClusterManager manager;
  private final RebuildClient client;
  private final Stages stages;
  private final FormerCluster former;
  private final Optional<KitStages> kit;
  private final GuestStart guests;
  private final boolean finish;

  /** By stage, so that a later attempt replaces what an earlier one found. */
  private final Map<String, List<String>> problems = new LinkedHashMap<>();

  private final List<String> notes = new ArrayList<>();

  private Rebuild(
      ClusterManager manager,
      RebuildRecord record,
      @Nullable Kit opened,
      RebuildClient client,
      boolean finish) {
    this.manager = manager;
    this.client = client;
    this.finish = finish;
    stages = new Stages(manager, client, record);
    former = new FormerCluster(opened, manager.declared());
    kit = Optional.ofNullable(opened).map(one -> new KitStages(stages, one));
    guests = new GuestStart(stages, former);
  }

  /**
   * @param record from {@link RebuildStart}, confirmed by the caller
   * @param finish true to end although a storage can't be read, or the firewall is incomplete
   */
  public static RebuildResult run(
      Workspace workspace,
      ManagerCaller caller,
      RebuildRecord record,
      @Nullable Kit kit,
      RebuildClient client,
      boolean finish)
      throws IOException, InterruptedException {
    RebuildStart.needPerson(caller.actor());
    try (ClusterManager manager = ClusterManager.open(workspace, caller.forRebuild())) {
      var start = new Stages(manager, client, record);
      start.keep(record);
      if (!record.ended()) {
        manager.identityCheck().beginRebuild(record.former());
      }
      // A manager keeps the manifests that it has read.
      try (ClusterManager fitted =
          ClusterManager.open(new RebuildManifests(start, kit).prepare(), caller.forRebuild())) {
        return new Rebuild(fitted, start.record(), kit, client, finish).run();
      }
    }
  }

  private RebuildResult run() throws IOException, InterruptedException {
    boolean whole = !stages.record().ended();

    if (whole) {

      markMissing();
      prepare();
    } else {
      stages.settle();
      kit.ifPresent(this::catchUp);
    }
    SortedSet<Integer> open = stages.record().vmids(one -> whole || one.state() != State.BACK);
    String halt = guests(whole);
    markMissing();
    open.retainAll(stages.record().vmids(one -> one.state() == State.BACK));
    if (halt == null) {
      halt = protect();
    }
    if (halt == null) {
      health();
      if (whole) {
        end(open);
      } else if (!open.isEmpty()) {
        undeclaredHa(open);
        apply("Guests' HA and jobs", Request.Reconcile.of(ResourceKinds.GUESTS).on(open));
        missingObjects();
        apply("Guests' permissions and backups", new StageRequests(manager).naming(open));
      }
      notes.addAll(new JobPaths(manager).missing());
      notes.addAll(former.missingGrants(manager.context().proxmox()));
      problems.put("former", former.missingIn(manager.context().proxmox()));
    } else {
      // The person may correct a manifest before the next attempt.
      stages.keep(stages.record().before(PREPARED));
    }
    stages.record().done().values().forEach(notes::addAll);
    return new RebuildResult(
        stages.record().guests(),
        halt,
        problems.values().stream().flatMap(List::stream).distinct().toList(),
        notes.stream().distinct().toList(),
        former.clients(),
        halt != null
            ? null
            : manager
                .plan(
                    Request.Reconcile.unattended(
                        new TreeSet<>(ResourceKinds.planned()),
                        new TreeSet<>(),
                        manager.workspace().settings()))
                .planned());
  }

  private StageResult apply(String title, Request request) throws InterruptedException {
    StageResult result = stages.apply(title, request);
    problems.put(title, result.problems());
    return result;
  }

  private void markMissing() {
    new LostGuests(manager.context().store())
        .set(stages.record().vmids(one -> !one.isBack()), manager.context().time().now());
  }

  /** Everything that guests need. */
  private void prepare() throws IOException, InterruptedException {
    if (kit.isPresent()) {
      kit.get().store();
    }
    stages.settle();
    if (stages.record().done().containsKey(PREPARED)) {
      return;
    }
    var requests = new StageRequests(manager);
    var nodes = new TreeSet<>(stages.observe(new TreeSet<>()).nodes().keySet());
    Request network = requests.network(nodes);
    if (network != null) {
      apply("Bridges", network);
    }
    nodes();
    if (!manager.declared().of(ResourceKinds.of(CephRows.POOLS)).isEmpty()) {
      apply("Ceph pools", StageRequests.of(CephRows.FAMILY.rows()));
    }
    if (kit.isPresent()) {
      kit.get().keepLogins(nodes.first());
      kit.get().acme(nodes.first());
      problems.put("webhooks", kit.get().webhooks());
    }
    users(nodes.first());
    datacenter();
    if (kit.isPresent()) {
      kit.get().serviceSecrets(nodes.first());
      problems.put("leases", kit.get().leases());
      problems.put("files", kit.get().nodeFiles(nodes));
    }
    apply("Images", Request.Reconcile.of(ResourceKinds.IMAGES));
    apply("Firewall", requests.firewallNames());
    if (problems.values().stream().allMatch(List::isEmpty)) {
      stages.keep(stages.record().after(PREPARED, List.of()));
    }
  }

  /** Storages and guests may need the nodes' packages and modules. */
  private void nodes() throws InterruptedException {
    Request request = StageRequests.of(NodeRows.FAMILY.rows());
    if (apply("Nodes", request).outcome().run() != null) {
      manager.plan(request).planned().plan().changes().stream()
          .filter(Change::waits)
          .map(Change::node)
          .distinct()
          .forEach(node ->
              notes.add(
                  "Some of the system of "
                      + node
                      + " waits for a reboot: pivm node reboot "
                      + node));
    }
  }

  /** Adds what had failed before the end, as long as guests may be waiting for it. */
  private void catchUp(KitStages parts) {
    if (!stages.record().done().containsKey(PREPARED)
        && !stages.record().guests(LostGuest::isOpen).isEmpty()) {
      problems.put("storages", parts.storages());
      problems.put("leases", parts.leases());
    }
  }

  /** They precede the datacenter's objects, since notification targets name them. */
  private void users(String node) throws IOException, InterruptedException {
    List<String> failed =
        new ArrayList<>(
            apply(
                    "Roles, realms and groups",
                    StageRequests.of(
                        List.of(AccessRows.ROLES, AccessRows.REALMS, AccessRows.GROUPS)))
                .problems());
    kit.map(KitStages::directories).ifPresent(failed::addAll);
    failed.addAll(apply("Users", StageRequests.of(List.of(AccessRows.USERS))).problems());
    problems.put("Users", failed);
    if (kit.isPresent()) {
      kit.get().logins(node, failed.isEmpty());
    } else {
      stages.keep(
          stages
              .record()
              .after(
                  KitStages.NO_LOGINS,
                  List.of(
                      "Without a kit, the former passwords, second factors and token secrets don't work. For a token's new secret: pivm token issue ID")));
    }
  }

  private void datacenter() throws InterruptedException {
    kit.ifPresent(one -> problems.put("storages", one.storages()));
    apply("Storages and datacenter", new StageRequests(manager).datacenter());
  }

  /** Returns why the rebuild has to wait; null if it can go on. */
  private @Nullable String guests(boolean whole) throws IOException, InterruptedException {
    int before = stages.record().vmids(one -> one.state() == State.BACK).size();
    restore();
    new NewerFirewalls(stages).restore();
    guests.configure(finish);
    RequestedFields rules =
        guests.fields(
            stages.record().vmids(one -> one.state() == State.RESTORED),
            DeclaredFirewall.FIELD::equals);
    StageResult firewall =
        apply(
            "Firewall",
            Request.Reconcile.of(ResourceKinds.FIREWALL)
                .only(whole ? rules.and(RequestedFields.allOf(FirewallOperation.KIND)) : rules));
    boolean waits = whole && !finish;
    if (waits
        && stages.record().guests(one -> one.isBack() || one.state() == State.KEPT).isEmpty()
        && !stages.record().guests(LostGuest::isAwaited).isEmpty()) {
      return "No guest has come back. Check that the backup storage is mounted, and that the disks have a storage";
    }
    if (waits
        && (!firewall.problems(0).isEmpty()
            || (former.hadFirewall()
                && !manager
                    .context()
                    .proxmox()
                    .call(ApiCall.get("/cluster/firewall/options"))
                    .asObject()
                    .flag("enable")))) {
      return "The firewall isn't back, so the guests weren't started. Declare or correct it in "
          + ResourceKinds.FIREWALL.path();
    }
    guests.start(vmid -> finish ? List.of() : firewall.problems(vmid));
    if (stages.record().guests(one -> one.state() == State.UNKNOWN).isEmpty()) {
      return null;
    }
    if (whole && stages.record().vmids(one -> one.state() == State.BACK).size() > before) {
      // One of the guests that run now may serve the storage.
      datacenter();
      return guests(true);
    }
    return waits ? "A storage that may have guests' data can't be read. Make it available" : null;
  }

  private void restore() throws IOException, InterruptedException {
    SortedSet<Integer> awaited = stages.record().vmids(LostGuest::isAwaited);
    if (awaited.isEmpty()) {
      return;
    }
    clearRemnants();
    var survivors =
        new Survivors(manager, stages.record().choices(), awaited, former.backupStorages());
    new GuestRestores(stages, former, survivors).run();
    clearRemnants();
  }

  /** An apply would turn what a failed restore leaves into an empty guest. */
  private void clearRemnants() throws InterruptedException {
    SortedSet<Integer> tried =
        stages.record().vmids(one -> one.isAwaited() && one.hasTriedBackup());
    if (!tried.isEmpty()) {
      tried.retainAll(
          stages.observe(tried).guests().values().stream()
              .filter(ObservedGuest::isRemnant)
              .map(ObservedGuest::vmid)
              .collect(Collectors.toSet()));
    }
    if (!tried.isEmpty()) {
      apply("Half-restored guests", new Request.Rebuild(RebuildPlanner.clearing(tried)));
    }
  }

  /** A job would prune these backups as soon as another guest, or an older copy, has the VMID. */
  private @Nullable String protect() throws InterruptedException {
    SortedSet<Integer> missing =
        stages.record().vmids(one -> !one.isBack() && !one.notes().contains(PROTECTED));
    if (!stages.record().done().containsKey(RebuildRecord.JOBS)) {
      var survivors =
          new Survivors(
              manager, stages.record().choices(), new TreeSet<>(), former.backupStorages());
      survivors.unread().forEach(why -> notes.add("There may be newer backups: " + why));
      if (!finish && !survivors.unlisted().isEmpty()) {
        return "The backups on "
            + SpelledNumbers.list(survivors.unlisted())
            + " can't be listed, so there are no backup jobs yet. Make them available";
      }
      List<LostGuest> outdated =
          stages
              .record()
              .guests(
                  one -> one.isRestoredByHand() || (one.isBack() && survivors.hasNewerBackup(one)));
      stages.keep(
          outdated.stream()
              .filter(one ->
                  !one.isRestoredByHand() && stages.record().choices().backup(one.vmid()) == null)
              .map(one -> one.noting("it has a newer backup: pivm guest restore " + one.vmid()))
              .toList());
      outdated.forEach(one -> missing.add(one.vmid()));
      missing.addAll(unknownOwners(survivors));
    }
    if (missing.isEmpty()) {
      return null;
    }
    StageResult result =
        apply("Backups of missing guests", new Request.Rebuild(RebuildPlanner.protecting(missing)));
    Set<Integer> safe = result.outcome().wellDone(missing);
    stages.keep(
        stages.record().guests(one -> safe.contains(one.vmid())).stream()
            .map(one -> one.noting(PROTECTED))
            .toList());
    return finish || stages.record().ended() || result.problems().isEmpty()
        ? null
        : "The backups of missing guests can't be protected, so there are no backup jobs yet. Remove the cause";
  }

  /** Notes the other VMIDs that have backups, and returns those that may have been lost too. */
  private List<Integer> unknownOwners(Survivors survivors) {
    Set<Integer> known = stages.record().vmids(_ -> true);
    List<Integer> others =
        survivors.owners().stream()
            .filter(vmid -> !known.contains(vmid) && survivors.inventory().guest(vmid) == null)
            .toList();
    stages.keep(
        stages
            .record()
            .after(
                "others",
                others.isEmpty()
                    ? List.of()
                    : List.of(
                        "There are also backups of "
                            + others.stream().map(String::valueOf).collect(Collectors.joining(", "))
                            + ", which may be deleted or newer guests. To restore one: pivm guest restore VMID")));
    return others.stream()
        .filter(vmid -> survivors.backups(vmid).stream().anyMatch(former::mayHaveHad))
        .toList();
  }

  private void health() throws InterruptedException {
    Set<Integer> back = stages.record().vmids(one -> one.state() == State.BACK);
    problems.put(
        "health",
        manager.health().entrySet().stream()
            .filter(one -> back.contains(one.getKey()) && !one.getValue().works())
            .map(one ->
                "guest "
                    + one.getKey()
                    + (one.getValue().fails()
                        ? " fails its health check: "
                        : " couldn't be checked: ")
                    + one.getValue().reason())
            .toList());
  }

  /**
   * A rule or job can't be created while one of its guests is missing. Those that exist may have
   * been edited since.
   */
  private void missingObjects() throws InterruptedException {
    for (ClusterCollection row :
        List.of(HaRows.REPLICATION_JOBS, HaRows.RULES, BackupRows.BACKUP_JOBS)) {
      Request request = new StageRequests(manager).missing(row);
      if (request != null) {
        apply("Missing " + row.kind().plural(), request);
      }
    }
  }

  private void undeclaredHa(SortedSet<Integer> back) throws InterruptedException {
    List<RebuildPlanner.Edit> edits =
        stages.record().choices().onlyDeclared()
            ? List.of()
            : former.undeclaredHa(back, manager.context().proxmox());
    if (!edits.isEmpty()) {
      apply("Undeclared HA resources", new Request.Rebuild(RebuildPlanner.editing(edits)));
    }
  }

  private void end(SortedSet<Integer> back) throws IOException, InterruptedException {
    apply("Permissions", StageRequests.of(List.of(AccessRows.TOKENS, PermissionRows.PERMISSIONS)));
    apply("Replication", StageRequests.of(List.of(HaRows.REPLICATION_JOBS)));
    undeclaredHa(back);
    apply(
        "HA",
        Request.Reconcile.of(ResourceKinds.GUESTS, ResourceKinds.of(HaRows.RULES))
            .only(
                guests.fields(back, "ha"::equals).and(RequestedFields.allOf(HaRows.RULES.kind()))));
    apply("Backup jobs", Request.Reconcile.of(ResourceKinds.BACKUP_JOBS));
    stages.keep(stages.record().after(RebuildRecord.JOBS, List.of()));
    manager.identityCheck().endRebuild();
    if (manager.identityCheck().record()) {
      notes.add(IdentityFile.PATH + " now names this cluster. Commit it.");
    }
    notes.addAll(client.startServices(stages.record()));
    stages.keep(stages.record().atEnd());
  }
}
