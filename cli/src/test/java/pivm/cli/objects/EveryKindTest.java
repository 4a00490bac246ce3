package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.edit.FirewallEditor;
import pivm.simulator.Simulation;

/** Commands treat the manifests of all kinds the same way. */
class EveryKindTest {
  static final List<ResourceKind<?>> ALL = ResourceKinds.manifests();
  static final List<ResourceKind<?>> PLANNED = ResourceKinds.planned();
  private static final String WRONG = "{\"no_such_field\": 1}";
  private static Simulation simulation;

  @TempDir Path folder;
  private Path tree;

  @BeforeAll
  static void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withNodes(1));
  }

  @AfterAll
  static void end() {
    simulation.close();
  }

  @BeforeEach
  void emptyTree() throws IOException {
    tree = Files.createDirectory(folder.resolve("tree"));
    SafeFile.write(tree.resolve(ResourceKinds.GUESTS.path()), "[]\n");
  }

  private InProcess.Result pivm(String... words) {
    return InProcess.in(tree).with(InProcess.over(simulation)).run(words);
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void validateShowsItsErrors(ResourceKind<?> kind) throws IOException {
    SafeFile.write(tree.resolve(kind.path()), WRONG);
    InProcess.Result whole = pivm("validate");
    assertThat(whole.exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(whole.out()).contains("error: " + kind.path() + ":1:2: unknown field no_such_field");
    InProcess.Result single = pivm("validate", "--manifest", kind.path());
    assertThat(single.out()).contains(kind.path() + ":1:2: unknown field no_such_field");
    InProcess.Result elsewhere =
        InProcess.in(folder).run("validate", "--manifest", tree.toString());
    assertThat(elsewhere.out()).contains("unknown field no_such_field");
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void planShowsItsErrors(ResourceKind<?> kind) throws IOException {
    SafeFile.write(tree.resolve(kind.path()), WRONG);
    InProcess.Result plan = pivm("plan");
    assertThat(plan.err()).contains(kind.path() + ":1:2: unknown field no_such_field");
    assertThat(plan.exit()).isEqualTo(kind.planned() ? ExitCode.BAD_MANIFEST : ExitCode.DONE);
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void fmtFormatsIt(ResourceKind<?> kind) throws IOException {
    Path file = tree.resolve(kind.path());
    SafeFile.write(file, "{  \"$schema\":\"x\"  }");
    assertThat(pivm("fmt").out()).isEqualTo("formatted " + kind.path() + "\n");
    assertThat(Files.readString(file)).isEqualTo("{\n  \"$schema\": \"x\"\n}\n");
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void yamlInItsPlaceIsNotOverlooked(ResourceKind<?> kind) throws IOException {
    String yaml = kind.path().replace(".json", ".yaml");
    Files.delete(tree.resolve(ResourceKinds.GUESTS.path()));
    SafeFile.write(tree.resolve(yaml), "schedule: daily\n");
    InProcess.Result result = pivm("validate");
    assertThat(result.exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(result.out()).contains("error: " + yaml);
  }

  @ParameterizedTest
  @FieldSource("PLANNED")
  void itCanBePlannedAlone(ResourceKind<?> kind) throws IOException {
    ClusterCollection row = ClusterCollections.find(kind.word());
    SafeFile.write(
        tree.resolve(kind.path()),
        kind.equals(ResourceKinds.FIREWALL)
            ? FirewallEditor.EMPTY
            : row == null
                ? Files.readString(Path.of("..").resolve(kind.path()))
                : CollectionImport.empty(row));
    InProcess.Result plan = pivm("plan", kind.word());
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
  }
}
