package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.rails.Actor;
import pivm.server.service.PageRequest;
import pivm.simulator.state.Access;
import pivm.simulator.state.Pool;

/** An undo on the page takes the right to change every guest whose entry it edits. */
class UndoRightsTest {
  private static final String ENTRY =
      "{\"type\": \"lxc\", \"vmid\": %s, \"template\": \"EXISTING\", \"memory\": %d}";

  @TempDir Path folder;

  @Test
  void alsoOneThatTheRunNeverGotTo() throws Exception {
    try (var site = new Site(folder, ENTRY.formatted(100, 640) + "," + ENTRY.formatted(102, 640))) {
      site.simulation
          .cluster()
          .change(all -> Objects.requireNonNull(all.findGuest(102)).config().put("lock", "backup"));
      site.applyUnattended(new Actor.Human("root"));
      isOnlyUndoneWithRightsOnBoth(site);
    }
  }

  @Test
  void alsoOneThatOnlySharesTheEdit() throws Exception {
    String manifest =
        "{'defaults': {'type': 'lxc', 'template': 'EXISTING', 'memory': 512}, 'guests': [{'vmid': 100}, {'vmid': 102}]}"
            .replace('\'', '"');
    try (var site = new Site(folder, ENTRY.formatted(100, 512))) {
      site.write(ResourceKinds.GUESTS.path(), manifest);
      site.applyUnattended(new Actor.Human("root"));
      site.write(ResourceKinds.GUESTS.path(), manifest.replace("512", "640"));
      site.applyUnattended(new Actor.Human("root"), 100);
      isOnlyUndoneWithRightsOnBoth(site);
    }
  }

  @Test
  void aChangeInProxmoxIsUndoneWithTheUsersOwnRights() throws Exception {
    try (var site = new Site(folder, ENTRY.formatted(100, 512))) {
      Visitor admin = site.user("jonas", "/vms/102", "PVEVMAdmin");
      Visitor auditor = site.user("mara", "/", "PVEAuditor");
      Visitor cdOnly = site.user("ida", "/vms/102", "PVEVMUser");
      site.readChanges();
      site.simulation
          .cluster()
          .change(all -> Objects.requireNonNull(all.findGuest(102)).config().put("memory", "640"));
      site.readChanges();
      site.await(() -> admin.get("/history").body().contains(">Revert</a>"));
      String undo =
          admin
              .get("/history")
              .body()
              .replaceFirst("(?s).*\"(/plan\\?do=undo[^\"]+).*", "$1")
              .replace("&amp;", "&");
      assertThat(admin.get(undo).body()).contains("Revert the change of", "memory 640 → 512 MiB");
      String form = admin.answers(undo);

      assertThat(auditor.get("/history").body()).contains("640").doesNotContain(">Revert</a>");
      assertThat(auditor.get(undo).statusCode()).isEqualTo(403);
      for (Visitor other : List.of(auditor, cdOnly)) {
        other.post("/apply", form.replaceFirst("token=[^&]*", other.form("/")));
        site.awaitIdle();
        assertThat(site.value(102, "memory")).isEqualTo("640");
      }

      assertThat(admin.post("/apply", form).statusCode()).isEqualTo(303);
      site.await(() -> admin.get("/history").body().contains("Reverted by run"));
      assertThat(site.value(102, "memory")).isEqualTo("512");
    }
  }

  /** Each role is offered a revert exactly if its plan can be applied. */
  @ParameterizedTest
  @CsvSource({
    "run, \"memory\": 640",
    "run, \"firewall\": [\"IN ACCEPT -p tcp -dport 80\"]",
    "run, \"state\": \"stopped\"",
    "run, \"cores\": 3",
    "run, \"pool\": \"web\"",
    "manual, memory=640",
    "manual, tags=web",
    "manual, onboot=0"
  })
  void aRevertIsOnlyOfferedToThoseWhoCanApplyIt(String how, String change) throws Exception {
    String entry = "{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\"%s}";
    try (var site = new Site(folder, entry.formatted(""))) {
      site.simulation.cluster().change(all -> all.pools().put("web", new Pool()));
      Visitor root = site.root();
      site.readChanges();
      if (how.equals("run")) {
        site.declare(entry.formatted(", " + change));
        site.lookAnew();
        site.run(root, "/plan");
      } else {
        String[] field = change.split("=");
        site.simulation
            .cluster()
            .change(
                all -> Objects.requireNonNull(all.findGuest(100)).config().put(field[0], field[1]));
        site.readChanges();
      }
      site.lookAnew();
      site.await(() -> root.get("/history").body().contains(">Revert</a>"));
      String link =
          root.get("/history").body().replaceFirst("(?s).*\"(/plan\\?do=undo[^\"]+).*", "$1");
      String undo = link.replace("&amp;", "&");

      var softly = new SoftAssertions();
      Map<String, Set<String>> own =
          Map.of(
              "Sizer", Set.of("VM.Audit", "VM.Config.Memory", "VM.Config.Options"),
              "Keeper", Set.of("VM.Audit", "VM.Config.Memory", "VM.Snapshot"));
      site.simulation.cluster().change(all -> all.access().roles().putAll(own));
      for (String role : List.of("PVEAuditor", "PVEVMUser", "PVEVMAdmin", "Sizer", "Keeper")) {
        var onPool =
            new Access.Entry("/pool/web", "user", "u" + role + "@pve", "PVEPoolAdmin", true);
        site.simulation.cluster().change(all -> all.access().grant(onPool));
        Visitor user = site.user("u" + role, "/vms/100", role);
        String plan = user.get(undo).body();
        boolean works = plan.contains("action=\"/apply\"") && !plan.contains("may not do this");
        List<String> pages = new ArrayList<>(List.of("/history", "/guests/100"));
        if (how.equals("run")) {
          pages.add("/run/" + undo.replaceFirst(".*of=([^&]*).*", "$1"));
        }
        for (String page : pages) {
          softly
              .assertThat(user.get(page).body().contains(link))
              .as("%s on %s", role, page)
              .isEqualTo(works);
        }
      }
      softly.assertAll();
    }
  }

  @ParameterizedTest
  @CsvSource({"memory, 512, 640", "cores, 1, 3"})
  void aDifferenceOnlyHasARevertButtonForThoseWhoCanApplyIt(String field, int declared, int actual)
      throws Exception {
    String entry =
        "{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"%s\": %d}"
            .formatted(field, declared);
    try (var site = new Site(folder, entry)) {
      site.applyUnattended(new Actor.Human("root"));
      site.simulation
          .cluster()
          .change(
              all -> Objects.requireNonNull(all.findGuest(100)).config().put(field, "" + actual));
      site.lookAnew();

      for (String role : List.of("PVEVMUser", "PVEVMAdmin")) {
        Visitor user = site.user("u" + role, "/vms/100", role);
        String plan = user.get(PageRequest.reverting(100).address()).body();
        boolean works = plan.contains("action=\"/apply\"") && !plan.contains("may not do this");
        assertThat(works).as(role).isEqualTo(role.equals("PVEVMAdmin"));
        for (String page : List.of("/", "/guests/100")) {
          String body = user.get(page).body();
          assertThat(body.matches("(?s).*>(Revert|Revert now|Reset)</.*"))
              .as("%s on %s", role, page)
              .isEqualTo(works);
          assertThat(body.contains("To apply what is declared, you need VM.Config."))
              .as("%s on %s", role, page)
              .isEqualTo(!works);
        }
      }
    }
  }

  private static void isOnlyUndoneWithRightsOnBoth(Site site) throws Exception {
    assertThat(site.value(100, "memory")).isEqualTo("640");
    assertThat(site.value(102, "memory")).isEqualTo("512");
    site.lookAnew();
    Visitor both = site.user("jonas", "/", "PVEAdmin");
    String undo =
        "/plan?do=undo&of="
            + both.get("/history").body().replaceFirst("(?s).*?/run/([\\w-]+).*", "$1");
    assertThat(both.get(undo).body()).contains("memory 640 → 512 MiB");

    site.simulation
        .cluster()
        .change(all ->
            all.access()
                .grant(new Access.Entry("/vms/102", "user", "mara@pve", "PVEAuditor", true)));
    Visitor one = site.user("mara", "/", "PVEAdmin");
    assertThat(one.get(undo).statusCode()).isEqualTo(403);
    String form = both.answers(undo).replaceFirst("token=[^&]*", one.form("/"));
    assertThat(one.post("/apply", form).statusCode()).isEqualTo(403);
    assertThat(site.value(100, "memory")).isEqualTo("640");
  }
}
