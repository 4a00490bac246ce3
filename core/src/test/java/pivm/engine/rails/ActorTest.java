package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ActorTest {

  @Test
  void aLabelGivesTheActorBack() {
    List<Actor> actors =
        List.of(
            new Actor.Human("mara@pam"),
            new Actor.Timer("pivm-guests"),
            new Actor.Assistant("gemini"),
            new Actor.Commit("9c41e7a"),
            new Actor.Commit("9c41e7a", List.of("human:mara@pam", "assistant:gemini")));
    assertThat(actors).allSatisfy(one -> assertThat(Actor.parse(one.label())).isEqualTo(one));
  }

  @Test
  void aCommitNamesThoseWhoAskedForItFirst() {
    assertThat(Actor.parse("commit:9c41e7a for human:mara@pam, assistant:gemini").displayName())
        .isEqualTo("mara@pam, assistant gemini, commit 9c41e7a");
  }

  @Test
  void aNameWithoutATypeIsAUser() {
    assertThat(Actor.parse("mara@pam").displayName()).isEqualTo("mara@pam");
  }
}
