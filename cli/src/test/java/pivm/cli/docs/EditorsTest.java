package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.Launched;
import pivm.cli.manifests.ManifestTree;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;

/** Opens manifests in VS Code's JSON language service: {@code ./test.sh --editors}. */
@EnabledIfSystemProperty(named = "pivm.editors", matches = ".+")
class EditorsTest {
  private static final String SERVICE = "vscode-json-languageservice@5.7.2";
  private static final Path EDITOR = Path.of("src/test/resources/pivm/cli/editor.js");
  private static final Path PACKAGES = Path.of("target/editor").toAbsolutePath();

  @TempDir Path folder;

  @BeforeAll
  static void install() throws Exception {
    Launched.in(Files.createDirectories(PACKAGES))
        .run("npm", "install", "--no-audit", "--ignore-scripts", "--prefix", ".", SERVICE)
        .ends(ExitCode.DONE);
  }

  @BeforeEach
  void init() {
    InProcess.in(folder).run("init", "--no-git");
  }

  /** Returns the completions at the mark ‸, or the problems if there is no mark. */
  private List<String> open(String file, String text) throws Exception {
    SafeFile.write(folder.resolve(file), text);
    return Launched.in(folder)
        .with("NODE_PATH", PACKAGES.resolve("node_modules").toString())
        .run("node", EDITOR.toAbsolutePath().toString(), file)
        .ends(ExitCode.DONE)
        .out()
        .lines()
        .toList();
  }

  private List<String> guests(String text) throws Exception {
    return open(ManifestTree.GUESTS, text.replace('\'', '"'));
  }

  @Test
  void everyFileMayHaveCommentsAndTrailingCommas() throws Exception {
    List<String> files = new ArrayList<>(List.of("variables.json"));
    ResourceKinds.ALL.forEach(kind -> files.add(kind.path()));
    for (String file : files) {
      String shipped = Files.readString(Launched.ROOT.resolve(file));
      assertThat(open(file, "// why\n" + shipped.replace("\n}", ",\n}"))).as(file).isEmpty();
    }
    assertThat(open("other.json", "// why\n[1,]")).hasSize(2);
  }

  @Test
  void aManifestThatNamesItsSchemaNeedsNoSettings() throws Exception {
    Files.writeString(folder.resolve(".vscode/settings.json"), "{}");
    assertThat(guests("{'$schema': '../../schemas/guest.json', /* none */ 'guests': [],}"))
        .isEmpty();
  }

  @Test
  void fieldsOptionsAndValuesAreCompletedInEveryLayer() throws Exception {
    for (String layer :
        List.of(
            "{'defaults': {FIELDS}, 'guests': []}",
            "{'profiles': {'web': {FIELDS}}, 'guests': []}",
            "{'guests': [{'vmid': '401-403', 'except': {'402': {FIELDS}}}]}")) {
      assertThat(guests(layer.replace("FIELDS", "‸")))
          .contains("memory", "storage", "net0")
          .doesNotContain("vmid", "except");
      assertThat(guests(layer.replace("FIELDS", "'restart': ‸"))).contains("\"window\"");
      assertThat(guests(layer.replace("FIELDS", "'options': {‸}")))
          .contains("onboot", "agent", "unprivileged");
      assertThat(guests(layer.replace("FIELDS", "'memory': '2G', 'memroy': 1")))
          .containsExactly("Property memroy is not allowed.");
    }
    assertThat(guests("{'defaults': {'type': 'vm', 'options': {‸}}}"))
        .contains("agent")
        .doesNotContain("unprivileged");
    assertThat(open("cluster/backup-jobs.json", "{\"defaults\": {‸}}")).contains("schedule");
  }

  @Test
  void onlyMistakesAreMarked() throws Exception {
    try (Stream<Path> examples = Files.list(Launched.ROOT.resolve("docs/examples"))) {
      for (Path example : examples.filter(Files::isRegularFile).toList()) {
        assertThat(open(ManifestTree.GUESTS, Files.readString(example)))
            .as("%s", example)
            .isEmpty();
      }
    }
    assertThat(guests("[{'type': 'vm', 'vmid': 100, 'password': {'secret': 'age:YWdl'}}]"))
        .isEmpty();
    assertThat(guests("[{'type': 'vm'}]")).containsExactly("Missing property \"vmid\".");
  }
}
