package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.proxmox.GuestType;

/** The changes that invalidate an approval, and the explanation for the user. */
class QuestionBindingTest {

  /** The parts of a binding, which are changed one by one. */
  private record Parts(
      int vmid,
      String name,
      String meaning,
      @Nullable BootTime booted,
      String power,
      String disk,
      String snapshot,
      boolean protection,
      String ha,
      String port) {
    QuestionBinding binding() {
      return new QuestionBinding(
          vmid,
          GuestType.LXC,
          name,
          meaning,
          booted,
          power,
          new TreeSet<>(List.of(disk)),
          new TreeSet<>(List.of(snapshot)),
          protection,
          ha,
          new TreeSet<>(List.of(port)),
          null);
    }
  }

  private static final BootTime BOOT =
      new BootTime(World.NOW.minusSeconds(600), Duration.ofMinutes(10));
  private static final Parts ONE =
      new Parts(210, "web", "m", BOOT, "RUNNING", "d", "s", false, "started", "tcp/443");

  private static List<String> changed(UnaryOperator<Parts> change) {
    return ONE.binding().changed(change.apply(ONE).binding());
  }

  private static Parts with(
      int vmid,
      String name,
      String power,
      @Nullable BootTime booted,
      boolean protection,
      String ha) {
    return new Parts(vmid, name, "m", booted, power, "d", "s", protection, ha, "tcp/443");
  }

  @Test
  void eachPartVoidsItInItsOwnWords() {
    assertThat(changed(one -> one)).isEmpty();
    assertThat(changed(_ -> with(211, "web", "RUNNING", BOOT, false, "started")))
        .containsExactly("it is another guest");
    assertThat(changed(_ -> with(210, "db", "RUNNING", BOOT, false, "started")))
        .containsExactly("its name was web and is db");
    assertThat(changed(_ -> with(210, "web", "STOPPED", null, false, "started")))
        .containsExactly("it was running and is stopped", "it has been restarted");
    assertThat(changed(_ -> with(210, "web", "RUNNING", BOOT, true, "started")))
        .containsExactly("its protection has changed");
    assertThat(changed(_ -> with(210, "web", "RUNNING", BOOT, false, "")))
        .containsExactly("its HA state has changed");
  }

  @Test
  void whatARunChangesItselfDoesNotVoidItButAnotherGuestAndProtectionDo() {
    QuestionBinding before = ONE.binding();
    assertThat(before.changedIdentity(with(210, "db", "STOPPED", null, false, "").binding(), false))
        .isEmpty();
    assertThat(
            before.changedIdentity(
                with(211, "web", "RUNNING", BOOT, false, "started").binding(), false))
        .containsExactly("it is another guest");
    QuestionBinding guarded = with(210, "web", "RUNNING", BOOT, true, "started").binding();
    assertThat(before.changedIdentity(guarded, false)).containsExactly("it has been protected");
    assertThat(guarded.changedIdentity(guarded, false)).isEmpty();
    assertThat(guarded.changedIdentity(before, false)).isEmpty();
  }
}
