package pivm.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.ProxmoxTasks;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;
import pivm.proxmox.config.ByteSize;
import pivm.proxmox.config.DiskValue;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Verifies the client's behaviour against a cluster. Every call is first checked against the table
 * of calls.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ProxmoxContract {
  private Stage stage;
  private Proxmox checked;
  private ProxmoxTasks tasks;

  /** Connects to the cluster, or skips the tests with a reason. */
  abstract Stage open() throws Exception;

  private void run(ApiCall call) throws InterruptedException {
    run(call, _ -> {});
  }

  /** Sends a call, and waits for its task if it starts one. */
  private void run(ApiCall call, Consumer<String> log) throws InterruptedException {
    Proxmox.Response response = checked.answer(call);
    Upid upid = Upid.parse(response.data().asText());
    if (upid == null) {
      response.log().forEach(log);
    } else {
      tasks.await(upid, log);
    }
  }

  @BeforeAll
  void enter() throws Exception {
    stage = open();
    checked =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            assertThat(CallCheck.problems(call)).as(call.toString()).isEmpty();
            return stage.proxmox().answer(call);
          }

          @Override
          public void close() {}
        };
    tasks = new ProxmoxTasks(checked, TimeSource.system());
  }

  @AfterAll
  void leave() {
    if (stage != null) {
      stage.close();
    }
  }

  @AfterEach
  void cleanUp() throws InterruptedException {
    for (Json.Obj guest : call(ApiCall.get("/cluster/resources").with("type", "vm")).objects()) {
      int vmid = (int) guest.integer("vmid", 0);
      if (vmid >= stage.firstVmid() && vmid < stage.firstVmid() + 10) {
        remove("qemu".equals(guest.text("type")) ? GuestType.QEMU : GuestType.LXC, vmid);
      }
    }
  }

  private void remove(GuestType type, int vmid) throws InterruptedException {
    try {
      String power =
          call(ApiCall.get(path(type, vmid) + "/status/current")).asObject().text("status");
      if ("running".equals(power)) {
        run(ApiCall.post(path(type, vmid) + "/status/stop"));
      }
      run(ApiCall.delete(path(type, vmid)));
    } catch (ProxmoxException.NotFound gone) {
      return;
    }
  }

  private Json call(ApiCall call) {
    return stage.proxmox().call(call);
  }

  private String path(GuestType type, int vmid) {
    return "/nodes/" + stage.node() + "/" + type.apiName() + "/" + vmid;
  }

  private String createVm(int vmid) throws InterruptedException {
    run(
        ApiCall.post("/nodes/" + stage.node() + "/qemu")
            .with("vmid", vmid)
            .with("name", "contract-vm")
            .with("memory", 128)
            .with("scsihw", "virtio-scsi-pci")
            .with("scsi0", stage.vmStorage() + ":1,format=qcow2")
            .with("net0", "virtio,bridge=vmbr0"));
    return path(GuestType.QEMU, vmid);
  }

  private String createContainer(int vmid) throws InterruptedException {
    return createContainer(vmid, _ -> {});
  }

  private String createContainer(int vmid, Consumer<String> log) throws InterruptedException {
    run(
        ApiCall.post("/nodes/" + stage.node() + "/lxc")
            .with("vmid", vmid)
            .with("ostemplate", stage.template())
            .with("hostname", "contract-ct")
            .with("memory", 128)
            .with("rootfs", stage.containerStorage() + ":1")
            .with("net0", "name=eth0,bridge=vmbr0"),
        log);
    return path(GuestType.LXC, vmid);
  }

  private GuestConfig pending(GuestType type, String path) {
    return GuestConfig.ofPending(type, call(ApiCall.get(path + "/pending")));
  }

  @Test
  void theClusterIsSeen() {
    assertThat(call(ApiCall.get("/version")).asObject().text("version")).startsWith("9.");
    List<Json.Obj> nodes = call(ApiCall.get("/cluster/resources").with("type", "node")).objects();
    assertThat(nodes).anySatisfy(node -> assertThat(node.text("node")).isEqualTo(stage.node()));
  }

  @Test
  void aVmIsCreatedReadChangedAndDestroyed() throws InterruptedException {
    String vm = createVm(stage.firstVmid());
    GuestConfig config = pending(GuestType.QEMU, vm);
    assertThat(config.name()).isEqualTo("contract-vm");
    assertThat(config.digest()).hasSize(40);
    DiskValue disk =
        DiskValue.parse(
            Objects.requireNonNull(GuestKeys.of(GuestType.QEMU).find("scsi0")),
            Objects.requireNonNull(config.value("scsi0")));
    assertThat(disk.volume().storage()).isEqualTo(stage.vmStorage());
    assertThat(ByteSize.parse(disk.string().get("size"))).isEqualTo(new ByteSize(1L << 30));
    call(ApiCall.put(vm + "/config").with("tags", "Zeta;alpha").with("onboot", true));
    assertThat(pending(GuestType.QEMU, vm).tags()).containsExactly("alpha", "zeta");
    run(ApiCall.put(vm + "/resize").with("disk", "scsi0").with("size", "+1G"));
    assertThat(pending(GuestType.QEMU, vm).value("scsi0")).contains("size=2G");
    run(ApiCall.delete(vm).with("purge", true));
    assertThatThrownBy(() -> call(ApiCall.get(vm + "/config")))
        .isInstanceOf(ProxmoxException.NotFound.class);
  }

  /** A password sent on creation is stored in clear text and included in every backup. */
  @Test
  void aPasswordIsHashedByAChangeAlone() throws InterruptedException {
    int vmid = stage.firstVmid();
    run(
        ApiCall.post("/nodes/" + stage.node() + "/qemu")
            .with("vmid", vmid)
            .with("name", "contract-vm")
            .with("memory", 128)
            .with("cipassword", "Canary-1"));
    String vm = path(GuestType.QEMU, vmid);
    ApiCall user = ApiCall.get(vm + "/cloudinit/dump").with("type", "user");
    assertThat(call(user).asText()).contains("password: Canary-1");
    call(ApiCall.put(vm + "/config").with("cipassword", "Canary-2"));
    assertThat(call(user).asText()).contains("password: $5$").doesNotContain("Canary");
    assertThat(pending(GuestType.QEMU, vm).value("cipassword")).doesNotContain("$5$", "Canary");
  }

  @Test
  void aContainerIsCreatedStartedStoppedAndDestroyed() throws InterruptedException {
    List<String> log = new ArrayList<>();
    String container = createContainer(stage.firstVmid() + 1, log::add);
    assertThat(log).isNotEmpty();
    run(ApiCall.post(container + "/status/start"));
    assertThat(call(ApiCall.get(container + "/status/current")).asObject().text("status"))
        .isEqualTo("running");
    call(ApiCall.put(container + "/config").with("tty", 1));
    GuestConfig waiting = pending(GuestType.LXC, container);
    assertThat(waiting.next("tty")).isEqualTo("1");
    assertThat(waiting.pending()).containsKey("tty");
    assertThatThrownBy(() -> call(ApiCall.post(container + "/status/start")))
        .isInstanceOf(ProxmoxException.Refused.class)
        .hasMessageContaining("already running");
    run(ApiCall.post(container + "/status/stop"));
    assertThat(pending(GuestType.LXC, container).value("tty")).isEqualTo("1");
  }

  @Test
  void whatProxmoxWritesIntoValuesItselfIsKnown() throws InterruptedException {
    String vm = createVm(stage.firstVmid());
    String disk = stage.vmStorage() + ":1";
    for (String key : List.of("sata1", "virtio1", "ide1", "tpmstate0")) {
      run(ApiCall.post(vm + "/config").with(key, disk));
    }
    GuestConfig config = pending(GuestType.QEMU, vm);
    assertThat(written(config, "net0", "virtio,bridge=vmbr0")).containsExactly("macaddr");
    assertThat(written(config, "smbios1", "")).containsExactly("uuid");
    for (String key : List.of("sata1", "virtio1", "ide1", "tpmstate0")) {
      assertThat(written(config, key, disk)).containsExactly("size");
    }
    GuestConfig container = pending(GuestType.LXC, createContainer(stage.firstVmid() + 1));
    assertThat(written(container, "net0", "name=eth0,bridge=vmbr0"))
        .containsExactlyInAnyOrder("hwaddr", "type");
    assertThat(written(container, "rootfs", disk)).containsExactly("size");
  }

  /** The parts of a value that Proxmox added. Each must be in the table of such parts. */
  private static List<String> written(GuestConfig config, String name, String sent) {
    GuestKey key = Objects.requireNonNull(GuestKeys.of(config.type()).find(name));
    String value = Objects.requireNonNull(config.value(name), name);
    var parts = new ArrayList<>(PropertyString.parse(key, value).values().keySet());
    parts.removeAll(PropertyString.parse(key, sent).values().keySet());
    assertThat(ProxmoxWrittenParts.of(key)).as(value).containsAll(parts);
    return parts;
  }

  @Test
  void descriptionsOfAnyTextComeBack() throws InterruptedException {
    String vm = createVm(stage.firstVmid() + 2);
    String text = "ünïcode: 50% #1\n* second & third = \"x\"\n+plus";
    call(ApiCall.put(vm + "/config").with("description", text));
    var key = Objects.requireNonNull(GuestKeys.of(GuestType.QEMU).find("description"));
    assertThat(ValueComparison.same(key, pending(GuestType.QEMU, vm).value("description"), text))
        .isTrue();
  }

  @Test
  void aSnapshotIsTakenAndRemoved() throws InterruptedException {
    String container = createContainer(stage.firstVmid() + 3);
    run(ApiCall.post(container + "/snapshot").with("snapname", "before"));
    assertThat(call(ApiCall.get(container + "/snapshot")).objects())
        .extracting(snapshot -> snapshot.text("name"))
        .containsExactlyInAnyOrder("before", "current");
    assertThatThrownBy(() -> run(ApiCall.post(container + "/snapshot").with("snapname", "before")))
        .isInstanceOfAny(ProxmoxException.TaskFailed.class, ProxmoxException.AlreadyExists.class)
        .hasMessageContaining("before");
    run(ApiCall.delete(container + "/snapshot/before"));
  }

  @Test
  void aStaleDigestIsRefused() throws InterruptedException {
    String vm = createVm(stage.firstVmid() + 4);
    assertThatThrownBy(
            () -> call(ApiCall.put(vm + "/config").with("cores", 2).with("digest", "0".repeat(40))))
        .isInstanceOf(ProxmoxException.DigestMismatch.class);
    assertThat(pending(GuestType.QEMU, vm).value("cores")).isNull();
  }

  @Test
  void anIdInUseIsRefused() throws InterruptedException {
    int vmid = stage.firstVmid() + 5;
    createVm(vmid);
    assertThatThrownBy(() -> createContainer(vmid))
        .isInstanceOf(ProxmoxException.AlreadyExists.class);
  }

  @Test
  void wrongParametersAreNamed() throws InterruptedException {
    String vm = createVm(stage.firstVmid() + 6);
    var refused =
        catchThrowableOfType(
            ProxmoxException.InvalidParameters.class,
            () -> call(ApiCall.put(vm + "/config").with("cores", 0)));
    assertThat(refused.errors()).containsOnlyKeys("cores");
  }

  @Test
  void whatOnlyRootMaySetIsToldApart() throws InterruptedException {
    String vm = createVm(stage.firstVmid() + 7);
    ApiCall set = ApiCall.put(vm + "/config").with("args", "-nodefaults");
    if (stage.root()) {
      call(set);
      assertThat(pending(GuestType.QEMU, vm).value("args")).isEqualTo("-nodefaults");
      return;
    }
    assertThatThrownBy(() -> call(set))
        .isInstanceOfSatisfying(
            ProxmoxException.Forbidden.class, e -> assertThat(e.rootOnly()).isTrue());
  }

  @Test
  void aTaskIsFoundAgain() throws InterruptedException {
    int vmid = stage.firstVmid() + 8;
    Instant before = Instant.now().minusSeconds(5);
    String vm = createVm(vmid);
    Upid upid = Objects.requireNonNull(Upid.parse(call(ApiCall.post(vm + "/template")).asText()));
    tasks.await(upid, _ -> {});
    TaskEntry found =
        TaskQuery.all(stage.node())
            .type("qmtemplate")
            .guest(vmid)
            .since(before)
            .read(stage.proxmox())
            .getFirst();
    assertThat(found.upid()).isEqualTo(upid);
    assertThat(found.status()).isEqualTo("OK");
    assertThat(tasks.log(upid)).isNotEmpty();
  }

  @Test
  void whatIsMissingIsNotFound() {
    assertThatThrownBy(
            () -> call(ApiCall.get(path(GuestType.QEMU, stage.firstVmid() + 9) + "/config")))
        .isInstanceOf(ProxmoxException.NotFound.class);
    assertThatThrownBy(() -> call(ApiCall.get("/nodes/" + stage.node() + "/nosuch")))
        .isInstanceOfSatisfying(
            ProxmoxException.Refused.class,
            e -> assertThat(e.remedy()).isEqualTo(ProxmoxException.Remedy.BUG));
  }

  /** The cluster lock is built on this behaviour. */
  @Test
  void aPoolIsMadeOnceAndStaysWhileAnotherIsInIt() {
    String pool = "pivm-contract-" + stage.firstVmid();
    String inner = pool + "/mark";
    try {
      assertThatThrownBy(() -> call(pool(ApiCall.post("/pools"), inner)))
          .isInstanceOf(ProxmoxException.NotFound.class);
      call(pool(ApiCall.post("/pools"), pool));
      assertThatThrownBy(() -> call(pool(ApiCall.post("/pools"), pool)))
          .isInstanceOf(ProxmoxException.AlreadyExists.class);
      call(pool(ApiCall.post("/pools"), inner));
      call(pool(ApiCall.put("/pools"), inner).with("comment", "ann, until 12:00 (100 %)"));
      assertThat(call(ApiCall.get("/pools")).objects())
          .anySatisfy(one -> {
            assertThat(one.text("poolid")).isEqualTo(inner);
            assertThat(one.text("comment")).isEqualTo("ann, until 12:00 (100 %)");
          });
      assertThatThrownBy(() -> call(pool(ApiCall.delete("/pools"), pool)))
          .hasMessageContaining("is not empty");
    } finally {
      call(pool(ApiCall.delete("/pools"), inner));
      call(pool(ApiCall.delete("/pools"), pool));
    }
    assertThatThrownBy(() -> call(pool(ApiCall.put("/pools"), inner).with("comment", "late")))
        .isInstanceOf(ProxmoxException.NotFound.class);
  }

  private static ApiCall pool(ApiCall call, String name) {
    return call.with("poolid", name);
  }

  /**
   * Several safety rails depend on this: Proxmox doesn't check the configuration of other guests.
   */
  @Test
  void aVolumeGoesWithItsOwnerThoughAnotherGuestUsesIt() throws InterruptedException {
    String owner = createContainer(stage.firstVmid() + 4);
    String user = createContainer(stage.firstVmid() + 5);
    call(ApiCall.put(owner + "/config").with("mp0", stage.containerStorage() + ":1,mp=/data"));
    String disk = String.valueOf(pending(GuestType.LXC, owner).value("mp0")).split(",", 2)[0];
    call(ApiCall.put(user + "/config").with("mp0", disk + ",mp=/shared"));

    run(ApiCall.delete(owner));

    String storage = disk.substring(0, disk.indexOf(':'));
    assertThat(
            call(ApiCall.get("/nodes/" + stage.node() + "/storage/" + storage + "/content"))
                .objects())
        .noneMatch(volume -> disk.equals(volume.text("volid")));
    assertThat(pending(GuestType.LXC, user).value("mp0")).contains(disk);
  }

  @Test
  void aMountPointIsGivenToAnotherContainerWithItsOptions() throws InterruptedException {
    String from = createContainer(stage.firstVmid() + 6);
    String to = createContainer(stage.firstVmid() + 7);
    call(ApiCall.put(from + "/config").with("mp0", stage.containerStorage() + ":1,mp=/data"));

    run(
        ApiCall.post(from + "/move_volume")
            .with("volume", "mp0")
            .with("target-vmid", stage.firstVmid() + 7)
            .with("target-volume", "mp0"));

    assertThat(pending(GuestType.LXC, from).value("mp0")).isNull();
    assertThat(pending(GuestType.LXC, to).value("mp0")).contains("mp=/data");
  }
}
