package pivm.cli.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.procedures.kit.KitRecord;
import pivm.engine.procedures.kit.KitSummary;
import pivm.engine.procedures.rehearsal.RehearsalRecords;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.shape.Shape;

class RebuildDryRunTest extends CollectionsFixture {
  private void on(Shape shape) throws IOException {
    simulation.close();
    simulation =
        Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(500), shape);
  }

  @ParameterizedTest
  @EnumSource(Shape.class)
  void onlyReadsAndHealthHasTheSameFirstLine(Shape shape) throws IOException {
    on(shape);
    List<String> sent = new CopyOnWriteArrayList<>();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (!request.method().equals("GET")) {
            sent.add(request.path());
          }
          return answer.apply(request);
        });
    String health = pivm("health");
    assertThat(sent).as("only the look inside VMs").allMatch(path -> path.endsWith("/agent/exec"));
    Faults calls = Faults.in(simulation.cluster());
    InProcess.Result result = here().run("rebuild", "--dry-run");
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(health).contains(result.out().lines().findFirst().orElseThrow());
    assertThat(calls.writes()).isZero();
  }

  private String dryRun() {
    return pivm("rebuild", "--dry-run");
  }

  private String without(String node) {
    return pivm("rebuild", "--dry-run", "--lost", node);
  }

  private void storage(String id, String type, String... fields) {
    simulation
        .cluster()
        .change(cluster ->
            cluster.storages().define(id, type, SimulatedCluster.options(fields), 1L << 42));
  }

  private void nas() {
    storage("nas", "nfs", "server", "10.0.0.5", "export", "/b", "content", "backup,images,rootdir");
    backUp(101);
    backUp(102);
  }

  private void backUp(int vmid) {
    simulation.cluster().addBackup(vmid, "nas", Duration.ofHours(5 * 24 + 6));
  }

  private void guest(Kind kind, int vmid, String... lines) {
    simulation.cluster().addGuest(kind, vmid, "pve-1", String.join("\n", lines) + "\n", false);
  }

  private void stored(Consumer<Store> change) {
    var site = new Workspace(folder, folder, folder, here().environment(), Map.of(), _ -> {});
    try (ClusterConnection connection = ClusterConnection.open(site)) {
      change.accept(connection.store(site, connection.cluster()));
    }
  }

  /** Records a kit with the present nodes and storages. */
  private void kit(String destination, @Nullable String key, String... unread) {
    List<KitSummary.KeptStorage> storages =
        simulation
            .cluster()
            .with(cluster ->
                cluster.storages().all().stream()
                    .map(one -> new KitSummary.KeptStorage(one.id(), "", "", true, true, key))
                    .toList());
    var summary =
        new KitSummary(
            1,
            Instant.now().minus(Duration.ofDays(3)),
            "",
            "",
            "",
            "",
            true,
            simulation.nodeNames().stream().map(node -> new KitSummary.Member(node, "")).toList(),
            storages,
            null,
            List.of(),
            List.of(unread),
            List.of());
    var kit =
        new KitRecord(
            summary,
            List.of(new KitRecord.Copy(destination, "kit", Instant.now(), "", "", null)),
            null);
    stored(store -> store.change("kit", _ -> RecordCodec.COMMON.write(kit)));
  }

  private void failOnce(String path) {
    Faults.in(simulation.cluster())
        .once(call -> call.path().endsWith(path), new Fault.ErrorResponse(500, "broken"));
  }

  @Test
  void backupsElsewhereAndACurrentKitAreEnough() {
    nas();
    kit("/mnt/kits", null);
    assertThat(here().run("rebuild", "--dry-run").exit()).isEqualTo(ExitCode.DONE);
    assertThat(dryRun())
        .contains("2 of 2 guests would come back.", "a backup on nas, 5 d", "an unknown time");
    assertThat(pivm("metrics")).contains("pivm_rebuild_comes_back 2", "pivm_rebuild_blockers 0");
    assertThat(pivm("rebuild", "--dry-run", "--json"))
        .contains("\"source\":\"backup\"", "\"seconds\":null");
    storage("later", "nfs", "server", "10.0.0.6", "export", "/b", "content", "backup");
    guest(
        Kind.QEMU, 200, "meta: ctime=" + Instant.now().minus(Duration.ofDays(1)).getEpochSecond());
    assertThat(dryRun()).contains("it lacks the storage later", "the guest 200");
  }

  @Test
  void backupsInsideTheClusterAreLostWithIt() throws IOException {
    on(Shape.SINGLE);
    assertThat(without("PVE-1"))
        .contains("the cluster were lost now, 0 of 5", "usb-disk, which is lost with pve-1");
    on(Shape.MIXED);
    assertThat(dryRun()).contains("0 of 6", "its server is vm 102 nas");
    assertThat(without("pve-2")).contains("0 of 4 affected", "103 build");
    assertThat(without("pve-1"))
        .contains(
            "3 of 3 affected guests would come back.",
            "mv /etc/pve/nodes/pve-1/qemu-server/103.conf /etc/pve/nodes/pve-2/qemu-server/",
            "pivm guest restore 101 --to pve-1");
    assertThat(without("pve-9")).contains("no node pve-9; the cluster has pve-1, pve-2, pve-3");
  }

  @Test
  void replicasOnlySurviveTheLossOfOneNode() throws IOException {
    on(Shape.ZFS);
    assertThat(dryRun())
        .contains("4 of 5", "102 mail loses 1 snapshot")
        .doesNotContain("a replica on");
    assertThat(without("pve-2"))
        .containsSubsequence(
            "2 of 3",
            "a replica on pve-1",
            "systemctl disable --now pivm-guests.timer",
            "pivm gitops suspend",
            "pivm import ha",
            "HA has recovered vm 102",
            "pvesr delete 100-0",
            "pvecm delnode pve-2",
            "pvecm qdevice remove",
            "pvecm add",
            "pivm apply",
            "pivm gitops resume");
  }

  @Test
  void ownCephNeedsTheBackupsAndTheirKey() throws IOException {
    on(Shape.CEPH);
    assertThat(without("pve-3")).contains("3 of 3", "surviving disks");
    kit("/mnt/kits", "aa:bb");
    assertThat(dryRun())
        .contains(
            "0 of 8 guests would come back;", "its encryption key is on the nodes, but in no kit");
    kit("/mnt/kits", "1");
    assertThat(dryRun()).contains("(7 unknown)", "the key's fingerprint is unknown");
    kit(
        "/mnt/kits",
        simulation
            .cluster()
            .with(cluster ->
                Objects.requireNonNull(
                    cluster.storages().get("pbs").options().get("encryption-key"))));
    assertThat(dryRun()).contains("7 of 8 guests would come back.", "107 test it has no backup");
  }

  @Test
  void cephWithTwoMonitorsIsNotKnownToSurviveOne() throws IOException {
    on(Shape.CEPH);
    assertThat(without("pve-3"))
        .containsSubsequence("mon_host", "ceph pg stat", "osd purge", "lvm activate");
    simulation.cluster().change(cluster -> cluster.ceph().leaveOut("pve-2"));
    assertThat(without("pve-3")).contains("unknown").doesNotContain("surviving disks");
  }

  @Test
  void aHalfRestoredGuestHasNoSurvivingDisks() {
    nas();
    guest(Kind.QEMU, 200, "lock: create");
    guest(Kind.QEMU, 201, "lock: clone", "scsi0: nas:201/vm-201-disk-0.raw,size=4G");
    assertThat(dryRun()).contains("2 of 4").doesNotContain("surviving disks");
  }

  @Test
  void anHaGuestLeavesHaBeforeItIsRestored() throws IOException {
    on(Shape.ZFS);
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(102))
                .config()
                .put("scsi5", "local-zfs:vm-102-disk-5,replicate=0,size=4G"));
    assertThat(without("pve-2"))
        .containsSubsequence(
            "ha-manager remove 102", "mv /etc/pve/nodes/*/qemu-server/102.conf", "restore 102");
  }

  @Test
  void aPartialKitIsNotEnough() {
    nas();
    kit("/mnt/kits", null, "the manifests: run pivm kit in their folder");
    assertThat(dryRun()).contains("Stops the rebuild", "it lacks the manifests");
  }

  @Test
  void externalCephSurvives() {
    storage("far", "rbd", "monhost", "10.0.0.7 10.0.0.8", "pool", "vms", "content", "images");
    guest(Kind.QEMU, 200, "name: db", "scsi0: far:vm-200-disk-0,size=4G");
    assertThat(dryRun()).contains("1 of 3", "200 db surviving disks");
  }

  @Test
  void namesWhatTheBackupItselfLacks() {
    nas();
    guest(
        Kind.LXC,
        200,
        "rootfs: local-lvm:vm-200-disk-0,size=4G",
        "mp0: local-lvm:vm-200-disk-1,mp=/a,size=8G",
        "mp1: /tank,mp=/b",
        "mp2: /mnt/pve/nas/c,mp=/c",
        "hookscript: local:snippets/hook.sh");
    guest(
        Kind.QEMU,
        201,
        "scsi0: local-lvm:vm-201-disk-0,size=4G",
        "scsi1: nas:201/vm-201-disk-1.raw,backup=0,size=4G",
        "ide2: local:iso/old.iso,media=cdrom",
        "hostpci0: mapping=gpu",
        "usb0: host=10c4:ea60");
    guest(Kind.QEMU, 202, "name: base", "template: 1", "scsi0: local-lvm:base-202-disk-0,size=4G");
    backUp(200);
    backUp(201);
    assertThat(dryRun())
        .contains(
            "2 of 5 guests would come back (2 more in part)",
            "mp0 (8 GiB) has no backup=1",
            "mp1 is the node's /tank",
            "without local:snippets/hook.sh",
            "keeps nas:201/",
            "without local:iso/old.iso",
            "without the mapping pci/gpu",
            "usb0 needs 10c4:ea60",
            "202 base (template) it has no backup")
        .doesNotContain("mp2");
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(200))
                .config()
                .put("mp0", "local-lvm:vm-200-disk-1,mp=/a,backup=1,size=8G"));
    assertThat(dryRun()).contains("mp0 (8 GiB) is not in the newest backup yet");
  }

  @Test
  void findsServersAmongTheGuests() throws IOException {
    on(Shape.ZFS);
    guest(
        Kind.LXC,
        200,
        "hostname: gate",
        "rootfs: local-zfs:subvol-200-disk-0,size=4G",
        "net0: name=eth0,bridge=vmbr0,ip=10.213.8.1/24",
        "net1: name=eth1,bridge=vmbr0,ip=10.213.7.1/24");
    kit("root@10.213.8.1:/kits", null);
    assertThat(dryRun())
        .contains(
            "router 10.213.8.1 is lxc 200 gate",
            "DNS 10.213.7.1 is lxc 200",
            "kit 10.213.8.1 is lxc 200");
    assertThat(without("pve-2")).doesNotContain("Stops the rebuild");
  }

  @Test
  void whatCannotBeReadIsUnknown() {
    nas();
    kit("/mnt/kits", null);
    failOnce("/extractconfig");
    assertThat(dryRun()).contains("1 of 2 guests would come back (1 unknown)", "broken");
    failOnce("/nas/content");
    InProcess.Result result = here().run("rebuild", "--dry-run");
    assertThat(result.out()).contains("(2 unknown)", "the backups on nas can't be listed");
    assertThat(result.exit()).isEqualTo(ExitCode.PARTLY_DONE);
  }

  @Test
  void aNodeThatIsAlreadyDownStillGetsItsSteps() throws IOException {
    on(Shape.MIXED);
    simulation.cluster().change(cluster -> cluster.node("pve-3").online(false));
    assertThat(without("pve-3"))
        .contains("(1 unknown)", "mv /etc/pve/nodes/pve-3/lxc/105.conf /etc/pve/nodes/pve-1/lxc/");
  }

  @Test
  void healthReadsEachBackupOnceButTheDryRunAlwaysDoes() {
    nas();
    assertThat(pivm("health")).contains("2 of 2 guests would come back");
    failOnce("/extractconfig");
    assertThat(pivm("health", "--json")).contains("2 of 2 guests would come back");
    assertThat(dryRun()).contains("(1 unknown)");
  }

  @Test
  void rehearsalsGiveTheTimeOrCastDoubt() {
    nas();
    rehearsed(101, RehearsalResult.Outcome.CAME_BACK);
    assertThat(dryRun()).contains("about 12 min", "estimated by size from 1 rehearsal");
    rehearsed(102, RehearsalResult.Outcome.FAILED);
    assertThat(dryRun()).contains("(1 unknown)", "its last rehearsal failed");
  }

  private void rehearsed(int vmid, RehearsalResult.Outcome outcome) {
    stored(store ->
        new RehearsalRecords(store)
            .add(
                new RehearsalResult(
                    vmid,
                    Instant.now(),
                    "",
                    outcome,
                    Duration.ofMinutes(5),
                    Duration.ofMinutes(1),
                    "",
                    List.of(),
                    null,
                    null)));
  }

  @Test
  void theAdviceCompletesTheRepository() {
    simulation
        .cluster()
        .loadFirewall("firewall/cluster.fw", "[RULES]\nIN ACCEPT -p tcp -dport 22\n");
    assertThat(dryRun())
        .contains("cluster/identity.json", "2 guests 101 db-101, 102 db-102", "1 firewall");
    pivm("import", "--all");
    pivm("cluster", "accept");
    assertThat(dryRun()).doesNotContain("cluster/identity.json", "pivm import");
  }

  @Test
  void aPoolThatNeedsAllItsCopiesIsNotKnownToSurviveANode() throws IOException {
    on(Shape.CEPH);
    simulation
        .cluster()
        .change(cluster -> cluster.ceph().addPool("tight").options().put("size", "2"));
    storage("tight", "rbd", "pool", "vms", "data-pool", "tight", "content", "images");
    guest(Kind.QEMU, 200, "scsi0: tight:vm-200-disk-0,size=4G");
    assertThat(without("pve-1")).contains("(1 unknown)");
  }
}
