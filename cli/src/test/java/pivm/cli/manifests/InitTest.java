package pivm.cli.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.CommandLineInterface;
import pivm.cli.InProcess;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.manifest.schema.GuestSchema;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.proxmox.ApiCall;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.simulator.Simulation;

@Tag("user")
class InitTest {
  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess typing(String text) {
    Map<String, String> environment =
        InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    return new InProcess(folder, environment, new Terminal(true, true, true, 100, false), text);
  }

  private InProcess nobody() {
    return InProcess.in(folder).with(typing("").environment());
  }

  private String manifest() throws IOException {
    return Files.readString(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE));
  }

  @Test
  void thePersonTakesTheSuggestedStorage() throws IOException {
    InProcess.Result made = typing("\n").run("init", "--no-git");
    assertThat(made.exit()).as(made.toString()).isEqualTo(ExitCode.DONE);
    assertThat(made.err()).contains("thin provisioning and snapshots", "[ceph]");
    assertThat(manifest())
        .containsIgnoringWhitespaces(
            "\"defaults\": {\"storage\": \"ceph\", \"others\": \"report\"}");
    assertThat(nobody().run("validate").exit()).isEqualTo(ExitCode.DONE);
    assertThat(nobody().run("fmt", "--check").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void theRepositoryHasTheBranchThatTheAgentFollowsByDefault() throws IOException {
    nobody().run("init");
    assertThat(Files.readString(folder.resolve(".git/HEAD"))).contains("refs/heads/main");
  }

  @Test
  void thePersonMayWantNone() throws IOException {
    typing("none\n").run("init", "--no-git");
    assertThat(manifest()).doesNotContain("storage");
  }

  @Test
  void aStorageWithoutDisksIsRefusedAndNothingIsMade() {
    InProcess.Result made = nobody().run("init", "--no-git", "--storage", "nowhere");
    assertThat(made.exit()).isEqualTo(ExitCode.FAILED);
    assertThat(made.err()).contains("Storage nowhere can't hold guest disks", "local-lvm");
    assertThat(folder.resolve(GuestManifests.FOLDER)).doesNotExist();
  }

  @Test
  void aStorageThatTheTokenMayNotSeeIsTakenUnchecked() throws IOException {
    String secret;
    try (var root =
        new HttpsProxmox(
            HttpsSettings.of(
                URI.create(simulation.endpoint()),
                Credentials.ApiToken.parse(simulation.token()),
                CertificateFingerprint.parse(simulation.fingerprint())))) {
      secret =
          root.call(ApiCall.post("/access/users/root@pam/token/one").with("privsep", true))
              .asObject()
              .text("value", "");
      root.call(
          ApiCall.put("/access/acl")
              .with("path", "/vms/100")
              .with("tokens", "root@pam!one")
              .with("roles", "PVEVMAdmin"));
    }
    var environment = new HashMap<>(nobody().environment());
    environment.put("PIVM_TOKEN", "root@pam!one=" + secret);
    InProcess.Result made =
        nobody().with(environment).run("init", "--no-git", "--storage", "local-lvm");
    assertThat(made.exit()).as(made.toString()).isEqualTo(ExitCode.DONE);
    assertThat(made.err()).contains("Datastore.Audit on /storage/local-lvm");
    assertThat(manifest()).contains("\"storage\": \"local-lvm\"");
  }

  @Test
  void aProgramIsOnlyToldTheSuggestion() throws IOException {
    InProcess.Result made = nobody().run("init", "--no-git");
    assertThat(made.err()).contains("new guests could go on ceph");
    assertThat(manifest()).doesNotContain("storage");
    assertThat(nobody().run("init", "--no-git").err()).doesNotContain("could go");
  }

  @Test
  void theSchemaLiesWhereTheManifestSaysSo() throws IOException {
    InProcess.in(folder).run("init", "--no-git", "--storage", "local-zfs");
    assertThat(manifest())
        .contains("\"$schema\": \"../../schemas/guest.json\"", "\"storage\": \"local-zfs\"");
    Path schema = folder.resolve(GuestManifests.FOLDER).resolve("../../schemas/guest.json");
    assertThat(Files.readString(schema))
        .isEqualToIgnoringWhitespace(GuestSchema.text(KnownKeys.builtIn()));
  }

  @Test
  void guestsAreImportedIntoTheNewManifest() throws IOException {
    InProcess.Result made = typing("\n").run("init", "--no-git", "--import");
    assertThat(made.exit()).as(made.toString()).isEqualTo(ExitCode.DONE);
    assertThat(manifest()).contains("\"vmid\": 100", "\"vmid\": 105", "ceph");
    assertThat(nobody().run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void anOlderFolderGetsTheNewSchemasAndKeepsItsEditorSettings() throws IOException {
    InProcess pivm = InProcess.in(folder);
    assertThat(pivm.run("schema", "--write").exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(pivm.run("init", "--no-git").out()).doesNotContain("schemas/");
    Path schema = Files.writeString(folder.resolve("schemas/guest.json"), "{}");
    Path settings = Files.writeString(folder.resolve(".vscode/settings.json"), "// mine");
    assertThat(pivm.run("init", "--no-git").err()).contains("pivm schema --write");
    assertThat(pivm.onScreen().run("validate").err()).contains("pivm schema --write");

    assertThat(pivm.run("schema", "--write").out()).contains("Updated 1 file");
    assertThat(schema).content().contains("\"allowComments\": true");
    assertThat(pivm.run("validate").err()).isEmpty();

    Files.delete(schema);
    Files.createSymbolicLink(schema, settings);
    assertThat(pivm.run("schema", "--write").err()).contains("symbolic link");
    assertThat(settings).hasContent("// mine");
  }

  @Test
  void whoCannotWriteTheInstalledManifestsIsSentToInit() throws IOException {
    nobody().run("init", "--no-git", "etc");
    Path installed = folder.resolve("etc");
    Files.setPosixFilePermissions(
        installed.resolve(ManifestTree.GUESTS), PosixFilePermissions.fromString("r--r--r--"));
    var said = new ByteArrayOutputStream();
    PrintStream out = CommandEnvironment.stream(said);
    var shell =
        new CommandEnvironment(
            folder,
            installed,
            folder.resolve("share"),
            nobody().environment(),
            InputStream.nullInputStream(),
            out,
            out,
            nobody().terminal());
    assertThat(new CommandLineInterface(shell).run("import")).isEqualTo(ExitCode.FAILED);
    assertThat(said.toString(StandardCharsets.UTF_8)).contains("read-only", "pivm init infra");
  }
}
