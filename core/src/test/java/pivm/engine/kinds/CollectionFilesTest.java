package pivm.engine.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.collection.CollectionSchema;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.operation.RequiredPrivileges;

/** The files that come from the rows are up to date; {@code -Dpivm.docs.write=true} writes them. */
class CollectionFilesTest {
  private static final Path ROOT = Path.of("..");
  private static final String FIELDS = "\n## Fields\n";

  static final List<ClusterCollection> ALL = ClusterCollections.ALL;

  private static void expect(String file, String text) throws IOException {
    if (Boolean.getBoolean("pivm.docs.write")) {
      Files.createDirectories(ROOT.resolve(file).resolveSibling(""));
      Files.writeString(ROOT.resolve(file), text);
    }
    assertThat(Files.readString(ROOT.resolve(file)))
        .as("%s is out of date; -Dpivm.docs.write=true writes it anew", file)
        .isEqualTo(text);
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void itsManifestAndSchemaAreShipped(ClusterCollection row) throws IOException {
    expect(row.manifest(), CollectionImport.empty(row));
    expect("schemas/" + row.word() + ".json", CollectionSchema.text(row));
  }

  @Test
  void theManualListsTheFields() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/datacenter.md"));
    expect(
        "docs/datacenter.md",
        page.substring(0, page.indexOf(FIELDS))
            + FIELDS
            + ALL.stream().map(CollectionFilesTest::section).collect(Collectors.joining()));
  }

  private static String section(ClusterCollection row) {
    RequiredPrivileges change = row.toChange("ID");
    var text =
        new StringBuilder(
            "\n### `%s`\n\nThe list is `%s`. Changes need `%s` on `%s`.\n\n| field | meaning |\n| --- | --- |\n"
                .formatted(
                    row.manifest(),
                    row.list(),
                    change.privileges().getFirst(),
                    change.paths().getFirst()));
    List<String> others = new ArrayList<>();
    for (CollectionField field : row.fields().values()) {
      SchemaField described = CollectionSchema.fields(row).get(field.name());
      String words =
          described.shape() instanceof FieldShape.Choice(List<String> all)
              ? ". One of: " + String.join(", ", all)
              : "";
      if (field.description().isEmpty()) {
        others.add("`" + field.name() + "`");
      } else {
        text.append("| `%s` | %s%s |\n".formatted(field.name(), described.description(), words));
      }
    }
    return text
        + (others.isEmpty()
            ? ""
            : "\nOther supported Proxmox options: " + String.join(", ", others) + ".\n");
  }
}
