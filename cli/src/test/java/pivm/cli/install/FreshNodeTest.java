package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.HostSystem;
import pivm.simulator.state.Node;
import pivm.simulator.state.SimulatedTime;

/** A login and one apply bring up a whole folder. */
class FreshNodeTest extends LoginFixture {
  private static final String VERIFIED = "Verified, and committed as \\w+: no differences";
  private static final Typist.Line GRANTS = new Typist.Line("to the role PIVM", "y");
  private static final Typist.Line APPROVES = new Typist.Line("Type yes", "yes");
  private static final Typist.Line KEEPS_NETWORK = new Typist.Line("type pve-1 here", "pve-1");

  private String shell;

  @Override
  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(
            Simulation.Options.standard(),
            SimulatedCluster.builder().nodes("pve-1"),
            SimulatedTime.following(Instant.now(), 50));
    shell = "PIVM_SIMULATOR=" + simulation.offerRoot(home.resolve("sim"));
    done(script(login() + " --limited --folder proxmox"));
  }

  private void declare(String file, String json) throws IOException {
    SafeFile.write(home.resolve("proxmox").resolve(file), json.replace('\'', '"'));
  }

  private void guests(String entries) throws IOException {
    declare(
        ResourceKinds.GUESTS.path(),
        "{'defaults': {'type': 'lxc', 'state': 'running', 'memory': 512}, 'guests': ["
            + entries
            + "]}");
  }

  private void declareLab() throws IOException {
    declare(ResourceKinds.NETWORK.path(), "[{'iface': 'vmbr1', 'type': 'bridge'}]");
    declare(
        "cluster/nodes.json",
        """
        {'package_sources': [{'id': '*/no-subscription', 'enabled': true}],
         'packages': [{'id': '*/nfs-common'}],
         'datasets': [{'id': 'pve-1/rpool/files'}],
         'mounts': [{'id': 'pve-1/mnt/photos', 'share': 'nas.lan:/photos'}],
         'folders': [{'id': 'pve-1/srv/shared'}],
         'scripts': [{'id': '*/once', 'text': 'true'}]}\
        """);
    declare(
        "cluster/storages.json",
        """
        {'storages': [{'id': 'files', 'type': 'dir', 'path': '/rpool/files', 'content': 'vztmpl,iso'}]}\
        """);
    declare(
        ResourceKinds.IMAGES.path(),
        """
        {'storage': 'files', 'images': [{'os': 'debian', 'source_page': 'pveam', 'pattern': 'debian-13-standard_.*'}]}\
        """);
    declare("cluster/pools.json", "{'pools': [{'id': 'lab'}]}");
    declare(
        "cluster/backup-jobs.json",
        "{'backup_jobs': [{'id': 'nightly', 'schedule': '02:00', 'pool': 'lab', 'storage': 'local'}]}");
    declare(
        "cluster/mappings.json",
        "{'directories': [{'id': 'shared', 'map': [{'node': 'pve-1', 'path': '/srv/shared'}]}]}");
    declare(
        "cluster/sdn.json",
        """
        {'zones': [{'id': 'vlans', 'type': 'vlan', 'bridge': 'vmbr1'}],
         'vnets': [{'id': 'shop', 'zone': 'vlans', 'tag': 20}]}\
        """);
    declare(
        "cluster/access.json",
        "{'roles': [{'id': 'Viewer', 'privs': ['VM.Audit']}], 'users': [{'id': 'ben@pve'}]}");
    declare(
        "cluster/permissions.json",
        "{'permissions': [{'path': '/pool/lab', 'user': 'ben@pve', 'roles': ['Viewer']}]}");
    declare(
        "cluster/acme.json",
        "{'accounts': [{'id': 'default', 'contact': 'a@example.org', 'tos_url': 'https://example.org'}]}");
    guests(
        """
        {'vmid': 100, 'hostname': 'nas', 'type': 'vm', 'storage': 'local-lvm:4',
         'net0': 'virtio,bridge=vmbr0', 'firewall': ['IN ACCEPT -source @photos']},
        {'vmid': 900, 'hostname': 'base', 'state': 'template', 'template': 'debian', 'storage': 'local-lvm:4'},
        {'vmid': 101, 'hostname': 'web', 'template': 'base', 'pool': 'lab', 'net0': 'name=eth0,bridge=shop'},
        {'vmid': 102, 'hostname': 'photos', 'template': 'debian', 'storage': 'local-lvm:4',
         'net0': 'name=eth0,bridge=vmbr1,ip=10.1.0.2/24', 'firewall': ['IN SSH(ACCEPT)'],
         'options': {'mp0': '/mnt/photos,mp=/photos'}},
        {'vmid': 103, 'hostname': 'files', 'type': 'vm', 'storage': 'local-lvm:4',
         'net0': 'virtio,bridge=vmbr0', 'options': {'virtiofs0': 'shared'}}\
        """);
  }

  private String apply(ExitCode expected, Typist.Line... lines) {
    var person = new Typist(lines);
    InProcess.Result result =
        new InProcess(
                home, environment(shell, "PIVM_PROXMOX_NETWORK_CONFIRM_SECONDS=3600"), TERMINAL, "")
            .run(person, "apply");
    String screen = result.out() + result.err();
    assertThat(result.exit()).as(screen).isEqualTo(expected);
    return screen.replaceAll("\\s+", " ");
  }

  private <T> T fact(Function<Cluster, T> fact) {
    return simulation.cluster().with(fact);
  }

  private Node node() {
    return fact(cluster -> cluster.node("pve-1"));
  }

  private List<String> running() {
    return fact(
        cluster -> cluster.guests().stream().filter(Guest::isRunning).map(Guest::name).toList());
  }

  @Test
  void oneApplyBringsUpEveryKindAndTheNextDoesNothing() throws IOException {
    declareLab();

    assertThat(apply(ExitCode.DONE, GRANTS, APPROVES, KEEPS_NETWORK))
        .containsPattern(VERIFIED)
        .containsSubsequence("✓ network/pve-1/apply", "✓ 100/start", "✓ node-system/pve-1/apply")
        .doesNotContain("pveum", "--via");
    assertThat(running()).containsExactly("nas", "web", "photos", "files");
    assertThat(apply(ExitCode.DONE)).contains("are in sync with the manifests");
  }

  @Test
  void whatIsDeclinedHoldsBackWhatNeedsIt() throws IOException {
    declareLab();
    List<Typist.Line> lines = new ArrayList<>(List.of(GRANTS, new Typist.Line("pick to", "pick")));
    // Two guests and the account, the network, two of access, the node's system, and the user.
    Stream.of("yes", "yes", "yes", "", "yes", "yes", "", "yes")
        .forEach(word -> lines.add(new Typist.Line("Type yes", word)));
    lines.add(new Typist.Line("Apply the rest?", "y"));
    // Without the pool's guest, the permission gives less.
    lines.add(APPROVES);

    assertThat(apply(ExitCode.PARTLY_DONE, lines.toArray(Typist.Line[]::new)))
        .containsPattern("left alone, which holds back [^?]*lxc 102 photos");
    assertThat(fact(Cluster::guests)).extracting(Guest::name).containsExactly("nas");
    assertThat(node().network().pending()).isNull();
    assertThat(fact(Cluster::access).users()).containsKey("ben@pve");
  }

  @Test
  void aPassedDeviceWaitsForTheRebootThatItNeeds() throws IOException {
    node().host().write(HostSystem.CMDLINE, "root=ZFS=rpool/ROOT/pve-1 intel_iommu=off\n");
    reboot();
    declare("cluster/nodes.json", "{'kernel_args': [{'id': '*/intel_iommu', 'value': 'on'}]}");
    guests(
        """
        {'vmid': 101, 'hostname': 'plain', 'type': 'vm', 'storage': 'local-lvm:4'},
        {'vmid': 102, 'hostname': 'games', 'type': 'vm', 'storage': 'local-lvm:4',
         'options': {'hostpci0': '0000:00:02.0'}}\
        """);

    assertThat(apply(ExitCode.PARTLY_DONE, APPROVES))
        .contains("go on with vm 102 games. Next: pivm node reboot pve-1");
    assertThat(running()).containsExactly("plain");
    assertThat(apply(ExitCode.PARTLY_DONE)).contains("waits for a reboot of pve-1");
    reboot();
    apply(ExitCode.DONE, APPROVES);
    assertThat(running()).contains("games");
  }

  @Test
  void aJobWithAFolderJoinsRootsQuestion() throws IOException {
    guests("{'vmid': 101, 'hostname': 'plain', 'type': 'vm', 'storage': 'local-lvm:4'}");
    declare(
        "cluster/backup-jobs.json",
        "{'backup_jobs': [{'id': 'nightly', 'schedule': '02:00', 'all': true, 'dumpdir': '/srv/dump'}]}");
    assertThat(apply(ExitCode.DONE, APPROVES))
        .containsSubsequence("As root", "dumpdir=/srv/dump", "Type yes")
        .doesNotContain("--via");
    assertThat(fact(Cluster::backupJobs).get("nightly")).containsEntry("dumpdir", "/srv/dump");
  }

  @Test
  void aLackOfMemoryIsNamedBeforeTheReboot() throws IOException {
    declare("cluster/nodes.json", "{'kernel_args': [{'id': '*/iommu', 'value': 'pt'}]}");
    guests(
        """
        {'vmid': 102, 'hostname': 'games', 'type': 'vm', 'storage': 'local-lvm:4', 'memory': 999999,
         'node': 'pve-1', 'options': {'hostpci0': '0000:00:02.0'}}\
        """);

    assertThat(apply(ExitCode.PARTLY_DONE, new Typist.Line("Apply the rest?", "y"), APPROVES))
        .contains("waits for a reboot of pve-1", "more would leave pve-1");
  }

  @Test
  void sharesWaitForTheirServerWithoutWaitingForEachOther() throws IOException {
    declare(
        "cluster/nodes.json",
        """
        {'folders': [{'id': 'pve-1/srv/data'}],
         'mounts': [{'id': 'pve-1/mnt/photos', 'share': '10.1.0.5:/photos'}]}\
        """);
    declare(
        "cluster/storages.json",
        """
        {'storages': [{'id': 'inner', 'type': 'dir', 'path': '/mnt/pve/share/in', 'content': 'iso'},
                      {'id': 'share', 'type': 'nfs', 'server': 'nas', 'export': '/a', 'content': 'iso'}]}\
        """);
    guests(
        """
        {'vmid': 100, 'hostname': 'nas', 'storage': 'local-lvm:4',
         'template': 'local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst',
         'net0': 'name=eth0,bridge=vmbr0,ip=10.1.0.5/24', 'options': {'mp0': '/srv/data,mp=/data'}}\
        """);
    Faults.in(simulation.cluster())
        .once(
            call -> call.isWrite() && call.path().equals("/storage"),
            new Fault.ErrorResponse(500, "storage 'share' is not online"));

    assertThat(apply(ExitCode.DONE, GRANTS, APPROVES))
        .containsPattern(VERIFIED)
        .contains("waits: for its server")
        .containsSubsequence("✓ 100/start", "✓ storages/share/create", "✓ storages/inner/create");
  }

  private void reboot() {
    simulation.cluster().change(cluster -> cluster.node("pve-1").booted(cluster.time().millis()));
  }
}
