package pivm.cli.install;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.json.Json;

class LoginRightsTest extends LoginFixture {
  @Test
  void aPersonDoesTheChoresWithoutAnotherPassword() {
    logIn();
    for (String chore :
        List.of(
            "backup-job set nightly comment=all",
            "storage add spare type=dir path=/srv/spare content=iso",
            "pool add lab",
            "user add eva@pve",
            "token add eva@pve!ci")) {
      assertThat(done(chore + " --apply", "yes\nyes\n"))
          .contains("Verified")
          .doesNotContain("Password of", "pveum");
    }
    assertThat(done("token issue eva@pve!ci", "yes\n")).doesNotContain("Password of");
    assertThat(run("preflight docker", "").toString())
        .contains("cron, dbus, ssh")
        .doesNotContain("Permission check");
    assertThat(run("doctor", "").out()).doesNotContain("--also", "is an administrator");
    done(script("backup-job set nightly comment=most --apply --yes"));
    assertThat(done("import tokens --dry-run", "")).doesNotContain("login-");
  }

  @Test
  void nobodyElseInTheSameFolderGetsThePersonsPrivileges() {
    logIn();
    done(script("backup-job set nightly comment=all"));

    String personal = "PIVM_TOKEN=file:" + home.resolve(".config/pivm/personal-token");
    for (String other :
        List.of("PIVM_ACTOR=timer", "PIVM_ACTOR=assistant", "CLAUDECODE=1", "PIVM_ACTOR=cron")) {
      assertThat(script(other.endsWith("timer") ? "nodes" : "plan", other).toString())
          .as(other)
          .contains(other.endsWith("timer") ? "need their own token" : "Sys.Modify");
      assertThat(script("apply --yes", other).exit()).isNotEqualTo(ExitCode.DONE);
      assertThat(script("logout", other).err()).contains("only a person");
      assertThat(script("nodes", other, personal, "PIVM_ENDPOINT=" + simulation.endpoint()).err())
          .contains("a person's login");
    }
    assertThat(script("node reboot pve-1 --yes --at 03:00").toString()).contains("pivm@pve");
    assertThat(done(script("apply --yes"))).contains("Verified");
  }

  @Test
  void whatAPersonsCommandDoesForOthersHasTheLimitedToken() {
    done(script(login()));
    var plain = new Workspace(home, home, home, environment(), Map.of(), _ -> {});
    var person = new Actor.Human("anna");
    assertThat(user(plain.personalIf(() -> true).at(home, Map.of()), person))
        .startsWith("root@pam!");
    assertThat(user(plain, person)).startsWith("pivm@pve!");
    for (Actor other :
        List.of(new Actor.Timer("page"), new Actor.Commit("9c41e7a"), new Actor.Assistant("any"))) {
      try (ClusterManager manager = open(plain.personalIf(() -> true), other)) {
        assertThat(manager.connection().user()).startsWith("pivm@pve!");
        assertThat(user(manager.workspace(), person)).startsWith("pivm@pve!");
      }
    }
  }

  private static ClusterManager open(Workspace workspace, Actor actor) {
    return ClusterManager.open(
        workspace, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY));
  }

  private static String user(Workspace workspace, Actor actor) {
    try (ClusterManager manager = open(workspace, actor)) {
      return requireNonNull(manager.connection().user());
    }
  }

  @Test
  void oneLoginUpgradesThatOfAnEarlierRelease() throws IOException {
    List<Json> before = access();
    logInAsReleased();
    String secret = Files.readString(home.resolve(".config/pivm/token"));
    done(script("backup-job set nightly comment=all"));
    assertThat(script("apply --yes").err()).contains("pivm login");

    done("login", "simulated\n");

    done(script("apply --yes"));
    assertThat(home.resolve(".config/pivm/token")).hasContent(secret);
    done(script("logout"));
    assertThat(access()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({
    "Administrator, 2, DONE",
    "PVEAdmin, 1, NOT_PERMITTED",
    "'PVEVMAdmin,PVEAuditor', 1, NOT_PERMITTED"
  })
  void anotherUserGetsTheirOwnPrivileges(String roles, int tokens, ExitCode job) {
    addAnna(roles);
    List<Json> before = access();
    done(script(login() + " --login anna@pve --folder proxmox"));

    assertThat(tokens()).hasSize(tokens);
    done(script("guest set wiki cores=3 --apply --yes"));
    assertThat(script("backup-job set nightly comment=all --apply --yes").exit()).isEqualTo(job);
    assertThat(script("nodes", "PIVM_ACTOR=assistant").toString())
        .contains(tokens == 2 ? "pve-1" : "no token for assistants");
    assertThat(done("logout", "simulated\n")).doesNotContain("root@pam");
    assertThat(access()).isEqualTo(before);
  }
}
