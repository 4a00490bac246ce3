package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.Simulation;

/** Answering a commit's question on the page leaves manual changes to other fields alone. */
class CommitAnswersTest {

  @TempDir Path folder;
  private Site site;
  private Visitor root;

  @BeforeEach
  void start() throws Exception {
    site =
        new Site(
            folder,
            "{\"type\": \"vm\", \"vmid\": 101, \"template\": \"EXISTING\", \"memory\": 4096,"
                + " \"options\": {\"onboot\": 0}}",
            Simulation.Options.standard().withSpeed(1000),
            false);
    site.simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.findGuest(101)).config().put("onboot", "1"));
    site.leave(101, "memory");
    root = site.root();
  }

  @AfterEach
  void end() {
    site.close();
  }

  @Test
  void onlyTheCommitsFieldIsSetInItsName() throws Exception {
    String page = root.get("/plan").body();
    assertThat(page).contains("A manual change stays: onboot 1");
    assertThat(root.get("/guests/101").body())
        .containsPattern("(?s)needs approval</strong><p>memory .*<p>onboot .*>Revert now</button>");
    String name = Visitor.restartField(page);

    root.post("/apply", root.answers() + "&" + name + "=now");

    site.await(() -> site.value(101, "memory").equals("4096"));
    site.awaitIdle();
    assertThat(site.value(101, "onboot")).isEqualTo("1");
    assertThat(root.get("/run").body()).contains("for commit <code>5c398cc");
  }

  @Test
  void aDeclinedChangeIsShownAsDeclinedWithAWayToTakeItBack() throws Exception {
    root.post("/decline", root.form("/plan") + "&question=");

    site.await(() -> root.get("/").body().contains("<h1>1 change was declined: vm101.</h1>"));
    assertThat(root.get("/").body()).contains("declined by root@pam");
    assertThat(root.get("/plan").body()).contains("<h1>1 change was declined</h1>", "Take back");
    assertThat(root.get("/guests/101").body())
        .contains(">a change was declined<", "Declined by root@pam", "Take back")
        .doesNotContain("Apply now");
  }
}
