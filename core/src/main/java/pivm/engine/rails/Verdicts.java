package pivm.engine.rails;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares verdicts. */
public final class Verdicts {

  private record Key(Rail rail, @Nullable String step) {
    Key(Verdict verdict) {
      this(verdict.rail(), verdict.step());
    }
  }

  private Verdicts() {}

  /**
   * Returns the verdicts that got worse, for example because a previously allowed step now needs
   * approval or is blocked.
   */
  public static List<Verdict> worse(Collection<Verdict> before, Collection<Verdict> now) {
    Map<Key, Verdict.Result> known = new HashMap<>();
    before.forEach(one -> known.merge(new Key(one), one.result(), Verdicts::worseOf));
    return now.stream()
        .filter(one ->
            one.result().compareTo(known.getOrDefault(new Key(one), Verdict.Result.ALLOWED)) > 0)
        .toList();
  }

  private static Verdict.Result worseOf(Verdict.Result one, Verdict.Result other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
