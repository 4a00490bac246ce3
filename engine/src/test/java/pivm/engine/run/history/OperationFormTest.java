package pivm.engine.run.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.kinds.datacenter.pool.PoolRows;
import pivm.engine.kinds.datacenter.sdn.SdnCommit;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.LockRemoval;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.SetupSeal;
import pivm.engine.model.operation.SetupTakeBack;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.LostSnapshot;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.JsonText;

class OperationFormTest {
  private static final ContainerImageOperation.PullImage PULL =
      new ContainerImageOperation.PullImage(
          1,
          new ImageReference("localhost", "web", "1", "sha256:" + "0".repeat(64)),
          "local",
          "amd64");

  private static final GuestType VM = GuestType.QEMU;
  private static final ImageOperation.Origin ORIGIN =
      new ImageOperation.Origin("a", "1", "https://a/a", "sha256:ab", "xz", "etag", 7);

  static Stream<Operation> operations() {
    var settings = new TreeMap<String, Setting>();
    settings.put("memory", Setting.of("512"));
    settings.put("description", new Setting.Unset());
    settings.put(
        "cipassword",
        new Setting.Secret(new SecretReference(SecretReference.Source.FILE, "/run/x:y")));
    var ha = new HighAvailability("started", true, null, 2, List.of("rule"));
    return Stream.of(
        new Operation.Create(VM, 1, settings),
        new Operation.Clone(VM, 1, 9, true, "web", "b", "store", "qcow2", "pool", null, null),
        new Operation.Clone(GuestType.LXC, 1, 9, false, "web", null, null, null, null, null, null),
        new Operation.Configure(VM, 1, settings, new TreeSet<>(List.of("net1", "scsi2"))),
        Operation.Configure.reverting(GuestType.LXC, 1, new TreeSet<>(List.of("nameserver"))),
        new Operation.Resize(VM, 1, "scsi0", 8L << 30),
        new Operation.MoveDisk(VM, 1, "scsi0", "fast", "qcow2"),
        new Operation.SetDiskOptions(
            VM,
            1,
            "scsi0",
            new TreeMap<>(java.util.Map.of("cache", "none")),
            new TreeSet<>(List.of("ssd"))),
        new Operation.DeleteVolume(VM, 1, "unused0"),
        new Operation.TakeSnapshot(VM, 1, "before", "run 7"),
        new Operation.DeleteSnapshot(VM, 1, "before", true),
        new Operation.Rollback(VM, 1, "before"),
        new Operation.Backup(VM, 1, "store", "snapshot", "by run 7", null),
        new Operation.RemoveBackup(VM, 1, "store:backup/vzdump-qemu-1.vma.zst", true),
        new Operation.HandOver(VM, 1, "scsi1", 2),
        new Operation.Start(VM, 1),
        new Operation.Shutdown(VM, 1, 60),
        new Operation.Stop(VM, 1),
        new Operation.Reboot(VM, 1, 60),
        new Operation.Migrate(VM, 1, "b", true),
        new Operation.ConvertToTemplate(VM, 1),
        new Operation.Destroy(VM, 1),
        new Operation.SetPool(VM, 1, "pool", null),
        new Operation.SetPool(VM, 1, null, "pool"),
        new Operation.SetHa(VM, 1, ha, true),
        new Operation.RemoveHa(VM, 1),
        new Operation.JoinHaRule(VM, 1, "rule", "node-affinity", List.of("vm:1", "vm:2")),
        new Operation.RegenerateCloudInit(VM, 1),
        new ImageOperation.Download("local", "iso", "a.iso", ORIGIN),
        new ImageOperation.Template("local", "a.tar.zst", ORIGIN),
        new ImageOperation.Pull(
            "local",
            "a.tar",
            new ImageOperation.Origin("a", "1", "docker.io/a:1", null, "", null, -1)),
        new ImageOperation.Transfer("local", "import", "a.qcow2", ORIGIN, true, false),
        new ImageOperation.Delete("local", "local:iso/old.iso", true),
        new NetworkOperation.Stage(
            "pve-1",
            List.of(
                ApiCall.post("/nodes/pve-1/network").with("iface", "vmbr1").with("mtu", "9000"),
                ApiCall.delete("/nodes/pve-1/network/vmbr2")),
            "ab"),
        new NetworkOperation.Restage("pve-1", "ab"),
        new NetworkOperation.Apply("pve-1", 90, true),
        new NetworkOperation.Write("pve-1", "DNS", ApiCall.put("/nodes/pve-1/dns")),
        new HostOperation.Archive("pve-1", List.of("pve-2"), true),
        new HostOperation.Upgrade("pve-1", true, List.of("zfs*"), 1024, 30),
        new HostOperation.Drain("pve-1", "migrate", false, "it says so", 30, true, null, null),
        new HostOperation.Reboot("pve-1", true, null, List.of("true"), 20, false),
        new HostOperation.Undrain("pve-1", "migrate", List.of(), 20),
        new MaintenanceOperation.Empty(
            "pve-1",
            "new memory",
            new TreeMap<>(Map.of("201", "pve-2")),
            List.of(201),
            List.of(202),
            List.of(203),
            true,
            false,
            4,
            true,
            null,
            null),
        new MaintenanceOperation.BringBack(
            "pve-1",
            new TreeMap<>(Map.of("201", "pve-2")),
            List.of(201),
            List.of(202),
            true,
            false,
            4,
            false,
            null,
            null),
        new PatchOperation.Upgrade(
            1, "apt", true, new PatchOperation.Terms("curl -f localhost", true, false, 60, 30)),
        new PatchOperation.RebootIfRequired(1, new PatchOperation.Terms(null, false, true, 60, 30)),
        new PowerOperation.BeginShutdown(
            "lab", List.of(1), List.of("pve-1"), true, true, false, true),
        new PowerOperation.GuestOff("lab", GuestType.QEMU, 1, 60),
        new PowerOperation.NodesOff("lab", List.of("pve-2"), List.of("pve-1"), true, false),
        new PowerOperation.AwaitCeph("lab"),
        new PowerOperation.GuestOn("lab", GuestType.LXC, 1, 5, null),
        new PowerOperation.EndStart("lab", true, false, List.of(1)),
        new PatchOperation.UpgradeVm(
            1, "apt", false, new PatchOperation.Terms(null, true, false, 60, 30)),
        new PatchOperation.RebootVmIfRequired(
            1, new PatchOperation.Terms(null, true, false, 60, 30)),
        new SetupOperation(GuestType.LXC, 1, List.of("nginx"), "setup/web.sh", "ab12", true),
        new SetupHandOver(1, "local", List.of("nginx"), null, ""),
        new SetupTakeBack(1),
        new SetupSeal(GuestType.LXC, 1),
        new GuestFileOperation.PutFile(
            GuestType.QEMU,
            1,
            "web",
            "local",
            new GuestFile(FileRole.USER, "a.yaml", "ab12", 3),
            List.of("pve-1")),
        new GuestFileOperation.SetRawLines(1, "lxc.cap.drop: mknod", "ab12"),
        PULL,
        new ContainerImageOperation.MarkImage(1, PULL.image(), new TreeMap<>(Map.of("env", "A=b"))),
        new ContainerImageOperation.ReplaceRoot(
            1, PULL.image(), PULL, List.of("env.A"), true, null, 60, null, 1),
        new FileSystemGrowth(1, "scsi0"),
        new ReattachOperation.Reattach(
            VM,
            1,
            List.of(
                new GuestAttachment(
                    GuestAttachment.Kind.FIREWALL_ALIAS,
                    "a",
                    new TreeMap<>(Map.of("cidr", "::1"))))),
        new ReattachOperation.RenewReplica(
            VM,
            1,
            new GuestAttachment(GuestAttachment.Kind.REPLICATION_JOB, "1-0", new TreeMap<>()),
            List.of("zfs:vm-1-disk-0"),
            ReattachOperation.RenewReplica.Means.NEW_JOB),
        new RebuildOperation.Register(GuestType.LXC, 101, "/state/rebuild", "prod"),
        new RebuildOperation.ClearRemnant(GuestType.LXC, 101),
        new RebuildOperation.Attach(
            GuestType.LXC, 101, new TreeMap<>(Map.of("mp0", "nas:101/vm-101-disk-0.raw,mp=/data"))),
        new RebuildOperation.ProtectBackups(GuestType.LXC, 101, List.of("nas:backup/a")),
        new LockRemoval(VM, 1, "backup"),
        new CommandRun(VM, 1, "df -h", "ab12", false, true, true, null, null),
        new SystemChange(
            "pve-1",
            List.of(
                new CommitOperation.Write(
                    new ObjectOperation(
                        SystemRows.SYSCTLS.kind(),
                        "pve-1/vm.swappiness",
                        ChangeAction.CREATE,
                        ObjectOperation.NO_CALL,
                        new TreeMap<>(Map.of("value", Setting.of("10"))),
                        "",
                        List.of(),
                        List.of(),
                        List.of()),
                    new TreeMap<>()))),
        new ReplicationRun(GuestType.LXC, 1, List.of("1-0")),
        new FirewallOperation(
            FirewallScope.guest(1),
            GuestType.QEMU,
            List.of("[RULES]", "IN DROP", "IN ACCEPT"),
            List.of(new FirewallEdit(FirewallEdit.Action.MOVE_RULE, "", "", 0, 1, true)),
            true,
            List.of(),
            FirewallOperation.WayBack.NONE,
            true,
            List.of(1),
            null),
        new ObjectOperation(
            PoolRows.POOLS.kind(),
            "a/b",
            ChangeAction.CHANGE,
            ApiCall.put("/pools").with("poolid", "a/b"),
            settings,
            "ab",
            List.of(RequiredPrivileges.on("/pool", "change pools", "Pool.Allocate")),
            List.of(new ObjectOperation.Risk("harm {}", "it")),
            List.of()),
        new HealthOperation(
            GuestType.QEMU, 1, new GuestHealth(80, null, true, null, Duration.ofMinutes(1))),
        new RehearsalOperation.Rehearse(
            List.of(
                new RehearsalOperation.Member(VM, 1, "db", 9000, "nas:backup/a", null, true, null)),
            "fast"),
        new RehearsalOperation.RemoveCopy(VM, 9000),
        new DrainOperation.OfGuest(
            "pve-1",
            DrainOperation.Purpose.MAINTENANCE,
            DrainOperation.Action.LEAVE_BY_HA,
            VM,
            201,
            "db",
            "pve-2",
            false),
        new DrainOperation.OfNode(
            "pve-1", DrainOperation.Purpose.UPDATE_IF_NEEDED, DrainOperation.Stage.EMPTIED),
        new MaintenanceOperation.PrepareReboot("pve-1", 60),
        new MaintenanceOperation.Reboot("pve-1", List.of("true"), 60),
        new VolumeDeletion(
            "zfs:vm-1-disk-0", "unused0", VM, 1024, 7, false, true, VolumeDeletion.Rank.OTHER),
        new CommitOperation(
            SdnCommit.KIND,
            List.of(
                new CommitOperation.Write(
                    new ObjectOperation(
                        SdnRows.VNETS.kind(),
                        "shop",
                        ChangeAction.CHANGE,
                        ApiCall.put("/cluster/sdn/vnets/shop"),
                        settings,
                        "ab",
                        List.of(),
                        List.of(),
                        List.of()),
                    new TreeMap<>(Map.of("zone", "lab")))),
            ApiCall.put("/cluster/sdn"),
            List.of(),
            new TreeMap<>(Map.of("shop", List.of("pve-1"))),
            List.of(101)));
  }

  @ParameterizedTest
  @MethodSource("operations")
  void whatIsWrittenIsReadBackAsItWas(Operation operation) {
    String text = JsonText.write(OperationForm.write(operation));

    assertThat(OperationForm.read(JsonText.read(text).asObject())).isEqualTo(operation);
  }

  /** Operations in the journal format of the first versions. */
  @Test
  void lostSnapshotsAreStored() {
    Operation drain =
        new HostOperation.Drain("pve-1", "migrate", false, null, 30, true, null, null)
            .losing(
                List.of(
                    new LostSnapshot(201, Instant.EPOCH, "its snapshot"),
                    new LostSnapshot(202, null, "vm 202")));
    assertThat(OperationForm.read(OperationForm.write(drain))).isEqualTo(drain);
  }

  @Test
  void oldJournalsStayReadable() throws IOException {
    try (InputStream old = getClass().getResourceAsStream("/pivm/journal/operations.jsonl")) {
      String text = new String(Objects.requireNonNull(old).readAllBytes(), StandardCharsets.UTF_8);
      assertThat(text.lines().map(line -> OperationForm.read(JsonText.read(line).asObject())))
          .containsExactlyElementsOf(operations().toList());
    }
  }

  @Test
  void everyKindOfOperationIsAmongThem() {
    Set<Class<?>> seen = operations().map(Object::getClass).collect(Collectors.toSet());

    assertThat(kinds(Operation.class).filter(kind -> !seen.contains(kind)))
        .as("add one of each to operations(), and its line in a journal to operations.jsonl")
        .isEmpty();
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(OperationFormTest::kinds)
        : Stream.of(type);
  }
}
