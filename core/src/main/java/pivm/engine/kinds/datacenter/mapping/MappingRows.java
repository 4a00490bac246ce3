package pivm.engine.kinds.datacenter.mapping;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.KeyedShape;

/**
 * Names for devices and directories that differ between nodes (pve-manager, {@code
 * PVE/API2/Cluster/Mapping}).
 */
public final class MappingRows {
  public static final ClusterCollection PCI =
      row(
              "PCI",
              "pci",
              "Its devices, each with node, path, id, iommugroup and subsystem-id; a VM gets the first free one of its node")
          .example("gpu map=node=pve-1,path=0000:01:00.0,id=10de:2231,iommugroup=14")
          .field("mdev", "true: the devices provide mediated devices, such as virtual GPUs")
          .field("live-migration-capable", "true: their driver supports live migration");

  public static final ClusterCollection USB =
      row("USB", "usb", "One device for each node, with node, id and optionally its port as path")
          .example("zigbee map=node=pve-1,id=10c4:ea60");

  public static final ClusterCollection DIRECTORIES =
      row("directory", "dir", "One directory for each node, with node and path")
          .listedAs("directories")
          .example("media map=node=pve-1,path=/srv/media");

  public static final Family FAMILY =
      Family.of("mappings", "Resource mappings", "docs/availability.md", PCI, USB, DIRECTORIES);

  private MappingRows() {}

  private static ClusterCollection row(String noun, String type, String map) {
    return new ClusterCollection(
            noun + " mapping", "/cluster/mapping/" + type, new KeyedShape("id"))
        .listedAs(type)
        .keys("[A-Za-z][A-Za-z0-9_-]+", "a letter followed by letters, digits or dashes")
        .seenWith("/mapping/" + type + "/{id}", "Mapping.Audit", "Mapping.Use", "Mapping.Modify")
        .changedWith("/mapping/" + type + "/{id}", "Mapping.Modify")
        .field("map", map)
        .field("description", "Description")
        .format("map", MapEntries.format(type))
        .format("description", FieldFormat.COMMENT)
        .alwaysSet("map")
        .alwaysSent("map")
        .rules(new MappingRules(type));
  }
}
