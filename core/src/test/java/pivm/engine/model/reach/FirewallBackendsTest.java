package pivm.engine.model.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.firewall.FirewallScope;

class FirewallBackendsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # the cluster's file | that of db | iptables | nftables
          policy_in: ACCEPT;[RULES];IN ACCEPT | '' | closed | closed
          enable: 0 | '' | open | open
          '' | enable: 0 | open | open
          '' | [RULES];IN SSH(REJECT);IN ACCEPT | closed | closed
          '' | [RULES];IN ACCEPT -i net1 | closed | closed
          '' | [RULES];IN DROP -source gone;IN ACCEPT | open | open
          '' | [RULES];GROUP gone;IN ACCEPT | open | unknown
          '' | [RULES];IN ACCEPT -p tcp -sport 40000:50000 | unknown | unknown
          [group admin];IN SSH(ACCEPT) | [RULES];GROUP admin | open | open
          [ALIASES];app 10.0.0.101 | [ALIASES];app 10.0.0.9;[RULES];IN ACCEPT -source app | closed | closed
          [ALIASES];app 10.0.0.101 | [ALIASES];app 10.0.0.9;[RULES];IN ACCEPT -source dc/APP | open | open
          [IPSET some];10.0.0.101;!10.0.0.0/24 | [RULES];IN ACCEPT -source +some | open | closed
          [IPSET some];!10.0.0.101;10.0.0.0/24 | [RULES];IN ACCEPT -source +some | closed | closed
          [ALIASES];app 10.0.0.101;[IPSET some];10.0.0.101;!app | [RULES];IN ACCEPT -source +some | closed | closed
          '' | [RULES];IN ACCEPT -p tcp -dport ntp | unknown | closed
          [group time];IN ACCEPT -p tcp -dport ntp | [RULES];GROUP time | unknown | closed
          [group time];IN ACCEPT -p tcp -dport ntp | '' | closed | closed
          '' | [RULES];IN ACCEPT -p udp -dport ssh | closed | closed
          [ALIASES];local_network 0.0.0.0/0 | '' | unknown | closed
          [IPSET management];10.0.0.7/24 | '' | unknown | closed
          [IPSET management];10.0.0.0/24 | '' | closed | closed
          [IPSET some];gone | policy_in: ACCEPT | open | unknown
          [IPSET blacklist];10.0.0.101 | enable: 0 | closed | open
          '' | policy_in: ACCEPT;ipfilter: 1 | open | open
          '' | [IPSET ipfilter-net0];[RULES];IN ACCEPT -dest +guest/ipfilter-net0 | open | closed
          '' | policy_in: ACCEPT;[IPSET ipfilter-net0];10.0.0.9 | closed | open
          '' | policy_in: ACCEPT;ipfilter: 1;[IPSET ipfilter-net0];10.0.0.9 | open | closed
          """)
  void sshToAGuest(String cluster, String guest, String iptables, String nftables) {
    assertThat(
            Stream.of(false, true)
                .map(backend ->
                    FirewallScene.usual(backend)
                        .enabled(FirewallScope.CLUSTER, cluster)
                        .enabled(FirewallScope.guest(102), guest)
                        .ask("web", "10.0.0.102", "22")))
        .containsExactly(iptables, nftables);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          '' | web | 8006 | open | open
          '' | 10.9.0.1 | 8006 | closed | closed
          [IPSET management];10.9.0.0/24 | 10.9.0.1 | 8006 | open | open
          [ALIASES];local_network 10.9.0.0/24 | web | 22 | closed | closed
          [RULES];IN DROP | web | 8006 | closed | open
          '' | web | 60000 | open | closed
          '' | web | 5405/udp | closed | open
          '' | web | ceph | closed | closed
          policy_in: ACCEPT | web | 445 | open | closed
          """)
  void builtInRulesOfANode(
      String cluster, String from, String port, String iptables, String nftables) {
    assertThat(
            Stream.of(false, true)
                .map(backend ->
                    FirewallScene.usual(backend)
                        .enabled(FirewallScope.CLUSTER, cluster)
                        .ask(from, FirewallScene.NODE, port)))
        .containsExactly(iptables, nftables);
  }

  @Test
  void onlyNftablesEnforcesTheRulesOfAVnet() {
    assertThat(
            Stream.of(false, true)
                .map(backend ->
                    FirewallScene.usual(backend)
                        .enabled(FirewallScope.vnet("vmbr0"), "[RULES];FORWARD SSH(DROP)")
                        .ask("web", "db", "22,80")))
        .containsExactly("open", "partly open");
  }

  @Test
  void theBlacklistHidesAnIpv6Neighbour() {
    FirewallScene scene =
        FirewallScene.usual(false)
            .enabled(FirewallScope.CLUSTER, "[IPSET blacklist];10.0.0.102;fd00::102");
    assertThat(scene.ask("web", "10.0.0.102", "22")).isEqualTo("open");
    assertThat(scene.ask("web", "fd00::102", "22")).isEqualTo("unknown");
  }

  @ParameterizedTest
  @CsvSource({
    "IN Ping(ACCEPT) -source 10.9.0.1, fd00::102",
    "IN ACCEPT -p icmp -dport echo-reply, 10.0.0.102"
  })
  void nftablesLetsMorePingsIn(String rule, String address) {
    assertThat(
            Stream.of(false, true)
                .map(backend ->
                    FirewallScene.usual(backend)
                        .enabled(FirewallScope.guest(102), "[RULES];" + rule)
                        .ask("web", address, "ping")))
        .containsExactly("closed", "open");
  }

  @Test
  void aForwardRuleWithAnInterfaceIsSkipped() {
    assertThat(
            FirewallScene.usual(true)
                .enabled(FirewallScope.CLUSTER, "[RULES];FORWARD DROP -i vmbr0")
                .network()
                .forwarding(FirewallScene.NODE))
        .flatMap(Chain::matches)
        .isNotEmpty()
        .allMatch(Match::accepts);
  }
}
