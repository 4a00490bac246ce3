package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routes of earlier releases still exist, for bookmarks, links in messages and monitoring. */
class ReleasedRoutesTest {
  private static final String ENTRY =
      "{\"type\": \"vm\", \"vmid\": 101, \"template\": \"EXISTING\"}";

  private static final List<String> PAGES =
      List.of(
          "/",
          "/guests",
          "/guests?q=101&state=&page=1",
          "/guests/101",
          "/guests/101/edit",
          "/new",
          "/plan",
          "/plan?do=apply&of=101",
          "/run",
          "/proposals",
          "/images",
          "/networks",
          "/networks/pve-1",
          "/updates",
          "/history",
          "/history?q=101&by=&days=7",
          "/login",
          "/livez",
          "/readyz",
          "/style.css");

  private static final List<String> FORMS =
      List.of(
          "/do",
          "/propose",
          "/apply",
          "/assistants",
          "/stop",
          "/settle",
          "/hold",
          "/hold-all",
          "/release",
          "/hook",
          "/logout");

  @TempDir Path folder;

  @Test
  void everyRouteAnswers() throws Exception {
    try (var site = new Site(folder, ENTRY)) {
      Visitor root = site.root();
      for (String path : PAGES) {
        assertThat(root.get(path).statusCode()).as(path).isBetween(200, 399);
      }
      String form = root.form("/guests/101") + "&of=101";
      HttpResponse<String> unknown = root.post("/no-such-route", form);
      assertThat(unknown.statusCode()).isEqualTo(404);
      for (String path : FORMS) {
        assertThat(root.post(path, form).statusCode()).as(path).isNotEqualTo(404).isLessThan(500);
      }
    }
  }
}
