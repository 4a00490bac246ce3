package pivm.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.simulator.LocalRegistry;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;

/** What a node's version of Proxmox VE lacks is refused in the plan. */
class OlderProxmoxTest extends CollectionsFixture {
  private static final String LATEST = "9.2.11";

  private void versions(String first, String second) {
    simulation
        .cluster()
        .change(cluster -> {
          cluster.node("pve-1").version(first);
          cluster.node("pve-2").version(second);
        });
  }

  private void vm(String config) {
    simulation
        .cluster()
        .addGuest(Kind.QEMU, 103, "pve-1", "name: app\nmemory: 512\n" + config, false);
  }

  private void done(String line) {
    InProcess.Result result = here().confirmed(line.split(" "));
    assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(ExitCode.DONE);
  }

  private void blocked(String line, String... words) {
    InProcess.Result result = here().run((line + " --yes").split(" "));
    assertThat((result.out() + result.err()).replaceAll("\\s+", " ")).contains(words);
    assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.BLOCKED);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
              9.0.3  | 9.2.11 | guest set 103 options.allow-ksm=0 | allow-ksm needs Proxmox VE 9.0.12 or later, but pve-1 has 9.0.3
              9.1.1  | 9.2.11 | guest set 101 options.mp0=local-lvm:1,mp=/srv,keepattrs=1 | keepattrs=1 in mp0 needs
              9.2.11 | 9.1.1  | datacenter-options set crs=ha=dynamic | update pve-2 first
              9.2.11 | 9.1.1  | node-options set pve-2 location=latitude=1,longitude=2 | location needs
              9.2.11 | 9.1.1  | guest set 101 ha.state=stopped ha.auto-rebalance=false | auto-rebalance needs
          9.2.11 | 9.1.1  | cpu-model add fleet reported-model=kvm64 | writing a CPU model needs
          """)
  void aChangeIsBlockedUntilItsNodesAreUpdated(
      String first, String second, String edit, String reason) {
    vm("");
    versions(first, second);
    done("import");
    done(edit);
    blocked("apply", reason);
    versions(LATEST, LATEST);
    done("apply --yes");
  }

  @Test
  void aVersionThatCannotBeReadIsNotTakenForTheLatest() {
    vm("");
    done("import");
    done("guest set 103 options.allow-ksm=0");
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().equals("/nodes/pve-1/version")
                ? SimResponse.empty(500, "got timeout")
                : answer.apply(request));

    blocked("apply", "needs Proxmox VE 9.0.12 or later, and the version of pve-1 couldn't be read");
  }

  @Test
  void aGuestIsKeptFromANodeThatIsTooOldForIt() throws IOException {
    versions("9.0.3", "9.1.1");
    simulation.cluster().change(cluster -> cluster.node("pve-1").memory(1L << 40));
    guests("{" + NEW_GUEST + ", 'storage': 'local-lvm:4', 'options': {'entrypoint': '/run'}}");
    done("apply --yes");
    blocked("guest migrate 300 pve-1", "entrypoint needs Proxmox VE 9.0.16", "pve-1 has 9.0.3");
  }

  @Test
  void aBackupIsNotRestoredOnANodeThatIsTooOldForIt() {
    vm("allow-ksm: 0\nscsi0: local-lvm:vm-103-disk-0,size=1G\n");
    done("guest backup 103 --yes");
    done("guest remove 103 --yes");
    versions("9.0.3", "9.0.3");
    blocked("guest restore 103", "allow-ksm needs Proxmox VE 9.0.12");
  }

  @Test
  void aCpuModelIsNotInSyncWhereItCannotBeRead() {
    done("cpu-model add fleet reported-model=kvm64");
    versions("9.1.1", "9.1.1");
    assertThat(pivm("plan")).contains("needs Proxmox VE 9.1.15");
  }

  @Test
  void anOciImageIsNotPulledOnTheFirstRelease() throws IOException {
    versions("9.0.3", "9.0.3");
    try (var registry = new LocalRegistry()) {
      registry.push(simulation.cluster(), "1", "1", "/run", "");
      guests(
          "{'type': 'lxc', 'vmid': 300, 'hostname': 'web', 'storage': 'local-lvm:4', 'template': 'oci:"
              + registry.image("1")
              + "'}");
      blocked("apply", "pulling an OCI image needs");
    }
  }

  @Test
  void everydayWorkRunsOnTheFirstRelease() {
    versions("9.0.3", "9.0.3");
    vm("agent: 0,freeze-fs-on-backup=0\n");
    done("import --all");
    done("guest set 103 options.agent=1,freeze-fs-on-backup=0");
    done("sdn-zone add lab type=simple");
    applied(here().confirmed("apply", "--yes"));
    done("guest migrate 103 pve-2 --yes");
  }

  @Test
  void aGuestMustLeaveItsRulesExplicitlyWhereProxmoxWouldKeepIt() throws IOException {
    versions("9.0.3", "9.0.3");
    guests(
        existing(101, "'ha': {'state': 'stopped'}")
            + ","
            + existing(102, "'ha': {'state': 'stopped'}"));
    String rule =
        "{'id': 'pin', 'type': 'node-affinity', 'nodes': 'pve-1', 'resources': 'ct:101,ct:102'}";
    declare("ha-rules", rule);
    done("apply --yes");
    declare("ha-rules", "");
    blocked("guest remove 102", "take ct:102 out of that rule");
    guests(existing(101, "'ha': null"));
    blocked("apply", "take ct:101 out of that rule");
    simulation
        .cluster()
        .handle(
            SimRequest.of("PUT", "/cluster/ha/rules/pin")
                .with("type", "node-affinity")
                .with("resources", "ct:102")
                .root());
    done("apply --yes");
  }

  @Test
  void aVolumeChainDoesNotGrowBeyondASnapshotThatCouldNotBeDeleted() {
    versions("9.2.3", "9.2.3");
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .storages()
                .define(
                    "san",
                    "lvm",
                    Map.of("vgname", "san", "content", "images", "snapshot-as-volume-chain", "1"),
                    1L << 40));
    vm("scsi0: san:vm-103-disk-0.qcow2,size=4G\n");
    done("import");
    done("guest resize 103 scsi0 +1G");
    blocked("apply", "after the disk has grown needs Proxmox VE 9.2.4");
  }

  @ParameterizedTest
  @CsvSource({"9.1.1, # ticket #7", "9.1.1, -source dc/gone", "9.0.3, -source office"})
  void reachKnowsWhatAnOlderNftablesCannotLoad(String version, String rest) {
    simulation
        .cluster()
        .loadFirewall(
            "firewall/cluster.fw",
            "[OPTIONS]\nenable: 1\n[ALIASES]\noffice 10.1.0.0/16\n[RULES]\nIN SSH(ACCEPT) "
                + rest
                + "\n");
    simulation.cluster().loadFirewall("nodes/pve-1/host.fw", "[OPTIONS]\nnftables: 1\n");
    assertThat(pivm("reach", "internet", "pve-1", "80")).doesNotContain("from loading");
    versions(version, LATEST);
    assertThat(pivm("reach", "internet", "pve-1", "80"))
        .contains(version, "from loading any rules");
  }

  @Test
  void doctorNamesANodeThatIsNotSupported() {
    versions(LATEST, "9.0.3");
    assertThat(pivm("doctor")).contains("Proxmox VE ok 9.0.3 (pve-2) and 9.2.11 (pve-1) at");
    versions(LATEST, "8.4.1");
    assertThat(pivm("doctor")).contains("WRONG 8.4.1 (pve-2)", "version 8 isn't supported");
  }

  @ParameterizedTest
  @CsvSource({
    "9.1.2, 9.1.3, false",
    "9.1.3, 9.1.2, false",
    "9.1.3, unknown, false",
    "9.1.3, 9.1.3, true"
  })
  void openConnectionsOnlyMoveBetweenNodesThatDoNotCrashTheVm(
      String source, String target, boolean along) {
    versions(source, target.equals("unknown") ? LATEST : target);
    simulation.cluster().addGuest(Kind.QEMU, 103, "pve-1", "name: app\nmemory: 512\n", true);
    var sent = new CopyOnWriteArrayList<Boolean>();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (target.equals("unknown") && request.path().endsWith("/pve-2/version")) {
            return SimResponse.empty(500, "no version");
          }
          if (request.isWrite() && request.path().endsWith("/103/migrate")) {
            sent.add(request.parameters().containsKey("with-conntrack-state"));
          }
          return answer.apply(request);
        });
    for (String line : List.of("guest migrate 103 pve-2", "node maintenance pve-1")) {
      String script = pivm((line + " --commands").split(" "));
      assertThat(script).contains("qm migrate 103");
      assertThat(script.contains("with-conntrack-state")).as(script).isEqualTo(along);
    }
    done("guest migrate 103 pve-2 --yes");
    assertThat(sent).containsExactly(along);
  }

  @ParameterizedTest
  @CsvSource({"9.0.10, false", "9.0.11, true"})
  void aDeclaredManagementSetReplacesTheLocalNetworkInEarlyNftables(String version, boolean open) {
    versions(version, LATEST);
    simulation
        .cluster()
        .loadFirewall(
            "firewall/cluster.fw",
            "[OPTIONS]\nenable: 1\n[ALIASES]\nlocal_network 10.1.0.0/16\n[IPSET management]\n10.2.0.5\n");
    simulation.cluster().loadFirewall("nodes/pve-1/host.fw", "[OPTIONS]\nnftables: 1\n");
    assertThat(pivm("reach", "10.2.0.5", "pve-1", "8006")).contains("management");
    String local = pivm("reach", "10.1.0.5", "pve-1", "8006");
    assertThat(local.contains("management")).as(local).isEqualTo(open);
  }
}
