package pivm.engine.model.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.manifest.MemoryKeys;
import pivm.engine.model.manifest.Size;
import pivm.engine.report.PastChanges;
import pivm.engine.text.SizeText;

class SizeTextTest {
  @ParameterizedTest
  @CsvSource({
    "memory, 12288, 16384, 12 → 16 GiB",
    "memory, 512, 1536, 512 MiB → 1.5 GiB",
    "memory, 16384, 16385, 16 GiB → 16385 MiB",
    "swap, 0, 512, 0 → 512 MiB",
    "balloon, , 2048, none → 2 GiB",
    "scsi0.size, 2252M, 1024G, 2252 MiB → 1 TiB",
    "cpuunits, 1024, 2048, 1024 → 2048",
    "memory, much, , much → none"
  })
  void sizesAreShownAsPeopleSayThem(String path, String from, String to, String shown) {
    assertThat(new FieldChange(path, from, to, ChangeEffect.LIVE, "").values()).isEqualTo(shown);
  }

  @Test
  void aPrintedSizeIsReadBackExactly() {
    for (long number = 0; number < 5000; number++) {
      assertThat(MemoryKeys.inMib("memory", SizeText.of(number * Size.MIB))).isEqualTo("" + number);
      assertThat(Size.parse(SizeText.of(number * Size.GIB))).isEqualTo(number * Size.GIB);
      assertThat(Size.parse(SizeText.of(number))).isEqualTo(number);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "change vm 203 db: cores 2 → 4, memory 12288 → 16384 MiB | cores 2 → 4, memory 12 → 16 GiB",
        "change lxc 203 db: swap 1024 MiB → none | swap 1 GiB → none",
        "change vm 203 db: power stopped → running | power stopped → running",
        "change vm 203 db: snapshot none → test | new snapshot test",
        "change lxc 203 db: packages as installed → upgraded | package upgrades",
        "change lxc 203 db: packages as installed → 2 upgrades | 2 upgrades",
        "restart vm 203 db: power running → running | restarted"
      })
  void theHistoryShowsWhatTheJournalRecordedInTheSameWay(String recorded, String shown) {
    assertThat(PastChanges.unnamed(Described.change(recorded))).isEqualTo(shown);
  }
}
