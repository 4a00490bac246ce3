package pivm.engine.rails.move;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.World;

/** The suggested migration away from a node that has allocated too much memory. */
class RebalancingMoveTest {
  private final World world = new World().node("pve-01", 100, 0).node("pve-02", 100, 0);

  private World guest(int vmid, String name, int gib) {
    return world.vm(vmid, name, "pve-01", true, "memory: " + gib * 1024);
  }

  private @Nullable String advised() {
    RebalancingMove relief = RebalancingMove.of(world.request().inventory(), RailPolicy.defaults());
    return relief == null ? null : relief.guest().name() + " to " + relief.target();
  }

  @Test
  void theSmallestGuestThatIsEnoughMovesToWhereTheMostRoomIs() {
    world.node("pve-03", 200, 0);
    guest(100, "large", 60);
    guest(101, "small", 4);
    guest(102, "enough", 12);
    assertThat(advised()).isNull();
    guest(103, "more", 12);
    assertThat(advised()).isEqualTo("enough to pve-03");
  }

  @Test
  void aGuestThatFitsNowhereElseIsNotAdvised() {
    guest(100, "huge", 90);
    assertThat(advised()).isNull();
  }
}
