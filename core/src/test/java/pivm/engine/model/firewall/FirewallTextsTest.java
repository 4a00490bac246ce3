package pivm.engine.model.firewall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FirewallTextsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "443 | tcp 443",
        "53/UDP | udp 53",
        "udp 53, 123 | udp 53, 123",
        "tcp:8000-8080 | tcp 8000-8080",
        "SSH,ping | tcp 22; ping",
        "dns | tcp 53; udp 53",
        "icmp | ping",
        "any | everything",
        "53/udp 80 | tcp 80; udp 53"
      })
  void portsAreReadAsPeopleWriteThem(String written, String text) {
    assertThat(Services.text(Services.parse(written))).isEqualTo(text);
    assertThat(Services.parse(text)).isEqualTo(Services.parse(written));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "65536", "90-80", "htttp", "80/", "gre/80"})
  void anInvalidPortIsRefused(String written) {
    assertThatThrownBy(() -> Services.parse(written)).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "IN ACCEPT -dport 80 | needs a protocol",
        "IN SHH(ACCEPT) | did you mean SSH",
        "IN ACCEPT -source 10.0.0.1/24 | host bits",
        "IN ACCEPT -source 10.0.0.1 -dest fd00::1 | mix IPv4 and IPv6",
        "IN ACCEPT -p tcp -dport 80-90 | 80:90",
        "IN ACCEPT -i eth0 | net0",
        "FORWARD DROP | no FORWARD"
      })
  void anInvalidRuleNamesItsProblem(String line, String problem) {
    assertThat(
            RuleCheck.problem(
                FirewallRule.parse(line),
                FirewallScope.Level.GUEST,
                new AddressNames(FirewallConfig.EMPTY, Map.of(), NumberSet.NONE)))
        .contains(problem);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[RULES];[ALIASES]",
        "[RULES];IN accept",
        "[OPTIONS];enable: true",
        "[RULES];nonsense",
        "[RULES];IN ACCEPT -p tcp -dport SSH"
      })
  void aFileThatProxmoxMayReadDifferentlyIsNotRegular(String lines) {
    assertThat(FirewallFile.parseIfRegular(List.of(lines.split(";")))).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-p tcp -dport ntp | write 123",
        "-p udp -sport ssh,53 | write 22",
        "-p udplite -dport 53 | 53,53",
        "-p tcp -dport 80:80,90 | write 80",
        "-p tcp -dport 022 | octal",
        "-source 10.0.0.07 | octal",
        "-i abcdefghijklmnop | 15 characters",
        "-p tcp -dport ssh:80 | numbers",
        "-p 200 | /etc/protocols",
        "-p icmp -icmp-type 8 | echo-request",
        "-p ipv6-icmp -dport 128 | -icmp-type"
      })
  void whatANodeCannotUseIsNotWritten(String options, String problem) {
    assertThat(
            RuleSpelling.problem(
                FirewallRule.parse("IN ACCEPT " + options), FirewallScope.Level.NODE))
        .contains(problem);
  }

  @Test
  void theSetForALongTagFitsIntoARule() {
    assertThat("guest/" + new MaintainedSet("@tag:" + "a".repeat(60)).name()).hasSize(64);
  }
}
