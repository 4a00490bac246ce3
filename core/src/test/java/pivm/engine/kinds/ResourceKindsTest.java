package pivm.engine.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;

/** Every kind in the list has all that a user needs. */
class ResourceKindsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  static final List<ResourceKind<?>> ALL = ResourceKinds.ALL;

  private static ReadManifest<?> read(ResourceKind<?> kind, String text) {
    return kind.format()
        .reader()
        .read(
            List.of(new ManifestReader.Source("manifest.json", text)),
            new ManifestContext(
                KnownKeys.builtIn(),
                path -> {
                  throw new IOException("there is no file " + path);
                }));
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void theShippedManifestIsValid(ResourceKind<?> kind) throws IOException {
    ClusterCollection row = ClusterCollections.find(kind.word());
    String text =
        row == null
            ? kind.equals(ResourceKinds.FIREWALL)
                ? "{}"
                : Files.readString(ROOT.resolve(kind.path()))
            : CollectionImport.empty(row);
    var read = read(kind, text);
    assertThat(read.findings()).isEmpty();
    assertThat(read.doubts()).isEmpty();
    assertThat(ResourceKinds.recognize(kind.location().stem(), text)).isEqualTo(kind);
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void anUnknownFieldIsAnError(ResourceKind<?> kind) {
    assertThat(read(kind, "{\"no_such_field\": 1}").findings())
        .anyMatch(found -> found.isError() && found.message().contains("no_such_field"));
    assertThat(read(kind, "{").hasErrors()).isTrue();
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void theShippedSchemaIsTheCurrentOne(ResourceKind<?> kind) throws IOException {
    String name = kind.format().schemaName();
    assertThat(Files.readString(ROOT.resolve("schemas").resolve(name + ".json")))
        .as("write it with: pivm schema " + name + " > schemas/" + name + ".json")
        .isEqualTo(kind.format().schema().get().stripTrailing() + "\n");
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void itsPageNamesTheManifest(ResourceKind<?> kind) throws IOException {
    assertThat(ROOT.resolve(kind.docs())).content().contains(kind.path());
    assertThat(Files.readString(ROOT.resolve("docs/README.md")))
        .contains(kind.docs().replace("docs/", ""));
    assertThat(kind.format().fields().all()).isNotEmpty();
  }

  @Test
  void thePackageContainsTheirFolders() throws IOException {
    String parts =
        Files.readAllLines(ROOT.resolve("packaging/contents.sh")).stream()
            .filter(line -> line.contains("for part in "))
            .findFirst()
            .orElseThrow();
    assertThat(parts.replace(";", "").split(" "))
        .as("the list of folders in packaging/contents.sh")
        .containsAll(ResourceKinds.folders());
  }

  @Test
  void noTwoKindsShareAName() {
    List<Function<ResourceKind<?>, String>> names =
        List.of(kind -> kind.location().stem(), kind -> kind.format().schemaName());

    assertThat(ALL.stream().map(ResourceKind::word)).doesNotHaveDuplicates();
    assertThat(ALL.stream().map(ResourceKind::entry)).doesNotHaveDuplicates();
    for (var name : names) {
      assertThat(ResourceKinds.manifests().stream().map(name)).doesNotHaveDuplicates();
    }
  }
}
