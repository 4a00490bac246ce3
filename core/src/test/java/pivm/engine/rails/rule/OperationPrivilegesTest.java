package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;
import static pivm.engine.rails.World.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.proxmox.GuestType;

/**
 * The permissions for each operation: it is allowed with exactly these, and blocked if any is
 * missing.
 */
class OperationPrivilegesTest {
  private static final GuestType VM = GuestType.QEMU;
  private static final GuestType LXC = GuestType.LXC;

  /**
   * Permissions that the safety rails themselves need, for a user who may only change certain
   * objects.
   */
  private static final List<String> SIGHT =
      List.of(
          "/vms VM.Audit",
          "/storage/thin Datastore.Audit",
          "/storage/nfs Datastore.Audit",
          "/vms/999 VM.PowerMgmt");

  private static Arguments of(Operation operation, String... rights) {
    return Arguments.of(operation, List.of(rights));
  }

  static Stream<Arguments> operations() {
    var terms = new PatchOperation.Terms(null, true, true, 60, 60);
    return Stream.of(
        of(
            new Operation.Create(
                LXC,
                400,
                settings(
                    "hostname=new",
                    "memory=0",
                    "rootfs=thin:8",
                    "unprivileged=0",
                    "pool=web",
                    "net0=name=eth0,bridge=vmbr1,tag=30")),
            "/pool/web VM.Allocate",
            "/vms/400 VM.Config.Network",
            "/vms/400 VM.Config.Memory",
            "/vms/400 VM.Config.Disk",
            "/vms/400 VM.Config.Options",
            "/storage/thin Datastore.AllocateSpace",
            "/sdn/zones/localnetwork/vmbr1/30 SDN.Use",
            "/ Sys.Modify"),
        of(
            new Operation.Create(VM, 400, settings("name=new", "memory=0", "scsi0=thin:8")),
            "/vms/400 VM.Allocate",
            "/vms/400 VM.Config.Memory",
            "/vms/400 VM.Config.Options",
            "/storage/thin Datastore.AllocateSpace"),
        of(
            new Operation.Clone(VM, 400, 310, true, "copy", null, null, null, null, null, null),
            "/vms/310 VM.Clone",
            "/vms/400 VM.Allocate",
            "/storage/thin Datastore.AllocateSpace",
            "/sdn/zones/localnetwork/vmbr0/7 SDN.Use"),
        of(
            new Operation.Clone(VM, 400, 310, true, "copy", null, "nfs", null, "web", null, null),
            "/vms/310 VM.Clone",
            "/pool/web VM.Allocate",
            "/storage/nfs Datastore.AllocateSpace",
            "/sdn/zones/localnetwork/vmbr0/7 SDN.Use"),
        of(
            new Operation.Create(
                VM, 400, settings("memory=0", "scsi0=nfs:0,import-from=iso:import/a.qcow2")),
            "/vms/400 VM.Allocate",
            "/vms/400 VM.Config.Memory",
            "/storage/nfs Datastore.AllocateSpace"),
        of(
            new Operation.Configure(VM, 310, settings("scsi1=nfs:8"), new TreeSet<>()),
            "/vms/310 VM.Config.Disk",
            "/storage/nfs Datastore.AllocateSpace"),
        of(new Operation.Resize(VM, 310, "scsi0", 9L << 30), "/vms/310 VM.Config.Disk"),
        of(new Operation.DeleteVolume(VM, 310, "unused0"), "/vms/310 VM.Config.Disk"),
        of(
            new Operation.SetDiskOptions(
                VM, 310, "scsi0", new TreeMap<>(Map.of("ssd", "1")), new TreeSet<>()),
            "/vms/310 VM.Config.Disk"),
        of(
            new Operation.HandOver(VM, 310, "scsi0", 311),
            "/vms/310 VM.Config.Disk",
            "/vms/311 VM.Config.Disk"),
        of(
            new Operation.MoveDisk(VM, 310, "scsi0", "nfs", null),
            "/vms/310 VM.Config.Disk",
            "/storage/nfs Datastore.AllocateSpace"),
        of(new Operation.TakeSnapshot(VM, 310, "mine", "x"), "/vms/310 VM.Snapshot"),
        of(new Operation.Rollback(VM, 310, "mine"), "/vms/310 VM.Snapshot.Rollback"),
        of(
            new Operation.Backup(VM, 310, "nfs", "snapshot", "x", null),
            "/vms/310 VM.Backup",
            "/storage/nfs Datastore.AllocateSpace"),
        of(
            new Operation.RemoveBackup(VM, 310, "nfs:backup/vzdump-qemu-310-x.zst", false),
            "/vms/310 VM.Backup",
            "/storage/nfs Datastore.AllocateSpace"),
        of(new Operation.DeleteSnapshot(VM, 310, "mine", false), "/vms/310 VM.Snapshot"),
        of(new Operation.Start(VM, 310), "/vms/310 VM.PowerMgmt"),
        of(new Operation.Shutdown(VM, 310, 60), "/vms/310 VM.PowerMgmt"),
        of(new Operation.Stop(VM, 310), "/vms/310 VM.PowerMgmt"),
        of(new Operation.Reboot(VM, 310, 60), "/vms/310 VM.PowerMgmt"),
        of(
            new Operation.Migrate(VM, 310, "pve-02", true),
            "/vms/310 VM.Migrate",
            "/nodes/pve-02 Sys.Audit"),
        of(new Operation.ConvertToTemplate(VM, 310), "/vms/310 VM.Allocate"),
        of(new Operation.Destroy(VM, 310), "/vms/310 VM.Allocate"),
        of(
            new Operation.SetPool(VM, 310, "web", "old"),
            "/pool/web Pool.Allocate",
            "/pool/old Pool.Allocate",
            "/vms/310 Permissions.Modify"),
        of(new Operation.SetHa(VM, 310, RamRailTest.ha("started"), true), "/ Sys.Console"),
        of(new Operation.RemoveHa(VM, 310), "/ Sys.Console"),
        of(new Operation.JoinHaRule(VM, 310, "a", "node-affinity", List.of()), "/ Sys.Console"),
        of(new Operation.RegenerateCloudInit(VM, 310), "/vms/310 VM.Config.Cloudinit"),
        of(
            new PatchOperation.Upgrade(210, "apt", true, terms),
            "/vms/210 VM.PowerMgmt",
            "/vms/210 VM.Snapshot.Rollback",
            "/nodes/pve-01 Sys.Audit"),
        of(new PatchOperation.RebootIfRequired(210, terms), "/vms/210 VM.PowerMgmt"));
  }

  /** Operations on nodes and images. */
  static Stream<Arguments> work() {
    var origin = new ImageOperation.Origin("a", "", "oci://a", null, "", null, -1);
    return Stream.of(
        of(new HostOperation.Archive("pve-01", List.of(), false)),
        of(new HostOperation.Upgrade("pve-01", false, List.of(), 100, 60)),
        of(new HostOperation.Undrain("pve-01", "migrate", List.of(), 60)),
        of(
            new HostOperation.Drain("pve-01", "migrate", true, null, 60, false, null, null),
            "/vms VM.PowerMgmt"),
        of(
            new HostOperation.Reboot("pve-01", true, null, List.of(), 60, false),
            "/nodes/pve-01 Sys.PowerMgmt",
            "/nodes/pve-01 Sys.Audit",
            "/ Datastore.Audit"),
        of(new NetworkOperation.Stage("pve-01", List.of(), ""), "/nodes/pve-01 Sys.Modify"),
        of(
            new ImageOperation.Pull("nfs", "a.tar", origin),
            "/storage/nfs Datastore.AllocateTemplate",
            "/nodes/pve-01 Sys.AccessNetwork"));
  }

  private static String missing(Operation operation, List<String> rights) {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .node("pve-02", 100, 10)
            .storage("thin", "lvmthin", "images", "rootdir")
            .storage("nfs", "nfs", true, "images", "rootdir", "backup")
            .storage("iso", "dir", "iso")
            .vm(
                310,
                "db",
                "pve-01",
                true,
                "scsi0: thin:vm-310-disk-0",
                "net0: virtio,bridge=vmbr0,tag=7")
            .lxc(210, "web", "pve-01", false, "rootfs: thin:vm-210-disk-0");
    world.step("it", operation);
    var byPath = new TreeMap<String, java.util.SortedSet<String>>();
    for (String right : rights) {
      String[] parts = right.split(" ", -1);
      byPath.computeIfAbsent(parts[0], _ -> new TreeSet<>()).add(parts[1]);
    }
    world.rights = new AccessRights(false, byPath, new TreeMap<>());
    return said(world.review(), Rail.RIGHTS, operation.vmid() + "/it");
  }

  @ParameterizedTest
  @MethodSource({"operations", "work"})
  void eachRightIsNeededAndNoOther(Operation operation, List<String> takes) {
    List<String> all = new ArrayList<>(takes);
    all.addAll(SIGHT);
    assertThat(missing(operation, all)).doesNotContain("missing");
    for (String one : takes) {
      List<String> rest = new ArrayList<>(all);
      rest.remove(one);
      String[] parts = one.split(" ", -1);
      assertThat(missing(operation, rest)).as("without " + one).contains("missing ", parts[1]);
    }
  }
}
