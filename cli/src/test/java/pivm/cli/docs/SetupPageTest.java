package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.ConsolePage;

/**
 * Verifies {@code docs/getting-started/setup.md}; {@code -Dpivm.docs.write=true} updates the page.
 */
class SetupPageTest {
  private static final Path PAGE = Path.of("..", "docs", "getting-started/setup.md");

  @TempDir Path folder;

  @Test
  void thePageShowsWhatItsCommandsPrint() throws IOException {
    for (String made : List.of("etc/systemd/system", "etc/default", "var/lib", "var/log")) {
      Files.createDirectories(folder.resolve("machine").resolve(made));
    }
    new ConsolePage(PAGE).check(this::run, SetupPageTest::lasting);
  }

  /** Removes the files and timers: each new kind of resource adds some. */
  private static List<String> lasting(List<String> page) {
    return ConsolePage.withoutChance(page).stream()
        .filter(line -> !line.matches("(.? ?)(make|remove) (file|folder|timer) .*"))
        .map(line -> line.replaceAll("\\d+ files", "N files"))
        .map(line -> line.replaceAll("pivm-[a-z]+\\.timer(, )?", ""))
        .toList();
  }

  private String run(String command) {
    List<String> words = Arrays.asList(command.split(" "));
    assertThat(words.getFirst()).isEqualTo("pivm");
    InProcess.Result result =
        InProcess.in(folder).onScreen().run(words.subList(1, words.size()).toArray(String[]::new));
    return shortened(result.screen().replace(folder + "/", ""));
  }

  /** Long lists of files, folders and timers keep their first three lines. */
  private static String shortened(String printed) {
    List<String> kept = new ArrayList<>();
    int listed = 0;
    for (String line : printed.lines().toList()) {
      listed = line.matches("(. )?(make|removed?) .*") ? listed + 1 : 0;
      if (listed <= 3) {
        kept.add(line);
      } else if (listed == 4) {
        kept.add("…");
      }
    }
    return String.join("\n", kept);
  }
}
