package pivm.engine.run.workers.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.observe.Observer;
import pivm.engine.plan.pipeline.Manager;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.GuestType;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

class PlannedClosingsTest {
  @Test
  void onlyWhatTheOperationItselfClosesIsPlanned() {
    SimulatedCluster cluster = Manager.cluster().build();
    cluster.addGuest(
        Kind.LXC,
        101,
        "pve-01",
        "net0: name=eth0,bridge=vmbr0,firewall=1,ip=10.9.0.101/24\n",
        false);
    cluster.change(
        all -> all.firewall().write(FirewallScope.CLUSTER.file(), "[OPTIONS]\nenable: 1\n"));
    var proxmox = new SimulatedProxmox(cluster, Manager.TOKEN);
    var operation =
        new FirewallOperation(
            FirewallScope.guest(101),
            GuestType.LXC,
            List.of("[OPTIONS]", "enable: 1", "[RULES]", "IN Web(ACCEPT)"),
            List.of(FirewallEdit.of(FirewallEdit.Action.ADD_RULE, "", "IN HTTP(DROP)")),
            false,
            List.of(),
            FirewallOperation.WayBack.NOT_NEEDED,
            false,
            List.of(101),
            null);

    var plan = new PlannedClosings(operation, proxmox, Observer.over(proxmox));

    assertThat(List.of(22, 80, 443))
        .filteredOn(port -> plan.closes("pve-01", Subject.guest(101), List.of(port)))
        .containsExactly(80);
  }
}
