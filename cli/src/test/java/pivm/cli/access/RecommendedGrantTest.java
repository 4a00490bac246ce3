package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.state.Access;
import pivm.simulator.state.User;

/**
 * The commands suggested for missing permissions work exactly as printed, and don't remove other
 * permissions.
 */
class RecommendedGrantTest {
  private static final String SECRET = "5157c0de-0000-4000-8000-000000000001";
  private static final Pattern ROLE = Pattern.compile("pveum role add (\\S+) --privs ([\\w.,]+)");
  private static final Pattern ACL =
      Pattern.compile(
          "pveum acl modify (\\S+)(?: --users (\\S+))?(?: --tokens '(\\S+)')? --roles ([\\w-]+)");

  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(6).withSpeed(100));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess as(String user, boolean separated) {
    simulation
        .cluster()
        .change(cluster -> {
          Access access = cluster.access();
          access.addUser(user).tokens().put("t", new User.Token(SECRET, separated, 0, null));
          var some = new HashSet<>(Objects.requireNonNull(access.roles().get("PVEAuditor")));
          some.add("VM.Backup");
          access.roles().put("Some", some);
          access.grant(new Access.Entry("/", "user", user, "Some", true));
          if (separated) {
            access.grant(new Access.Entry("/", "token", user + "!t", "Some", true));
          }
        });
    var environment = new HashMap<String, String>();
    environment.put("PIVM_ENDPOINT", simulation.endpoint());
    environment.put("PIVM_TOKEN", user + "!t=" + SECRET);
    environment.put("PIVM_FINGERPRINT", simulation.fingerprint());
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put("PIVM_ACTOR", "human");
    return InProcess.in(folder).with(Map.copyOf(environment));
  }

  /** Runs a suggested command in a node's shell. */
  private void type(String message) {
    simulation
        .cluster()
        .change(cluster -> {
          Matcher role = ROLE.matcher(message);
          while (role.find()) {
            Set<String> privileges = new HashSet<>(List.of(role.group(2).split(",")));
            cluster.access().roles().putIfAbsent(role.group(1), privileges);
          }
          Matcher acl = ACL.matcher(message);
          while (acl.find()) {
            assertThat(cluster.access().roles()).containsKey(acl.group(4));
            grant(cluster.access(), acl, "user", acl.group(2));
            grant(cluster.access(), acl, "token", acl.group(3));
          }
        });
  }

  private static void grant(Access access, Matcher acl, String type, @Nullable String who) {
    if (who != null) {
      access.grant(new Access.Entry(acl.group(1), type, who, acl.group(4), true));
    }
  }

  private static List<String> blocked(String out) {
    var messages = new ArrayList<String>();
    Json.Obj plan = JsonText.read(out.lines().findFirst().orElseThrow()).asObject();
    for (Json.Obj verdict : plan.get("verdicts").objects()) {
      if (verdict.text("result", "").equals("blocked")) {
        messages.add(verdict.text("message", ""));
      }
    }
    return messages;
  }

  private void grantedAsSaidItWorks(InProcess pivm) {
    InProcess.Result refused = pivm.run("guest", "start", "102", "--yes", "--json");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(ExitCode.NOT_PERMITTED);
    blocked(refused.out()).forEach(this::type);

    InProcess.Result started = pivm.run("guest", "start", "102", "--yes");
    assertThat(started.exit()).as(started.toString()).isEqualTo(ExitCode.DONE);
    assertThat(pivm.run("guest", "list").out()).contains("100", "101", "102", "103", "104", "105");
  }

  @Test
  void allThatIsMissingIsGrantedByOneCommandWithOneRole() {
    InProcess pivm = as("mara@pve", true);
    assertThat(pivm.run("import").exit()).isEqualTo(ExitCode.DONE);
    pivm.run("guest", "set", "100", "memory=300");
    pivm.run("guest", "set", "102", "options.tags=web");
    pivm.run("guest", "set", "104", "memory=300");
    String planned = pivm.run("plan").out();
    assertThat(planned)
        .contains("Missing VM.Config.Memory on /vms/100 to set memory.", "/vms/102", "/vms/104")
        .containsOnlyOnce("pveum role add");
    type(planned);
    InProcess.Result applied = pivm.run("apply", "--yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aTokenWithTheRightsOfItsUserIsGivenWhatIsMissing() {
    grantedAsSaidItWorks(as("mara@pve", false));
  }

  @Test
  void aTokenWithRightsOfItsOwnIsGivenWhatIsMissingAndSoIsItsUser() {
    grantedAsSaidItWorks(as("jonas@pve", true));
  }
}
