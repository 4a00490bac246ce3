package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.answers.records.HoldsQuery;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.records.HoldGuests;
import pivm.engine.orders.records.ReleaseGuests;
import pivm.engine.orders.records.StoredPlans;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;

/** The rules for PIVM's records hold whichever front end asks. */
class RecordsTest extends CollectionsFixture {
  private static final Actor ASSISTANT = new Actor.Assistant("gemini");

  @Test
  void anExpiredPlanNoLongerWaitsForAPerson() throws Exception {
    try (ClusterManager manager = manager(ASSISTANT)) {
      Instant now = manager.time().now();
      Order order = Order.of(Request.Reconcile.of(ResourceKinds.GUESTS));
      PlanRecord plan =
          PlanRecord.of(
              "0123456789ab", order, List.of(order), manager.workspace(), ASSISTANT, "", now);
      manager.carryOut(StoredPlans.keep(plan.tracked(PlanRecord.Needs.PERSON)));

      assertThat(manager.ask(PlanQueries.Pending.at(now)).asked()).hasSize(1);
      assertThat(manager.ask(PlanQueries.Pending.at(now.plus(Duration.ofDays(8)))).asked())
          .isEmpty();
    }
  }

  @Test
  void anAssistantNeitherEndsNorShortensAHold() throws Exception {
    guests(existing(101, "'state': 'running'"));
    here().run("guest", "hold", "101");

    try (ClusterManager manager = manager(ASSISTANT)) {
      Instant now = manager.time().now();
      var shorter =
          new HoldGuests(
              new TreeSet<>(List.of(101)),
              manager.declared().guests(),
              "gemini",
              now,
              now.plusSeconds(1));

      assertThat(manager.carryOut(shorter).held()).isEmpty();
      assertThatThrownBy(() -> manager.carryOut(new ReleaseGuests(null)))
          .hasMessageContaining("Only a person");
      assertThat(manager.ask(new HoldsQuery()))
          .hasEntrySatisfying(101, hold -> assertThat(hold.until()).isNull());
    }
  }
}
