package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.World;

/** Memory allocated by running steps is reserved until the node's statistics include it. */
class MemoryLedgerTest {
  private final MemoryLedger ledger = new MemoryLedger();

  private static NodeMemory.Known showing(Map<Integer, Long> running) {
    return new NodeMemory.Known("pve-01", 100 * GIB, 0, new TreeMap<>(running));
  }

  private static final NodeMemory.Known BEFORE = showing(Map.of());
  private static final NodeMemory.Known AFTER = showing(Map.of(210, 30 * GIB));

  private @Nullable String reserve(String step, int vmid, long gib, NodeMemory reading) {
    var claim = new MemoryLedger.Claim(step, vmid, "pve-01", gib * GIB, gib * GIB, null);
    return ledger.reserve(claim, reading, World.NOW, RailPolicy.defaults());
  }

  private long promised(NodeMemory.Known reading, long seconds) {
    return ledger.promised(reading, World.NOW.plusSeconds(seconds)) / GIB;
  }

  @Test
  void itCountsUntilAllOfItShows() {
    assertThat(reserve("start", 210, 30, BEFORE)).isNull();
    assertThat(promised(BEFORE, 0)).isEqualTo(30);
    assertThat(promised(showing(Map.of(210, 29 * GIB)), 0)).isEqualTo(30);
    assertThat(promised(AFTER, 0)).isZero();
  }

  @Test
  void onceItHasShownOnlyReadingsFromBeforeLackIt() {
    reserve("start", 210, 30, BEFORE);
    assertThat(promised(AFTER, 5)).isZero();
    assertThat(promised(BEFORE, 4)).isEqualTo(30);
    assertThat(promised(BEFORE, 6)).as("somebody has stopped it since").isZero();
    assertThat(promised(AFTER, 3)).isZero();
    assertThat(promised(AFTER, 7)).isZero();
    assertThat(promised(BEFORE, 4)).isZero();
  }

  @Test
  void aMinuteAfterItIsDoneTheStatisticsAreBelieved() {
    reserve("start", 210, 30, BEFORE);
    ledger.done("another", Instant.EPOCH);
    assertThat(promised(BEFORE, 3600)).isEqualTo(30);
    ledger.done("start", World.NOW);
    assertThat(promised(BEFORE, 59)).isEqualTo(30);
    assertThat(promised(BEFORE, 60)).isZero();
  }

  @Test
  void whatIsAskedForAgainIsGivenOnce() {
    reserve("start", 210, 50, BEFORE);
    assertThat(reserve("start", 210, 50, BEFORE)).isNull();
    assertThat(promised(BEFORE, 0)).isEqualTo(50);
    assertThat(reserve("other", 211, 50, BEFORE)).startsWith("50 GiB more would leave pve-01");
  }

  @Test
  void onANodeThatIsFullOnlyWhatTakesNothingIsGiven() {
    var full = new NodeMemory.Known("pve-01", 100 * GIB, 95 * GIB, new TreeMap<>());
    assertThat(reserve("start", 210, 1, full)).isNotNull();
    assertThat(reserve("start", 210, 0, full)).isNull();
  }

  @Test
  void nothingIsGivenWhereTheMemoryIsNotKnown() {
    assertThat(reserve("start", 210, 1, new NodeMemory.Unknown("pve-01", "the node is offline")))
        .isEqualTo("nothing can be allocated on pve-01: the node is offline");
  }
}
