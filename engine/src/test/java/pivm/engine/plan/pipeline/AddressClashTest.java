package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;

/** No guest gets an address that another one already has, whether that guest is declared or not. */
class AddressClashTest {
  private static final String TEMPLATE = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst";
  private static final String MAC = "BC:24:11:00:03:00";

  private Manager manager;
  private final List<String> paths = new ArrayList<>();

  @BeforeEach
  void aContainerThatNoManifestDeclares(@TempDir Path state) {
    manager = new Manager(Manager.cluster().build(), state, this::noting);
    done(
        container(300, "db")
            .with("net0", "name=eth0,bridge=vmbr0,hwaddr=" + MAC + ",ip=10.0.0.5/24"));
  }

  private Proxmox noting(SimulatedProxmox proxmox) {
    return new Proxmox() {
      @Override
      public Response answer(ApiCall call) {
        paths.add(call.path());
        return proxmox.answer(call);
      }

      @Override
      public void close() {}
    };
  }

  private static ApiCall container(int vmid, String name) {
    return ApiCall.post("/nodes/pve-01/lxc")
        .with("vmid", vmid)
        .with("hostname", name)
        .with("ostemplate", TEMPLATE)
        .with("rootfs", "local-lvm:1");
  }

  private void done(ApiCall call) {
    manager.proxmox.call(call);
    manager.proxmox.sleep(Duration.ofMinutes(5));
  }

  private static String declared(int vmid, String card) {
    return """
    {"type": "lxc", "vmid": %d, "hostname": "ct-%d", "template": "%s", "node": "pve-01",
      "storage": "local-lvm:1", "net0": "name=eth0,%s"}
    """
        .formatted(vmid, vmid, TEMPLATE, card);
  }

  private PlanningResult plan(String card) throws InterruptedException {
    return manager.plan("[" + declared(210, card) + "]");
  }

  private static List<String> clashes(PlanningResult planned) {
    return planned.reviewed().verdicts().stream()
        .filter(one -> one.rail() == Rail.ADDRESSES)
        .map(Verdict::message)
        .toList();
  }

  @Test
  void aNewGuestDoesNotTakeTheAddressesOfAnother() throws Exception {
    PlanningResult planned = plan("bridge=vmbr0,hwaddr=" + MAC + ",ip=10.0.0.5/16");

    assertThat(clashes(planned))
        .containsExactly(
            "net0 of lxc 210 ct-210 would get the MAC address bc:24:11:00:03:00, which"
                + " net0 of lxc 300 db on pve-01 has on vmbr0; remove the address to let Proxmox choose one",
            "net0 of lxc 210 ct-210 would get the IP address 10.0.0.5, which net0 of lxc"
                + " 300 db on pve-01 has on vmbr0; use a unique address, or net0.ip=dhcp");
    assertThat(planned.reviewed().runnable()).isEmpty();
  }

  @Test
  void elsewhereTheSameAddressIsNoClash() throws Exception {
    assertThat(clashes(plan("bridge=vmbr0,tag=20,hwaddr=" + MAC + ",ip=10.0.0.5/24"))).isEmpty();
    assertThat(clashes(plan("bridge=vmbr0,link_down=1,hwaddr=" + MAC))).isEmpty();
  }

  @Test
  void aChangedAddressIsComparedAndAnyOtherChangeCostsNoCall() throws Exception {
    manager.apply("[" + declared(210, "bridge=vmbr0,ip=10.0.0.6/24") + "]");
    paths.clear();

    assertThat(plan("bridge=vmbr0,ip=10.0.0.6/24,firewall=1").plan().steps()).isNotEmpty();
    assertThat(paths).noneMatch(path -> path.contains("/300"));
    assertThat(clashes(plan("bridge=vmbr0,ip=10.0.0.5/24"))).hasSize(1);
    assertThat(paths).contains("/nodes/pve-01/lxc/300/pending");
  }

  @Test
  void anAddressThatWaitsForARestartCountsAsTheOneBefore() throws Exception {
    done(
        ApiCall.post("/nodes/pve-01/qemu")
            .with("vmid", 301)
            .with("name", "mail")
            .with("net0", "virtio=BC:24:11:00:03:01,bridge=vmbr0"));
    done(ApiCall.post("/nodes/pve-01/qemu/301/status/start"));
    done(
        ApiCall.put("/nodes/pve-01/qemu/301/config")
            .with("net0", "e1000=BC:24:11:00:03:02,bridge=vmbr0"));
    done(ApiCall.put("/nodes/pve-01/qemu/301/config").with("ipconfig0", "ip=10.0.0.7/24"));

    assertThat(clashes(plan("bridge=vmbr0,hwaddr=BC:24:11:00:03:02"))).hasSize(1);
    assertThat(clashes(plan("bridge=vmbr0,ip=10.0.0.7/24"))).hasSize(1);
  }

  @Test
  void whoCouldNotBeReadIsNamed() throws Exception {
    done(
        ApiCall.post("/nodes/pve-02/lxc")
            .with("vmid", 400)
            .with("hostname", "far")
            .with("ostemplate", TEMPLATE)
            .with("rootfs", "local-lvm:1"));
    manager.proxmox.cluster().change(cluster -> cluster.node("pve-02").online(false));

    assertThat(plan("bridge=vmbr0,ip=10.0.0.6/24").plan().unknown())
        .contains(new UnreadPart("addresses of lxc 400 far", "pve-02 is offline"));
    assertThat(plan("bridge=vmbr0,ip=dhcp").plan().unknown())
        .noneMatch(one -> one.subject().startsWith("addresses"));
  }

  @Test
  void anAddressThatAnotherGuestGivesUpInTheSamePlanIsFree() throws Exception {
    manager.apply("[" + declared(210, "bridge=vmbr0,ip=10.0.0.6/24") + "]");

    PlanningResult planned =
        manager.plan(
            "["
                + declared(210, "bridge=vmbr0,ip=10.0.0.8/24")
                + ","
                + declared(211, "bridge=vmbr0,ip=10.0.0.6/24")
                + "]");

    assertThat(clashes(planned)).isEmpty();
  }

  @Test
  void whatBothEntriesSayIsMeantAndOnlyWarnedOf() throws Exception {
    manager.apply("[" + declared(210, "bridge=vmbr0,ip=10.0.0.6/24") + "]");

    PlanningResult planned =
        manager.plan(
            "["
                + declared(210, "bridge=vmbr0,ip=10.0.0.6/24")
                + ","
                + declared(211, "bridge=vmbr0,ip=10.0.0.6/24")
                + "]");

    assertThat(clashes(planned)).isEmpty();
  }

  private static String twins(String first, String second) {
    String card = "bridge=vmbr0,ip=10.0.0.6/24";
    return "[%s, %s]"
        .formatted(
            declared(210, card).replace("{", "{\"state\": \"" + first + "\", "),
            declared(211, card).replace("{", "{\"state\": \"" + second + "\", "));
  }

  private static List<String> sharing(PlanningResult planned) {
    return planned.reviewed().verdicts().stream()
        .map(Verdict::message)
        .filter(message -> message.contains("share the IP address 10.0.0.6"))
        .toList();
  }

  @Test
  void guestsWithOneAddressNeedAPersonToRunTogether() throws Exception {
    assertThat(sharing(manager.plan(twins("running", "running")))).hasSize(1);
    assertThat(sharing(manager.plan(twins("running", "stopped")))).isEmpty();
    manager.apply(twins("running", "stopped"));

    assertThat(sharing(manager.plan(twins("running", "running")))).hasSize(1);
    assertThat(sharing(manager.plan(twins("stopped", "running")))).isEmpty();
  }

  @Test
  void aGatewayOutsideItsNetworkIsAskedAboutUnlessItOnlyComesBack() throws Exception {
    String card = "bridge=vmbr0,ip=10.0.0.6/24,gw=10.9.0.1";
    String path = "/nodes/pve-01/lxc/300";
    assertThat(plan(card).reviewed().verdicts().toString()).contains("outside its network");
    done(ApiCall.put(path + "/config").with("net0", "name=eth0," + card));
    done(ApiCall.post(path + "/snapshot").with("snapname", "routed"));
    done(ApiCall.put(path + "/config").with("net0", "name=eth0,bridge=vmbr0,ip=dhcp"));

    var named = new TreeSet<>(List.of(300));
    PlanningResult back =
        manager.pipeline.planDirectly(
            Manager.read("[]"),
            named,
            (inventory, _) ->
                new GuestActionPlanner.Rollback("routed")
                    .plan(NamedGuest.in(inventory, 300), inventory),
            Pipeline.ReviewInput.forGuests(named));

    assertThat(back.reviewed().verdicts().toString())
        .contains("300/rollback")
        .doesNotContain("outside its network");
  }

  @Test
  void aCopyBringsTheAddressOfItsSource() throws Exception {
    String copy =
        """
        [{"type": "lxc", "vmid": 210, "hostname": "copy", "template": 300}]
        """;

    assertThat(clashes(manager.plan(copy)))
        .singleElement()
        .asString()
        .contains("the IP address 10.0.0.5, which net0 of lxc 300 db");
  }
}
