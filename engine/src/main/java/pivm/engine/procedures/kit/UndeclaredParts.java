package pivm.engine.procedures.kit;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.acme.AcmeRows;
import pivm.engine.kinds.datacenter.mapping.MappingRows;
import pivm.engine.kinds.datacenter.node.NodeRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.store.RecordCodec;

/**
 * What an import would have added to the manifests when a kit was written.
 *
 * @param firewalls the fields to set, by the owner's word
 */
public record UndeclaredParts(
    List<ManifestChange.DeclareObjects> objects, SortedMap<String, List<String>> firewalls) {
  /** Storages and ACME's keys come from the kit's files. The installer sets up the nodes. */
  public static List<ClusterCollection> collections() {
    return ClusterCollections.ALL.stream()
        .filter(row ->
            !List.of(StorageRows.FAMILY, NodeRows.FAMILY, AcmeRows.FAMILY).contains(row.family()))
        .toList();
  }

  public static UndeclaredParts of(Kit kit) {
    return RecordCodec.COMMON.read(
        UndeclaredParts.class, kit.files().json(KitFiles.UNDECLARED).asObject());
  }

  /** Returns the mappings as guests name them: {@code pci/gpu}. */
  Stream<String> mappings() {
    Map<String, String> prefixes =
        Map.of(MappingRows.PCI.word(), "pci/", MappingRows.USB.word(), "usb/");
    return objects.stream()
        .filter(some -> prefixes.containsKey(some.collection()))
        .flatMap(some ->
            some.entries().stream()
                .map(entry -> prefixes.get(some.collection()) + entry.text("id")));
  }
}
