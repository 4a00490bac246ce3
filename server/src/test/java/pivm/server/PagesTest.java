package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.rails.Answer;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Access;

/** The page as people use it, and as others try to. */
class PagesTest {
  private static final String ADOPTED =
      "{\"type\": \"lxc\", \"vmid\": %d, \"template\": \"local:vztmpl/EXISTING\", %s}";

  @TempDir Path folder;
  private Site site;

  @BeforeEach
  void start() throws Exception {
    site =
        new Site(
            folder,
            ADOPTED.formatted(100, "\"memory\": 640")
                + ",\n"
                + ADOPTED.formatted(102, "\"state\": \"absent\""));
  }

  @AfterEach
  void end() {
    site.close();
  }

  private void awaitMemory(int vmid, String expected) throws Exception {
    site.await(() -> site.value(vmid, "memory").equals(expected));
  }

  @Test
  void nothingIsShownToWhoIsNotLoggedIn() throws Exception {
    Visitor nobody = new Visitor(site);
    for (String path : new String[] {"/", "/guests", "/guests/100", "/plan", "/run", "/history"}) {
      assertThat(nobody.get(path).body()).contains("Log in to").doesNotContain("ct100");
    }
    assertThat(nobody.login("root@pam", "wrong").body()).contains("Proxmox rejected");
    assertThat(nobody.post("/apply", "plan=x").statusCode()).isNotEqualTo(303);
  }

  @Test
  void aPersonSeesTheClusterAndAppliesWhatTheyTick() throws Exception {
    Visitor root = site.root();
    assertThat(root.get("/").body()).contains("1 change needs your approval");
    assertThat(root.get("/plan").body())
        .contains("ct100", "640 MiB", "destroyed")
        .contains("class=\"up\"", "class=\"gone\"", "class=\"pin loses\"");
    HttpResponse<String> applied = root.post("/apply", root.answers());
    assertThat(applied.statusCode()).as(applied.body()).isEqualTo(303);
    awaitMemory(102, "gone");
    site.await(() -> root.get("/history").body().contains("ct102 destroyed"));
    assertThat(site.value(100, "memory")).isEqualTo("512");
    site.awaitIdle();
    site.await(() -> root.post("/apply", root.answers() + "&answer=rest").statusCode() == 303);
    awaitMemory(100, "640");
  }

  @Test
  void thePlanSaysWhatEachRailHasChecked() throws Exception {
    assertThat(site.root().get("/plan").body())
        .contains("<h2>Safety rails</h2>")
        .contains("<strong>downtime or loss</strong> <span class=\"hide\">asks: </span>ct102 needs")
        .containsPattern(
            "ct102 needs.*<details><summary>\\d+ rails passed</summary>.*<strong>quorum</strong> <span class=\"hide\">passed: </span>")
        .contains("you can give all required approvals");
  }

  @Test
  void whatIsDestroyedIsBackedUpFirstAndTheRunSaysWhereItLies() throws Exception {
    Visitor root = site.root();
    assertThat(root.get("/plan").body())
        .contains(
            "Back up first", "To local, at most", "If the backup fails, nothing is destroyed");
    assertThat(root.post("/apply", root.answers()).statusCode()).isEqualTo(303);
    awaitMemory(102, "gone");
    site.await(() -> root.get("/run").body().contains("<h2>Done</h2>"));
    assertThat(root.get("/run").body())
        .contains("backed up first: local:backup/vzdump-lxc-102", "go to guest 102’s backups");
  }

  @Test
  void whereTheBackupFailsTheRunSaysThatNothingWasDestroyed() throws Exception {
    Faults.in(site.simulation.cluster())
        .once(call -> call.path().endsWith("/vzdump"), new Fault.FailTask("disk full"));
    Visitor root = site.root();
    assertThat(root.post("/apply", root.answers()).statusCode()).isEqualTo(303);
    site.await(() -> root.get("/run").body().contains("<h2>Failed</h2>"));
    assertThat(root.get("/run").body())
        .contains("disk full", "it was not destroyed, because the required backup failed")
        .doesNotContain("it depends on");
    assertThat(site.value(102, "memory")).isEqualTo("512");
  }

  @Test
  void whatAnAssistantWantsDestroyedIsBackedUpFirstToo() throws Exception {
    String plan =
        site.plannedByAssistant(
            "{\"changes\": [{\"action\": \"remove\", \"kind\": \"guest\", \"id\": \"102\"}]}");
    Visitor root = site.root();
    String page = root.get("/plans/" + plan).body();
    assertThat(page).contains("Back up first", "To local, at most");
    String seen = page.replaceFirst("(?s).*name=\"seen\" value=\"(\\w+)\".*", "$1");
    String form = root.form("/") + "&do=approve&typed=ct102&backup=1&seen=" + seen;
    assertThat(root.post("/plans/" + plan, form).statusCode()).isEqualTo(303);
    assertThat(site.approvals()).as("approvals that other runs could use").isEmpty();
    assertThat(site.approvalsOf(plan)).isNotEmpty().allMatch(Answer::backup);
  }

  @Test
  void whoUnticksTheBackupHasNone() throws Exception {
    Visitor root = site.root();
    String form = root.answers().replaceAll("&backup-[^&]*", "");
    assertThat(root.post("/apply", form).statusCode()).isEqualTo(303);
    awaitMemory(102, "gone");
    site.await(() -> root.get("/run").body().contains("<h2>Done</h2>"));
    assertThat(root.get("/run").body()).doesNotContain("backed up first");
  }

  @Test
  void aBackupTakesTheRightToMakeOne() throws Exception {
    site.simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve").password("mara");
          cluster
              .access()
              .roles()
              .put("Remover", Set.of("VM.Audit", "VM.Allocate", "VM.PowerMgmt"));
          cluster.access().grant(new Access.Entry("/vms/102", "user", "mara@pve", "Remover", true));
        });
    Visitor mara = new Visitor(site);
    mara.login("mara@pve", "mara");
    String form = mara.answers();
    assertThat(mara.post("/apply", form).body()).contains("You may not", "VM.Backup");
    assertThat(mara.post("/apply", form.replaceAll("&backup-[^&]*", "")).statusCode())
        .isEqualTo(303);
    awaitMemory(102, "gone");
  }

  @Test
  void whatIsNotTickedIsLeftAlone() throws Exception {
    Visitor root = site.root();
    String form = root.answers().replaceAll("&type-[^&]*", "");
    assertThat(root.post("/apply", form).statusCode()).isEqualTo(303);
    awaitMemory(100, "640");
    assertThat(site.value(102, "memory")).isEqualTo("512");
    site.await(() -> root.get("/history").body().contains("ct100: memory 512 → 640 MiB"));
    assertThat(root.get("/history").body()).doesNotContain("ct102 destroyed", "not done");
  }

  @Test
  void whatCantBeUndoneTakesItsName() throws Exception {
    Visitor root = site.root();
    assertThat(root.get("/plan").body())
        .contains(
            "Type <strong>ct102</strong> to approve",
            "If you leave this empty, the guest is kept.",
            "destroyed <b>");
    String form = root.answers();
    assertThat(root.post("/apply", form.replaceAll("(&type-\\w+)=ct102", "$1=ct100")).body())
        .contains("doesn&#39;t match the name ct102. Nothing was done");
    assertThat(root.post("/apply", form.replaceAll("type-(\\w+)=ct102", "approve=$1")).body())
        .contains("doesn&#39;t match the name ct102. Nothing was done");
    assertThat(site.value(102, "memory")).isEqualTo("512");
  }

  /** From a guest's own page, too, where one thing is asked for. */
  @Test
  void neitherDoesOneButtonAloneDestroyAGuest() throws Exception {
    Visitor root = site.root();
    String plan = "/plan?do=apply&of=102";
    assertThat(root.get(plan).body()).contains("Type <strong>ct102</strong>", "Back up first");
    String form = root.answers(plan);
    assertThat(root.post("/apply", form.replaceAll("&type-[^&]*", "")).statusCode()).isEqualTo(409);
    assertThat(site.value(102, "memory")).isEqualTo("512");
    assertThat(root.post("/apply", form).statusCode()).isEqualTo(303);
    awaitMemory(102, "gone");
  }

  @Test
  void anotherPlanThanTheOneShownIsNotApplied() throws Exception {
    Visitor root = site.root();
    String form = root.answers().replaceAll("&type-[^&]*", "").replaceAll("&plan=\\w*", "&plan=01");
    HttpResponse<String> refused = root.post("/apply", form);
    assertThat(refused.body()).contains("The plan has changed since it was shown");
    assertThat(site.value(100, "memory")).isEqualTo("512");
  }

  @Test
  void otherSitesCanSendNothing() throws Exception {
    Visitor root = site.root();
    String form = root.answers();
    assertThat(root.post("/apply", form, "Origin", "https://evil.example").statusCode())
        .isEqualTo(403);
    assertThat(root.post("/apply", form, "Sec-Fetch-Site", "cross-site").statusCode())
        .isEqualTo(403);
    assertThat(root.post("/apply", form.replaceAll("&token=[^&]*", "")).statusCode())
        .isEqualTo(403);
    assertThat(site.value(100, "memory")).isEqualTo("512");
    assertThat(root.get("/").headers().firstValue("Content-Security-Policy").orElse(""))
        .contains("default-src 'none'", "frame-ancestors 'none'");
  }

  @Test
  void wordsOfGuestsNeverBecomeMarkup() throws Exception {
    site.simulation
        .cluster()
        .change(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.vmid() == 100)
                .forEach(guest -> guest.config().put("hostname", "<script>alert(1)</script>")));
    Visitor root = site.root();
    for (String path : new String[] {"/", "/guests", "/guests/100", "/plan"}) {
      assertThat(root.get(path).body()).doesNotContain("<script>alert");
    }
    assertThat(root.get("/guests?q=%22%3E%3Cscript%3Ealert(1)%3C/script%3E").body())
        .doesNotContain("<script>alert");
  }

  @Test
  void whoMayChangeOneGuestInProxmoxDoesSoHereAndLeavesTheOthers() throws Exception {
    site.declare(
        ADOPTED.formatted(100, "\"memory\": 640")
            + ",\n"
            + ADOPTED.formatted(104, "\"memory\": 640"));
    site.simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve").password("mara");
          cluster
              .access()
              .grant(new Access.Entry("/vms/100", "user", "mara@pve", "PVEVMAdmin", true));
        });
    Visitor mara = new Visitor(site);
    mara.login("mara@pve", "mara");
    assertThat(mara.get("/plan").body()).contains("ct100").doesNotContain("ct104");
    HttpResponse<String> applied = mara.post("/apply", mara.answers());
    assertThat(applied.statusCode()).as(applied.body()).isEqualTo(303);
    awaitMemory(100, "640");
    site.await(() -> mara.get("/run").body().contains("<h2>Done</h2>"));
    assertThat(site.value(104, "memory")).isEqualTo("512");
  }

  @Test
  void aPersonSeesAndDoesOnlyWhatTheyMayInProxmox() throws Exception {
    site.simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("viewer@pve").password("viewer");
          cluster
              .access()
              .grant(new Access.Entry("/vms/100", "user", "viewer@pve", "PVEAuditor", true));
        });
    Visitor viewer = new Visitor(site);
    assertThat(viewer.login("viewer@pve", "viewer").statusCode()).isEqualTo(303);
    assertThat(viewer.get("/guests").body()).contains("ct100").doesNotContain("vm101");
    assertThat(viewer.get("/guests/101").statusCode()).isEqualTo(403);
    HttpResponse<String> refused = viewer.post("/apply", viewer.answers());
    assertThat(refused.body()).contains("You may not", "VM.Config.Memory");
    assertThat(site.value(100, "memory")).isEqualTo("512");
  }

  /** Who has typed a wrong address goes on from there. */
  @Test
  void whatIsNoPageSaysSoWithAllOthersBesideIt() throws Exception {
    var answer = site.root().get("/nonsense");
    assertThat(answer.statusCode()).isEqualTo(404);
    assertThat(answer.body()).contains("There is no such page.", "href=\"/history\"");
  }
}
