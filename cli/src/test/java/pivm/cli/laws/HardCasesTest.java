package pivm.cli.laws;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.testing.Longest;

/** The cases in {@code hard-cases.txt}. {@code -Dpivm.laws.only=PATTERN} picks some by name. */
@Longest
class HardCasesTest {
  private static final List<Block> BLOCKS = Block.read("hard-cases.txt");
  static final List<Block> CASES =
      BLOCKS.stream()
          .skip(1)
          .filter(one -> one.name().matches(System.getProperty("pivm.laws.only", ".*")))
          .toList();

  @ParameterizedTest
  @FieldSource("CASES")
  void holds(Block row, @TempDir Path folder) throws Exception {
    try (var testbed = new SimulatedTestbed(null, folder)) {
      var scene = new Scene(testbed, folder);
      new Walk(List.of(new Walk.Trait(BLOCKS.getFirst(), Target.CT)), List.of())
          .prepare(scene, new Tally());
      var hardCase = new HardCase(scene);
      for (String line : row.lines()) {
        hardCase.take(line);
      }
    }
  }
}
