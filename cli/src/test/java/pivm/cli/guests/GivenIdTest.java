package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.plan.stored.NextIdRange;
import pivm.engine.plan.stored.ReservedVmids;
import pivm.engine.store.FileStore;
import pivm.proxmox.json.JsonText;

/** Two guests never get the same VMID. */
class GivenIdTest {
  private static final Instant NOW = Instant.parse("2026-12-23T12:00:00Z");

  @TempDir Path folder;

  private int take(Instant now, Duration kept) {
    return new ReservedVmids(new FileStore(folder))
        .take(new NextIdRange(100, 1000, _ -> true), Set.of(101), now, kept);
  }

  /** It may take users days to merge a proposal. */
  @Test
  void aNumberThatWasProposedIsKeptForLonger() {
    assertThat(take(NOW, Duration.ofDays(14))).isEqualTo(100);
    assertThat(take(NOW, ReservedVmids.USUAL_TIME)).isEqualTo(102);
    Instant later = NOW.plus(Duration.ofDays(13));
    assertThat(take(later, ReservedVmids.USUAL_TIME)).isEqualTo(102);
    assertThat(take(later.plus(Duration.ofDays(2)), ReservedVmids.USUAL_TIME)).isEqualTo(100);
  }

  @Test
  void reservationsKeepTheirStoredForm() {
    var store = new FileStore(folder);
    store.change(
        "given-ids",
        _ -> JsonText.read("{\"100\":\"2026-12-23T11:50:00Z\",\"103\":\"2026-12-23T11:45:00Z\"}"));
    assertThat(take(NOW, ReservedVmids.USUAL_TIME)).isEqualTo(102);
    assertThat(JsonText.write(store.read("given-ids")))
        .isEqualTo("{\"100\":\"2026-12-23T11:50:00Z\",\"102\":\"2026-12-23T12:00:00Z\"}");
  }
}
