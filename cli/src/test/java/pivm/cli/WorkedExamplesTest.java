package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.state.Hardware;
import pivm.simulator.state.SimulatedTime;

/**
 * Verifies the worked examples in the README and the manual; {@code -Dpivm.docs.write=true} updates
 * them.
 */
@Tag("user")
class WorkedExamplesTest {
  private static final Path DOCS = Path.of("..", "docs");
  private static final String KEY =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGwzZFcE3vIT2ZVEXHWiHF1ZqxSGWpTV5uBx0rd2Kg0j ops";
  private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");

  /** What depends on the time of day or on the machine's speed, and isn't masked already. */
  private static final Pattern CLOCK =
      Pattern.compile(
          "(?:(?:TIME|MOMENT|yesterday|\\d\\d:\\d\\d|\\d+ (?:second|month)s?|less than a minute) ?)+");

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();

  /** What happens in the cluster just before a command. */
  private final Map<String, Consumer<SimulatedCluster>> before = new HashMap<>();

  /** The commands that aren't meant to succeed. */
  private final Map<String, ExitCode> exits = new HashMap<>();

  /** The commands that the reader has run before the page begins. */
  private final List<String> earlier = new ArrayList<>();

  /** For pages on which PIVM waits, as it does for the nodes to load their firewall. */
  private boolean skipsWaits;

  /** Whether PIVM uses Proxmox's commands instead of the API. */
  private boolean onNode;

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
        "guides/gpu.md",
        vm(container(nodes("pve-1"), 210, "media"), 310, "render")
            .with(cluster -> {
              Hardware hardware = cluster.node("pve-1").hardware();
              hardware.pci().add(new Hardware.Pci("0000:01:00.0", "10de:1c82", "GTX 1050 Ti"));
              hardware.deviceFiles().add("/dev/dri/renderD128");
            }));
  }

  @Test
  void aBackupServerIsAddedAndRestoredFrom() throws IOException {
    environment.put("PBS_SECRET", "not a real secret");
    environment.put(
        "PBS_KEY",
        "{\"kdf\": null, \"data\": \"x\", \"fingerprint\": \"" + "5e:".repeat(31) + "9c\"}");
    before.put(
        "pivm backup list db-1",
        cluster -> {
          cluster.addBackup(310, "pbs", Duration.ofHours(31));
          cluster.addBackup(310, "pbs", Duration.ofHours(7));
        });
    check("guides/backup-server.md", vm(nodes("pve-1"), 310, "db-1"));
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
    check("guides/from-ansible.md", container(nodes("pve-1"), 210, "web-1"));
  }

  @Test
  void aChangeIsUndoneAndABackupRestored() throws IOException {
    earlier.addAll(List.of("pivm import", "pivm guest set web-1 memory=512", "pivm apply --yes"));
    check("guides/recovery.md", container(nodes("pve-1"), 210, "web-1"), 210);
  }

  @Test
  void theRailsBlockAndAsk() throws IOException {
    earlier.add("pivm import");
    var containers = container(container(nodes("pve-1"), 210, "web-1"), 211, "cache-1");
    check("concepts/safety.md", vm(containers, 310, "db-1"), 310);
  }

  @Test
  void anOldNodeBlocksANewSetting() throws IOException {
    earlier.add("pivm import");
    check(
        "reference/versions.md",
        vm(nodes("pve-1"), 310, "db-1").with(cluster -> cluster.node("pve-1").version("9.0.3")));
  }

  @Test
  void aBackupIsRehearsed() throws IOException {
    earlier.add("pivm import");
    check("guides/rehearsals.md", container(nodes("pve-1"), 210, "web-1"), 210);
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
        List.of("pivm import", "pivm guest set web-1 memory=2G", "pivm guest hold web-1"));
    exits.put("pivm apply", ExitCode.PARTLY_DONE);
    check("guides/troubleshooting.md", container(nodes("pve-1"), 210, "web-1"));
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
  void oneNodeGetsBackupsAndUpdates() throws IOException {
    exits.put("pivm node reboot pve-1 --dry-run", ExitCode.UNCONFIRMED);
    check("guides/one-node.md", vm(container(nodes("pve-1"), 210, "media"), 310, "home"));
  }

  @Test
  void aGuestIsDeclared() throws IOException {
    check("guides/guests.md", nodes("pve-1"));
  }

  @Test
  void aNewGuestIsSetUp() throws IOException {
    skipsWaits = true;
    SafeFile.write(folder.resolve("setup/web.sh"), "#!/bin/sh\ntrue\n");
    check("guides/guest-setup.md", nodes("pve-1"));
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
        "guides/ceph.md",
        nodes("pve-1", "pve-2", "pve-3").with(cluster -> cluster.ceph().install(Duration.ZERO)));
  }

  @Test
  void aVlanBecomesAVnet() throws IOException {
    skipsWaits = true;
    check("guides/sdn.md", nodes("pve-1", "pve-2"));
  }

  @Test
  void aCertificateIsPlannedWithItsAccount() throws IOException {
    onNode = true;
    SafeFile.write(folder.resolve("cloudflare.txt"), "CF_Token=invented\n");
    check("guides/certificates.md", nodes("pve-1"));
  }

  @Test
  void allNodesGetTheSameSettings() throws IOException {
    check("guides/options.md", nodes("pve-1", "pve-2"));
  }

  @Test
  void proxmoxGetsATargetForItsErrors() throws IOException {
    environment.put("CHAT_TOKEN", "not a real secret");
    check("guides/notifications.md", nodes("pve-1"));
  }

  @Test
  void aPasswordComesFromTheEnvironment() throws IOException {
    environment.put("NAS", "not a real secret");
    check("guides/secrets.md", nodes("pve-1"));
  }

  @Test
  void aGuestIsTakenOverFromTerraform() throws IOException {
    SafeFile.write(
        folder.resolve("terraform.tfstate"),
        """
        {"version": 4, "resources": [
          {"mode": "managed", "type": "proxmox_virtual_environment_vm", "name": "db",
           "provider": "provider[\\"registry.terraform.io/bpg/proxmox\\"]",
           "instances": [{"attributes": {"id": "310", "vm_id": 310, "name": "db-1"}}]}]}
        """);
    check("guides/from-terraform.md", vm(nodes("pve-1"), 310, "db-1"));
  }

  @Test
  void aShutdownFollowsWhatGuestsNeed() throws IOException {
    earlier.addAll(List.of("pivm import", "pivm guest set web-1 needs=db-1"));
    check(
        "guides/shutdown.md",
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
  void aClusterIsRecorded() throws IOException {
    check("guides/new-cluster.md", nodes("pve-1"));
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

  private static SimulatedCluster.Builder nodes(String... names) {
    return SimulatedCluster.builder().nodes(names).hardware(16, 64 * Sizes.GIB);
  }

  private static SimulatedCluster.Builder container(
      SimulatedCluster.Builder cluster, int vmid, String name) {
    String config =
        """
        arch: amd64
        cores: 1
        hostname: %s
        memory: 1024
        net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:5A:%02X:01,ip=dhcp,type=veth
        ostype: debian
        rootfs: local-lvm:vm-%d-disk-0,size=8G
        swap: 512
        unprivileged: 1
        """
            .formatted(name, vmid % 256, vmid);
    return cluster.guest(Kind.LXC, vmid, "pve-1", config, true);
  }

  private static SimulatedCluster.Builder vm(
      SimulatedCluster.Builder cluster, int vmid, String name) {
    String config =
        """
        agent: 1
        boot: order=scsi0
        cores: 2
        machine: q35
        memory: 4096
        meta: creation-qemu=9.2.0,ctime=1760000000
        name: %s
        net0: virtio=BC:24:11:00:00:02,bridge=vmbr0
        ostype: l26
        scsi0: local-lvm:vm-%d-disk-0,size=32G
        scsihw: virtio-scsi-single
        """
            .formatted(name, vmid);
    return cluster.guest(Kind.QEMU, vmid, "pve-1", config, true);
  }

  private static void call(SimulatedCluster cluster, SimRequest request) {
    var response = cluster.handle(request.root());
    assertThat(response.isOk()).as("%s", response.reason()).isTrue();
  }

  /**
   * @param backedUp the guests that have a backup from seven hours ago
   */
  private void check(String name, SimulatedCluster.Builder cluster, int... backedUp)
      throws IOException {
    var page = new ConsolePage(DOCS.resolve(name)).savingManifestsIn(() -> folder);
    try (Simulation simulation =
            Simulation.start(
                Simulation.Options.standard(),
                cluster,
                SimulatedTime.following(Instant.now(), 300));
        var _ = skipsWaits ? SkippedWaits.on(simulation, Instant.now()) : null) {
      for (int vmid : backedUp) {
        simulation.cluster().addBackup(vmid, "local", Duration.ofHours(7));
      }
      environment.putAll(InProcess.over(simulation));
      environment.put(
          "PIVM_SIMULATOR",
          Objects.requireNonNull(simulation.offerRoot(folder.resolve("sim"))).toString());
      environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
      if (onNode) {
        environment.putAll(InProcess.onNode(simulation, folder));
      }
      environment.put("PIVM_ACTOR", "human");
      environment.put("HOME", folder.toString());
      SafeFile.write(folder.resolve(".ssh/id_ed25519.pub"), KEY + "\n");
      SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
      earlier.forEach(this::run);
      page.check(
          command -> {
            before.getOrDefault(command, _ -> {}).accept(simulation.cluster());
            return run(command);
          },
          WorkedExamplesTest::words);
    }
  }

  /**
   * Runs a command in a terminal and agrees to its questions. As in a shell, it may begin with
   * variables.
   */
  private String run(String command) {
    var variables = new HashMap<>(environment);
    var words =
        new ArrayList<>(
            WORD.matcher(command).results().map(word -> word.group().replace("'", "")).toList());
    for (String word = words.removeFirst(); !word.equals("pivm"); word = words.removeFirst()) {
      String[] assignment = word.split("=", 2);
      variables.put(assignment[0], assignment[1]);
    }
    Typist typist = Typist.agreeing();
    ByteArrayOutputStream screen = typist.screen();
    var shown = new PrintStream(screen, true, StandardCharsets.UTF_8);
    var terminal = new Terminal(true, true, true, 100, false, true, true);
    var shell =
        new CommandEnvironment(folder, folder, folder, variables, typist, shown, shown, terminal);
    ExitCode exit = new CommandLineInterface(shell).run(words.toArray(String[]::new));
    String text = new InProcess.Result(exit, "", screen.toString(StandardCharsets.UTF_8)).screen();
    assertThat(exit)
        .as("%s%n%s", command, text)
        .isEqualTo(exits.getOrDefault(command, ExitCode.DONE));
    return text.replace(folder.toString(), "~");
  }

  /** Ignores times, and line breaks, which depend on the lengths of dates and names. */
  private static List<String> words(List<String> page) {
    String text = String.join(" ", page).replaceAll("\\s+", " ");
    String masked = ConsolePage.withoutChance(List.of(text)).getFirst();
    return List.of(CLOCK.matcher(masked).replaceAll("TIME").split("\\$ ", -1));
  }
}
