package pivm.engine.run.workers.oci;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Manager;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.PivmRole;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunResumer;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;
import pivm.simulator.LocalRegistry;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.Guest;

/**
 * A timer, and a running container with a mount point that was created from version 1 of an image.
 */
final class ImageWorld implements Proxmox {
  static final String PATH = "/nodes/pve-01/lxc/210";

  final SimulatedCluster cluster =
      Manager.cluster().user("pivm@pve", "secret").token("pivm@pve!pivm", "secret").build();
  final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, Manager.TOKEN);
  private SimulatedProxmox login = proxmox;
  private final LocalRegistry registry;
  Store store;
  Map<String, String> environment = Map.of();
  String template;
  Actor actor = new Actor.Timer("pivm-guests");
  String fields = "\"image_updates\": \"allowed\",";
  String env = "TZ=CET";

  /** Runs before and after each of PIVM's calls. */
  Consumer<ApiCall> around = _ -> {};

  ImageWorld(LocalRegistry registry, Path folder) throws InterruptedException {
    this.registry = registry;
    this.store = new FileStore(folder);
    this.template = "oci:" + registry.image("stable");
    push("1", "/one", "");
    apply();
    assertThat(running()).isTrue();
  }

  /** Moves the tag, and lets the timer's last answer expire. */
  void push(String version, String entrypoint, String more) {
    registry.push(cluster, "stable", version, entrypoint, more);
    later();
  }

  void later() {
    proxmox.sleep(Duration.ofMinutes(16));
  }

  private PipelineContext context() {
    var images =
        new ContainerImages(
            new TagDigests(new RegistryClient(environment), store, proxmox),
            store,
            NodeShell.none(),
            "local",
            _ -> IntStream.range(210, 220),
            this::declared);
    return new PipelineContext(
        new RunConnection(
            this,
            Observer.over(this),
            login.equals(proxmox) ? "root@pam!pivm" : "pivm@pve!pivm",
            null),
        new RunSettings(
            actor, "test", RailPolicy.defaults(), WaitLimits.defaults().withParallelism(1, 1)),
        RunServices.none()
            .withWorkers(new OperationWorkers(Map.of(ContainerImageOperation.KIND, images))),
        proxmox,
        store,
        new PreflightReader(
                proxmox,
                NodeShell.none(),
                proxmox,
                new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
            ::read,
        (_, _) -> ClusterLock.NONE,
        NodeShell.none());
  }

  PlanningResult plan() throws InterruptedException {
    return new Pipeline(context()).plan(declared(), Pipeline.ReviewInput.none());
  }

  private DesiredState declared() {
    var read =
        ManifestReader.read(
            "guests.json",
            """
            [{"type": "lxc", "vmid": 210, "hostname": "web", "template": "%s", "node": "pve-01", %s
              "storage": "local-lvm:2", "net0": "name=eth0,bridge=vmbr0", "state": "running",
              "options": {"mp0": "local-lvm:1,mp=/data"%s}}]
            """
                .formatted(template, fields, env.isEmpty() ? "" : ", \"env\": \"" + env + "\""));
    assertThat(read.hasErrors()).as("%s", read.findings()).isFalse();
    return read.value();
  }

  RunResult apply() throws InterruptedException {
    PlanningResult planned = plan();
    assertThat(planned.reviewed().blocked()).as("%s", planned.reviewed().verdicts()).isFalse();
    assertThat(planned.reviewed().openConfirmations()).isEmpty();
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      return applier.run(planned, new StopSignal(), RunEventListener.none());
    }
  }

  void resume() throws InterruptedException {
    around = _ -> {};
    try (PlanApplier applier = PlanApplier.begin(context(), "test")) {
      assertThat(applier.settle(new StopSignal())).allMatch(RunResumer.Report::settled);
    }
  }

  Map<String, String> config() {
    var values =
        new TreeMap<>(
            GuestConfig.ofConfig(
                    GuestType.LXC, proxmox.call(ApiCall.get(PATH + "/config")).asObject())
                .values());
    values.keySet().removeAll(Set.of("parent", "digest"));
    return values;
  }

  void set(String key, String value) {
    proxmox.call(ApiCall.put(PATH + "/config").with(key, value));
  }

  boolean running() {
    return "running"
        .equals(proxmox.call(ApiCall.get(PATH + "/status/current")).asObject().text("status"));
  }

  /** From now on, PIVM only has the role that its setup creates. */
  void useOwnRole() {
    proxmox.call(
        ApiCall.post("/access/roles")
            .with("roleid", PivmRole.NAME)
            .with("privs", String.join(",", PivmRole.PRIVILEGES) + ",Sys.AccessNetwork"));
    proxmox.call(
        ApiCall.put("/access/acl")
            .with("path", "/")
            .with("users", "pivm@pve")
            .with("roles", PivmRole.NAME));
    login = new SimulatedProxmox(cluster, "pivm@pve!pivm=secret");
  }

  void byHand(ApiCall call) {
    proxmox.call(call);
    later();
  }

  void edit(Consumer<Guest> change) {
    cluster.change(all -> change.accept(Objects.requireNonNull(all.findGuest(210))));
  }

  List<String> volumes() {
    return volumes("local-lvm");
  }

  List<String> volumes(String storage) {
    return proxmox
        .call(ApiCall.get("/nodes/pve-01/storage/" + storage + "/content"))
        .objects()
        .stream()
        .map(one -> one.text("volid", ""))
        .toList();
  }

  @Override
  public Response answer(ApiCall call) {
    around.accept(call);
    Response response = login.answer(call);
    around.accept(call);
    return response;
  }

  @Override
  public void close() {}
}
