package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.manifests.LoginFiles;
import pivm.engine.manifests.LoginTrust;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.model.settings.SettingKeys;

class ServicesLoginTest {
  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "apply, personal-token",
    "serve, token",
    "mcp, token",
    "gitops run, token",
    "assistant run-scheduled, token"
  })
  void aServiceThatAPersonStartsGetsTheLimitedToken(String command, String file)
      throws IOException {
    assertThat(tokenFile(command, Map.of())).isEqualTo(file);
  }

  @ParameterizedTest
  @CsvSource({
    "TRIGGER_UNIT, nightly.timer, '', token",
    "PIVM_UNDER_CRON, 1, '', token",
    "TRIGGER_UNIT, nightly.timer, human, personal-token",
    "TRIGGER_UNIT, watch.path, '', personal-token"
  })
  void aScheduledScriptGetsTheLimitedToken(String variable, String value, String actor, String file)
      throws IOException {
    assertThat(
            tokenFile(
                "apply",
                actor.isEmpty()
                    ? Map.of(variable, value)
                    : Map.of(variable, value, "PIVM_ACTOR", actor)))
        .isEqualTo(file);
  }

  private String tokenFile(String command, Map<String, String> variables) throws IOException {
    var environment = new HashMap<>(variables);
    environment.put("HOME", home.toString());
    var files = new LoginFiles(home.resolve(".config/pivm"));
    files.write(
        new SavedLogin(
            "https://pve.invalid:8006",
            new LoginTrust(null, null, List.of(), false),
            "pivm@pve!login-a-123456",
            "root@pam!pivm-login-a-123456",
            null,
            null,
            List.of()));
    var nowhere = CommandEnvironment.stream(OutputStream.nullOutputStream());
    var shell =
        new CommandEnvironment(
            home,
            home,
            home,
            environment,
            InputStream.nullInputStream(),
            nowhere,
            nowhere,
            Terminal.none());

    var call =
        new CommandCall(
            shell, new CommandParser(new CommandCatalogue().entry(command)).parse(List.of()));

    return String.valueOf(call.settings().text(SettingKeys.TOKEN))
        .replace("file:" + files.folder() + "/", "");
  }
}
