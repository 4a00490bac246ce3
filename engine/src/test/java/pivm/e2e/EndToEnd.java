package pivm.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.firewall.order.FirewallEdits;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.adopt.GuestImport;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.observe.FirewallReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.testing.FirewallPlans;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;

/** End-to-end tests that must pass on every cluster. */
abstract class EndToEnd extends DestroyedGuests {
  @Test
  void noGuestGetsTheAddressOfOneThatNoManifestDeclares() throws Exception {
    int other = newId();
    String mac = "BC:24:11:%02X:%02X:01".formatted(other / 256 % 256, other % 256);
    site()
        .directly(
            ApiCall.post("/nodes/" + site().node() + "/qemu")
                .with("vmid", other)
                .with("name", "pivm-e2e-" + other)
                .with("memory", 128)
                .with("ipconfig0", "ip=198.51.100.7/24")
                .with("net0", "virtio=" + mac + ",bridge=vmbr0"));
    int vmid = newId();
    String manifest = container(vmid, storage(1)).replace("ip=dhcp", "hwaddr=%s,ip=%s");

    PlanningResult clashing = operator.plan(manifest.formatted(mac, "198.51.100.7/24"));
    PlanningResult free = operator.plan(manifest.formatted("BC:24:11:00:00:02", "198.51.100.8/24"));

    assertThat(messages(clashing, Rail.ADDRESSES))
        .hasSize(2)
        .allMatch(one -> one.contains("net0 of vm " + other))
        .anyMatch(one -> one.contains("the MAC address " + mac.toLowerCase(Locale.ROOT)))
        .anyMatch(one -> one.contains("the IP address 198.51.100.7"));
    assertThat(clashing.reviewed().runnable()).isEmpty();
    assertThat(messages(free, Rail.ADDRESSES)).isEmpty();
  }

  private static List<String> messages(PlanningResult planned, Rail rail) {
    return planned.reviewed().verdicts().stream()
        .filter(one -> one.rail() == rail)
        .map(Verdict::message)
        .toList();
  }

  @Test
  void aContainerIsCreatedChangedGrownAndDestroyed() throws Exception {
    int vmid = newId();
    PlanningResult created = operator.apply(container(vmid, storage(1) + ", \"memory\": 128"));
    assertThat(operations(created)).containsExactly("create");
    assertThat(site().config(GuestType.LXC, vmid).text("memory")).isEqualTo("128");

    PlanningResult changed =
        operator.apply(
            container(
                vmid, storage(2) + ", \"memory\": 192, \"options\": {\"tags\": [\"b\", \"A\"]}"));
    assertThat(operations(changed)).contains("configure", "grow-rootfs");
    assertThat(site().config(GuestType.LXC, vmid).text("rootfs")).contains("size=2G");
    assertThat(site().config(GuestType.LXC, vmid).text("tags")).isEqualTo("a;b");

    operator.apply(container(vmid, "\"state\": \"absent\""));
    assertThat(site().exists(vmid)).isFalse();
  }

  @Test
  void aRunningContainerChangesLiveWhereItCanAndWaitsWhereItCannot() throws Exception {
    int vmid = newId();
    operator.apply(container(vmid, storage(1) + ", \"memory\": 128, \"state\": \"running\""));

    String declared =
        storage(1)
            + ", \"memory\": 160, \"state\": \"running\", \"options\": {\"cmode\": \"shell\"}";
    PlanningResult changed = operator.plan(container(vmid, declared));
    assertThat(field(changed, "memory").effect()).isEqualTo(ChangeEffect.LIVE);
    assertThat(field(changed, "cmode").effect()).isEqualTo(ChangeEffect.PENDING);
    operator.apply(container(vmid, declared));

    PlanningResult waiting = operator.plan(container(vmid, declared));
    assertThat(field(waiting, "cmode").effect()).isEqualTo(ChangeEffect.PENDING);
    String takenBack = declared.replace("\"shell\"", "null");
    operator.apply(container(vmid, takenBack));
    assertThat(operator.plan(container(vmid, takenBack)).plan().changes()).isEmpty();
    operator.apply(container(vmid, declared + ", \"restart\": \"allowed\""));
    assertThat(operator.plan(container(vmid, declared)).plan().changes()).isEmpty();
  }

  @Test
  void aVmChangesItsHardwareAndItsDisks() throws Exception {
    int vmid = blankVm();
    String disk = "\"storage\": \"" + place().vmStorage() + ":%d\", ";
    operator.apply(vm(vmid, disk.formatted(1) + "\"memory\": 128, \"state\": \"running\""));

    String changed =
        disk.formatted(2)
            + "\"memory\": 160, \"net0\": \"virtio,bridge=vmbr0,link_down=1\","
            + "\"options\": {\"scsi1\": \""
            + place().vmStorage()
            + ":1\", \"onboot\": 1}";
    PlanningResult planned = operator.plan(vm(vmid, changed));
    assertThat(field(planned, "memory").effect()).isEqualTo(ChangeEffect.PENDING);
    assertThat(field(planned, "net0.link_down").effect()).isEqualTo(ChangeEffect.LIVE);
    operator.apply(vm(vmid, changed));
    assertThat(field(operator.plan(vm(vmid, changed)), "memory").effect())
        .isEqualTo(ChangeEffect.PENDING);
    assertThat(site().config(GuestType.QEMU, vmid).text("scsi0")).contains("size=2G");

    operator.act(vmid, new GuestActionPlanner.Stop());
    assertThat(operator.plan(vm(vmid, changed)).plan().changes()).isEmpty();
    operator.apply(
        vm(
            vmid,
            disk.formatted(2)
                + "\"snapshot\": \"unavailable-accepted\","
                + "\"options\": {\"scsi1\": null, \"unused0\": null}"));
    assertThat(site().config(GuestType.QEMU, vmid).members().keySet())
        .doesNotContain("scsi1", "unused0");
  }

  @Test
  void whatIsTakenOutOfAContainersEntryIsTakenAwayWhileItRuns() throws Exception {
    int vmid = newId();
    String declared = storage(1) + ", \"memory\": 128, \"state\": \"running\", \"net1\": \"%s\"";
    String card = "name=eth1,bridge=vmbr0,ip6=fd99:77::2/64";
    operator.apply(container(vmid, declared.formatted(card + ",ip=10.99.77.2/24,link_down=1")));

    String less = container(vmid, declared.formatted(card));
    PlanningResult planned = operator.plan(less);
    for (String part : List.of("ip", "link_down")) {
      assertThat(field(planned, "net1." + part).to()).isNull();
      assertThat(field(planned, "net1." + part).effect()).isEqualTo(ChangeEffect.LIVE);
    }
    operator.apply(less);
    assertThat(site().config(GuestType.LXC, vmid).text("net1"))
        .contains("hwaddr=")
        .doesNotContain("ip=", "link_down");
  }

  @Test
  void whatIsTakenOutOfAVmsEntryIsTakenAway() throws Exception {
    int vmid = blankVm();
    String declared =
        "\"net0\": \"virtio,bridge=vmbr0%s\", \"cpu\": \"qemu64%s\", \"options\": {"
            + "\"agent\": \"1%s\", \"startup\": \"order=1%s\", \"scsi1\": \""
            + place().vmStorage()
            + ":1%s\"}";
    operator.apply(
        vm(
            vmid,
            declared.formatted(
                ",tag=40,firewall=1",
                ",flags=+aes",
                ",fstrim_cloned_disks=1",
                ",up=5",
                ",discard=on,serial=A1")));
    String volume = site().config(GuestType.QEMU, vmid).text("scsi1", "").split(",", 2)[0];

    operator.apply(vm(vmid, declared.formatted("", "", "", "", "")));
    var config = site().config(GuestType.QEMU, vmid);
    assertThat(config.text("net0")).startsWith("virtio=").endsWith(",bridge=vmbr0");
    assertThat(config.text("cpu")).endsWith("qemu64");
    assertThat(config.text("agent")).endsWith("1").doesNotContain("fstrim");
    assertThat(config.text("startup")).endsWith("1").doesNotContain("up=");
    assertThat(config.text("scsi1")).startsWith(volume).doesNotContain("discard", "serial");
  }

  @Test
  void whatSomebodyAddsIsToldOrRemovedAsItsEntrySays() throws Exception {
    int vmid = blankVm();
    String declared =
        "\"memory\": 128, \"storage\": \""
            + place().vmStorage()
            + ":1\", \"net0\": \"virtio,bridge=vmbr0\","
            + " \"options\": {\"scsihw\": \"virtio-scsi-single\"}, \"others\": \"%s\"";
    assertThat(operator.plan(vm(vmid, declared.formatted("report"))).plan().changes()).isEmpty();
    site()
        .directly(
            ApiCall.put(site().path(GuestType.QEMU, vmid) + "/config")
                .with("net1", "virtio,bridge=vmbr0")
                .with("scsi1", place().vmStorage() + ":1")
                .with("onboot", 1));

    PlanningResult told = operator.plan(vm(vmid, declared.formatted("report")));
    assertThat(told.plan().steps()).isEmpty();
    for (String key : List.of("net1", "scsi1", "onboot")) {
      assertThat(field(told, key).effect()).isEqualTo(ChangeEffect.REPORTED);
    }
    operator.apply(vm(vmid, declared.formatted("remove")));
    assertThat(site().config(GuestType.QEMU, vmid).members().keySet())
        .contains("scsi0", "unused0")
        .doesNotContain("net1", "scsi1", "onboot");
  }

  @Test
  void aTemplateIsMadeAndClonedLinkedAndFull() throws Exception {
    int template = blankVm();
    operator.apply(vm(template, "\"state\": \"template\""));
    int linked = newId();
    int full = newId();
    String clones =
        """
        [{"type": "vm", "vmid": %d, "hostname": "linked-%d", "template": %d, "clone": "linked",
          "memory": 160},
         {"type": "vm", "vmid": %d, "hostname": "full-%d", "template": %d, "memory": 192,
          "storage": "%s:2"}]
        """
            .formatted(linked, linked, template, full, full, template, place().vmStorage());
    operator.apply(clones);

    assertThat(site().config(GuestType.QEMU, linked).text("scsi0")).contains("base-");
    assertThat(site().config(GuestType.QEMU, full).text("scsi0")).contains("size=2G");
    assertThat(site().config(GuestType.QEMU, full).text("memory")).isEqualTo("192");
  }

  @Test
  void aCloudImageBecomesAVmWithCloudInit() throws Exception {
    String image = place().importImage();
    assumeTrue(image != null, "no disk image is named (PIVM_E2E_IMPORT)");
    int vmid = newId();
    String declared =
        """
        [{"type": "vm", "vmid": %d, "hostname": "cloud-%d", "template": "%s", "node": "%s",
          "memory": 256, "storage": "%s:4", "net0": "virtio,bridge=vmbr0",
          "cloud_init": {"enable": true, "user": "%s", "ipconfig0": "ip=dhcp",
            "sshkeys": "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGwzZFcE3vIT2ZVEXHWiHF1ZqxSGWpTV5uBx0rd2Kg0j a@b",
            "password": {"secret": "env:CANARY"}}}]
        """;
    operator.apply(
        declared.formatted(vmid, vmid, image, site().node(), place().vmStorage(), "ops"));
    // Proxmox only hashes a password that is set by a change.
    String path = "/nodes/" + site().node() + "/qemu/" + vmid + "/cloudinit/dump";
    assertThat(site().proxmox().call(ApiCall.get(path).with("type", "user")).asText())
        .contains("password: $5$");
    operator.apply(
        declared.formatted(vmid, vmid, image, site().node(), place().vmStorage(), "admin"));

    assertThat(site().config(GuestType.QEMU, vmid).text("ciuser")).isEqualTo("admin");
    assertThat(site().config(GuestType.QEMU, vmid).text("ide2")).contains("cloudinit");
  }

  @Test
  void driftIsNamedAndTakenBack() throws Exception {
    int vmid = newId();
    String declared = container(vmid, storage(1) + ", \"memory\": 128");
    operator.apply(declared);
    site().directly(ApiCall.put(site().path(GuestType.LXC, vmid) + "/config").with("memory", 256));

    FieldChange drift = field(operator.plan(declared), "memory");
    assertThat(drift.from()).isEqualTo("256");
    assertThat(drift.to()).isEqualTo("128");
    operator.apply(declared);
  }

  @Test
  void aGuestIsSnapshotRolledBackAndTheSnapshotDeleted() throws Exception {
    int vmid = newId();
    String declared = container(vmid, storage(1) + ", \"memory\": 128");
    operator.apply(declared);
    operator.act(vmid, new GuestActionPlanner.Snapshot("before", "made by the suite"));
    site().directly(ApiCall.put(site().path(GuestType.LXC, vmid) + "/config").with("memory", 256));
    operator.act(vmid, new GuestActionPlanner.Rollback("before"));

    assertThat(site().config(GuestType.LXC, vmid).text("memory")).isEqualTo("128");
    operator.act(vmid, new GuestActionPlanner.DeleteSnapshot("before"));
  }

  @Test
  void powerIsTurnedOnAndOff() throws Exception {
    int vmid = blankVm();
    operator.apply(vm(vmid, "\"state\": \"running\""));
    operator.act(vmid, new GuestActionPlanner.Stop());
    operator.act(vmid, new GuestActionPlanner.Start());
    operator.act(vmid, new GuestActionPlanner.Stop());
  }

  @Test
  void anAdoptedGuestHasNoDifferences() throws Exception {
    int vmid = blankVm();
    site()
        .directly(
            ApiCall.put(site().path(GuestType.QEMU, vmid) + "/config")
                .with("description", "two\nlines: 100 % ü")
                .with("tags", "x;y")
                .with("boot", "order=scsi0;net0")
                .with("agent", "enabled=1,fstrim_cloned_disks=1"));
    Inventory inventory =
        site().observer().observe(ObservationRequest.of(new TreeSet<>(List.of(vmid))));
    ObservedGuest guest = Objects.requireNonNull(inventory.guest(vmid));
    String manifest =
        ManifestWriter.manifest(
            List.of(
                GuestImport.entry(guest, inventory.cluster(), GuestImport.Form.COMPLETE).json()));

    PlanningResult planned = operator.plan(manifest);
    assertThat(planned.plan().changes()).isEmpty();
    assertThat(planned.plan().steps()).isEmpty();
    assertThat(new TreeMap<>(planned.inventory().guests())).containsKey(vmid);
  }

  /** Leaves the cluster's rules and options alone, and only adds names that nobody else uses. */
  @Test
  void aGuestsFirewallAndTheNamesThatItUsesAreCreatedChangedAndDeleted() throws Exception {
    int vmid = blankVm();
    FirewallScope guest = FirewallScope.guest(vmid);
    Function<FirewallScope, FirewallConfig> read =
        owner ->
            FirewallDraft.rewritten(
                FirewallReader.config(
                        site().proxmox(), owner, owner.path(GuestType.QEMU, site().node()))
                    .config());
    FirewallConfig cluster = read.apply(FirewallScope.CLUSTER);
    List<String> versions =
        List.of(
            "[ALIASES];NAME 192.0.2.1 # é;[IPSET NAME] # a;192.0.2.0/24;!192.0.2.7 # b;[group NAME];IN SSH(ACCEPT) -source +dc/NAME # c"
                + "&[OPTIONS];enable: 1;dhcp: 0;[RULES];GROUP NAME -i net0;IN ACCEPT -p icmp -icmp-type echo-request;IN DROP -log info;OUT DROP",
            "[ALIASES];NAME 192.0.2.2;[IPSET NAME];192.0.2.7;2001:db8::/64;dc/NAME;[group NAME] # d;IN DROP -p udp"
                + "&[OPTIONS];enable: 1;[IPSET ipfilter-net0];192.0.2.9;[RULES];IN DROP -log info;OUT ACCEPT -dest dc/NAME;OUT DROP;GROUP NAME -i net0");
    try {
      for (String version : versions) {
        String[] files = version.replace("NAME", "pivm-e2e-" + vmid).split("&", 2);
        FirewallConfig names =
            FirewallDraft.after(
                cluster,
                FirewallEdits.between(FirewallConfig.EMPTY, FirewallPlans.config(files[0])));

        operator.change(
            vmid, Map.of(FirewallScope.CLUSTER, names, guest, FirewallPlans.config(files[1])));

        assertThat(read.apply(FirewallScope.CLUSTER)).isEqualTo(names);
        assertThat(read.apply(guest)).isEqualTo(FirewallPlans.config(files[1]));
      }
    } finally {
      operator.change(vmid, Map.of(FirewallScope.CLUSTER, cluster, guest, FirewallConfig.EMPTY));
    }
    assertThat(read.apply(FirewallScope.CLUSTER)).isEqualTo(cluster);
    assertThat(operator.snapshots(vmid)).isEmpty();
  }
}
