package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** An approval remains valid until a safety rail reports something worse. */
class VerdictsTest {

  @Test
  void onlyWhatGotWorseCounts() {
    Verdict allowed = Verdict.allowed(Rail.RAM, "210/start", "fits");
    Verdict asked = Verdict.confirm(Rail.RAM, "210/start", "nearly full");
    Verdict blocked = Verdict.blocked(Rail.RAM, "210/start", "full");
    Verdict other = Verdict.confirm(Rail.RAM, "211/start", "nearly full");

    assertThat(Verdicts.worse(List.of(asked, allowed), List.of(asked, allowed))).isEmpty();
    assertThat(Verdicts.worse(List.of(allowed, asked), List.of(asked))).isEmpty();
    assertThat(Verdicts.worse(List.of(blocked), List.of(asked))).isEmpty();
    assertThat(Verdicts.worse(List.of(asked), List.of(blocked))).containsExactly(blocked);
    assertThat(Verdicts.worse(List.of(asked), List.of(allowed, other))).containsExactly(other);
  }
}
