package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.state.Access;

/** Empties a node from the page, and brings it back. */
class MaintenancePageTest {
  private static final String EMPTY = "/nodes/pve-1/empty";
  private static final String BACK = "/nodes/pve-1/back";

  @TempDir Path folder;

  private static String node(Site site, int vmid) {
    return site.simulation
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).node());
  }

  @Test
  void aNodeIsEmptiedAsShownAndChosenAndBroughtBack() throws Exception {
    try (var site = new Site(folder, "")) {
      site.simulation
          .cluster()
          .change(cluster -> {
            Objects.requireNonNull(cluster.findGuest(103)).config().put("hostpci0", "0000:01:00.0");
            cluster.access().addUser("viewer@pve").password("viewer");
            cluster.access().grant(new Access.Entry("/", "user", "viewer@pve", "PVEAuditor", true));
          });
      Site.Person viewer = site.new Person();
      viewer.login("viewer@pve", "viewer");
      assertThat(viewer.get("/nodes/pve-1").body()).doesNotContain(EMPTY);
      assertThat(viewer.get(EMPTY).statusCode()).isEqualTo(403);
      assertThat(viewer.post(EMPTY, viewer.form("/") + "&moving=100&shutdown-103=yes").statusCode())
          .isEqualTo(403);

      Site.Person root = site.root();
      assertThat(root.get("/nodes/pve-1").body()).contains("href=\"" + EMPTY);
      assertThat(root.get(EMPTY).body())
          .contains(
              "1 container restarts, 1 guest can’t move",
              "vm103 can’t move",
              "name=\"moving\" value=\"100\"")
          .containsPattern("\\d+ → <strong>100 % free")
          .doesNotContain(" checked");
      String token = root.form(EMPTY);
      assertThat(root.post(EMPTY, token + "&moving=100").body())
          .contains("hostpci0", "Nothing was done");
      assertThat(root.post(EMPTY, token + "&moving=&shutdown-103=yes").body())
          .contains("have changed");

      HttpResponse<String> begun =
          root.post(
              EMPTY,
              token + "&moving=100&shutdown-103=yes&reason=" + Site.encoded("RAM; <b>größer</b>"));
      assertThat(begun.statusCode()).as(begun.body()).isEqualTo(303);
      site.await(() -> root.get(EMPTY).body().contains("pve-1 is empty. You can switch it off."));
      assertThat(root.get(EMPTY).body())
          .contains("“RAM; &lt;b&gt;größer&lt;/b&gt;”", "Off until it is back");
      assertThat(site.runs(103)).isFalse();
      site.await(() -> root.get("/").body().contains("out of service"));

      assertThat(root.get(BACK).body())
          .contains("1 container restarts once more", "name=\"stay\" value=\"100\"");
      site.await(() -> root.post(BACK, token + "&moving=100&stay=100").statusCode() == 303);
      site.await(() -> root.get(BACK).body().contains("pve-1 is in service."));
      assertThat(site.runs(103)).isTrue();
      assertThat(node(site, 100)).isNotEqualTo("pve-1");
    }
  }
}
