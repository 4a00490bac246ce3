package pivm.engine.procedures.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static pivm.engine.procedures.maintenance.MaintainedCluster.done;
import static pivm.engine.rails.move.StayingGuests.NONE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.plan.Plan;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Question;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

/** Empties a node, reboots it, and brings its guests back. */
class NodeRebootTest extends MaintenanceScene {

  private static int boots(MaintainedCluster world) {
    return world.cluster.with(all -> all.node(NODE).boots());
  }

  private static boolean isReboot(SimRequest request) {
    return request.method().equals("POST") && request.path().endsWith("/nodes/" + NODE + "/status");
  }

  private static void assertAsBefore(
      MaintainedCluster world, Map<Integer, String> before, int boots) {
    assertThat(world.guests()).isEqualTo(before);
    assertThat(boots(world)).isEqualTo(boots);
    assertThat(world.noout() || world.inHaMaintenance(NODE)).isFalse();
    assertThat(world.inventory().cluster().outOfService()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theNodeRestartsEmptyAfterOneApproval(boolean shell) throws InterruptedException {
    MaintainedCluster world = usual();
    world.cluster.change(all -> all.ceph().install(Duration.ZERO));
    world.shell = shell ? world.shell : NodeShell.none();
    SortedMap<Integer, String> before = world.guests();
    List<String> atReboot = new ArrayList<>();
    world.cluster.intercept((request, answer) -> {
      if (isReboot(request)) {
        atReboot.addAll(world.guests().values());
        atReboot.add("noout " + world.noout());
      }
      return answer.apply(request);
    });

    PlanningResult planned = world.review(world.rebooting(NODE, off(204), false));
    assertThat(planned.reviewed().openConfirmations())
        .extracting(Question::question)
        .containsExactly(
            "shut down 1 guest, restart 1 container and empty node pve-2, then reboot node pve-2");
    assertThat(planned.reviewed().runnable()).isEmpty();
    assertThat(planned.preflights()).containsOnlyKeys(202, 204);
    assertThat(planned.plan().changes().getFirst().notes().subList(0, 2))
        .noneMatch(note -> note.contains("not known"));
    done(world.run(planned));

    assertThat(atReboot).contains("noout true").noneMatch(one -> one.startsWith("pve-2 running"));
    assertAsBefore(world, before, 2);
  }

  @Test
  void aRebootThatWouldHarmAGuestOrTheQuorumIsBlocked() throws InterruptedException {
    MaintainedCluster world = usual();
    assertThat(world.rebooting(NODE, NONE, false).obstacles().toString())
        .contains("vm 204 router can't be moved");
    assertThat(world.rebooting(NODE, NONE.and(204, false), false).obstacles().toString())
        .contains("vm 204 router would keep running");
    assertThat(world.rebooting("pve-9", NONE, false).obstacles().toString())
        .contains("no node with that name");

    Plan alone =
        new MaintainedCluster(MaintainedCluster.nodes(16, "pve-1", NODE), state)
            .rebooting(NODE, NONE, false);
    assertThat(alone.obstacles().toString()).contains("would lose quorum");
    assertThat(alone.steps()).isEmpty();
  }

  @Test
  void aGuestThatCannotStartAgainDoesNotKeepItsNodeOutOfService() throws InterruptedException {
    var world =
        new MaintainedCluster(
            three()
                .guest(
                    Kind.QEMU,
                    201,
                    NODE,
                    MaintainedCluster.vm(201, "db", 1024)
                        + "ide2: local:iso/gone.iso,media=cdrom\n",
                    true),
            state);

    assertThat(world.run(world.rebooting(NODE, off(201), false)).message())
        .contains("it stays off", "pivm guest start 201");
    assertThat(world.inventory().cluster().outOfService()).isEmpty();
  }

  @Test
  void ifAGuestCannotLeaveTheOthersReturnWithoutAReboot() throws InterruptedException {
    MaintainedCluster world = usual();
    SortedMap<Integer, String> before = world.guests();
    world.cluster.intercept((request, answer) ->
        request.method().equals("POST") && request.path().endsWith("/201/migrate")
            ? new SimResponse(500, "tunnel failed", null, SimResponse.Outcome.ANSWERED)
            : answer.apply(request));

    assertThat(world.run(world.rebooting(NODE, off(204), false)).message())
        .contains("tunnel failed");

    assertAsBefore(world, before, 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void afterAKillAtTheRebootTheSameRequestRebootsExactlyOnce(boolean heard)
      throws InterruptedException {
    MaintainedCluster world = usual();
    world.shell = NodeShell.none();
    SortedMap<Integer, String> before = world.guests();
    world.connection =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            boolean reboot = !call.isRead() && call.path().equals("/nodes/" + NODE + "/status");
            Response answer = reboot && !heard ? null : world.proxmox.answer(call);
            if (reboot || answer == null) {
              throw new IllegalStateException("killed");
            }
            return answer;
          }

          @Override
          public void close() {}
        };
    assertThatThrownBy(() -> world.run(world.rebooting(NODE, off(204), false)))
        .hasMessage("killed");
    world.connection = world.proxmox;
    world.cluster.advance(Duration.ofMinutes(5));

    PlanningResult rest = world.review(world.rebooting(NODE, NONE, false));
    assertThat(rest.reviewed().openConfirmations()).hasSize(heard ? 0 : 1);
    done(world.run(rest));

    assertAsBefore(world, before, 2);
    assertThat(world.rebooting(NODE, NONE, true).isEmpty()).isTrue();
  }

  @Test
  void aNodeThatIsOutOfServiceStaysSo() throws InterruptedException {
    MaintainedCluster world = usual();
    done(world.empty(NODE, off(204)));
    SortedMap<Integer, String> before = world.guests();

    done(world.run(world.rebooting(NODE, NONE, false)));

    assertThat(boots(world)).isEqualTo(2);
    assertThat(world.guests()).isEqualTo(before);
    assertThat(world.emptying(NODE, NONE).isSafe()).isTrue();
  }

  @Test
  void theRebootWaitsForATaskThatWritesDisks() throws InterruptedException {
    MaintainedCluster world = usual();
    done(world.empty(NODE, off(204)));
    Faults.in(world.cluster)
        .once(request -> request.path().endsWith("/clone"), new Fault.SlowTask(1e6));
    world.proxmox.call(ApiCall.post("/nodes/" + NODE + "/qemu/205/clone").with("newid", 300));

    assertThat(world.run(world.rebooting(NODE, NONE, false)).message())
        .contains("was not restarted", "the task qmclone 205 is running");
    assertThat(boots(world)).isEqualTo(1);
  }

  @Test
  void aNetworkChangeThatIsStagedAfterThePlanPreventsTheReboot() throws InterruptedException {
    MaintainedCluster world = usual();
    done(world.empty(NODE, off(204)));
    var planned = world.rebooting(NODE, NONE, false);
    world.proxmox.call(
        ApiCall.post("/nodes/" + NODE + "/network").with("iface", "vmbr7").with("type", "bridge"));

    assertThat(world.run(planned).message()).contains("pending network changes");
    assertThat(boots(world)).isEqualTo(1);
  }
}
