package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** {@code pivm setup --token-only} and the permissions of its tokens. */
class TokenSetupTest {
  private static final Terminal PERSON = new Terminal(true, true, true, 120, false);

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(2).withSpeed(20));
    environment.put("PIVM_ENDPOINT", simulation.endpoint());
    environment.put("PIVM_FINGERPRINT", simulation.fingerprint());
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put("PIVM_ACTOR", "human");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result run(String... words) {
    return InProcess.in(folder).with(environment).run(words);
  }

  private static String token(InProcess.Result made, String name) {
    Matcher token = Pattern.compile("PIVM_TOKEN='(pivm@pve!" + name + "=.+)'").matcher(made.out());
    assertThat(token.find()).as(made.toString()).isTrue();
    return token.group(1);
  }

  @Test
  void oneTokenLooksAndTheOtherChanges() {
    InProcess.Result made =
        new InProcess(folder, environment, PERSON, "simulated\nyes\n").run("setup", "--token-only");
    assertThat(made.exit()).as(made.toString()).isEqualTo(ExitCode.DONE);
    assertThat(made.out() + made.err()).doesNotContain("simulated\n");

    environment.put("PIVM_TOKEN", token(made, "look"));
    assertThat(run("import").exit()).isEqualTo(ExitCode.DONE);
    assertThat(run("guest", "set", "100", "memory=300").exit()).isEqualTo(ExitCode.DONE);
    InProcess.Result planned = run("plan");
    assertThat(planned.out() + planned.err())
        .contains("live", "memory 512 → 300 MiB", "1 guest gets a snapshot first")
        .containsOnlyOnce("is read-only")
        .contains("PIVM_TOKEN set to the read-write token")
        .doesNotContain("no right", "issing", "pveum", "blocked");
    assertThat(run("plan", "--markdown").out()).doesNotContain("blocked");
    assertThat(run("status").out())
        .containsPattern("backups can't be checked: .*(VM.Backup|Datastore)");
    assertThat(run("doctor").out())
        .containsOnlyOnce("this token is read-only")
        .doesNotContain("pveum", "issing");
    assertThat(run("changes").err()).contains("the cluster log").doesNotContain("Syslog");
    assertThat(run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DIFFERENCES);
    assertThat(JsonText.read(run("plan", "--json").out()).asObject().get("verdicts").objects())
        .filteredOn(verdict -> verdict.text("rail", "").equals("rights"))
        .singleElement()
        .satisfies(verdict ->
            assertThat(verdict.text("message", "")).contains("pivm@pve!look is read-only"));

    InProcess.Result refused = run("apply", "--yes");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(refused.out() + refused.err())
        .contains("Nothing was changed: this token is read-only", "PIVM_TOKEN")
        .doesNotContain("pveum");

    environment.put("PIVM_TOKEN", token(made, "change"));
    InProcess.Result applied = run("apply", "--yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aSecretIsShownOnceAndReplacedOnlyWhenAskedFor() throws IOException {
    Files.writeString(folder.resolve("password"), "simulated\n");
    String[] again = {"setup", "--token-only", "--yes", "--password", "file:password"};
    String first = token(run(again), "look");

    InProcess.Result second = run(again);
    assertThat(second.exit()).isEqualTo(ExitCode.DONE);
    assertThat(second.out().replaceAll("\\s+", " "))
        .contains("use --new-token to replace the token")
        .doesNotContain("PIVM_TOKEN");

    InProcess.Result replaced =
        run("setup", "--token-only", "--yes", "--password", "file:password", "--new-token");
    environment.put("PIVM_TOKEN", first);
    assertThat(run("guest", "list").exit()).isEqualTo(ExitCode.NOT_PERMITTED);
    environment.put("PIVM_TOKEN", token(replaced, "look"));
    assertThat(run("guest", "list").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aProgramGetsTheTokensAsOneValue() {
    environment.put("PASSWORD", "simulated");
    InProcess.Result made =
        run("setup", "--token-only", "--yes", "--json", "--password", "env:PASSWORD");
    assertThat(JsonText.read(made.out()).asObject().list("tokens")).hasSize(2);
  }

  @Test
  void aWrongPasswordAndOneOnTheCommandLineAreRefusedWithoutShowingThem() {
    environment.put("WRONG", "hunter2");
    InProcess.Result wrong = run("setup", "--token-only", "--yes", "--password", "env:WRONG");
    assertThat(wrong.exit()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(wrong.err()).contains("rejected the login of root@pam").doesNotContain("hunter2");

    InProcess.Result open = run("setup", "--token-only", "--yes", "--password", "hunter2");
    assertThat(open.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(open.err()).contains("env:NAME or file:PATH").doesNotContain("hunter2");
  }

  @Test
  void anAssistantMakesNoTokens() {
    environment.put("PIVM_ACTOR", "assistant:someone");
    assertThat(run("setup", "--token-only", "--yes", "--password", "env:ANY").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
  }
}
