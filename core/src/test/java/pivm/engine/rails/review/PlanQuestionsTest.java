package pivm.engine.rails.review;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;

import java.util.Arrays;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.Reading;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Guests;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.rule.DestructiveRailTest;

/** The validity of approvals: by whom, and for how long. */
class PlanQuestionsTest {

  private static World answered(Consumer<World> change) {
    World world = DestructiveRailTest.destroy();
    Question asked = world.review().openConfirmations().getFirst();
    world.given.add(Answer.byId(asked));
    change.accept(world);
    return world;
  }

  private static boolean holds(Consumer<World> change) {
    return answered(change).review().openConfirmations().isEmpty();
  }

  @Test
  void pivmsOwnSnapshotComesAndGoes() {
    assertThat(holds(world -> world.snapshots(210, World.ours()))).isTrue();
    assertThat(holds(world -> world.snapshots(210, World.snapshot("mine", "")))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"tcp/443, true", "tcp/443 udp/32767, false", "tcp/443 udp/32768, true"})
  void portsThatLinuxGivesOutByItselfDoNotCount(String ports, boolean holds) {
    assertThat(
            holds(world ->
                world.preflights.computeIfPresent(
                    210, (_, one) -> Guests.with(one, Arrays.asList(ports.split(" ", -1))))))
        .isEqualTo(holds);
  }

  @Test
  void aTimerPassesOnNoAnswerAboutWhatCouldNotBeShown() {
    Consumer<World> timer = world -> world.actor = new Actor.Timer("pivm-dsc.timer");
    assertThat(holds(timer)).isTrue();
    World unread =
        answered(
            timer.andThen(world ->
                world.preflights.put(210, world.preflightOf(210, Reading.unreadable("no shell")))));
    assertThat(said(unread.review(), Rail.DESTRUCTIVE, "210/stop"))
        .startsWith("confirm: ")
        .endsWith("the timer pivm-dsc.timer can't approve on behalf of a person");
    assertThat(holds(timer.andThen(world -> world.preflights.clear()))).isFalse();
  }

  @Test
  void whatHasChangedIsListed() {
    World world =
        answered(one -> one.renamed(210, "other").snapshots(210, World.snapshot("s", "")));
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/stop")).startsWith("confirm: ");
    World changed =
        answered(
            one -> one.locked(210, "backup").up(210, 10).snapshots(210, World.snapshot("s", "")));
    assertThat(said(changed.review(), Rail.DESTRUCTIVE, "210/stop"))
        .endsWith("no longer valid: it has been restarted, its snapshots have changed");
  }
}
