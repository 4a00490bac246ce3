package pivm.engine.plan;

import java.time.ZoneOffset;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.connect.NodeAccess;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.sdn.SdnCommit;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.UserFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.LockRemoval;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.ManualChoice;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.VmidPolicy;
import pivm.engine.observe.files.Replacement;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.observe.preflight.ThisMachine;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.observed.Readings;
import pivm.engine.plan.pipeline.BaseStore;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PreflightSource;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.procedures.maintenance.NodeMaintenance;
import pivm.engine.procedures.node.HostScript;
import pivm.engine.procedures.power.ClusterPower;
import pivm.engine.procedures.rehearsal.RehearsalRecords;
import pivm.engine.procedures.rehearsal.RehearsalSettings;
import pivm.engine.procedures.rehearsal.RehearsalWorker;
import pivm.engine.procedures.volume.VolumeWorker;
import pivm.engine.rails.MaintenanceTime;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.request.Request;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.workers.command.CommandClient;
import pivm.engine.run.workers.command.CommandWorker;
import pivm.engine.run.workers.filesystem.FileSystemWorker;
import pivm.engine.run.workers.firewall.ClusterProbes;
import pivm.engine.run.workers.firewall.FirewallWorker;
import pivm.engine.run.workers.firstboot.DueSetups;
import pivm.engine.run.workers.firstboot.SetupWorker;
import pivm.engine.run.workers.guestfile.GuestFileWorker;
import pivm.engine.run.workers.health.GuestHealthChecks;
import pivm.engine.run.workers.health.HealthWorker;
import pivm.engine.run.workers.network.NetworkWorker;
import pivm.engine.run.workers.oci.ContainerImages;
import pivm.engine.run.workers.reattach.ReattachWorker;
import pivm.engine.run.workers.rebuild.RebuildWorker;
import pivm.engine.run.workers.replication.ReplicationWorker;
import pivm.engine.run.workers.sdn.SdnWorker;
import pivm.engine.run.workers.system.SystemWorker;
import pivm.engine.run.workers.unlock.UnlockWorker;
import pivm.engine.store.Store;
import pivm.engine.store.UrgentStore;
import pivm.engine.store.secret.ClusterKey;
import pivm.engine.store.secret.SecretSource;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/** Creates the components of a manager from the settings of a workspace. */
public final class ClusterParts {
  private static final int STEPS_IN_TOTAL = 32;

  /** sshd allows ten sessions on one connection. */
  private static final int COMMANDS_ON_NODE = 8;

  private final Workspace workspace;
  private final PipelineContext context;
  private final ImageParts images;
  private final ContainerImages containerImages;
  private final NetworkParts networks;
  private final CollectionParts collections;
  private final NetworkWorker network;
  private final ContainerPatching patching;
  private final HostUpdate hostUpdate;
  private final NodeMaintenance maintenance;
  private final ClusterPower power;
  private final ClusterLock lock;
  private final CommandWorker commands;
  private final PathRestores restores;
  private final boolean rebuilds;
  private final List<PlannedKind> kinds;

  ClusterParts(
      Workspace workspace,
      ClusterConnection connection,
      String cluster,
      Store store,
      ManagerCaller caller,
      DeclaredResources declared) {
    this.workspace = workspace;
    this.rebuilds = caller.rebuilds();

    NodeAccess node = connection.node();
    NodeShell shell = connection.shell();
    this.lock = connection.lock(store);
    var machine = new ThisMachine(shell);
    var preflights =
        new PreflightReader(
            connection.proxmox(),
            shell,
            TimeSource.system(),
            new GuestRoles(
                workspace.settings().text(GitKeys.URL), Stores.hosts(workspace), machine));
    this.images = new ImageParts(workspace, connection, caller.version(), store, shell);
    this.networks = NetworkParts.of(workspace, connection, store);
    this.network = networks.worker(caller.confirmation());
    this.patching = UpdateParts.containers(workspace, store, shell);
    this.hostUpdate =
        new HostUpdate(shell, store, node == null ? null : node.node())
            .with(declared::relations, StayingGuests.NONE)
            .from(new GuestRoles(null, machine)::runsPivm);
    RailPolicy policy = policy(workspace.settings()).skippingBackups(caller.withoutBackup());
    this.maintenance =
        new NodeMaintenance(
            connection.proxmox(),
            connection.observer(),
            shell,
            policy,
            new GuestRoles(null, machine)::runsPivm,
            node == null
                ? null
                : new NodeMaintenance.OwnNode(
                    node.node(),
                    UpdateParts.continuation(workspace, List.of("node", "reboot", node.node()))),
            workspace.settings().integer(SettingKeys.PARALLEL));
    this.collections =
        new CollectionParts(
            workspace,
            connection.proxmox(),
            shell,
            secrets(workspace, store),
            connection.user(),
            ConcurrentHashMap.newKeySet(),
            Readings.of(connection));
    this.kinds =
        List.of(
            new PlannedKind(ResourceKinds.IMAGES, images::observer, images.worker()),
            new PlannedKind(ResourceKinds.NETWORK, networks::observer, network));
    GuestUnlocker unlocker = connection.unlocker();
    var workers =
        new HashMap<ObjectKind, OperationWorker>(
            Map.of(
                SetupOperation.KIND,
                new SetupWorker(
                    shell, new DueSetups(store), script -> UserFiles.of(workspace).text(script)),
                HealthOperation.KIND,
                new HealthWorker(shell),
                FileSystemGrowth.KIND,
                new FileSystemWorker(),
                RehearsalOperation.KIND,
                new RehearsalWorker(
                    shell,
                    unlocker,
                    RehearsalSettings.of(workspace.settings(), null).room(),
                    new RehearsalRecords(store)),
                PatchOperation.KIND,
                patching.worker(TimeSource.system().now()),
                PatchOperation.VM_KIND,
                patching.worker(TimeSource.system().now()),
                HostOperation.KIND,
                hostUpdate.worker(UpdateParts.continuation(workspace, "hosts"), policy)));
    this.power =
        new ClusterPower(
            connection.proxmox(),
            connection.observer(),
            store,
            shell,
            new GuestRoles(null, machine)::runsPivm);
    this.containerImages =
        images.ofContainers(
            seen ->
                RecoveryRequests.unusedVmids(
                    VmidPolicy.of(connection.proxmox())
                        .temporary(ContainerImageOperation.FIRST_TEMPORARY_VMID),
                    declared,
                    seen),
            declared::guests);
    workers.put(ContainerImageOperation.KIND, containerImages);
    workers.put(VolumeDeletion.KIND, new VolumeWorker());
    workers.put(ReplicationRun.KIND, new ReplicationWorker());
    workers.put(
        GuestFileOperation.KIND,
        new GuestFileWorker(shell, path -> UserFiles.of(workspace).text(path)));
    workers.put(LockRemoval.KIND, new UnlockWorker(shell));
    workers.put(PowerOperation.KIND, power.worker(store));
    workers.put(ReattachOperation.KIND, new ReattachWorker());
    workers.put(RebuildOperation.KIND, new RebuildWorker(shell));
    workers.put(
        MaintenanceOperation.KIND,
        maintenance.worker(declared::relations, caller.actor().displayName()));
    workers.put(
        FirewallOperation.KIND,
        new FirewallWorker(
            shell,
            new ClusterProbes(
                networks.reach(),
                () -> connection.sharesNetwork(workspace),
                shell,
                declared::guests,
                new GuestRoles(null, machine)::runsPivm)));
    workers.putAll(collections.workers());
    workers.put(
        SystemChange.KIND,
        new SystemWorker(
            shell,
            node != null,
            () -> declared.systems(shell),
            collections.secrets(),
            new HostScript(shell)::archiveSettings));
    boolean fromGit = workspace.settings().text(GitKeys.URL) != null;
    workers.put(
        SdnCommit.KIND,
        new SdnWorker(networks.networks(), connection.hasRoot(), declared::guests, shell, fromGit));
    this.commands =
        new CommandWorker(
            connection.guests(TimeSource.system()),
            () -> healthChecks(connection.observer().outline().rights()),
            caller.actor(),
            null,
            null,
            null);
    this.restores = new PathRestores(connection, TimeSource.system());
    workers.put(CommandRun.KIND, commands);
    kinds.forEach(kind -> workers.put(kind.kind().object(), kind.worker()));
    BaseStore base = FolderBase.open(workspace, store);
    this.context =
        new PipelineContext(
            new RunConnection(
                connection.proxmox(), connection.observer(), connection.user(), cluster),
            new RunSettings(
                caller.actor(),
                caller.version(),
                policy,
                WaitLimits.defaults()
                    .withParallelism(
                        workspace.settings().integer(SettingKeys.PARALLEL), STEPS_IN_TOTAL),
                fromGit),
            new RunServices(secrets(workspace, store), unlocker, new OperationWorkers(workers)),
            TimeSource.system(),
            store,
            PreflightSource.of(preflights),
            lock,
            shell,
            new LocalUses(workspace, node, machine, declared),
            ClusterBooks.of(connection, store, base.checkout(), workspace::remark),
            base);
  }

  /**
   * Identifies the manager that is changing the cluster, whichever machine it runs on. If there is
   * no such manager, identifies the run that is in progress on this machine.
   */
  @Nullable String changing() {
    String holder = lock.holder();
    return holder == null ? context.store().holder() : holder;
  }

  /**
   * Manifests from a git repository can only use a secret if the cluster's own settings allow it.
   */
  private static SecretSource secrets(Workspace workspace, Store store) {
    var source =
        new SecretSource(workspace.environment(), workspace.directory())
            .with(() -> ClusterKey.read(store));
    String named = workspace.settings().text(GitKeys.SECRETS);
    return workspace.settings().text(GitKeys.URL) == null
        ? source
        : source.only(
            named == null ? Set.of() : Set.copyOf(List.of(named.strip().split("[,\\s]+"))));
  }

  /**
   * @throws PivmException if the window's calendar expression is invalid
   */
  private static RailPolicy policy(Settings settings) {
    RailPolicy policy = settings.railPolicy();
    try {
      MaintenanceTime.at(policy.maintenanceWindow(), TimeSource.system().now(), ZoneOffset.UTC);
      return policy;
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST,
          wrong,
          "rails.maintenanceWindow: " + wrong.getMessage() + ".",
          "Correct this setting in variables.json.");
    }
  }

  /** Returns the number of concurrent steps that a request allows on each node. */
  public WaitLimits limits(Request request, DeclaredResources declared) {
    int perNode =
        switch (request) {
          case Request.ShutDownCluster _, Request.StartCluster _ -> ClusterPower.PARALLEL;
          case Request.UpdateContainers _, Request.UpdateVms _, Request.UpdateAll _
              when workspace.option("--parallel") == null ->
              declared.of(ResourceKinds.CONTAINER_UPDATES).parallel();
          case Request.Act(_, GuestActionPlanner.Commanding command, _)
              when !command.snapshot() && workspace.option("--parallel") == null ->
              COMMANDS_ON_NODE;
          default -> context.settings().limits().perNode();
        };
    return context.settings().limits().withParallelism(perNode, Math.max(perNode, STEPS_IN_TOTAL));
  }

  public PipelineContext context() {
    return context;
  }

  /**
   * Returns the planners and workers for all kinds of resources other than guests and collections.
   *
   * @throws IllegalArgumentException if a kind can't be planned
   */
  List<PlannedKind> kinds(Collection<ResourceKind<?>> wanted) {
    for (ResourceKind<?> one : wanted) {
      if (!one.planned()) {
        throw new IllegalArgumentException(one + " can't be planned");
      }
    }
    return kinds.stream().filter(kind -> wanted.contains(kind.kind())).toList();
  }

  CollectionParts collections() {
    return collections;
  }

  ImageParts images() {
    return images;
  }

  ContainerImages containerImages() {
    return containerImages;
  }

  public NetworkParts networks() {
    return networks;
  }

  public NetworkWorker network() {
    return network;
  }

  /**
   * Returns the context for a request's run. If a run updates both guests and nodes, both parts of
   * the update are resumed after a node restarts.
   */
  public PipelineContext context(Request request) {
    if (request.urgent()) {
      var store = new UrgentStore(context.store());
      var workers = new OperationWorkers(Map.of(PowerOperation.KIND, power.worker(store)));
      return context.withWorkers(workers).urgent(store);
    }
    if (!(request instanceof Request.UpdateAll)) {
      return context;
    }
    var workers = new HashMap<>(context.services().workers().byKind());
    workers.put(
        HostOperation.KIND,
        hostUpdate.worker(UpdateParts.continuation(workspace, "all"), context.policy()));
    return context.withWorkers(new OperationWorkers(workers));
  }

  /** Does the same for a request that may run a command, whose results go to a client. */
  public PipelineContext context(Request request, @Nullable CommandClient client) {
    GuestActionPlanner.Commanding command = request.commanding();
    if (command == null) {
      return context(request);
    }
    var workers = new HashMap<>(context.services().workers().byKind());
    Replacement input =
        request instanceof Request.Act(var vmids, GuestActionPlanner.RestorePath path, _)
            ? restores.of(vmids.first(), path)
            : null;
    workers.put(CommandRun.KIND, commands.of(command, client, input));
    return context.withWorkers(new OperationWorkers(workers));
  }

  public PathRestores restores() {
    return restores;
  }

  public ClusterPower power() {
    return power;
  }

  public UpdateAllRun updateAll() {
    return new UpdateAllRun(context.store(), patching, hostUpdate);
  }

  ContainerPatching patching() {
    return patching;
  }

  NodeMaintenance maintenance() {
    return maintenance;
  }

  HostUpdate hostUpdate() {
    return hostUpdate;
  }

  /** Plans a request with other manifests, and without anybody's answers. */
  public Plan compared(Workspace other, DeclaredResources entries, Request.Reconcile request)
      throws InterruptedException {
    return new RequestPlanner(this, entries, other)
        .plan(request.keeping(false), new PlanApprovals(context(), other))
        .planned()
        .plan();
  }

  /** Reads the base. A reset, a rebuild, a commit and a download of images never keep anything. */
  Sides sides(Request.Reconcile request, DeclaredResources declared) {
    boolean enforces =
        rebuilds
            || request.reset()
            || context.base().checkout() == null
            || request.resources().equals(Set.of(ResourceKinds.IMAGES));
    ManualChoice choice = request.choice();
    Set<Integer> owed = context.requests().owedStarts();
    return new Sides(
        context.base().read(declared::guests, context.observer()),
        choice.keeping(
            !enforces
                && Objects.requireNonNullElse(
                    choice.keeps(), FolderKeys.keeps(workspace.settings()))),
        owed::contains,
        context.base().checkout() == null || !request.requested().commits().isEmpty());
  }

  /** Returns the health checks of the entries, as far as this connection may run their commands. */
  public GuestHealthChecks healthChecks(AccessRights rights) {
    PipelineContext context = context();
    if (workspace.option(Workspace.APPLIED_COMMIT) == null) {
      return GuestHealthChecks.allowedBy(
          rights,
          context.settings().fromGit(),
          context.proxmox(),
          context.observer(),
          context.shell(),
          context.time());
    }
    // The entries are a commit's, but the connection is this machine's, which may be root's.
    return GuestHealthChecks.withoutCommands(
        "a command from git only runs with the git agent's token",
        context.proxmox(),
        context.observer(),
        context.shell(),
        context.time());
  }
}
