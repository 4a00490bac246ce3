package pivm.cli;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.report.WrappedText;
import pivm.engine.workspace.SafeFile;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.ExtraLoad;

/**
 * Verifies the commands and output in {@code docs/first-hour.md}, {@code docs/daily.md}, {@code
 * docs/drift.md} and {@code docs/recovery.md}; {@code -Dpivm.docs.write=true} updates the pages.
 */
@Tag("user")
class FirstHourTest {
  private static final Path DOCS = Path.of("..", "docs");

  private static final String KEY =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGwzZFcE3vIT2ZVEXHWiHF1ZqxSGWpTV5uBx0rd2Kg0j me";

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private final Map<String, String> tokens = new HashMap<>();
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
    user("reader@pve", "PVEAuditor");
    user("operator@pve", "PVEAdmin");
    environment.put("PIVM_ENDPOINT", simulation.endpoint());
    environment.put("PIVM_FINGERPRINT", simulation.fingerprint());
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put("PIVM_ACTOR", "human");
    environment.put("USER", "root");
    directory = folder.resolve("home");
    environment.put("HOME", directory.toString());
    SafeFile.write(folder.resolve("home/.ssh/id_ed25519.pub"), KEY + "\n");
  }

  private void user(String user, String role) {
    colleague.call(ApiCall.post("/access/users").with("userid", user));
    String secret =
        colleague
            .call(ApiCall.post("/access/users/" + user + "/token/pivm").with("privsep", false))
            .asObject()
            .text("value", "");
    colleague.call(
        ApiCall.put("/access/acl").with("path", "/").with("users", user).with("roles", role));
    tokens.put(user, user + "!pivm=" + secret);
  }

  @AfterEach
  void end() {
    colleague.close();
    simulation.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"first-hour.md", "daily.md drift.md recovery.md"})
  void thePageShowsWhatItsCommandsPrint(String pages) throws IOException {
    // Each page continues with the cluster that the previous one leaves.
    for (String page : pages.split(" ", -1)) {
      new ConsolePage(DOCS.resolve(page)).check(this::run);
    }
  }

  private String run(String command) {
    List<String> words = Arrays.asList(command.split(" "));
    if (command.equals("pivm guest show ct100")) {
      simulation.cluster().change(FirstHourTest::strain);
    }
    return switch (words.getFirst()) {
      case "export" -> export(command);
      case "cd" -> {
        directory = directory.resolve(words.get(1));
        yield "";
      }
      case "pvesh" -> pvesh(words);
      case "pivm" -> pivm(words.subList(1, words.size()));
      default -> throw new AssertionError("the page runs " + command);
    };
  }

  /** Lets a guest wait for its disk, for 40 minutes already. */
  private static void strain(Cluster cluster) {
    long since = cluster.time().millis() - Duration.ofMinutes(40).toMillis();
    cluster.guest(Kind.LXC, "pve-1", 100).extraLoad(new ExtraLoad(ExtraLoad.Resource.DISK, since));
  }

  private String export(String command) {
    tokens.forEach((user, token) -> {
      if (command.contains("PIVM_TOKEN='" + user)) {
        environment.put("PIVM_TOKEN", token);
      }
    });
    return "";
  }

  private String pvesh(List<String> words) {
    ApiCall call = ApiCall.put(words.get(2));
    for (int i = 3; i + 1 < words.size(); i += 2) {
      call = call.with(words.get(i).substring(2), words.get(i + 1));
    }
    colleague.call(call);
    return "";
  }

  private String pivm(List<String> words) {
    InProcess pivm = InProcess.in(directory).with(environment);
    String home = folder.resolve("home").toString();
    String[] line = words.toArray(String[]::new);
    if (words.contains("init")) {
      // Replaces the folder's name, whose length would affect line breaks.
      return pivm.run(line)
          .out()
          .replace(home, "~")
          .lines()
          .map(said -> WrappedText.fit(said, 120))
          .collect(Collectors.joining("\n"));
    }
    return pivm.onScreen()
        .run(line)
        .screen()
        .replace(simulation.endpoint(), "https://pve-1:8006")
        .replace(home, "~")
        // The pages show the user root. The columns' width is the same for other names with four
        // letters.
        .replaceAll("\\b" + Pattern.quote(System.getProperty("user.name")) + "\\b", "root");
  }
}
