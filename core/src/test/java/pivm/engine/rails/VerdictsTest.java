package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** An approval remains valid until a safety rail reports something worse. */
class VerdictsTest {

  @Test
  void onlyWhatGotWorseCounts() {
    Verdict allowed = new Verdict(Rail.RAM, "210/start", Verdict.Result.ALLOWED, "fits");
    Verdict asked = new Verdict(Rail.RAM, "210/start", Verdict.Result.CONFIRM, "nearly full");
    Verdict blocked = new Verdict(Rail.RAM, "210/start", Verdict.Result.BLOCKED, "full");
    Verdict other = new Verdict(Rail.RAM, "211/start", Verdict.Result.CONFIRM, "nearly full");

    assertThat(Verdicts.worse(List.of(asked, allowed), List.of(asked, allowed))).isEmpty();
    assertThat(Verdicts.worse(List.of(allowed, asked), List.of(asked))).isEmpty();
    assertThat(Verdicts.worse(List.of(blocked), List.of(asked))).isEmpty();
    assertThat(Verdicts.worse(List.of(asked), List.of(blocked))).containsExactly(blocked);
    assertThat(Verdicts.worse(List.of(asked), List.of(allowed, other))).containsExactly(other);
  }
}
