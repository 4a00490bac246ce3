package pivm.engine.procedures.maintenance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.procedures.maintenance.MaintainedCluster.container;
import static pivm.engine.procedures.maintenance.MaintainedCluster.nodes;
import static pivm.engine.rails.move.StayingGuests.NONE;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.run.progress.StepResult;
import pivm.simulator.config.Kind;

/** A move fails if the guest doesn't run afterwards, for a reason that the API doesn't show. */
class MoveArrivalTest extends MaintenanceScene {

  private MaintainedCluster withoutTunnelOnTarget(boolean ha) {
    var world =
        new MaintainedCluster(
            nodes(16, "pve-1", NODE)
                .guest(
                    Kind.LXC, 201, NODE, container(201, "vpn", 512) + "dev0: /dev/net/tun\n", true)
                .with(all -> all.node("pve-1").hardware().deviceFiles().remove("/dev/net/tun")),
            state);
    if (ha) {
      world.manage("ct:201");
    }
    return world;
  }

  @Test
  void aMigrationFailsIfItsGuestDoesNotStart() throws InterruptedException {
    MaintainedCluster world = withoutTunnelOnTarget(false);
    var one = new TreeSet<>(List.of(201));

    StepResult result =
        world.run(
            new Pipeline(world.context())
                .planDirectly(
                    world.declared,
                    one,
                    (seen, _) ->
                        new GuestActionPlanner.Migrate("pve-1")
                            .plan(requireNonNull(seen.guest(201)), seen),
                    Pipeline.ReviewInput.forGuests(one)));

    assertThat(result.done()).isFalse();
    assertThat(result.message()).contains("did not start there", "it was moved to pve-1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeIsNotReportedAsEmptied(boolean ha) throws InterruptedException {
    MaintainedCluster world = withoutTunnelOnTarget(ha);

    StepResult result = world.empty(NODE, NONE);

    assertThat(result.done()).as(result.message()).isFalse();
    assertThat(result.message()).containsPattern("lxc 201.* did not start there");
  }

  @Test
  void aGuestThatHaCannotStartIsNotReportedAsBack() throws InterruptedException {
    var world =
        new MaintainedCluster(
            nodes(16, "pve-1", NODE)
                .guest(
                    Kind.LXC, 201, NODE, container(201, "vpn", 512) + "dev0: /dev/net/tun\n", true),
            state);
    world.manage("ct:201");
    world.cluster.change(
        all -> requireNonNull(all.haResources().get("ct:201")).options().put("max_relocate", "0"));
    MaintainedCluster.done(world.empty(NODE, NONE));
    world.cluster.change(all -> all.node(NODE).hardware().deviceFiles().remove("/dev/net/tun"));

    StepResult result = world.bringBack(NODE);

    assertThat(result.done()).as(result.message() + world.guests()).isFalse();
    assertThat(result.message()).containsPattern("lxc 201.* did not start there");
  }
}
