package pivm.engine.model.outage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.outage.StartCheck.Answer;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;

class StartCheckTest {

  private final OutageLab lab = new OutageLab(3);
  private final Observer observer = Observer.over(lab.proxmox);

  private Inventory observed(int vmid) {
    lab.cluster.advance(Duration.ofSeconds(20));
    return observer.observe(ObservationRequest.of(new TreeSet<>(List.of(vmid))));
  }

  private Inventory read(int vmid, String... targets) {
    Inventory seen = observed(vmid);
    return observer.withHosting(seen, List.of(requireNonNull(seen.guest(vmid))), List.of(targets));
  }

  private static StartCheck check(Inventory inventory, int vmid, String node) {
    return StartCheck.on(inventory, requireNonNull(inventory.guest(vmid)), node);
  }

  @Test
  void aFactThatWasNotReadIsUnknownRatherThanMissing() {
    lab.bridge("n1", "vmbr9")
        .vm(100, "n1", "tank", "", true, "net0: virtio=BC:24:11:00:00:01,bridge=vmbr9")
        .replicated(100, "n1", "n2");
    assertThat(check(observed(100), 100, "n2").answer()).isEqualTo(Answer.UNKNOWN);

    Inventory read = read(100, "n2");
    assertThat(check(read, 100, "n1").answer()).isEqualTo(Answer.YES);
    assertThat(check(read, 100, "n2").answer()).isEqualTo(Answer.NO);
    assertThat(check(read, 100, "n2").reason()).isEqualTo("n2 has no bridge vmbr9");
    assertThat(requireNonNull(read.node("n3")).bridges()).isNull();
  }

  @Test
  void theFateOfOneGuestNeedsNoOtherConfiguration() {
    lab.vm(100, "n1", "tank", "started", true)
        .vm(101, "n1", "tank", "", true)
        .vm(102, "n3", "tank", "started", true)
        .replicated(100, "n1", "n2");
    var failures = new NodeFailures(read(100));

    GuestOutcome replicated = requireNonNull(failures.of(100));
    assertThat(replicated.fate()).isEqualTo(GuestOutcome.Result.STARTS);
    assertThat(replicated.node()).isEqualTo("n2");
    assertThat(replicated.dataFrom()).isNotNull();
    assertThat(requireNonNull(failures.of(101)).cause()).isEqualTo(GuestOutcome.Cause.NO_HA);
  }
}
