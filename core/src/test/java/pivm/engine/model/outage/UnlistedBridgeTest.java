package pivm.engine.model.outage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.rails.World;

class UnlistedBridgeTest {
  private static @Nullable String warnedOf(AccessRights rights) {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .vm(100, "db", "pve-01", true, "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0");
    world.nodes.replaceAll((_, node) -> node.withBridges(new TreeSet<>()));
    world.rights = rights;
    Inventory seen = world.inventory();
    return StartCheck.unlistedBridge(
        seen.withHosting(seen.hosting().withUnlistedBridges(Map.of("pve-01", Set.of("vmbr0")))),
        requireNonNull(seen.guest(100)));
  }

  @Test
  void aBridgeThatTheTokenCannotSeeIsNotCalledMissing() {
    assertThat(warnedOf(AccessRights.all())).isEqualTo("vmbr0");
    assertThat(warnedOf(new AccessRights(false, new TreeMap<>()))).isNull();
  }
}
