package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.CommandLineInterface;
import pivm.cli.fixture.ConsolePage;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/**
 * Verifies {@code docs/getting-started/login.md}; {@code -Dpivm.docs.write=true} updates the page.
 */
class TokensPageTest {
  private static final Path PAGE = Path.of("..", "docs", "getting-started/login.md");
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
  private static final Pattern SECRET =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private Simulation simulation = cluster();
  private boolean byHand;

  private static Simulation cluster() {
    try {
      return Simulation.start(Simulation.Options.standard().withGuests(2).withSeed(7));
    } catch (IOException broken) {
      throw new java.io.UncheckedIOException(broken);
    }
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  @Test
  void thePageShowsWhatItsCommandsPrintAndBothWaysMakeTheSame() throws IOException {
    new ConsolePage(PAGE).check(this::run);
    assertThat(pivm(List.of("setup", "--token-only"))).contains("Nothing to do");
  }

  private String run(String command) {
    List<String> words = new ArrayList<>();
    Matcher word = WORD.matcher(command);
    while (word.find()) {
      words.add(word.group(1) == null ? word.group(2) : word.group(1));
    }
    String printed =
        switch (words.getFirst()) {
          case "pveum" -> pveum(words.subList(1, words.size()));
          case "pivm" -> pivm(words.subList(1, words.size()));
          default -> throw new AssertionError("the page runs " + command);
        };
    return SECRET.matcher(printed).replaceAll("…");
  }

  /** Maps the arguments to the API like src/PVE/CLI/pveum.pm in pve-access-control. */
  private String pveum(List<String> words) {
    if (!byHand) {
      simulation.close();
      simulation = cluster();
      byHand = true;
    }
    int options = 0;
    while (options < words.size() && !words.get(options).startsWith("--")) {
      options++;
    }
    List<String> given = words.subList(0, options);
    ApiCall call =
        switch (String.join(" ", given.subList(0, given.get(1).equals("token") ? 3 : 2))) {
          case "role add" -> ApiCall.post("/access/roles").with("roleid", given.get(2));
          case "user add" -> ApiCall.post("/access/users").with("userid", given.get(2));
          case "acl modify" -> ApiCall.put("/access/acl").with("path", given.get(2));
          case "user token add" -> ApiCall.post(token(given));
          default -> throw new AssertionError("the page runs pveum " + words);
        };
    for (int i = options; i + 1 < words.size(); i += 2) {
      if (!words.get(i).equals("--output-format")) {
        call = call.with(words.get(i).substring(2), words.get(i + 1));
      }
    }
    try (Proxmox root = root()) {
      var answer = root.call(call);
      if (!given.get(1).equals("token")) {
        return "";
      }
      return JsonText.write(answer);
    }
  }

  private static String token(List<String> given) {
    return "/access/users/" + given.get(3) + "/token/" + given.get(4);
  }

  private Proxmox root() {
    return new HttpsProxmox(
        HttpsSettings.of(
            URI.create(simulation.endpoint()),
            Credentials.ApiToken.parse(simulation.token()),
            CertificateFingerprint.parse(simulation.fingerprint())));
  }

  /** Combines standard output and standard error, like a terminal. */
  private String pivm(List<String> words) {
    environment.put("PIVM_ENDPOINT", simulation.endpoint());
    environment.put("PIVM_FINGERPRINT", simulation.fingerprint());
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put("PIVM_ACTOR", "human");
    var screen = new ByteArrayOutputStream();
    var stream = new PrintStream(screen, true, StandardCharsets.UTF_8);
    var typed = new ByteArrayInputStream("simulated\nyes\n".getBytes(StandardCharsets.UTF_8));
    var shell =
        new CommandEnvironment(
            folder,
            folder,
            folder,
            environment,
            typed,
            stream,
            stream,
            new Terminal(true, true, true, 120, false));
    String[] line =
        words.stream()
            .map(word -> word.replace("https://pve-1:8006", simulation.endpoint()))
            .map(word -> word.replace("AA:BB:…", simulation.fingerprint()))
            .toArray(String[]::new);
    new CommandLineInterface(shell).run(line);
    return screen
        .toString(StandardCharsets.UTF_8)
        .replace(simulation.endpoint(), "https://pve-1:8006")
        .replace(simulation.fingerprint(), "AA:BB:…")
        .replace("Type yes: ", "Type yes: yes\n");
  }
}
