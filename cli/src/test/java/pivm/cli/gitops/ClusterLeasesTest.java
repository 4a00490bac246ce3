package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import pivm.engine.store.StoreUnavailable;
import pivm.engine.store.postgres.Leases;
import pivm.engine.store.postgres.TestDatabase;
import pivm.gitops.fleet.ClusterLeases;
import pivm.gitops.fleet.Roster;

/** Managers divide clusters among themselves through a real PostgreSQL. */
class ClusterLeasesTest {
  private static final List<String> CLUSTERS = List.of("a", "b", "c", "d", "e", "f", "g");

  private final TestDatabase database = new TestDatabase();
  private final Leases leases = database.open().leases();

  @AfterEach
  void end() {
    database.close();
  }

  private ClusterLeases manager(String id, String only) {
    return new ClusterLeases(
        leases,
        new Roster.Manager(id, id, "test", "UTC", Instant.EPOCH, "", only),
        Duration.ofHours(1));
  }

  private static void settle(List<ClusterLeases> managers) {
    for (int round = 0; round < 4; round++) {
      for (ClusterLeases one : managers) {
        one.round(CLUSTERS);
        one.held().keySet().stream().limit(Math.max(0, one.surplus())).forEach(one::release);
      }
    }
  }

  @Test
  void afterAnyArrivalsAndDeathsEachClusterHasOneManagerAndTheSharesAreEven() {
    var random = new Random(1);
    var alive = new ArrayList<ClusterLeases>();
    for (int i = 0; i < 12; i++) {
      if (alive.size() > 1 && random.nextBoolean()) {
        alive.remove(random.nextInt(alive.size()));
        database.expireLeases();
      } else {
        alive.add(manager("m" + random.nextInt(), ""));
      }
      settle(alive);
      assertThat(alive.stream().flatMap(one -> one.held().keySet().stream()))
          .containsExactlyInAnyOrderElementsOf(CLUSTERS);
      var sizes = alive.stream().mapToInt(one -> one.held().size()).summaryStatistics();
      assertThat(sizes.getMax() - sizes.getMin()).isLessThan(2);
    }
  }

  @Test
  void theFirstManagerThatIsBackAfterAnOutageLeavesTheOthersTheirClusters() {
    ClusterLeases first = manager("first", "");
    ClusterLeases second = manager("second", "");
    settle(List.of(first, second));
    Set<String> before = second.held().keySet();
    database.expireLeases();
    database.away(true);
    assertThatThrownBy(() -> first.round(CLUSTERS)).isInstanceOf(StoreUnavailable.class);
    database.away(false);
    first.round(CLUSTERS);
    second.round(CLUSTERS);
    assertThat(second.held().keySet()).isEqualTo(before);
  }

  @Test
  void aLeaseWhoseAnswerWasLostIsUsed() {
    leases.take("agent/a", "first", "", Duration.ofHours(1));
    ClusterLeases first = manager("first", "");
    first.round(CLUSTERS);
    assertThat(first.held()).containsOnlyKeys(CLUSTERS);
  }

  @Test
  void aManagerForOneClusterLeavesAllOthersToTheRest() {
    ClusterLeases single = manager("single", "c");
    ClusterLeases rest = manager("rest", "");
    settle(List.of(single, rest));
    assertThat(single.held()).containsOnlyKeys("c");
    assertThat(rest.held()).hasSize(6);
  }
}
