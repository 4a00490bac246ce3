package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.orders.assistant.AssistantPolicy.Mode;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/** Clients get an answer before they give up, however long the cluster takes. */
class SlowClusterTest {
  private static final String LATER = "make the same call again";

  @TempDir Path folder;

  @Test
  void aPlanIsAppliedOnceThoughItsClientCouldNotWait() throws Exception {
    try (var place = new Place(folder, false);
        var hasty =
            new AssistantTools(
                place.workspace(), "test", TimeSource.system(), Duration.ofMillis(300))) {
      place.allow(Mode.OPERATE);
      String plan = Place.plan(place.call("plan_task", "{'task': 'start', 'targets': ['102']}"));
      Json.Obj asked = Json.object().put("plan", plan).build();

      var busy = new CountDownLatch(1);
      var held = new CountDownLatch(1);
      Thread load =
          Thread.ofPlatform()
              .start(() ->
                  place
                      .simulation
                      .cluster()
                      .change(_ -> {
                        held.countDown();
                        awaitQuietly(busy);
                      }));
      held.await();
      assertThat(hasty.call("test-client", "apply_plan", asked).text()).contains(LATER);
      busy.countDown();
      load.join();

      ToolAnswer answer = hasty.call("test-client", "apply_plan", asked);
      while (answer.text().contains(LATER) || answer.text().contains(": running")) {
        answer = hasty.call("test-client", "show_plan", asked.with("wait", Json.of(true)));
      }
      assertThat(answer.text()).contains(": done");
      assertThat(place.facts().get("102")).startsWith("true");
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }
}
