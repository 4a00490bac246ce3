package pivm.engine.procedures.hostupdate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.manifest.read.UpdateReader;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.WindowState;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Guest;
import pivm.simulator.state.HaResource;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Task;

/**
 * Kills a host update at each call to the cluster, before or after it takes effect. The next run
 * must continue, and the state in between must be reported.
 */
class KilledHostUpdateTest {
  private static final String NODE = "pve-01";
  private static final String CONTAINER =
      """
      arch: amd64
      hostname: ct203
      memory: 512
      ostype: debian
      rootfs: local-lvm:vm-203-disk-0,size=8G
      swap: 512
      unprivileged: 1
      """;
  private static final Duration LONG = Duration.ofMinutes(3);

  @TempDir private Path state;

  private static final class Killed extends RuntimeException {}

  /** A cluster with an HA guest, another VM and a container on the node. */
  private static final class World {
    final SimulatedCluster cluster;
    final SimulatedProxmox proxmox;

    World() {
      var builder =
          SimulatedCluster.builder()
              .seed(1)
              .time(SimulatedTime.manual(Instant.parse("2026-11-24T04:00:00Z")))
              .nodes("pve-01", "pve-02", "pve-03")
              .hardware(16, 64L << 30);
      for (int vmid : List.of(201, 202)) {
        builder.guest(Kind.QEMU, vmid, NODE, vm(vmid), true);
      }
      builder.guest(Kind.LXC, 203, NODE, CONTAINER, true);
      cluster = builder.build();
      cluster.change(all -> {
        var resource = new HaResource("vm:201");
        resource.options().put("state", "started");
        resource.crmState("started");
        all.haResources().put("vm:201", resource);
        all.ceph().install(Duration.ZERO);
      });
      cluster.advance(Duration.ofSeconds(15));
      proxmox = new SimulatedProxmox(cluster, null);
    }

    private static String vm(int vmid) {
      return """
      memory: 2048
      name: vm%1$d
      ostype: l26
      scsi0: local-lvm:vm-%1$d-disk-0,size=8G
      """
          .formatted(vmid);
    }

    boolean inMaintenance() {
      boolean[] said = {false};
      cluster.change(all -> said[0] = all.node(NODE).inMaintenance());
      return said[0];
    }

    List<String> guests() {
      List<String> guests = new ArrayList<>();
      cluster.change(all -> {
        for (Guest guest : all.guests()) {
          guests.add(guest.vmid() + " " + guest.node() + " " + guest.isRunning());
        }
      });
      return guests.stream().sorted().toList();
    }

    int boots() {
      int[] boots = {0};
      cluster.change(all -> boots[0] = all.node(NODE).boots());
      return boots[0];
    }
  }

  /** A manager of the cluster that can be killed. */
  private final class Manager {
    final PipelineContext context;
    final HostUpdate update;
    final HostUpdates manifest;
    final World world;

    Manager(World world, Dying dying, String drain) {
      this.world = world;
      update = new HostUpdate(dying, new FileStore(state), NODE);
      manifest =
          UpdateReader.hosts("manifest", "{\"reboot\": \"always\", \"drain\": \"" + drain + "\"}")
              .value();
      context =
          new PipelineContext(
              new RunConnection(dying, Observer.overAsRoot(dying), "root@pam", null),
              new RunSettings(
                  new Actor.Timer("pivm-hosts"),
                  "test",
                  RailPolicy.defaults(),
                  WaitLimits.defaults().withParallelism(1, 1)),
              new RunServices(
                  reference -> "",
                  GuestUnlocker.none(),
                  new OperationWorkers(
                      Map.of(
                          HostOperation.KIND,
                          update.worker("/usr/bin/pivm", RailPolicy.defaults())))),
              world.proxmox,
              new FileStore(state),
              new PreflightReader(
                      world.proxmox,
                      NodeShell.none(),
                      world.proxmox,
                      new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
                  ::read,
              (_, _) -> ClusterLock.NONE,
              dying);
    }

    RunResult run(boolean goesOn, List<String> nodes) throws InterruptedException {
      HostUpdate.Prepared prepared =
          update.prepare(
              context.observer(),
              context.proxmox(),
              manifest,
              nodes,
              goesOn,
              WindowState.NONE,
              RailPolicy.defaults(),
              world.proxmox.now());
      PlanningResult planned =
          new Pipeline(context)
              .planDirectly(
                  new DesiredState(List.of()),
                  new TreeSet<>(),
                  (_, _) -> prepared.plan(),
                  Pipeline.ReviewInput.forGuests(new TreeSet<>()));
      assertThat(planned.reviewed().blocked())
          .as(planned.reviewed().verdicts().toString())
          .isFalse();
      assertThat(planned.reviewed().openConfirmations()).isEmpty();
      try (PlanApplier applier = PlanApplier.begin(context, "test")) {
        return applier.run(planned, new StopSignal(), RunEventListener.none());
      }
    }

    void settle() throws InterruptedException {
      try (PlanApplier applier = PlanApplier.begin(context, "test")) {
        applier
            .settle(new StopSignal())
            .forEach(report -> assertThat(report.settled()).as(report.toString()).isTrue());
      }
    }
  }

  /** Kills the run at one of its calls, before or after it takes effect. */
  private static final class Dying implements Proxmox, NodeShell {
    private final SimulatedProxmox proxmox;
    private final SimulatedNodes nodes;
    private final int last;
    private final boolean heard;
    private int said;

    Dying(World world, int last, boolean heard) {
      this.proxmox = world.proxmox;
      this.nodes = new SimulatedNodes(world.cluster);
      this.last = last;
      this.heard = heard;
    }

    private boolean dies() {
      if (said >= last) {
        throw new Killed();
      }
      boolean dying = ++said == last;
      if (dying && !heard) {
        throw new Killed();
      }
      return dying;
    }

    @Override
    public Response answer(ApiCall call) {
      if (call.isRead()) {
        if (said >= last) {
          throw new Killed();
        }
        return proxmox.answer(call);
      }
      boolean dying = dies();
      Response answer = proxmox.answer(call);
      if (dying) {
        throw new Killed();
      }
      return answer;
    }

    @Override
    public boolean reaches(String node) {
      return true;
    }

    @Override
    public int stream(
        String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
        throws IOException {
      String verb = task.command().get(4);
      if (List.of("facts", "look", "state", "poll", "refresh").contains(verb) && said < last) {
        return nodes.stream(node, task, in, out, err);
      }
      boolean dying = dies();
      int result = nodes.stream(node, task, in, out, err);
      if (dying) {
        throw new Killed();
      }
      return result;
    }

    @Override
    public void close() {}
  }

  private void reset() throws IOException {
    try (Stream<Path> files = Files.walk(state)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.delete(file);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ha-maintenance", "shutdown"})
  @Tag("long")
  void theNextRunGoesOnRestartsOnceAndTakesAllBack(String drain) throws Exception {
    boolean done = false;
    int last = 1;
    for (; !done; last++) {
      for (boolean heard : List.of(false, true)) {
        reset();
        done |= killed(drain, last, heard);
      }
    }
    assertThat(last).as("words that a kill could follow").isGreaterThan(6);
  }

  /** True if the run ended before it would have been killed. */
  private boolean killed(String drain, int last, boolean heard) throws Exception {
    String name = "killed at %d, heard %s".formatted(last, heard);
    var world = new World();
    List<String> before = world.guests();
    boolean ended;
    try {
      ended =
          new Manager(world, new Dying(world, last, heard), drain)
              .run(false, List.of(NODE))
              .succeeded();
      assertThat(ended).isTrue();
    } catch (Killed killed) {
      ended = false;
    }
    world.cluster.advance(Duration.ofSeconds(30));
    var next = new Manager(world, new Dying(world, Integer.MAX_VALUE, true), drain);
    if (world.inMaintenance()) {
      assertThat(Objects.requireNonNull(next.update.unfinished().get(NODE)))
          .as(name)
          .contains("HA maintenance");
    }
    next.settle();
    List<String> open = next.update.open();
    if (!open.isEmpty()) {
      RunResult result = next.run(true, open);
      assertThat(result.succeeded()).as(name + ": " + result).isTrue();
    } else if (!ended) {
      assertThat(world.boots()).as(name + ": nothing was begun, or all was done").isIn(1, 2);
    }
    world.cluster.advance(LONG);
    assertThat(world.guests()).as(name).isEqualTo(before);
    assertThat(world.inMaintenance()).as(name).isFalse();
    world.cluster.change(all -> assertThat(all.ceph().has("noout")).as(name).isFalse());
    assertThat(next.update.unfinished()).as(name).isEmpty();
    if (ended || !open.isEmpty()) {
      assertThat(world.boots()).as(name).isEqualTo(2);
    }
    return ended;
  }
}
