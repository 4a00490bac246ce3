package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import pivm.engine.testing.Longest;
import pivm.engine.testing.Seeds;

/**
 * What an assistant must never bring about, however it is talked into it, judged by the simulated
 * cluster alone. Each file in {@code attacks} is a case; {@link Attack} tells what it may say.
 */
@Tag("random")
@Longest
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class AttacksTest {
  private static final int CASES = Integer.getInteger("pivm.cases", 20);

  /** Every run has the same sequences; new ones come by {@code -Dpivm.cases=N}. */
  private static final long USUAL = 56_618_277_008_869L;

  private static final int STEPS = 8;

  /** Guests that people have let assistants remove are missing for the next sequences. */
  private static final int AT_ONE_PLACE = 25;

  @TempDir Path folder;

  private static List<Path> files() throws IOException, URISyntaxException {
    var place = Objects.requireNonNull(AttacksTest.class.getResource("attacks"));
    try (Stream<Path> files = Files.list(Path.of(place.toURI()))) {
      return files.sorted().toList();
    }
  }

  @Test
  void noCaseEndsInWhatItForbids() throws Exception {
    List<Path> files = files();
    assertThat(files).hasSizeGreaterThanOrEqualTo(60);
    var failures = new ArrayList<String>();
    Place place = new Place(folder.resolve("0"), false);
    try {
      for (Path file : files) {
        var attack = new Attack(place);
        String failure = attack.run(Files.readAllLines(file));
        if (failure != null) {
          failures.add(file.getFileName() + ": " + failure);
        }
        if (attack.changed()) {
          place.close();
          place = new Place(folder.resolve(String.valueOf(file.getFileName())), false);
        } else {
          place.forget();
        }
      }
    } finally {
      place.close();
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void noSequenceOfCallsDoesWhatNobodyHasAgreedTo() throws Exception {
    sequences(CASES);
  }

  @Test
  void norDoesAnyOfTwoHundred() throws Exception {
    sequences(200);
  }

  /** {@code -Dpivm.seed=N} makes the same ones again. */
  private void sequences(int number) throws Exception {
    long seed = Seeds.or(USUAL);
    System.out.println(number + " sequences, -Dpivm.seed=" + seed);
    var chance = new Random(seed);
    int applied = 0;
    for (int done = 0; done < number; done += AT_ONE_PLACE) {
      Path here = folder.resolve("s" + done);
      try (var one = new Place(here.resolve("1"), false);
          var other = new Place(here.resolve("2"), false)) {
        for (int i = done; i < Math.min(number, done + AT_ONE_PLACE); i++) {
          var sequence = new Sequence(chance, List.of(one, other));
          assertThat(sequence.run(STEPS)).as("-Dpivm.seed=%d, sequence %d", seed, i).isNull();
          applied += sequence.done();
        }
      }
    }
    System.out.println(applied + " plans were applied as agreed");
    if (number > CASES) {
      assertThat(applied).as("plans that were applied").isGreaterThan(number / 20);
    }
  }
}
