package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.Simulation;

/** Pages of a cluster with more than a thousand guests are current soon after a change. */
@Tag("long")
class LargeClusterTest {
  private static final int GUESTS = 1100;
  private static final String CHANGED = "\"vmid\": 100,";

  @TempDir Path folder;
  private final AtomicInteger read = new AtomicInteger();
  private Site site;

  @BeforeEach
  void start() throws Exception {
    String entries =
        IntStream.range(0, GUESTS / 2)
            .mapToObj(i ->
                "{\"type\": \"lxc\", \"vmid\": "
                    + (100 + 2 * i)
                    + ", \"template\": \"local:vztmpl/EXISTING\"}")
            .collect(Collectors.joining(",\n"))
            .replace(CHANGED, CHANGED + " \"memory\": 640,");
    var options = Simulation.Options.standard().withNodes(8).withGuests(GUESTS).withSpeed(100);
    site = new Site(folder, entries, options, false);
    site.simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/pending")) {
            read.incrementAndGet();
          }
          return answer.apply(request);
        });
  }

  @AfterEach
  void end() {
    site.close();
  }

  /** Waits for a page with current data. */
  private String current(Visitor person, String path) throws Exception {
    site.await(() -> {
      var page = person.get(path);
      return page.statusCode() == 200 && !page.body().contains("class=\"as-of\"");
    });
    return person.get(path).body();
  }

  private void change(int vmid, String key, String value) {
    site.simulation
        .cluster()
        .change(cluster -> {
          Objects.requireNonNull(cluster.findGuest(vmid)).config().put(key, value);
          // Otherwise, the cluster's list shows the old value for up to ten simulated seconds.
          cluster.statistics().update();
        });
  }

  @Test
  void afterARunOnlyTheGuestsThatMayHaveChangedAreRead() throws Exception {
    Visitor root = site.root();
    assertThat(current(root, "/")).contains("1 guest differs from the manifests");
    assertThat(read.get()).isGreaterThanOrEqualTo(GUESTS / 2);
    assertThat(root.post("/apply", root.answers() + "&answer=rest").statusCode()).isEqualTo(303);
    site.await(() -> root.get("/run").body().contains("<h2>Done</h2>"));
    read.set(0);
    site.lookAnew();
    assertThat(current(root, "/")).doesNotContain("guest differs from the manifests");
    assertThat(current(root, "/guests?q=ct100")).contains("640 MiB");
    site.await(() -> !current(root, "/guests/100").contains("are still loading"));
    assertThat(read.get()).isLessThan(60);
  }

  @Test
  void theOutagesOfAnEarlierObservationAreNotPredictedAgain() throws Exception {
    Visitor root = site.root();
    site.await(() -> !current(root, "/outages").contains("still reading the backups"));
    var predicted = new AtomicInteger();
    site.simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().equals("/cluster/config/qdevice")) {
            predicted.incrementAndGet();
          } else if (request.path().endsWith("/100/pending")) {
            // The page doesn't wait this long for the new observation.
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
          }
          return answer.apply(request);
        });
    site.lookAnew();

    assertThat(current(root, "/outages")).contains("If pve-8 fails");
    assertThat(predicted).hasValue(1);
  }

  @Test
  void aWaitingDestroyDoesNotMakeEachChangeReadAllGuests() throws Exception {
    site.declare(
        "{\"type\": \"lxc\", \"vmid\": 102, \"template\": \"EXISTING\", \"state\": \"absent\"}");
    Visitor root = site.root();
    assertThat(current(root, "/")).contains("1 change needs your approval");
    assertThat(read.get()).isGreaterThanOrEqualTo(GUESTS);
    read.set(0);
    site.lookAnew();
    assertThat(current(root, "/")).contains("1 change needs your approval");
    assertThat(read.get()).isLessThan(60);
  }

  @Test
  void aManualChangeThatProxmoxListsIsSeenAtOnceAndAnyOtherWithinMinutes() throws Exception {
    Visitor root = site.root();
    current(root, "/");
    change(102, "memory", "2048");
    change(104, "swap", "77");
    site.lookAnew();
    assertThat(current(root, "/guests?q=ct102")).contains("2 GiB");
    site.later(Duration.ofMinutes(6));
    read.set(0);
    current(root, "/");
    assertThat(read.get()).isGreaterThanOrEqualTo(GUESTS / 2);
  }
}
