package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.engine.ExitCode;

/** With {@code --json}, a command that can't do any of its work prints the plan. */
class HeldUpJsonTest extends UndoFixture {

  @Test
  void aLockedGuestIsInThePlan() throws IOException {
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(100)).config().put("lock", "backup"));
    declare(BEFORE.replaceFirst("640", "768"));

    assertThat(ends(ExitCode.PARTLY_DONE, "snapshot", "100", "mine", "--json").out())
        .contains("\"verdicts\"", "is locked (backup)");
    assertThat(ends(ExitCode.PARTLY_DONE, "apply", "--json").out())
        .contains("\"verdicts\"", "is locked (backup)");
  }

  @Test
  void aHeldGuestIsInThePlan() throws IOException {
    declare(BEFORE.replaceFirst("640", "768"));
    assertThat(pivm.run("guest", "hold", "100").exit()).isEqualTo(ExitCode.DONE);

    assertThat(ends(ExitCode.PARTLY_DONE, "apply", "--json").out())
        .contains("\"verdicts\"", "on hold");
  }

  @Test
  void aGuestThatIsGoneIsInThePlan() throws IOException {
    declare(BEFORE.replace("102", "902"));

    assertThat(pivm.run("apply", "--json", "--yes").out()).contains("\"verdicts\"", "902");
  }
}
