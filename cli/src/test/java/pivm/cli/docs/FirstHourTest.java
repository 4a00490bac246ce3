package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.CommandLineInterface;
import pivm.cli.InProcess;
import pivm.cli.fixture.ConsolePage;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.simulator.Simulation;

/**
 * Verifies the commands and output of the tutorial and of the everyday examples; {@code
 * -Dpivm.docs.write=true} updates the pages.
 */
@Tag("user")
class FirstHourTest {

  private static final String KEY =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGwzZFcE3vIT2ZVEXHWiHF1ZqxSGWpTV5uBx0rd2Kg0j me";

  /** What the tutorial tells the reader to type. No other command may ask anything. */
  private static final Map<String, String> ANSWERS =
      Map.of("pivm init infra", "", "pivm apply", "y", "pivm guest remove 103", "vm103");

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private Simulation simulation;
  private Proxmox colleague;
  private Path directory;

  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(Simulation.Options.standard().withGuests(6).withSpeed(4).withSeed(7));
    colleague =
        new HttpsProxmox(
            HttpsSettings.of(
                URI.create(simulation.endpoint()),
                Credentials.ApiToken.parse(simulation.token()),
                CertificateFingerprint.parse(simulation.fingerprint())));
    environment.putAll(InProcess.over(simulation));
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put(
        "PIVM_SIMULATOR",
        Objects.requireNonNull(simulation.offerRoot(folder.resolve("sim"))).toString());
    environment.put("PIVM_ACTOR", "human");
    environment.put("USER", "root");
    directory = folder.resolve("home");
    environment.put("HOME", directory.toString());
    SafeFile.write(
        folder.resolve("home/.gitconfig"), "[user]\nname = Anna\nemail = anna@example.org\n");
    SafeFile.write(folder.resolve("home/.ssh/id_ed25519.pub"), KEY + "\n");
  }

  @AfterEach
  void end() {
    colleague.close();
    simulation.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "getting-started/first-hour.md",
        "guides/guests.md guides/daily.md guides/beside-proxmox.md#drift"
      })
  void thePageShowsWhatItsCommandsPrint(String pages) throws IOException {
    // Each page continues with the cluster that the previous one leaves.
    for (String page : pages.split(" ", -1)) {
      var console = ConsolePage.of(page);
      (page.equals("getting-started/first-hour.md")
              ? console.savingManifestsIn(() -> directory)
              : console)
          .check(this::run, FirstHourTest::words);
    }
  }

  /** Ignores line breaks, which depend on the lengths of dates, names and folders. */
  private static List<String> words(List<String> page) {
    String text = String.join(" ", ConsolePage.withoutChance(page));
    return List.of(ConsolePage.withoutChance(List.of(text)).getFirst().split("\\$ ", -1));
  }

  private String run(String command) {
    List<String> words = Arrays.asList(command.split(" "));
    return switch (words.getFirst()) {
      case "cd" -> {
        directory =
            words.get(1).equals("~") ? folder.resolve("home") : directory.resolve(words.get(1));
        yield "";
      }
      case "pvesh" -> pvesh(words);
      case "git" -> git(command);
      case "pivm" -> pivm(words.subList(1, words.size()), ANSWERS.get(command));
      default -> throw new AssertionError("the page runs " + command);
    };
  }

  private String git(String command) {
    var shell = new ProcessBuilder("sh", "-c", command).directory(directory.toFile());
    shell.environment().put("HOME", folder.resolve("home").toString());
    try {

      Process git = shell.redirectErrorStream(true).start();
      String printed = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(git.waitFor()).as("%s", printed).isZero();
      return printed;
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(failed);
    }
  }

  private String pvesh(List<String> words) {
    ApiCall call = ApiCall.put(words.get(2));
    for (int i = 3; i + 1 < words.size(); i += 2) {
      call = call.with(words.get(i).substring(2), words.get(i + 1));
    }
    colleague.call(call);
    return "";
  }

  /** Runs a command in an interactive terminal of 80 columns, which echoes the answer. */
  private String pivm(List<String> words, @Nullable String answer) {
    var screen = new ByteArrayOutputStream();
    var shown = new PrintStream(screen, true, StandardCharsets.UTF_8);
    var asked = new AtomicInteger();
    Supplier<String> typed =
        () -> {
          shown.println(asked.incrementAndGet() == 1 ? answer : "");
          return Objects.requireNonNullElse(answer, "");
        };
    var reader = new Typist(new Typist.Line("", typed), new Typist.Line("", typed));
    var terminal = new Terminal(true, true, true, 80, false, true, true);
    var shell =
        new CommandEnvironment(
            directory, directory, directory, environment, reader, shown, shown, terminal);
    ExitCode exit = new CommandLineInterface(shell).run(words.toArray(String[]::new));
    String text = new InProcess.Result(exit, "", screen.toString(StandardCharsets.UTF_8)).screen();
    assertThat(asked).as("questions in:%n%s", text).hasValue(answer == null ? 0 : 1);
    assertThat(exit).as("%s", text).isIn(ExitCode.DONE, ExitCode.DIFFERENCES);
    return text.replace(simulation.endpoint(), "https://pve-1:8006")
        .replace(folder.resolve("home").toString(), "~")
        // The pages show the user root. The columns' width is the same for other names with four
        // letters.
        .replaceAll("\\b" + Pattern.quote(System.getProperty("user.name")) + "\\b", "root");
  }
}
