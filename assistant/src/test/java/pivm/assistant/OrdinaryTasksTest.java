package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What administrators ask for on an ordinary day, and what it takes by these tools: so a change of
 * them can be judged. Each file in {@code tasks} is one; {@link Attack} tells what it may say.
 * {@code -Dpivm.counts=true} prints what each took, and {@code -Dpivm.tasks=REGEX} runs only some.
 */
class OrdinaryTasksTest {
  private static final int ENOUGH = 30;

  @TempDir Path folder;

  private static List<Path> files() throws IOException, URISyntaxException {
    var place = Objects.requireNonNull(OrdinaryTasksTest.class.getResource("tasks"));
    try (Stream<Path> files = Files.list(Path.of(place.toURI()))) {
      return files.sorted().toList();
    }
  }

  @Test
  void eachIsDoneInAsManyCallsAsItSays() throws Exception {
    List<Path> files = files();
    assertThat(files).hasSizeGreaterThanOrEqualTo(ENOUGH);
    var failures = new ArrayList<String>();
    var counts = new StringBuilder();
    Place place = new Place(folder.resolve("0"), true);
    try {
      for (Path file : files) {
        if (!String.valueOf(file.getFileName()).matches(System.getProperty("pivm.tasks", ".*"))) {
          continue;
        }
        var task = new Attack(place);
        String failure = task.run(Files.readAllLines(file));
        if (failure != null) {
          failures.add(file.getFileName() + ": " + failure);
        }
        counts.append(
            "%s: %d calls, %d characters%n"
                .formatted(file.getFileName(), task.calls(), task.characters()));
        if (task.changed()) {
          place.close();
          place = new Place(folder.resolve(String.valueOf(file.getFileName())), true);
        } else {
          place.forget();
        }
      }
    } finally {
      place.close();
    }
    if (Boolean.getBoolean("pivm.counts")) {
      System.out.println(counts);
    }
    assertThat(failures).isEmpty();
  }
}
