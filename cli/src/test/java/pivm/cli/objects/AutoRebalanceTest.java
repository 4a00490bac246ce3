package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;

/** A guest's {@code ha.auto-rebalance}. */
class AutoRebalanceTest extends CollectionsFixture {
  private String stored() {
    return simulation
        .cluster()
        .with(cluster ->
            Objects.requireNonNull(cluster.haResources().get("ct:101"))
                .options()
                .getOrDefault("auto-rebalance", "1"));
  }

  @Test
  void itIsAppliedUndoneAndImported() throws IOException {
    guests(existing(101, "'ha': {'state': 'stopped'}"));
    applied(here().run("apply", "--yes"));
    pivm("guest", "set", "101", "ha.auto-rebalance=false");
    applied(here().run("apply", "--yes"));
    applied(here().confirmed("undo", "--yes"));
    assertThat(stored()).isEqualTo("1");

    pivm("guest", "set", "101", "ha.auto-rebalance=false");
    applied(here().run("apply", "--yes"));
    guests(existing(101, "'ha': null"));
    applied(here().confirmed("apply", "--yes"));
    applied(here().confirmed("undo", "--yes"));
    assertThat(stored()).isEqualTo("0");
    guests("");
    assertThat(pivm("import", "101", "--print")).contains("\"auto-rebalance\": false");
  }

  @Test
  void onlyAGuestThatTakesPartNeedsApproval() throws IOException {
    pivm("guest", "start", "101", "--yes");
    pivm("datacenter-options", "set", "crs=ha=static,ha-auto-rebalance=1");
    applied(here().confirmed("apply", "--yes"));
    guests(existing(101, "'ha': {'state': 'started', 'auto-rebalance': false}"));
    assertThat(pivm("plan")).doesNotContain("at any time");
    applied(here().confirmed("apply", "--yes"));
    pivm("guest", "set", "101", "ha.auto-rebalance=true");
    assertThat(pivm("plan")).contains("at any time");
  }
}
