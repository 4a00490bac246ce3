package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.answers.ReachQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.reach.ReachAnswer;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.observe.FirewallReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;
import pivm.engine.report.ReachJson;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.JsonText;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;

class ReachCommandTest extends CollectionsFixture {
  private final List<String> calls = new CopyOnWriteArrayList<>();

  @BeforeEach
  void shop() {
    container(201, "web-1", "ip=10.0.1.11/24,gw=10.0.1.1\ntags: web");
    container(202, "web-2", "ip=10.0.1.12/24,gw=10.0.1.1\ntags: web");
    container(203, "db-1", "ip=10.0.1.20/24,gw=10.0.1.1");
    file(
        "cluster",
        "[ALIASES];office 203.0.113.0/24;[IPSET web];10.0.1.11;10.0.1.12;[group admin];IN SSH(ACCEPT) -source office");
    file("201", "[RULES];IN HTTPS(ACCEPT)");
    file("203", "[RULES];IN ACCEPT -source +web -p tcp -dport 5432 # shop;GROUP admin");
    simulation
        .cluster()
        .intercept((request, answer) -> {
          calls.add(request.path());
          return answer.apply(request);
        });
  }

  private void container(int vmid, String name, String rest) {
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            vmid,
            "pve-1",
            "hostname: %s\nrootfs: local-lvm:vm-%d-disk-0,size=4G\nnet0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:00:%X,%s\n"
                .formatted(name, vmid, vmid, rest),
            vmid != 202);
  }

  private void file(String owner, String lines) {
    simulation
        .cluster()
        .loadFirewall(
            "firewall/" + owner + ".fw", ("[OPTIONS];enable: 1;" + lines + ";").replace(';', '\n'));
  }

  private String reach(int exit, String words) {
    InProcess.Result result = here().run(("reach " + words).split(" "));
    assertThat(result.exit().code()).as(result.toString()).isEqualTo(exit);
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  @Test
  void exitCodesTellScriptsWhetherTheAnswerIsTheExpectedOne() {
    assertThat(reach(0, "WEB-1 203 tcp 5432")).startsWith("Open.");
    assertThat(reach(2, "web-1 db-1 22")).contains("Closed.", "can't enter db-1 policy DROP");
    file("202", "");
    reach(0, "web-1 db-1 22 --expect closed");
    assertThat(reach(2, "tag:web db-1 22,5432 --expect closed"))
        .contains("Partly open.", "web-1, web-2 → db-1, tcp 5432: open", "web-2: not running");
    assertThat(reach(0, "tag:web db-1 --json"))
        .contains("\"guests\":[201,202]", "\"services\":\"tcp 5432\"")
        .doesNotContain("closed");
    assertThat(reach(0, "db-1")).contains("203.0.113.0/24 tcp 22", "web-1 tcp 443");
  }

  @Test
  void guestsOfOneNetworkOnDifferentVlansAreNamed() {
    container(204, "cloud", "ip=10.0.1.30/24,gw=10.0.1.1,tag=30");
    assertThat(reach(0, "cloud web-1 443"))
        .contains("cloud: it is on vmbr0 VLAN 30, but its peer in the same network is on vmbr0;");
    assertThat(reach(0, "db-1 web-1 443")).doesNotContain("its peer");
  }

  @Test
  void guestsAreNotLeftOutAndThenNamedInOneRow() {
    for (int vmid = 204; vmid < 210; vmid++) {
      container(vmid, "app-" + vmid, "ip=10.0.1." + vmid + "/24,gw=10.0.1.1");
    }
    assertThat(reach(0, "web-1")).contains("by: internet, all guests, all nodes tcp 443");
  }

  @Test
  void onlyTheTwoEndsAreRead() {
    simulation.cluster().change(cluster -> cluster.statistics().update());
    reach(0, "web-1 db-1 5432");
    assertThat(calls)
        .anyMatch(path -> path.contains("/203/"))
        .noneMatch(path -> path.contains("/202/"));
    assertThat(calls.stream().filter(path -> path.contains("firewall"))).doesNotHaveDuplicates();
  }

  @Test
  void aNodeReadsTheFilesInstead() throws IOException {
    assertThat(
            InProcess.in(folder)
                .with(InProcess.onNode(simulation, folder))
                .run("reach", "web-1", "db-1", "5432")
                .out())
        .contains("Open.", "rule 1");
    assertThat(calls).noneMatch(path -> path.contains("firewall"));
  }

  @Test
  void anAddressStandsForItsGuestAndANetworkIsSplitByTheRules() {
    assertThat(reach(2, "+web 10.0.1.20 22")).contains("can't enter db-1");
    assertThat(reach(2, "203.0.112.0/23 db-1 22"))
        .contains("203.0.113.0/24 → db-1, tcp 22: open", "203.0.112.0/24 → db-1, tcp 22: closed");
  }

  @Test
  void aClosedAnswerMentionsWhoStillGetsIn() {
    assertThat(reach(2, "internet db-1 22"))
        .contains("tcp 22 is open from the public addresses 203.0.113.0/24");
    file("203", "[RULES];IN ACCEPT -p tcp -sport 53");
    assertThat(reach(2, "internet db-1 22")).contains("source port 53 reaches tcp 22");
    reach(0, "internet db-1 22 --source-port 53");
  }

  @Test
  void anAddressFromDhcpIsUnknownUntilItIsGiven() {
    container(204, "app", "ip=dhcp");
    reach(2, "app db-1 5432");
    assertThat(reach(5, "app db-1 22")).contains("Unknown.", "--address");
    reach(0, "app db-1 22 --address app=203.0.113.9");
    reach(2, "app db-1 22 --address app:net0=10.0.1.9");
    reach(2, "app db-1 22 --ask-guests");
    assertThat(reach(64, "app db-1 22 --address db-1=10.0.1.9")).contains("fits no connected card");
  }

  @Test
  void eachCardAndFamilyThatDiffersIsShown() {
    container(204, "app", "ip=10.0.1.4/24,ip6=fd00::4/64");
    container(
        205,
        "nas",
        "ip=10.0.1.5/24,ip6=fd00::5/64\nnet1: name=eth1,bridge=vmbr0,ip=10.0.2.5/24\nnet2: name=eth2,bridge=vmbr0,link_down=1");
    file("205", "[RULES];IN DROP -source 10.0.1.4;IN ACCEPT");
    assertThat(reach(0, "app nas 22"))
        .contains(
            "(net0), tcp 22 (IPv4): closed",
            "(net0), tcp 22 (IPv6): open",
            "(net1), tcp 22: open",
            "net2 is disconnected",
            "no effect on net1",
            "no gateway");
    assertThat(reach(2, "app db-101 22")).contains("no connected network card");
  }

  @Test
  void whatBothFamiliesShareIsListedOnce() {
    container(204, "app", "ip=10.0.1.4/24,ip6=fd00::4/64");
    container(205, "nas", "ip=10.0.1.5/24,ip6=fd00::5/64");
    file("205", "[RULES];IN HTTP(ACCEPT);IN SSH(ACCEPT) -source 10.0.1.4");
    assertThat(reach(0, "nas")).contains("tcp 80", "tcp 22 (IPv4)").doesNotContain("tcp 80 (IPv");
  }

  @Test
  void rulesWithoutEffectAreMentioned() {
    file(
        "203",
        "[RULES];IN DROP -source gone;GROUP lost;IN DROP -source late;IN ACCEPT;[ALIASES];late 10.0.1.11");
    assertThat(reach(0, "web-1 db-1 22"))
        .contains("no alias gone", "no security group lost", "further down");
    simulation.cluster().loadFirewall("nodes/pve-1/host.fw", "[OPTIONS]\nnftables: 1\n");
    assertThat(reach(5, "web-2 web-1 22")).contains("db-1: nftables fails on rule 2");
    file("cluster", "enable: 0");
    assertThat(reach(0, "web-1 db-1 22"))
        .contains("web-1, db-1: the rules have no effect while the cluster's firewall is off");
  }

  @Test
  void refusedRulesMakeTheAnswerUnknown() {
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().endsWith("/203/firewall/rules")
                ? SimResponse.empty(403, "Permission check failed")
                : answer.apply(request));
    assertThat(reach(5, "web-1 db-1 22 --expect closed")).contains("Permission check failed");
  }

  @Test
  void wrongNamesAreExplained() {
    assertThat(reach(1, "wbe-1 db-1")).contains("did you mean web-1?");
    assertThat(reach(1, "db-1 22")).contains("a port comes after both ends");
    assertThat(reach(64, "web-1 db-1 htttp")).contains("did you mean http?");
    assertThat(reach(64, "db-1 203")).contains("itself");
    assertThat(reach(64, "internet office")).contains("Neither end");
    container(204, "db-1", "ip=dhcp");
    assertThat(reach(64, "web-1 db-1")).contains("lxc 203 db-1 and lxc 204 db-1");
  }

  @Test
  void aReaderOfOneGuestLearnsNothingAboutTheRest() throws InterruptedException {
    var rights =
        new AccessRights(
            false, new TreeMap<>(Map.of("/vms/203", new TreeSet<>(Set.of("VM.Audit")))));
    try (ClusterManager manager = manager(new Actor.Human("root"))) {
      ReachAnswer answer =
          manager.ask(
              new ReachQuery(listed(manager), ReachQuestion.of("db-1", "", "")),
              new Visibility(rights));
      assertThat(JsonText.write(ReachJson.of(answer)))
          .contains("you lack Sys.Audit on /")
          .doesNotContain("web-1", "10.0.1.11", "203.0.113", "office");
    }
  }

  private static Inventory listed(ClusterManager manager) {
    return manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
  }

  @Test
  void aFirewallThatIsOffTakesOneCallAndNothingIsReadTwice() {
    try (ClusterManager manager = manager(new Actor.Human("root"))) {
      UnaryOperator<Inventory> read =
          seen ->
              FirewallReader.completed(
                  manager.connection().proxmox(), manager.connection().observer(), seen, _ -> true);
      Inventory listed = listed(manager);
      Inventory complete = read.apply(listed);
      assertThat(calls)
          .noneMatch(
              path -> path.matches(".*/(101/firewall.*|202/firewall/rules|203/firewall/aliases)"));
      calls.clear();
      assertThat(read.apply(complete)).isEqualTo(complete);
      file("cluster", "enable: 0");
      assertThat(read.apply(listed).firewall()).matches(FirewallState::isOff);
      assertThat(calls).containsExactly("/cluster/firewall/options");
    }
  }

  @Test
  void anEntryThatPrecedesItsAliasIsSkipped() {
    file("203", "[IPSET apps];late;[ALIASES];late 10.0.1.11;[RULES];IN ACCEPT -source +apps");
    assertThat(reach(2, "web-1 db-1 22")).contains("Proxmox skips late in the IP set apps");
  }

  @Test
  void theSetsOfSdnFollowItsSubnets() {
    try (ClusterManager manager = manager(new Actor.Human("root"))) {
      Proxmox api = manager.connection().proxmox();
      api.call(ApiCall.post("/cluster/sdn/zones").with("zone", "lab").with("type", "simple"));
      api.call(ApiCall.post("/cluster/sdn/vnets").with("vnet", "apps").with("zone", "lab"));
      api.call(
          ApiCall.post("/cluster/sdn/vnets/apps/subnets")
              .with("type", "subnet")
              .with("subnet", "10.7.0.0/24")
              .with("gateway", "10.7.0.1"));
      simulation.cluster().await(Objects.toString(api.call(ApiCall.put("/cluster/sdn")).asText()));
    }
    file("203", "[RULES];IN ACCEPT -source +sdn/apps-no-gateway");
    reach(0, "10.7.0.2 db-1 22");
    reach(2, "+sdn/apps-gateway db-1 22");
  }

  @Test
  void aCopyOfTheClusterFileSystemIsEnough() {
    simulation.cluster().writeClusterFilesystem(folder.resolve("copy"));
    InProcess.Result result =
        InProcess.in(folder).run("reach", "web-1", "db-1", "5432", "--pmxcfs", "copy");
    assertThat(result.out()).as(result.toString()).contains("Open.", "rule 1");
  }

  @Test
  void aNameIsKnownBeforeTheClustersListHasIt() {
    var outdated = simulation.cluster().handle(SimRequest.of("GET", "/cluster/resources").root());
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().equals("/cluster/resources") ? outdated : answer.apply(request));
    simulation
        .cluster()
        .handle(
            SimRequest.of("PUT", "/nodes/pve-1/lxc/202/config").root().with("hostname", "fresh"));

    assertThat(here().run("reach", "fresh", "db-1", "5432").toString()).contains("Open");
  }
}
