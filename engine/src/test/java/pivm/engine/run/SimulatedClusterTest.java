package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.run.follow.CurrentGuestReader;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.history.Journal;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Disruptions;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.SimulatedTime;

/** Applies manifests to the simulated cluster with the real planner and safety rails. */
@Tag("long")
class SimulatedClusterTest {
  private static final String TOKEN = "root@pam!pivm";

  private static final String MANIFEST =
      """
      [
        {"type": "lxc", "vmid": 210, "hostname": "proxy", "node": "pve-1",
         "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
         "memory": 1024, "storage": "local-lvm:12",
         "net0": "name=eth0,bridge=vmbr0,ip=dhcp", "state": "running"},
        {"type": "vm", "vmid": 310, "hostname": "worker", "node": "pve-2",
         "template": "local:iso/debian-13.iso", "memory": 2048, "storage": "local-lvm:16",
         "net0": "virtio,bridge=vmbr0", "state": "running"},
        {"type": "vm", "vmid": 320, "hostname": "copy", "template": 9000, "memory": 1024,
         "storage": "local-lvm:8", "state": "running"},
        {"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "local:vztmpl/EXISTING",
         "memory": 1024, "state": "running"},
        {"type": "vm", "vmid": 101, "hostname": "vm101", "template": "local:iso/EXISTING",
         "storage": "local-lvm:40", "options": {"description": "declared"}}
      ]
      """;

  /** A cluster with one manager. */
  private static final class World {
    final SimulatedCluster cluster;
    final TickingProxmox proxmox;
    final Faults faults;
    private final PipelineContext pipelineContext;
    private final DesiredState desired;

    World() {
      cluster =
          SimulatedCluster.builder()
              .name("test")
              .seed(7)
              .time(SimulatedTime.manual(Instant.parse("2026-01-01T00:00:00Z")))
              .nodes("pve-1", "pve-2")
              .hardware(16, 64L << 30)
              .token(TOKEN, "secret")
              .guest(
                  Kind.LXC,
                  100,
                  "pve-1",
                  """
                  arch: amd64
                  hostname: ct100
                  memory: 512
                  ostype: debian
                  rootfs: local-lvm:vm-100-disk-0,size=8G
                  swap: 512
                  unprivileged: 1
                  """,
                  true)
              .guest(
                  Kind.QEMU,
                  101,
                  "pve-2",
                  """
                  boot: order=scsi0
                  memory: 2048
                  name: vm101
                  ostype: l26
                  scsi0: local-lvm:vm-101-disk-0,size=32G
                  scsihw: virtio-scsi-single
                  """,
                  true)
              .guest(
                  Kind.QEMU,
                  9000,
                  "pve-1",
                  """
                  boot: order=scsi0
                  memory: 1024
                  name: golden
                  ostype: l26
                  scsi0: local-lvm:base-9000-disk-0,size=8G
                  template: 1
                  """,
                  false)
              .build();
      faults = Faults.in(cluster);
      proxmox = new TickingProxmox(cluster, TOKEN, "secret");
      pipelineContext =
          new PipelineContext(
              new RunConnection(proxmox, Observer.over(proxmox), TOKEN, null),
              new RunSettings(
                  new Actor.Human("root"),
                  "test",
                  RailPolicy.defaults(),
                  WaitLimits.defaults().withParallelism(1, 1)),
              new RunServices(
                  reference -> {
                    throw new IllegalStateException("no secrets here: " + reference);
                  },
                  GuestUnlocker.none(),
                  OperationWorkers.none()),
              proxmox,
              new FileStore(Path.of("unused")),
              (guest, _) -> {
                throw new IllegalStateException("nothing is destroyed here: " + guest.subject());
              },
              (_, _) -> ClusterLock.NONE,
              NodeShell.none());
      var read = ManifestReader.read("guests.json", MANIFEST);
      assertThat(read.findings()).isEmpty();
      desired = read.value();
    }

    ReviewedPlan plan() throws InterruptedException {
      // Proxmox updates the power states in the cluster's list every ten seconds.
      cluster.advance(Duration.ofSeconds(15));
      return new Pipeline(pipelineContext).plan(desired, Pipeline.ReviewInput.none()).reviewed();
    }

    void run(Journal journal) throws InterruptedException {
      ReviewedPlan plan = plan();
      assertThat(plan.verdicts()).noneMatch(Verdict::isBlocked);
      assertThat(plan.openConfirmations()).isEmpty();
      var context =
          RunContexts.of(
                  pipelineContext.actor(), TOKEN, proxmox, journal, proxmox, RunServices.none())
              .withLimits(pipelineContext.settings().limits());
      try {
        new Executor(RunCause.NONE, null).run(plan, context, RunEventListener.none());
      } catch (Killed killed) {
        // The next run completes the interrupted steps.
      }
    }

    void resume(MortalJournal journal) {
      Run run = new Run("run-1", journal.records, 0);
      if (run.ended() == null) {
        var resumer =
            new RunResumer(
                proxmox,
                pipelineContext.observer(),
                proxmox,
                WaitLimits.defaults(),
                new StopSignal(),
                GuestUnlocker.none(),
                OperationWorkers.none());
        assertThat(resumer.settle(run, journal.records::add, Map.of()).settled()).isTrue();
      }
    }

    void check(String name) throws InterruptedException {
      // All tasks of others have ended by then.
      cluster.advance(Duration.ofHours(1));
      ReviewedPlan next = plan();
      assertThat(next.plan().steps()).as(name + ": the next plan is empty").isEmpty();
      var inventory = pipelineContext.observer().observe(ObservationRequest.everything());
      assertThat(inventory.guests().keySet())
          .as(name)
          .isEqualTo(new TreeSet<>(List.of(100, 101, 210, 310, 320, 9000)));
      var reader = new CurrentGuestReader(pipelineContext.observer(), proxmox);
      for (ObservedGuest guest : inventory.guests().values()) {
        assertThat(guest.lock()).as(name + ": " + guest.subject()).isNull();
        List<Snapshot> snapshots = reader.snapshots(guest);
        assertThat(snapshots.size()).as(name + ": " + guest.subject()).isLessThan(2);
      }
    }
  }

  @Test
  void whatIsDeclaredBecomesRealAndTheNextPlanIsEmpty() throws InterruptedException {
    var world = new World();
    MortalJournal journal = MortalJournal.immortal();

    world.run(journal);

    assertThat(journal.records.getLast()).asString().contains("result=DONE");
    world.check("calm");
  }

  @Test
  void aStartThatProxmoxGaveUpIsNotTakenForDone() throws InterruptedException {
    var world = new World();
    String kvm = "/usr/bin/kvm -id 310 -name 'worker,debug-threads=on' " + "-device x ".repeat(300);
    Predicate<SimRequest> start = request -> request.path().endsWith("/310/status/start");
    world
        .faults
        .once(start, new Fault.FailTask("start failed: command '" + kvm + "' failed: got timeout"))
        .once(start, Disruptions.lingers(310, Duration.ofSeconds(20)));
    MortalJournal journal = MortalJournal.immortal();

    world.run(journal);

    assertThat(journal.records)
        .filteredOn(JournalRecord.Outcome.class::isInstance)
        .map(JournalRecord.Outcome.class::cast)
        .filteredOn(outcome -> outcome.step().equals("310/start"))
        .singleElement()
        .satisfies(outcome -> {
          assertThat(outcome.result()).isEqualTo(StepStatus.FAILED);
          assertThat(outcome.message())
              .isEqualTo("start failed: command '/usr/bin/kvm …' failed: got timeout");
        });
  }

  @Test
  void killedAtEveryPointOfTheJournalTheNextRunConverges() throws InterruptedException {
    var whole = new World();
    MortalJournal calm = MortalJournal.immortal();
    whole.run(calm);
    int cases = 0;
    for (int point = 1; point <= calm.records.size(); point++) {
      for (boolean recorded : new boolean[] {false, true}) {
        var world = new World();
        var journal = new MortalJournal(point, recorded);
        world.run(journal);
        world.resume(journal);
        world.run(MortalJournal.immortal());
        world.check("killed at " + point + (recorded ? "+" : "-"));
        cases++;
      }
    }
    System.out.println("kills on the simulated cluster: " + cases);
  }

  @Test
  void aTaskThatDidNotStartIsRequestedAgain() throws InterruptedException {
    var world = new World();
    world.faults.once(
        request -> request.path().endsWith("/310/status/start"),
        new Fault.ErrorResponse(500, "got no worker upid - start worker failed"));

    world.run(MortalJournal.immortal());

    assertThat(world.faults.history()).hasSize(1);
    world.check("after one run");
  }

  @Test
  void aFaultAtAnyWriteIsOvercome() throws InterruptedException {
    var calm = new World();
    calm.run(MortalJournal.immortal());
    List<Fault> kinds =
        List.of(
            new Fault.LoseAnswer(),
            new Fault.LoseRequest(),
            new Fault.AnswerAfterEffect(596, "Broken pipe"),
            new Fault.ErrorResponse(595, "No route to host"),
            new Fault.SlowTask(20),
            new Fault.FailTask("can't lock file '/var/lock/x' - got timeout"),
            Disruptions.moves(101, "pve-1"),
            Disruptions.backupLocks(100));
    int cases = 0;
    for (int write = 1; write <= calm.faults.writes(); write++) {
      for (Fault kind : kinds) {
        var world = new World();
        world.faults.atWrite(write, kind);
        MortalJournal journal = MortalJournal.immortal();
        world.run(journal);
        world.resume(journal);
        world.run(MortalJournal.immortal());
        world.check("at write " + write + " " + kind);
        cases++;
      }
    }
    System.out.println("faults at every write on the simulated cluster: " + cases);
  }
}
