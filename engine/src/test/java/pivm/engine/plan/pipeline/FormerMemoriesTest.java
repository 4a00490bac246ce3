package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.FormerMemory;
import pivm.engine.rails.World;
import pivm.engine.store.FileStore;
import pivm.proxmox.GuestType;

class FormerMemoriesTest {
  private static World node(long usedGib, boolean running) {
    return new World().node("pve-01", 100, usedGib).vm(100, "db", "pve-01", running);
  }

  private static Set<FormerMemory.Key> weeksLater(FormerMemories memories, long usedGib) {
    return memories
        .read(
            node(usedGib, false).inventory(),
            RailPolicy.defaults(),
            World.NOW.plus(Duration.ofDays(30)))
        .keySet();
  }

  @Test
  void aStoppedGuestLosesItsPlaceWhileOthersUseIt(@TempDir Path folder) {
    var memories = new FormerMemories(new FileStore(folder));
    World before = node(50, true).step("shutdown", new Operation.Shutdown(GuestType.QEMU, 100, 60));
    memories.expect(before.steps, before.inventory(), World.NOW);

    assertThat(weeksLater(memories, 95)).isEmpty();
    assertThat(weeksLater(memories, 50)).containsExactly(new FormerMemory.Key(100, "pve-01"));
  }
}
