package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What programs ask who watch over the page. */
class ProbesTest {
  @TempDir Path folder;
  private Site site;

  @BeforeEach
  void start() throws Exception {
    site = new Site(folder, "");
  }

  @AfterEach
  void end() {
    site.close();
  }

  private HttpResponse<String> metrics(String token) throws Exception {
    return new Visitor(site).get("/metrics", "Authorization", "Bearer " + token);
  }

  @Test
  void numbersAreForWhoHasATokenOfProxmoxAndNameNoGuest() throws Exception {
    assertThat(new Visitor(site).get("/metrics").statusCode()).isEqualTo(401);
    HttpResponse<String> told = metrics(site.simulation.token());
    assertThat(told.body())
        .contains("pivm_guests_undeclared ", "pivm_guests_in_sync 0")
        .containsPattern("# TYPE pivm_api_calls_total counter\npivm_api_calls_total [1-9]")
        .doesNotContain("ct100");
    assertThat(told.statusCode()).isEqualTo(200);
    for (int i = 0; i < 4; i++) {
      assertThat(metrics("root@pam!guess=" + i).statusCode()).isEqualTo(401);
    }
    assertThat(metrics("root@pam!guess=5").statusCode()).isEqualTo(429);
    assertThat(metrics(site.simulation.token()).statusCode()).isEqualTo(200);
  }

  @Test
  void itIsReadyWhileProxmoxAnswers() throws Exception {
    Visitor nobody = new Visitor(site);
    assertThat(nobody.get("/livez").body()).isEqualTo("ok\n");
    assertThat(nobody.get("/readyz").statusCode()).isEqualTo(200);
    site.simulation.close();
    site.later(Duration.ofMinutes(1));
    assertThat(nobody.get("/readyz").statusCode()).isEqualTo(503);
    assertThat(nobody.get("/livez").statusCode()).isEqualTo(200);
  }
}
