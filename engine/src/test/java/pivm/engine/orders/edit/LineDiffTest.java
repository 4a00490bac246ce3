package pivm.engine.orders.edit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.testing.Seeds;

/** Who approves a change of manifests sees all of it. */
@Tag("random")
class LineDiffTest {

  @ParameterizedTest
  @CsvSource({
    "abc, abc, ''",
    "'', ab, +a+b",
    "ab, '', -a-b",
    "xaybz, xaybxz, +x",
    "axb, bxa, -a-x+x+a",
    "abc, bca, -a+a",
    "a}], 'a,{[}]x}]', '+,+{+[+}+]+x'",
    "abcd, aBcd, -b+B",
  })
  void eachLineThatGoesOrComesIsSaidInOrder(String old, String fresh, String said) {
    assertThat(String.join("", LineDiff.of(lines(old), lines(fresh))).replace(" ", ""))
        .isEqualTo(said);
  }

  private static List<String> lines(String letters) {
    return letters.chars().mapToObj(Character::toString).toList();
  }

  @Test
  void anInsertedEntryDoesNotShowTheNextOneAsRemoved() {
    assertThat(
            LineDiff.of(
                List.of("a", "}", "]", "{", "z", "}"),
                List.of("a", "},", "{", "b", "c", "}", "]", "{", "z", "}")))
        .containsExactly("+ },", "+ {", "+ b", "+ c");
  }

  @Test
  void whatIsSaidMakesOneTextFromTheOther() {
    long seed = Seeds.or(1);
    var chance = new Random(seed);
    for (int i = 0; i < 500; i++) {
      List<String> old = lines(any(chance));
      List<String> fresh = lines(any(chance));
      List<String> said = LineDiff.of(old, fresh);
      var lost = new ArrayList<>(fresh);
      said.forEach(one -> {
        if (one.startsWith("+ ")) {
          lost.remove(one.substring(2));
        } else {
          lost.add(one.substring(2));
        }
      });
      assertThat(lost)
          .as("-Dpivm.seed=%d: %s to %s by %s", seed, old, fresh, said)
          .containsExactlyInAnyOrderElementsOf(old);
    }
  }

  private static String any(Random chance) {
    var letters = new StringBuilder();
    for (int i = chance.nextInt(8); i > 0; i--) {
      letters.append((char) ('a' + chance.nextInt(3)));
    }
    return letters.toString();
  }

  @Test
  void longTextsShowOnlyTheirChangesUnlessThoseAreTooManyToSearch() {
    List<String> old = IntStream.range(0, 30_000).mapToObj(Integer::toString).toList();
    List<String> few = old.stream().map(line -> line.endsWith("50") ? "x" : line).toList();
    List<String> many = old.stream().map(line -> line.endsWith("5") ? line : "x").toList();

    assertThat(LineDiff.of(old, few)).hasSize(600).startsWith("- 50", "+ x", "- 150");
    assertThat(LineDiff.of(old, many)).hasSize(60_000).contains("- 5", "+ 5");
  }
}
