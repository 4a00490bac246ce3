package pivm.engine.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.testing.Seeds;

/** The common format of all tables. */
@Tag("random")
class TextTableTest {
  private static final TextTable GUESTS =
      TextTable.of("VMID", "Name", "Type", "Memory", "Note")
          .right("VMID", "Memory")
          .spare("Type", "Memory")
          .row("101", "opnsense-1", "vm", "4 GiB", "")
          .row("1147", "wiki", "lxc", "512 MiB", "")
          .build();

  @Test
  void numbersEndTogetherAndEmptyColumnsAreLeftOut() {
    assertThat(GUESTS.text(80, ScreenStyle.PLAIN))
        .isEqualTo(
            """
            VMID  Name        Type   Memory
             101  opnsense-1  vm      4 GiB
            1147  wiki        lxc   512 MiB
            """);
  }

  @Test
  void aNarrowScreenLosesColumnsInTheirOrder() {
    assertThat(GUESTS.text(26, ScreenStyle.PLAIN))
        .isEqualTo(
            """
            VMID  Name         Memory
             101  opnsense-1    4 GiB
            1147  wiki        512 MiB
            """);
    assertThat(GUESTS.text(18, ScreenStyle.PLAIN)).startsWith("VMID  Name\n");
  }

  @Test
  void aCommandStaysOnALineOfItsOwn() {
    TextTable steps =
        TextTable.of("Step", "Result", "Command")
            .noWrap("Command")
            .row("101/config", "done", "pct set 101 --memory 1024")
            .build();
    assertThat(steps.text(30, ScreenStyle.PLAIN))
        .isEqualTo(
            """
            Step        Result
            101/config  done
                pct set 101 --memory 1024
            """);
  }

  @Test
  void noWordIsEverBrokenWhateverTheWidth() {
    long seed = Seeds.or(1);
    var random = new Random(seed);
    for (int i = 0; i < 500; i++) {
      List<String> words =
          IntStream.range(0, 9).mapToObj(_ -> "w".repeat(1 + random.nextInt(40))).toList();
      TextTable table =
          TextTable.of("A", "B", "C")
              .row(
                  String.join(" ", words.subList(0, 3)),
                  String.join(" ", words.subList(3, 6)),
                  String.join(" ", words.subList(6, 9)))
              .build();
      int width = 10 + random.nextInt(110);
      assertThat(List.of(table.text(width, ScreenStyle.PLAIN).split("\\s+")))
          .as("seed %d, width %d", seed, width)
          .containsAll(words);
    }
  }
}
