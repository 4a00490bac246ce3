package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AnswerPagesTest {
  private static List<String> lines(int from) {
    return IntStream.range(from, 200).mapToObj(line -> "a change with the number " + line).toList();
  }

  @Test
  void theNextPageContinuesWhereTheLastEndedAlthoughLinesWereAddedOrRemoved() {
    List<String> first = AnswerPages.of(lines(20), "");
    String cursor = first.getLast().split(" ", -1)[2];
    String next = lines(20).get(first.size() - 1);
    assertThat(AnswerPages.of(lines(0), cursor).getFirst()).isEqualTo(next);
    assertThat(AnswerPages.of(lines(30), cursor).getFirst()).isEqualTo(next);
  }

  @Test
  void aPlainNumberIsALine() {
    assertThat(AnswerPages.of(lines(0), "199")).containsExactly("a change with the number 199");
  }
}
