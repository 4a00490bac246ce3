package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** A restart can be postponed until the window or forever, while all other changes are applied. */
class PutOffRestartTest {
  private static final String CHANGED =
      """
      [{"type": "vm", "vmid": 101, "hostname": "db", "template": "local:iso/EXISTING",
        "memory": 2048}]
      """;

  @TempDir private Path folder;

  private final SimulatedCluster cluster =
      Manager.cluster().guest(Kind.QEMU, 101, "pve-01", "name: db\nmemory: 1024\n", true).build();

  private Manager manager() {
    return new Manager(
        cluster,
        folder,
        proxmox -> proxmox,
        Manager.TOKEN,
        JudgedAgainTest.open(
            RailPolicy.defaults(),
            new RailPolicy.MaintenanceWindow("13:00 UTC", Duration.ofMinutes(30))));
  }

  private static PlanningResult asking(Manager manager) throws InterruptedException {
    var scope =
        new Pipeline.Scope(
            true, new TreeSet<>(), List.of(), RunOptions.USUAL, RequestedFields.ALL, true, null);
    return manager.pipeline.plan(Manager.read(CHANGED), scope, Pipeline.ReviewInput.none());
  }

  private static Question asked(PlanningResult planned) {
    assertThat(planned.reviewed().openConfirmations()).hasSize(1);
    Question asked = planned.reviewed().openConfirmations().getFirst();
    assertThat(asked.restart()).isTrue();
    return asked;
  }

  private static void changedWithoutRestart(Manager manager, RunResult result) {
    assertThat(result.steps())
        .filteredOn(StepResult::done)
        .extracting(StepResult::step)
        .contains("101/configure")
        .doesNotContain("101/reboot");
    assertThat(manager.config("/nodes/pve-01/qemu/101", "memory")).isEqualTo("2048");
  }

  @Test
  void aRestartThatIsPutOffHoldsUpNothingElse() throws Exception {
    Manager manager = manager();
    PlanningResult planned = asking(manager);
    var later = Answer.inThisRun(asked(planned), Answer.When.LATER);
    PlanningResult answered = manager.pipeline.again(planned, List.of(later));
    assertThat(answered.reviewed().openConfirmations()).isEmpty();
    changedWithoutRestart(manager, manager.run(answered));
  }

  @Test
  void oneThatIsApprovedForTheWindowIsMadeByTheTimerOnceItIsOpen() throws Exception {
    Manager manager = manager();
    PlanningResult planned = asking(manager);
    var eva = new Actor.Human("eva");
    List<Answer> approved =
        List.of(Answer.approval(asked(planned), eva, planned.request().now()).forWindow());
    assertThat(manager.pipeline.again(planned, List.of(), approved).reviewed().runnable())
        .isEmpty();

    assertThat(runnable(manager, approved)).isEmpty();
    cluster.advance(Duration.ofHours(1));
    assertThat(runnable(manager, approved)).contains("101/configure", "101/reboot");
  }

  @Test
  void whatElseIsAskedOfThatGuestDoesNotWaitForTheWindow() throws Exception {
    Manager manager = manager();
    PlanningResult planned = asking(manager);
    List<Answer> approved =
        List.of(
            Answer.approval(asked(planned), new Actor.Human("eva"), planned.request().now())
                .forWindow());
    var words = new Pipeline.ReviewInput(List.of(), approved, false, new TreeSet<>(List.of(101)));
    PlanningResult snapshot =
        manager.pipeline.planDirectly(
            Manager.read(CHANGED),
            new TreeSet<>(List.of(101)),
            (seen, _) ->
                new GuestActionPlanner.Snapshot("before", "")
                    .plan(Objects.requireNonNull(seen.guest(101)), seen),
            words);
    assertThat(snapshot.reviewed().runnable()).hasSize(1);
  }

  private static List<String> runnable(Manager manager, List<Answer> approved)
      throws InterruptedException {
    var words = new Pipeline.ReviewInput(List.of(), approved, false, new TreeSet<>());
    return manager.pipeline.plan(Manager.read(CHANGED), words).reviewed().runnable().stream()
        .map(Step::id)
        .toList();
  }
}
