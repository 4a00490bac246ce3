package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

class PartlyApprovedFirewallTest extends DeclaredFirewallFixture {
  @Test
  void thePlanSaysWhatWaitsAndThePrintedIdApprovesIt() throws IOException {
    simulation.close();
    simulation =
        Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(500), Shape.MIXED);
    pivm("init", ".");
    pivm("import", "--all");
    cluster(
        "'options': {'enable': true}, 'rules': ['IN Ceph(ACCEPT) -source @nodes', 'IN ACCEPT -p tcp -dport 8006']");
    pivm("guest", "set", "wiki", "firewall=IN ACCEPT -source @proxy -p tcp -dport 80");

    String first = pivm("apply", "--yes");
    assertThat(first).containsPattern("the other lines are written without it: [^;]*enable");
    applied(
        here()
            .run("apply", "--yes", "--confirm", first.replaceFirst(".*--confirm (\\w+).*", "$1")));
  }
}
