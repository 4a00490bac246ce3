package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.action.Action;
import pivm.engine.request.Request;
import pivm.engine.testing.Longest;

/** The search's tables are complete, and their lines work. */
class TablesTest {

  /**
   * These stop the whole cluster, need a second one, or are commands, which no resume may finish;
   * their own tests kill and repeat them.
   */
  private static final List<String> LEFT_OUT =
      List.of("Rebuild", "ShutDownCluster", "StartCluster", "EXEC", "RESTART_UNIT", "RESTORE_PATH");

  @Test
  void everyActionRequestAndKindTakesPart() {
    List<String> covered =
        Tables.ALL.requests().stream()
            .flatMap(request ->
                Stream.concat(
                    request.all("covers").stream(),
                    request.all("ask").stream().map(line -> line.split(" ", 2)[0])))
            .toList();
    assertThat(Stream.concat(covered.stream(), LEFT_OUT.stream()))
        .as("what requests.txt covers")
        .containsAll(Stream.of(Action.values()).map(Action::name).toList())
        .containsAll(
            Stream.of(Request.class.getPermittedSubclasses()).map(Class::getSimpleName).toList())
        .containsAll(ResourceKinds.ALL.stream().map(ResourceKind::word).toList());
  }

  @Test
  void eachExceptionHasItsWordsAndItsReason() {
    assertThat(Exceptions.ALL)
        .allSatisfy(one -> {
          assertThat(one.all("breach")).as(one.name()).isNotEmpty();
          assertThat(one.lines())
              .as(one.name())
              .anyMatch(line -> line.matches("(says|ends) .{12,}"));
          assertThat(one.all("because")).as(one.name()).hasSize(1);
        });
  }

  static Stream<Named<Block>> traits() {
    return Tables.ALL.traits().stream().map(trait -> Named.of(trait.name(), trait));
  }

  @ParameterizedTest
  @Longest
  @MethodSource("traits")
  void eachTraitCanBeSetUp(Block trait, @TempDir Path folder) throws IOException {
    var tally = new Tally();
    for (Target target : Target.values()) {
      if (trait.suits(target)) {
        new Walk(List.of(new Walk.Trait(trait, target)), List.of())
            .take(Search.SIMULATED, Files.createTempDirectory(folder, "w"), tally);
      }
    }
    assertThat(tally.reasons()).isEmpty();
  }
}
