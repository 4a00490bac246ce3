package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.api.call.SimResponse;

/** An outage comes before all else, and what was known until then stays. */
class OutagePageTest {
  private static final String MORE_MEMORY =
      "{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"local:vztmpl/EXISTING\", \"memory\":"
          + " 640}";

  /** On the last node. */
  private static final int LOST = 102;

  @TempDir Path folder;
  private Site site;

  @BeforeEach
  void start() throws Exception {
    site = new Site(folder, MORE_MEMORY + ", " + MORE_MEMORY.replace("100", "" + LOST));
  }

  @AfterEach
  void end() {
    site.close();
  }

  private static String title(HttpResponse<String> page) {
    return page.body().replaceAll("(?s).*<h1>(.*?)</h1>.*", "$1");
  }

  @Test
  void aNodeThatIsOfflineComesBeforeWhatDiffersAndItsGuestsAreUnknown() throws Exception {
    Visitor root = site.root();
    assertThat(title(root.get("/"))).isEqualTo("2 guests differ from the manifests: ct100, ct102.");
    boolean ran = site.runs(LOST);
    site.simulation.cluster().change(cluster -> cluster.node("pve-3").online(false));
    site.lookAnew();
    HttpResponse<String> map = root.get("/");
    assertThat(title(map)).matches("pve-3 has been offline since [0-9:]+, with \\d+ guests\\.");
    assertThat(map.body())
        .contains(
            "The cluster still has quorum. 1 guest differs from the manifests: ct100.",
            "Show the guests of pve-3",
            "container, unknown\"></i><a class=\"cut\" href=\"/guests/" + LOST)
        .doesNotContain("0 running");
    HttpResponse<String> guest = root.get("/guests/" + LOST);
    assertThat(guest.statusCode()).isEqualTo(200);
    assertThat(guest.body()).contains("<h1>ct" + LOST + "</h1>", ">Unknown since ");
    assertThat(guest.body())
        .contains(
            (ran ? "running" : "stopped") + " when it was last seen", "<strong>512 MiB</strong>")
        .doesNotContain("value=\"power-off\"", "Apply now");
  }

  @Test
  void whileTheClusterCannotBeReachedItIsShownAsItWas() throws Exception {
    Visitor root = site.root();
    assertThat(root.get("/guests/100").statusCode()).isEqualTo(200);
    String form = root.form("/guests/100") + "&of=100&do=shutdown&with=4h";
    site.simulation.cluster().intercept((request, answer) -> SimResponse.lost(false));
    site.later(Duration.ofMinutes(10));
    site.await(() -> title(root.get("/")).contains(" has been unreachable since "));
    assertThat(root.get("/").body())
        .contains("may still be running", "2 guests differ from the manifests: ct100, ct102.");
    assertThat(root.get("/guests/100").body()).contains(">Unknown since ");
    assertThat(title(root.get("/plan"))).contains(" has been unreachable since ");
    assertThat(root.get("/nodes/pve-1").body()).contains(" has been unreachable since ");
    HttpResponse<String> networks = root.get("/networks");
    assertThat(networks.statusCode()).isEqualTo(503);
    assertThat(title(networks)).contains("has been unreachable since ");
    // A form that was carried out may have led to this page.
    assertThat(networks.body()).contains("Reload the page").doesNotContain("Nothing was changed");
    HttpResponse<String> order = root.post("/do", form);
    assertThat(order.body()).contains("Nothing was done").doesNotContain("session has expired");
    assertThat(title(root.get("/"))).contains(" has been unreachable since ");
  }

  @Test
  void predictionsAreNeverOlderThanTheObservationThatThePageShows() throws Exception {
    Visitor root = site.root();
    root.get("/guests");
    site.later(Duration.ofSeconds(40));
    assertThat(root.get("/outages").body()).contains("ct100");

    site.simulation
        .cluster()
        .change(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.vmid() == 100)
                .forEach(guest -> guest.config().put("hostname", "renamed")));
    site.later(Duration.ofSeconds(25));
    site.await(() -> root.get("/guests").body().contains("renamed"));

    assertThat(root.get("/outages").body()).contains("renamed");
  }

  @Test
  void onlyThoseWhoSeeEverythingLearnWhatARebuildBringsBack() throws Exception {
    Visitor root = site.root();
    site.await(() -> root.get("/outages").body().contains("If the cluster were lost now"));
    assertThat(root.get("/outages").body()).contains("it has no backup", "pvecm create");
    site.await(() -> root.get("/").body().contains("/outages#rebuild"));
    Visitor auditor = site.user("mara", "/", "PVEAuditor");
    assertThat(auditor.get("/outages").body()).contains("ct100").doesNotContain("rebuild");
    assertThat(auditor.get("/").body()).doesNotContain("#rebuild");
  }
}
