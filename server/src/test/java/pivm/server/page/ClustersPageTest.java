package pivm.server.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import pivm.server.service.ClusterSummary;
import pivm.server.service.ClusterSummary.Group;

/** The list of all clusters. */
class ClustersPageTest {
  @Test
  void anOutageIsShownWithItsStart() {
    Instant now = Instant.now();
    var lost =
        new ClusterSummary(Group.UNREACHABLE, "Unreachable", "", 0, now, now, List.of(), 0, "/");
    var all = new TreeMap<>(Map.of("tampere", lost, "lab", ClusterSummary.unseen(Group.WELL, "")));

    String since = "since " + MomentText.since(now);
    assertThat(ClustersPage.of(all, "", now).markup())
        .contains("<h1>tampere has been unreachable " + since + ".</h1>", ">" + since + "</span>");
  }

  @Test
  void aClusterThatWasNotAskedIsNamedBesideOneThatIsWell() {
    var all =
        new TreeMap<>(
            Map.of(
                "berlin",
                ClusterSummary.unseen(Group.LOGGED_OUT, ""),
                "lab",
                ClusterSummary.unseen(Group.WELL, "")));
    assertThat(ClustersPage.of(all, "", Instant.now()).markup())
        .contains("<h1>lab is well. You aren’t logged in to berlin.</h1>");
  }
}
