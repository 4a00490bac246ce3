package pivm.cli.docs;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.state.Hardware;

/**
 * Verifies the worked examples in the README and the manual; {@code -Dpivm.docs.write=true} updates
 * them.
 */
@Tag("user")
class WorkedExamplesTest extends WorkedExampleFixture {
  @Test
  void theReadmesPlanCatchesAMissingBridge() throws IOException {
    check("../README.md", vm(container(nodes("pve-1"), 210, "web-1"), 310, "db-1"));
  }

  @Test
  void templatesAreMadeClonedAndRenewed() throws IOException {
    check(
        "guides/templates.md",
        nodes("pve-1")
            .file("local", "import", "debian-13-genericcloud-amd64.qcow2", "qcow2", 3 * Sizes.GIB));
  }

  @Test
  void aGpuGoesToAVmOrAContainer() throws IOException {
    earlier.add("pivm import");
    exits.put("pivm apply --yes", ExitCode.PARTLY_DONE);
    check(
        "guides/passthrough.md#gpu",
        vm(container(nodes("pve-1"), 210, "media"), 310, "render")
            .with(cluster -> {
              Hardware hardware = cluster.node("pve-1").hardware();
              hardware.pci().add(new Hardware.Pci("0000:01:00.0", "10de:1c82", "GTX 1050 Ti"));
              hardware.deviceFiles().add("/dev/dri/renderD128");
            }));
  }

  @Test
  void theNodesSystemIsPlanned() throws IOException {
    check("guides/node-system.md", nodes("pve-1", "pve-2"));
  }

  @Test
  void aBackupServerIsAddedAndKeepsItsBackups() throws IOException {
    environment.put("PBS_SECRET", "not a real secret");
    environment.put(
        "PBS_KEY",
        "{\"kdf\": null, \"data\": \"x\", \"fingerprint\": \"" + "5e:".repeat(31) + "9c\"}");
    check("guides/backups.md", vm(nodes("pve-1"), 310, "db-1"));
  }

  @Test
  void kubernetesKeepsItsVolumes() throws IOException {
    before.put(
        "pivm plan",
        cluster -> {
          call(
              cluster,
              SimRequest.of("POST", "/nodes/pve-1/storage/ceph/content")
                  .with("vmid", "9999")
                  .with("filename", "vm-9999-pvc-5bc58e")
                  .with("size", "10G"));
          call(
              cluster,
              SimRequest.of("PUT", "/nodes/pve-1/qemu/511/config")
                  .with("scsi1", "ceph:vm-9999-pvc-5bc58e,backup=0"));
        });
    check(
        "guides/kubernetes.md",
        nodes("pve-1", "pve-2", "pve-3")
            .file("local", "iso", "talos-amd64.iso", "iso", 300 * Sizes.MIB)
            .file("local", "import", "debian-13-genericcloud-amd64.qcow2", "qcow2", 3 * Sizes.GIB));
  }

  @Test
  void aGuestIsTakenOverFromAnsible() throws IOException {
    check("guides/migrating.md#from-ansible", container(nodes("pve-1"), 210, "web-1"));
  }

  @Test
  void aChangeIsUndone() throws IOException {
    earlier.addAll(List.of("pivm import", "pivm guest set web-1 memory=512", "pivm apply --yes"));
    check("guides/undo.md", container(nodes("pve-1"), 210, "web-1"), 210);
  }

  @Test
  void aBackupIsRestoredAsACopy() throws IOException {
    earlier.add("pivm import");
    check("guides/restore.md", container(nodes("pve-1"), 210, "web-1"), 210);
  }

  @Test
  void theRailsBlockAndAsk() throws IOException {
    earlier.add("pivm import");
    var containers = container(container(nodes("pve-1"), 210, "web-1"), 211, "cache-1");
    check("concepts.md", vm(containers, 310, "db-1"), 310);
  }

  @Test
  void anOldNodeBlocksANewSetting() throws IOException {
    earlier.add("pivm import");
    check(
        "getting-started/setup.md#versions",
        vm(nodes("pve-1"), 310, "db-1").with(cluster -> cluster.node("pve-1").version("9.0.3")));
  }

  @Test
  void aBackupIsRehearsed() throws IOException {
    earlier.add("pivm import");
    check("guides/restore.md#rehearsals", container(nodes("pve-1"), 210, "web-1"), 210);
  }

  @Test
  void aPersonApprovesWhatATimerLeft() throws IOException {
    earlier.add("pivm import");
    String timer = "PIVM_ACTOR=timer pivm apply guests --yes --quiet";
    Iterator<ExitCode> ends = List.of(ExitCode.UNCONFIRMED, ExitCode.DONE).iterator();
    before.put(timer, _ -> exits.put(timer, ends.next()));
    check("guides/approvals.md", container(nodes("pve-1"), 210, "web-1"));
  }

  @Test
  void aHeldGuestIsReleased() throws IOException {
    earlier.addAll(
        List.of(
            "pivm import", "pivm guest set web-1 memory=2G --no-apply", "pivm guest hold web-1"));
    exits.put("pivm apply", ExitCode.PARTLY_DONE);
    check("guides/troubleshooting.md#troubleshooting", container(nodes("pve-1"), 210, "web-1"));
  }

  @Test
  void statusNamesWhatIsBroken() throws IOException {
    earlier.add("pivm import");
    before.put(
        "pivm status",
        simulated -> {
          simulated.change(cluster -> cluster.storages().get("local").space("pve-1").full(true));
          simulated.handle(
              SimRequest.of("POST", "/nodes/pve-1/vzdump")
                  .with("all", 1)
                  .with("storage", "local")
                  .root());
          simulated.advance(Duration.ofMinutes(5));
          simulated.change(cluster -> {
            cluster.storages().get("local").space("pve-1").full(false);
            cluster.node("pve-1").disks().all().getLast().health = "FAILED!";
          });
          simulated.advance(Duration.ofMinutes(1));
        });
    check(
        "guides/troubleshooting.md",
        container(container(nodes("pve-1"), 210, "wiki"), 211, "media"),
        210,
        211);
  }

  @Test
  void theFirewallClosesADatabaseAndKeepsItsPromise() throws IOException {
    skipsWaits = true;
    exits.put("pivm reach internet db-1 22", ExitCode.DIFFERENCES);
    before.put(
        "pivm apply",
        cluster -> {
          address(cluster, 210, "10.0.1.11", "web");
          address(cluster, 220, "10.0.1.20", "db");
        });
    check("guides/firewall.md", container(container(nodes("pve-1"), 210, "web-1"), 220, "db-1"));
  }

  @Test
  void aUserMayStartAGuest() throws IOException {
    environment.put("FIRST_PASSWORD", "not a real secret");
    check("guides/access.md", container(nodes("pve-1"), 210, "web-1"));
  }

  @Test
  void changesInProxmoxAreKept() throws IOException {
    environment.put("PIVM_FOLDER_MANUAL_CHANGES", "keep");
    earlier.addAll(List.of("pivm import vpn wiki", "pivm guest set vpn cores=2 --json"));
    before.put(
        "pivm apply",
        cluster ->
            call(
                cluster,
                SimRequest.of("PUT", "/nodes/pve-1/lxc/101/config").with("memory", "3072")));
    before.put(
        "pivm import",
        cluster -> {
          call(cluster, SimRequest.of("DELETE", "/nodes/pve-1/lxc/109").with("force", "1"));
          cluster.advance(Duration.ofMinutes(1));
        });
    check(
        "guides/beside-proxmox.md",
        container(container(container(nodes("pve-1"), 100, "vpn"), 101, "wiki"), 109, "photos"));
  }

  @Test
  void oneNodeGetsAGuestBackupsARestoreAndUpdates() throws IOException {
    before.put("pivm import", cluster -> call(cluster, SimRequest.of("DELETE", "/storage/ceph")));
    check("guides/one-node.md", vm(container(nodes("pve-1"), 210, "media"), 310, "home"));
  }

  @Test
  void aGuestIsDeclared() throws IOException {
    check("guides/guests.md#guests", nodes("pve-1"));
  }

  @Test
  void aNewGuestIsSetUp() throws IOException {
    skipsWaits = true;
    SafeFile.write(folder.resolve("setup/web.sh"), "#!/bin/sh\ntrue\n");
    check("guides/guest-setup.md", nodes("pve-1"));
  }

  @Test
  void guestsGetTheirFilesAndRawLines() throws IOException {
    onNode = true;
    skipsWaits = true;
    SafeFile.write(folder.resolve("cloud/k8s.yaml"), "#cloud-config\npackages: [open-iscsi]\n");
    SafeFile.write(
        folder.resolve("hooks/nas.sh"), "#!/bin/sh\n[ \"$2\" != pre-start ] || ping -c 1 nas\n");
    check("guides/guest-setup.md#guest-files", nodes("pve-1"));
  }

  @Test
  void aStorageAndItsBackupJobAreCreatedTogether() throws IOException {
    check(
        "guides/datacenter.md", container(container(nodes("pve-1"), 210, "web-1"), 900, "scratch"));
  }

  @Test
  void aGuestJoinsHaAndItsRule() throws IOException {
    skipsWaits = true;
    earlier.add("pivm import");
    String config = "name: db-1\nmemory: 4096\nscsi0: ceph:vm-310-disk-0,size=32G\n";
    check(
        "guides/availability.md",
        nodes("pve-1", "pve-2", "pve-3").guest(Kind.QEMU, 310, "pve-1", config, true));
  }

  @Test
  void aCephPoolGetsItsStorage() throws IOException {
    check(
        "guides/datacenter.md#ceph",
        nodes("pve-1", "pve-2", "pve-3").with(cluster -> cluster.ceph().install(Duration.ZERO)));
  }

  @Test
  void aVlanBecomesAVnet() throws IOException {
    skipsWaits = true;
    check("guides/network.md#sdn", nodes("pve-1", "pve-2"));
  }

  @Test
  void aCertificateIsPlannedWithItsAccount() throws IOException {
    onNode = true;
    SafeFile.write(folder.resolve("cloudflare.txt"), "CF_Token=invented\n");
    check("guides/options.md#certificates", nodes("pve-1"));
  }

  @Test
  void allNodesGetTheSameSettings() throws IOException {
    check("guides/options.md", nodes("pve-1", "pve-2"));
  }

  @Test
  void proxmoxGetsATargetForItsErrors() throws IOException {
    environment.put("CHAT_TOKEN", "not a real secret");
    check("guides/monitoring.md", nodes("pve-1"));
  }

  @Test
  void aPasswordComesFromTheEnvironment() throws IOException {
    environment.put("NAS", "not a real secret");
    check("guides/secrets.md", nodes("pve-1"));
  }

  @Test
  void aGuestIsTakenOverFromTerraform() throws IOException {
    SafeFile.write(
        folder.resolve("terraform-copy.json"),
        """
        {"version": 4, "resources": [
          {"mode": "managed", "type": "proxmox_virtual_environment_vm", "name": "db",
           "provider": "provider[\\"registry.terraform.io/bpg/proxmox\\"]",
           "instances": [{"attributes": {"id": "310", "vm_id": 310, "name": "db-1"}}]}]}
        """);
    check("guides/migrating.md", vm(nodes("pve-1"), 310, "db-1"));
  }

  @Test
  void aShutdownFollowsWhatGuestsNeed() throws IOException {
    earlier.addAll(List.of("pivm import", "pivm guest set web-1 needs=db-1"));
    check(
        "guides/maintenance.md#shutdown",
        vm(container(nodes("pve-1", "pve-2", "pve-3"), 210, "web-1"), 310, "db-1"));
  }

  @Test
  void aLocalBackupIsLostWithItsNode() throws IOException {
    earlier.addAll(List.of("pivm import --all", "pivm cluster accept"));
    exits.put("pivm rebuild --dry-run", ExitCode.DIFFERENCES);
    var node = nodes("pve-1").with(cluster -> cluster.storages().remove("ceph"));
    check("guides/disaster.md", container(node, 210, "web-1"), 210);
  }

  @Test
  void aTimerRevertsAManualChange() throws IOException {
    earlier.add("pivm import");
    before.put(
        "PIVM_ACTOR=timer pivm apply guests --yes",
        cluster ->
            call(
                cluster,
                SimRequest.of("PUT", "/nodes/pve-1/lxc/210/config").with("memory", "512")));
    check("guides/timers.md", container(nodes("pve-1"), 210, "web-1"));
  }

  private static void address(SimulatedCluster cluster, int vmid, String address, String tag) {
    call(
        cluster,
        SimRequest.of("PUT", "/nodes/pve-1/lxc/" + vmid + "/config")
            .with("net0", "name=eth0,bridge=vmbr0,gw=10.0.1.1,ip=" + address + "/24")
            .with("tags", tag));
  }
}
