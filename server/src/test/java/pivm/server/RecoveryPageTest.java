package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.Simulation;

/** Backs up, restores and rehearses from a guest's page. */
class RecoveryPageTest {

  private static final String GUEST =
      """
      {"type": "lxc", "vmid": 100, "template": "local:vztmpl/EXISTING", "memory": 640,
       "health": {"tcp": 22}}
      """;

  @TempDir Path folder;

  private static void backUp(Site site, Visitor root) throws Exception {
    assertThat(root.order(100, "back-up", "").headers().firstValue("Location")).hasValue("/run");
    site.awaitIdle();
    site.lookAnew();
    site.await(() -> root.get("/guests/100").body().contains("Restore as a copy"));
  }

  @Test
  void aBackupIsMadeAndOnlyTheGuestsOwnAreRestored() throws Exception {
    try (var site = new Site(folder, GUEST)) {
      Visitor root = site.root();
      backUp(site, root);
      assertThat(root.get("/plan?do=restore&of=100").body())
          .contains("to approve", "vzdump-lxc-100-");
      assertThat(root.get("/plan?do=restore-copy&of=100").body()).contains("ct100-copy-");
      assertThat(root.get("/plan?do=restore&of=100&with=local:backup/vzdump-lxc-102-1.tar").body())
          .contains("not a backup of this guest");
    }
  }

  @Test
  @Tag("long")
  void aChangeIsTriedAndTheGuestsPageSaysThatItCameBack() throws Exception {
    try (var site = new Site(folder, GUEST, Simulation.Options.standard().withSpeed(200), true)) {
      Visitor root = site.root();
      backUp(site, root);
      assertThat(root.get("/plan").body()).contains("Try on copies");
      root.post("/apply", root.answers("/plan?do=try&of=") + "&answer=rest");
      site.awaitIdle();
      assertThat(root.get("/run").body()).contains("ct100 works with the change");
      assertThat(root.get("/guests/100").body()).contains("Its copy came back in");
    }
  }
}
