package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From the login to the end of a run with a keyboard alone, without JavaScript. */
class KeyboardTest {

  @Test
  void aPersonLogsInReadsThePlanAndHasAGuestBackedUpAndDestroyed(@TempDir Path folder)
      throws Exception {
    Assumptions.assumeTrue(Files.isExecutable(Browser.PROGRAM), "Chromium isn't installed");
    String entries =
        """
        {"type": "lxc", "vmid": 100, "template": "local:vztmpl/EXISTING", "memory": 640},
        {"type": "lxc", "vmid": 102, "template": "local:vztmpl/EXISTING", "state": "absent"}
        """;
    try (var site = new Site(folder, entries);
        var browser = new Browser(folder.resolve("browser"))) {
      browser.go(site.address() + "/");
      browser.logIn(site);
      site.await(() -> browser.page().contains("1 change needs your approval"));
      browser.tabTo("href=\"/history\"");
      browser.enter();
      site.await(() -> browser.page().contains("Timeline"));
      browser.tabTo("href=\"/plan\"");
      browser.enter();
      site.await(() -> browser.page().contains("Safety rails"));
      browser.tabTo("name=\"backup-");
      browser.tabTo("name=\"type-");
      browser.type("ct102");
      browser.tabTo("<button class=\"main\"");
      browser.enter();

      site.await(() -> site.value(102, "memory").equals("gone"));
      // Without JavaScript a page stays as it was until it is asked for again.
      site.await(() -> {
        browser.tabTo("href=\"/run\"");
        browser.enter();
        return browser.page().contains("backed up first: local:backup/vzdump-lxc-102");
      });
      assertThat(browser.page()).contains("go to guest 102’s backups");
      assertThat(site.value(100, "memory")).isEqualTo("512");
    }
  }
}
