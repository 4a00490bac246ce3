package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;

import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.settings.RailPolicy;

/** A stopped guest with a limit of 90 GiB, on a node with 100 GiB. */
class FormerMemoryTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the others have filled the node, 50, 10, 95, 30000, true",
    "the others use what it used, 90, 40, 90, 30000, true",
    "the others have grown but leave room, 50, 10, 65, 30000, false",
    "the node was as full with it, 90, 40, 52, 30000, false",
    "the statistics still include it, 90, 40, 90, 1, false",
    "the record lacks the use, 0, 0, 95, 30000, false"
  })
  void itOnlyLosesItsPlaceIfItNoLongerFits(
      String name, long nodeUse, long ownUse, long useNow, long minutes, boolean taken) {
    var former =
        new FormerMemory(
            100, "a", 90 * GIB, 200 * GIB, 100 * GIB, nodeUse * GIB, ownUse * GIB, World.NOW);
    var node = new NodeMemory.Known("a", 100 * GIB, useNow * GIB, new TreeMap<>());
    assertThat(
            former.isTaken(
                node, RailPolicy.defaults(), World.NOW.plus(Duration.ofMinutes(minutes))))
        .as(name)
        .isEqualTo(taken);
  }
}
