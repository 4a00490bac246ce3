package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.testing.Longest;
import pivm.engine.testing.Seeds;

/**
 * For random manifests and changes to the cluster, the applied state matches the manifest, and the
 * next plan is empty. The normal build always uses the same cases; {@code -Dpivm.cases=N} tests N
 * new ones, {@code -Dpivm.seed=N} repeats one.
 */
@Tag("random")
@Longest
class ConvergencePropertyTest extends ConvergenceFixture {

  @TempDir private Path folder;

  @Test
  void everyPlanIsEmptyAfterItWasApplied() throws Exception {
    Long given = Long.getLong("pivm.seed");
    Integer asked = Integer.getInteger("pivm.cases");
    int cases = given != null ? 1 : asked == null ? USUAL_CASES : asked;
    long first = Seeds.or(USUAL_SEED);
    var failures = new ArrayList<String>();
    for (long seed = first; seed < first + cases; seed++) {
      try {
        new Case(seed, Files.createDirectory(folder.resolve("state-" + seed))).run();
      } catch (AssertionError | RuntimeException failure) {
        failures.add("-Dpivm.seed=" + seed + ": " + failure);
      }
    }
    assertThat(failures.stream().limit(MOST_SHOWN).toList())
        .as("%s of %s cases failed", failures.size(), cases)
        .isEmpty();
  }
}
