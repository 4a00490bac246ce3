package pivm.engine.kinds;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.collection.CollectionSchema;
import pivm.engine.kinds.collection.Family.Trait;
import pivm.engine.kinds.datacenter.ClusterCollections;

/** The files that come from the rows are up to date; {@code -Dpivm.docs.write=true} writes them. */
class CollectionFilesTest {
  static final List<ClusterCollection> ALL = ClusterCollections.ALL;

  @ParameterizedTest
  @FieldSource("ALL")
  void itsManifestAndSchemaAreShipped(ClusterCollection row) throws IOException {
    if (row.family().is(Trait.SHIPPED)) {
      GeneratedFile.expect(row.manifest(), CollectionImport.empty(row));
    }
    GeneratedFile.expect(
        "schemas/" + row.family().word() + ".json", CollectionSchema.text(row.family()));
  }
}
