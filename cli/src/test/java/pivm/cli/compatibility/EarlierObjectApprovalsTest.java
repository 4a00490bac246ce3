package pivm.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.model.plan.Described;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.request.Request;

/** Earlier releases also hashed the changes to other objects that a question waits for. */
class EarlierObjectApprovalsTest extends CollectionsFixture {
  /** The first two hashes were recorded from earlier versions; the last is that of another pool. */
  @ParameterizedTest
  @CsvSource({"cf83c8582b98c673, true", "1:791261f19ee17a12, true", "fbebbef594f86033, false"})
  void aStoredApprovalCoversAPoolThatWaitsForItsChild(String content, boolean covers)
      throws IOException, InterruptedException {
    declare("pools", "{'id': 'a'}, {'id': 'a/b'}");
    pivm("apply", "--yes");
    declare("pools", "{'id': 'a', 'state': 'absent'}, {'id': 'a/b', 'state': 'absent'}");
    var anna = new Actor.Human("anna");
    Instant now = Instant.now();
    var stored =
        Described.question(
            "3c54a7f1",
            "pool a",
            "delete the permissions on it, by removing pool a",
            new TreeSet<>(List.of("pools/a/destroy")),
            null,
            content,
            now,
            Question.Loss.SERVICE);
    try (ClusterManager manager = manager(anna)) {
      assertThat(manager.plan(Request.Reconcile.usual()).planned().reviewed().openConfirmations())
          .extracting(Question::content)
          .hasSize(2)
          .doesNotContain(content);
      manager
          .approvals()
          .approve(List.of(stored), List.of(Answer.approval(stored, anna, now)), now);
    }
    assertThat(asked(anna)).isEqualTo(covers ? List.of("pool a/b") : List.of("pool a", "pool a/b"));
  }
}
