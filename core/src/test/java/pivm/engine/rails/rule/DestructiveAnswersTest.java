package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static pivm.engine.rails.World.ids;
import static pivm.engine.rails.World.said;
import static pivm.engine.rails.rule.DestructiveRailTest.EVA;
import static pivm.engine.rails.rule.DestructiveRailTest.destroy;
import static pivm.engine.rails.rule.DestructiveRailTest.world;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Guests;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.World;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** Approvals of destructive changes: by whom, and for how long they are valid. */
class DestructiveAnswersTest {

  private static ReviewedPlan answered(World world, Question asked, Answer.When source) {
    world.given.add(Answer.typed(asked, source, asked.word()));
    return world.review();
  }

  @Test
  void noFrontEndCanApproveALossOfDataWithoutTheName() {
    World world = destroy();
    Question asked = world.review().openConfirmations().getFirst();
    assertThatIllegalArgumentException().isThrownBy(() -> Answer.now(asked));
    assertThat(Answer.typed(asked, Answer.When.NOW, Question.YES).isDecline()).isTrue();
    assertThat(Answer.typed(asked, Answer.When.WINDOW, null).isDecline()).isTrue();
    assertThat(Answer.typed(asked, Answer.When.NOW, asked.name()).isDecline()).isFalse();
  }

  @Test
  void aPersonConfirmsNow() {
    World world = destroy();
    Question asked = world.review().openConfirmations().getFirst();
    ReviewedPlan reviewed = answered(world, asked, Answer.When.NOW);
    assertThat(reviewed.openConfirmations()).isEmpty();
    assertThat(ids(reviewed.runnable())).containsExactly("210/stop", "210/backup", "210/destroy");
    assertThat(said(reviewed, Rail.DESTRUCTIVE, "210/destroy"))
        .startsWith("allowed: ")
        .contains("confirmed by human:root");
  }

  @Test
  void theGuestsNameIsTypedWhereItsDataIsLost() {
    Question asked = destroy().review().openConfirmations().getFirst();
    assertThat(asked.word()).isEqualTo(asked.name());
    assertThat(asked.isApprovedBy("yes")).isFalse();
    assertThat(asked.isApprovedBy(asked.name() + " ")).isTrue();
    assertThat(asked.isApprovedBy("")).isFalse();
  }

  @Test
  void anIdIsGoodForFifteenMinutes() {
    World world = destroy();
    Question asked = world.review().openConfirmations().getFirst();
    world.now = World.NOW.plusSeconds(900);
    world.up(210, 3600 + 900).preflight(210);
    assertThat(answered(world, asked, Answer.When.NOW_BY_ID).openConfirmations()).isEmpty();
    world.now = World.NOW.plusSeconds(901);
    world.up(210, 3600 + 901).preflight(210);
    assertThat(said(world.review(), Rail.DESTRUCTIVE, "210/destroy"))
        .contains(
            "confirmation " + asked.id() + " is no longer valid: it is older than 15 minutes");
  }

  @Test
  void aBootTimeThatOnlyAnOldReadingMovesIsTheSame() {
    for (int off : new int[] {-61, -60, 5, 600}) {
      World world = destroy();
      Question asked = world.review().openConfirmations().getFirst();
      world.up(210, 3600 + off).preflight(210);
      assertThat(answered(world, asked, Answer.When.NOW_BY_ID).openConfirmations())
          .hasSize(off == -61 ? 1 : 0);
    }
  }

  @Test
  void anIdIsVoidOnceWhatItIsBoundToHasChanged() {
    List<String> reasons = new ArrayList<>();
    for (int what = 0; what < 5; what++) {
      World world = destroy();
      Question asked = world.review().openConfirmations().getFirst();
      switch (what) {
        case 0 -> world.renamed(210, "other");
        case 1 -> world.up(210, 10).preflight(210);
        case 2 -> world.snapshots(210, World.snapshot("new", ""));
        case 3 ->
            world.replace(
                210,
                one ->
                    one.withConfig(
                        new pivm.proxmox.config.GuestConfig(
                            GuestType.LXC,
                            new java.util.TreeMap<>(java.util.Map.of("rootfs", "zfs:other")),
                            new java.util.TreeMap<>(),
                            null)));
        default ->
            world.preflights.computeIfPresent(
                210, (_, old) -> Guests.with(old, List.of("tcp/22", "tcp/60000")));
      }
      ReviewedPlan reviewed = answered(world, asked, Answer.When.NOW_BY_ID);
      assertThat(reviewed.openConfirmations()).as("case %s", what).hasSize(1);
      reasons.add(said(reviewed, Rail.DESTRUCTIVE, "210/stop"));
    }
    assertThat(reasons.get(1)).contains("it has been restarted");
    assertThat(reasons.get(2)).contains("its snapshots have changed");
    assertThat(reasons.get(3)).contains("its configuration has changed, its disks have changed");
    assertThat(reasons.get(4)).contains("it now listens on different ports");
  }

  @Test
  void servicesAndPassingPortsAreShownNotBound() {
    World world = destroy();
    Question asked = world.review().openConfirmations().getFirst();
    Preflight other = world.preflightOf(210, Reading.of(List.of("nginx", "cron")));
    world.preflights.put(210, Guests.with(other, List.of("tcp/443", "tcp/40000")));
    assertThat(answered(world, asked, Answer.When.NOW_BY_ID).openConfirmations()).isEmpty();
  }

  @Test
  void anAssistantCannotConfirmButAPersonCanApproveForIt() {
    World world = destroy();
    ReviewedPlan shown = world.review();
    Question asked = shown.openConfirmations().getFirst();
    world.actor = new Actor.Assistant("gemini-cli");
    for (Answer.When source : List.of(Answer.When.NOW, Answer.When.NOW_BY_ID, Answer.When.LATER)) {
      ReviewedPlan reviewed = answered(world, asked, source);
      assertThat(reviewed.openConfirmations()).hasSize(1);
      assertThat(said(reviewed, Rail.DESTRUCTIVE, "210/stop"))
          .contains("gemini-cli can't confirm")
          .contains("can't confirm: only a person can");
    }
    world.approvals.add(Answer.approval(asked, EVA, World.NOW));
    ReviewedPlan approved = world.review();
    assertThat(ids(approved.runnable())).containsExactly("210/stop", "210/backup", "210/destroy");
    assertThat(said(approved, Rail.DESTRUCTIVE, "210/stop")).contains("approved by eva");
  }

  /** A guest whose destruction the user eva approved some days ago. */
  private static World approved(Duration ago) {
    World world = destroy();
    Question asked = world.review().openConfirmations().getFirst();
    world.approvals.add(Answer.approval(asked, EVA, World.NOW.minus(ago)));
    return world;
  }

  @Test
  void anApprovalWaitsAWeekWhateverMovesMeanwhile() {
    World world = approved(Answer.VALID);
    Preflight other = world.preflightOf(210, Reading.of(List.of("nginx", "cron")));
    world.preflights.put(210, Guests.with(other, List.of("tcp/8443")));
    world.up(210, 5).lxc(211, "other", "pve-01", true).configure(211, "cores=2");
    assertThat(world.review().openConfirmations()).isEmpty();
    assertThat(approved(Answer.VALID.plusSeconds(1)).review().openConfirmations()).hasSize(1);
  }

  @Test
  void anApprovalEndsWhenMoreWouldBeLost() {
    World world = approved(Duration.ofHours(1));
    world.snapshots(210, new Snapshot("sale", World.NOW, "", null, false, null));
    ReviewedPlan reviewed = world.review();
    assertThat(reviewed.openConfirmations()).hasSize(1);
    assertThat(said(reviewed, Rail.DESTRUCTIVE, "210/destroy"))
        .contains("the approval by eva is no longer valid: it has more snapshots");
  }

  @Test
  void anApprovalIsUsedByTheRunThatItIsAbout() {
    World world = approved(Duration.ofHours(1));
    assertThat(world.review().usedAnswers()).hasSize(1);
    assertThat(destroy().review().usedAnswers()).isEmpty();
  }

  @Test
  void onlyAPersonApproves() {
    Question asked = destroy().review().openConfirmations().getFirst();
    org.assertj.core.api.Assertions.assertThatThrownBy(
            () -> Answer.approval(asked, new Actor.Assistant("gemini-cli"), World.NOW))
        .hasMessageContaining("only a person can");
  }

  @Test
  void aTimerMayPassOnAnIdButAnswersNothingItself() {
    World world = destroy();
    Question asked = world.review().openConfirmations().getFirst();
    world.actor = new Actor.Timer("pivm-dsc.timer");
    assertThat(answered(world, asked, Answer.When.NOW).openConfirmations()).hasSize(1);
    assertThat(answered(world, asked, Answer.When.NOW_BY_ID).openConfirmations()).isEmpty();
  }

  @Test
  void theTargetsThatNeedAPreflightAreNamed() {
    assertThat(Rails.targets(destroy().request())).containsExactly(210);
    assertThat(Rails.targets(world().configure(210, "cores=2").request())).isEmpty();
  }

  @Test
  void whatIsConfirmedHasNoEffectOnAnotherGuest() {
    World world = destroy();
    Question asked = world.review().openConfirmations().getFirst();
    world.lxc(211, "other", "pve-01", true);
    world.step("stop", new Operation.Stop(GuestType.LXC, 211), ChangeEffect.NONE, 0);
    ReviewedPlan reviewed = answered(world, asked, Answer.When.NOW);
    assertThat(ids(reviewed.runnable())).containsExactly("210/stop", "210/backup", "210/destroy");
    assertThat(reviewed.openConfirmations()).hasSize(1);
  }
}
