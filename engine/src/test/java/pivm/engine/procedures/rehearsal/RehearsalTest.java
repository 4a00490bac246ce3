package pivm.engine.procedures.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.memory.RunChanges;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.report.RehearsalText;
import pivm.engine.run.history.History;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Proves backups on copies, which never meet production and never stay. */
class RehearsalTest {

  @TempDir Path folder;
  private RehearsalWorld world;

  @BeforeEach
  void start() {
    world = new RehearsalWorld(folder);
  }

  /** Collects the configuration of each copy at its start, and which guests exist then. */
  private List<String> watchStarts() {
    List<String> starts = new ArrayList<>();
    Function<ApiCall, Proxmox.Response> before = world.way;
    world.way =
        call -> {
          if (call.path().endsWith("/status/start")) {
            List<Integer> all = world.vmids();
            world.guest(
                Integer.parseInt(call.path().split("/", -1)[4]),
                copy -> starts.add(copy.config().text() + all));
          }
          return before.apply(call);
        };
    return starts;
  }

  @Test
  void guestsComeBackAfterThoseThatTheyNeedOnANetworkOfTheirOwn() throws InterruptedException {
    world.guest(
        202,
        web ->
            web.config()
                .putAll(
                    Map.of(
                        "mp0",
                        "/srv/www,mp=/www",
                        "hookscript",
                        "local:snippets/a.sh",
                        "dev0",
                        "/dev/ttyUSB0",
                        "lxc.mount.entry",
                        "/dev/dri dev/dri none bind,optional,create=dir",
                        "protection",
                        "1")));
    world.backUp(202);
    String before = world.state();
    List<String> starts = watchStarts();

    RunResult run = world.rehearse(202);

    assertThat(run.succeeded()).as("%s", run).isTrue();
    assertThat(starts)
        .hasSize(2)
        .allSatisfy(one ->
            assertThat(one)
                .contains("bridge=pivmr9000a", "onboot: 0", "pivm-rehearsal")
                .doesNotContain("vmbr0", "mp0", "hookscript", "dev0", "/dev/dri"));
    assertThat(starts.get(0)).contains("hostname: db");
    assertThat(starts.get(1)).contains("hostname: web", "9000, 9001]");
    assertThat(world.state()).isEqualTo(before);
    assertThat(RehearsalText.summary(world.records.last().values()))
        .startsWith("2 of 2 came back, the slowest in ");
  }

  @Test
  void aVmStartsWithoutTheNetworkDevicesAndVolumesOfItsOriginal() throws InterruptedException {
    world.proxmox.call(
        ApiCall.post("/nodes/pve-01/qemu")
            .with("vmid", 310)
            .with("scsi0", "local-lvm:1")
            .with("efidisk0", "local-lvm:1")
            .with("net0", "virtio,bridge=vmbr0,tag=20")
            .with("net1", "e1000")
            .with("onboot", true));
    world.cluster.advance(Duration.ofMinutes(1));
    world.guest(
        310,
        vm ->
            vm.config()
                .putAll(
                    Map.of(
                        "hostpci0", "0000:01:00",
                        "scsi1", "/dev/sdb",
                        "hookscript", "local:snippets/a.sh",
                        "protection", "1")));
    world.cluster.addBackup(310, "local", Duration.ZERO);
    world.cluster.advance(Duration.ofMinutes(5));
    String before = world.state();
    List<String> starts = watchStarts();

    RunResult run = world.rehearse(310);

    assertThat(run.succeeded()).as("%s", run).isTrue();
    assertThat(starts)
        .singleElement()
        .asString()
        .contains("vm-9000-disk", "bridge=pivmr9000a", "bridge=pivmr9000b", "onboot: 0")
        .doesNotContain("vmbr0", "vm-310-", "/dev/sdb", "hostpci0", "hookscript");
    assertThat(world.state()).isEqualTo(before);
  }

  @Test
  void aDamagedBackupFailsWithThoseThatNeedItAndKeepsTheLastProof() throws InterruptedException {
    world.rehearse();
    Instant proven = world.result(201).at();
    world.backups(201, backup -> backup.damaged(true));
    String before = world.state();

    assertThat(world.rehearse().succeeded()).isFalse();

    assertThat(world.result(201).reason())
        .startsWith("its backup can't be restored: ")
        .contains("Unexpected EOF");
    assertThat(world.result(201).output()).contains("tar: Unexpected EOF in archive");
    assertThat(world.result(201).proven()).isEqualTo(proven);
    assertThat(world.result(202).reason()).isEqualTo("it depends on db, which didn't come back up");
    assertThat(world.result(203).passed()).isTrue();
    assertThat(world.state()).isEqualTo(before);
  }

  @Test
  void aServiceThatIsBrokenInTheBackupIsToldInTheGuestsWords() throws InterruptedException {
    world.guest(
        203,
        mail -> {
          mail.system().healthy(false);
          mail.config().put("mp0", "/srv/mail,mp=/mail");
        });
    world.backUp(203);
    world.guest(203, mail -> mail.system().healthy(true));

    assertThat(world.rehearse(203).succeeded()).isFalse();

    assertThat(world.result(203).reason())
        .isEqualTo("its health command exits with 1; its backups lack mp0");
    assertThat(world.result(203).output()).contains("app.service has failed:");
    assertThat(world.vmids()).containsExactly(201, 202, 203);
  }

  @Test
  void aNeededGuestIsNotBlamedForAnotherOne() throws InterruptedException {
    world.manifest = world.manifest.replace("[\"db\"]", "[\"db\", \"mail\"]");
    world.backups(201, backup -> backup.damaged(true));
    world.rehearse();
    assertThat(world.result(203).passed()).isTrue();
    assertThat(world.result(202).reason()).isEqualTo("it depends on db, which didn't come back up");
  }

  @Test
  void everyGuestIsRehearsedHoweverManyFail() throws InterruptedException {
    int damaged = RailPolicy.defaults().maxFailures() + 2;
    for (int vmid = 100; vmid < 100 + damaged; vmid++) {
      world.proxmox.call(
          ApiCall.post("/nodes/pve-01/qemu").with("vmid", vmid).with("scsi0", "local-lvm:1"));
      world.cluster.advance(Duration.ofMinutes(1));
      world.backUp(vmid);
      world.cluster.advance(Duration.ofMinutes(1));
      world.backups(vmid, backup -> backup.damaged(true));
    }
    world.rehearse();
    assertThat(RehearsalText.summary(world.records.last().values()))
        .startsWith("3 of " + (3 + damaged) + " came back");
  }

  @Test
  void aRehearsalIsNotTheRunThatAnUndoReverts() throws InterruptedException {
    world.rehearse(203);
    assertThat(new History(world.records.store()).latestFirst())
        .singleElement()
        .matches(run -> RunChanges.of(run).isEmpty());
  }

  @Test
  void aGuestWithoutAHealthCheckIsNotCalledProven() throws InterruptedException {
    world.manifest = "[]";
    assertThat(world.rehearse(203).succeeded()).isTrue();
    assertThat(world.result(203).outcome()).isEqualTo(RehearsalResult.Outcome.STARTED);
    assertThat(world.result(203).proven()).isNull();
  }

  @Test
  void aCopyThatProxmoxPutsOnTheProductionNetworkIsMovedOrNeverStarted()
      throws InterruptedException {
    world.way =
        call ->
            world.proxmox.answer(
                call.parameters().containsKey("restore") ? call.with("unique", true) : call);
    List<String> starts = watchStarts();
    assertThat(world.rehearse(203).succeeded()).isTrue();
    assertThat(starts).singleElement().asString().doesNotContain("vmbr0");

    Function<ApiCall, Proxmox.Response> before = world.way;
    world.way =
        call ->
            call.method() == ApiCall.Method.PUT
                ? new Proxmox.Response(Json.object().build())
                : before.apply(call);
    assertThat(world.rehearse(203).steps().getFirst().message())
        .contains("its copy was not started, because it shares net0");
    assertThat(starts).hasSize(1);
    assertThat(world.vmids()).containsExactly(201, 202, 203);
  }

  /** Ends the run like a kill, right after the effect of its n-th call. */
  private static boolean killed(RehearsalWorld world, int after, Predicate<ApiCall> counted)
      throws InterruptedException {
    PreparedPlan plan = world.plan(100, 202);
    var calls = new AtomicInteger();
    world.way =
        call -> {
          Proxmox.Response answer = world.proxmox.answer(call);
          if (counted.test(call) && calls.incrementAndGet() == after) {
            throw new AssertionError("killed");
          }
          return answer;
        };
    Throwable end = catchThrowable(() -> world.run(plan));
    world.way = world.proxmox::answer;
    return end != null;
  }

  @Test
  void afterAKillAtAnyStageTheNextRunLeavesNothing() throws InterruptedException {
    String before = world.state();
    int kills = 0;
    while (killed(world, kills + 1, call -> !call.isRead() || call.path().endsWith("/config"))) {
      kills++;
      world.settle();
      assertThat(world.state()).as("kill %d", kills).isEqualTo(before);
    }
    assertThat(kills).isGreaterThanOrEqualTo(8);
  }

  @Test
  void aManagerWithoutTheJournalRemovesCopiesButNothingThatOnlyLooksLikeOne()
      throws InterruptedException {
    world.guest(203, mail -> mail.config().put("tags", "pivm-copy-203;pivm-rehearsal"));
    world.guest(201, db -> db.config().put("tags", "pivm-rehearsal"));
    String before = world.state();
    killed(world, 2, call -> call.path().endsWith("/status/start"));
    world.cluster.advance(Duration.ofMinutes(1));
    world.manifest = "[]";

    world.guest(9001, taken -> taken.config().put("protection", "1"));
    PreparedPlan clean = world.plan(0);
    assertThat(clean.settled())
        .hasSize(2)
        .anyMatch(one -> one.contains("203") && one.contains("not a copy that PIVM created"))
        .anyMatch(one -> one.contains("9001") && one.contains("protected"));
    world.run(clean);
    assertThat(world.vmids()).containsExactly(201, 202, 203, 9001);

    world.guest(9001, taken -> taken.config().remove("protection"));
    world.run(world.plan(0));
    assertThat(world.state()).isEqualTo(before);
  }

  @Test
  void aGuestThatTakesTheVmidOfACopyIsLeftAlone() throws InterruptedException {
    PreparedPlan plan = world.plan(100, 203);
    world.proxmox.call(ApiCall.post("/nodes/pve-01/qemu").with("vmid", 9000));
    world.cluster.advance(Duration.ofMinutes(1));
    String before = world.state();

    assertThat(world.run(plan).succeeded()).isFalse();

    assertThat(world.state()).isEqualTo(before);
    assertThat(world.records.last()).isEmpty();
  }

  @Test
  void copiesOnlyGetRoomThatCanBeSpared() throws InterruptedException {
    world.guest(201, db -> db.config().put("memory", "5120"));
    assertThat(world.plan(100).planned().plan().steps())
        .allSatisfy(step -> assertThat(step.lanes()).contains("copies on pve-01#2"));
    PreparedPlan early = world.plan(100, 203);

    world.guest(201, db -> db.config().put("memory", "12000"));
    world.cluster.advance(Duration.ofMinutes(1));
    assertThat(world.plan(100).leftOut().get(203)).contains("of memory, but pve-01 can only spare");
    assertThat(world.run(early).steps().getFirst().message())
        .contains("mail was not rehearsed", "can only spare");

    world.guest(201, db -> db.config().put("memory", "512"));
    world.cluster.advance(Duration.ofMinutes(1));
    world.settings =
        new RehearsalSettings(9000, null, new RehearsalCapacity(RailPolicy.defaults(), 1));
    assertThat(world.plan(100, 203).planned().plan().obstacles().getFirst().message())
        .contains("on local-lvm, which can only spare");
  }

  @Test
  void sharesTakeTurnsAndASecondTimerAddsNothing() throws InterruptedException {
    world.manifest = "[]";
    for (int vmid : List.of(201, 202, 203, 201)) {
      PreparedPlan plan = world.plan(15);
      assertThat(plan.planned().plan().steps())
          .extracting(Step::id)
          .containsExactly("rehearse/" + vmid);
      world.run(plan);
      assertThat(world.plan(15).planned().plan().steps()).isEmpty();
      world.cluster.advance(Duration.ofHours(13));
    }
  }

  @Test
  void aLargeMountThatIsNotBackedUpBecomesASmallEmptyVolume() throws InterruptedException {
    world.guest(
        203,
        mail ->
            mail.config()
                .putAll(Map.of("mp0", "local-lvm:vm-203-disk-1,mp=/media,backup=0,size=9000G")));
    world.backUp(203);
    List<String> starts = watchStarts();

    world.rehearse(203);

    assertThat(world.result(203).passed()).isTrue();
    assertThat(starts)
        .singleElement()
        .asString()
        .containsPattern("mp0: .*mp=/media.*size=1G")
        .contains("size=8G");
  }

  @Test
  void aStorageThatCannotBeReadIsNotSaidToHaveNoBackup() throws InterruptedException {
    world.way =
        call -> {
          if (call.path().equals("/nodes/pve-01/storage/local/content")) {
            throw new ProxmoxException.Refused(call, 500, "unable to activate storage");
          }
          return world.proxmox.answer(call);
        };
    assertThat(world.plan(100).leftOut().get(203))
        .contains("unknown whether it has a backup", "storage local on pve-01")
        .doesNotContain("create one");
  }

  @Test
  void aVmIsNotRehearsedWhereItCannotStart() throws InterruptedException {
    world.proxmox.call(
        ApiCall.post("/nodes/pve-01/qemu").with("vmid", 310).with("scsi0", "local-lvm:1"));
    world.cluster.advance(Duration.ofMinutes(1));
    world.guest(310, vm -> vm.config().put("ide2", "local:iso/gone.iso,media=cdrom"));
    world.cluster.addBackup(310, "local", Duration.ZERO);
    assertThat(world.plan(100).leftOut().get(310)).contains("wouldn't start", "gone.iso");
  }

  @Test
  void aThinDiskThatIsLargerThanItsPoolIsRehearsed() throws InterruptedException {
    world.guest(203, mail -> mail.config().put("rootfs", "local-lvm:vm-203-disk-0,size=900G"));
    world.backUp(203);

    world.rehearse(203);

    assertThat(world.result(203).passed()).isTrue();
  }
}
