package pivm.engine.model.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.firewall.FirewallScope;
import pivm.proxmox.GuestType;

class FirewallOperationTest {
  private static List<String> commands(boolean fresh, List<String> only) {
    return new FirewallOperation(
            FirewallScope.guest(101),
            GuestType.LXC,
            List.of(),
            List.of(),
            fresh,
            only,
            FirewallOperation.WayBack.NOT_NEEDED,
            false,
            List.of(),
            null)
        .commands("pve-1");
  }

  @Test
  void aScriptOnlyClearsAFirewallThatIsReplacedAsAWhole() {
    assertThat(commands(true, List.of())).containsExactly("rm -f /etc/pve/firewall/101.fw");
    assertThat(commands(true, List.of("rules"))).isEmpty();
    assertThat(commands(false, List.of())).isEmpty();
  }
}
