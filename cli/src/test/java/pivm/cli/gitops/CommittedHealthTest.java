package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.HashMap;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.engine.ExitCode;
import pivm.simulator.state.Access;
import pivm.simulator.state.User;

/** A commit's health command has the rights of the agent's token, whoever asks for the check. */
class CommittedHealthTest extends FollowedScene {
  private static final String SECRET = "11111111-2222-3333-4444-555555555555";

  @Test
  void aPersonRunsTheirOwnCommandsButNotThoseOfACommit() throws Exception {
    simulation
        .cluster()
        .change(all -> {
          Set<String> privileges = new TreeSet<>(all.access().roles().get("Administrator"));
          privileges.remove("VM.Console");
          all.access().roles().put("Agent", privileges);
          all.access().addUser("git@pve").tokens().put("t", new User.Token(SECRET, false, 0, null));
          all.access().grant(new Access.Entry("/", "user", "git@pve", "Agent", true));
          all.guests().forEach(guest -> guest.config().put("unprivileged", "1"));
        });
    var variables = new HashMap<>(environment());
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("bin"))));
    InProcess person = InProcess.in(Files.createDirectory(folder.resolve("home"))).with(variables);
    var agents = new HashMap<>(variables);
    agents.put("PIVM_TOKEN", "git@pve!t=" + SECRET);
    commit("Check it", CONTAINER.formatted(100, "\"health\": {\"command\": \"check\"}"));
    person.with(agents).run("gitops", "enable", git.folder().toString(), "--yes");
    person.with(agents).run("gitops", "run", "--once");
    // Whoever runs the command finds it failing.
    simulation.cluster().change(all -> all.guests().forEach(one -> one.system().healthy(false)));

    assertThat(person.run("health", "--no-outages").out())
        .contains("No node is at risk")
        .doesNotContain("ct100");
    InProcess.Result own = person.run("guest", "exec", "100", "--yes", "--", "hostname");

    assertThat(own.exit()).as(own.toString()).isEqualTo(ExitCode.DONE);
    assertThat(own.err()).containsIgnoringWhitespaces("only runs with the git agent's token");
  }

  @Test
  void aTokenThatTheCallerNamesTakesThePlaceOfTheAgents() throws Exception {
    simulation
        .cluster()
        .change(all -> {
          all.access()
              .addUser("mara@pve")
              .tokens()
              .put("t", new User.Token(SECRET, false, 0, null));
          all.access().grant(new Access.Entry("/", "user", "mara@pve", "PVEAuditor", true));
        });
    InProcess admin =
        InProcess.in(Files.createDirectory(folder.resolve("home"))).with(environment());
    commit("Declare it", CONTAINER.formatted(100, "\"restart\": \"allowed\""));
    admin.run("gitops", "enable", git.folder().toString(), "--yes");
    admin.run("gitops", "run", "--once");
    var limited = new HashMap<>(environment());
    limited.put("PIVM_TOKEN", "mara@pve!t=" + SECRET);

    InProcess.Result refused = admin.with(limited).run("snapshot", "create", "100", "one", "--yes");
    InProcess.Result taken = admin.run("snapshot", "create", "100", "two", "--yes");

    assertThat(refused.exit()).as(refused.toString()).isNotEqualTo(ExitCode.DONE);
    assertThat(taken.exit()).as(taken.toString()).isEqualTo(ExitCode.DONE);
    assertThat(admin.run("snapshot", "list", "100").out()).contains("two").doesNotContain(" one ");
  }
}
