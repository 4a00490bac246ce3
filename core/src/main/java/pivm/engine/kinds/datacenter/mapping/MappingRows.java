package pivm.engine.kinds.datacenter.mapping;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.reference.Link;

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

  /**
   * From {@code PVE/API2/Cluster/Qemu/CustomCPUModels.pm}; its privileges are those of a mapping.
   */
  public static final ClusterCollection CPU_MODELS =
      new ClusterCollection("CPU model", "/cluster/qemu/custom-cpu-models", new CpuModelShape())
          .keys(
              "(?!custom-)[A-Za-z][A-Za-z0-9_-]{1,39}",
              "2 to 40 letters, digits or dashes, a letter first, without the prefix custom-")
          .seenWith("/mapping/cpu/{id}", "Mapping.Audit", "Mapping.Use", "Mapping.Modify")
          .changedWith("/mapping/cpu/{id}", "Mapping.Modify")
          .example("fleet reported-model=Haswell flags=+aes")
          .field("reported-model", "The QEMU model that it is based on, and that guests see")
          .field(
              "flags",
              "Features to add or take away, such as +aes;-pcid",
              FieldFormat.matching(
                      "[+-][\\w.-]+(;[+-][\\w.-]+)*+", "flags with signs, such as +aes;-pcid")
                  .normalized(text -> text.replaceAll("[,;\\s]+", ";")))
          .field("hidden", "true: guests aren't told that they run on KVM")
          .field("hv-vendor-id", "The Hyper-V vendor that Windows sees")
          .field(
              "phys-bits",
              "The width of physical addresses: 8 to 64, or host",
              FieldFormat.matching("host|0?[89]|[1-5]\\d|6[0-4]", "8 to 64, or host"))
          .field("guest-phys-bits", "How many of those bits guests may use")
          .field("level", "The highest basic CPUID leaf that guests see")
          .alwaysSet("reported-model")
          .rules(new CpuModelRules());

  public static final Family FAMILY =
      Family.of(
          "mappings",
          "Resource mappings",
          "docs/guides/passthrough.md",
          PCI,
          USB,
          DIRECTORIES,
          CPU_MODELS);

  private MappingRows() {}

  private static ClusterCollection row(String noun, String type, String map) {
    return new ClusterCollection(
            noun + " mapping", "/cluster/mapping/" + type, new KeyedShape("id"))
        .listedAs(type)
        .keys("[A-Za-z][A-Za-z0-9_-]+", "2 or more letters, digits or dashes, a letter first")
        .seenWith("/mapping/" + type + "/{id}", "Mapping.Audit", "Mapping.Use", "Mapping.Modify")
        .changedWith("/mapping/" + type + "/{id}", "Mapping.Modify")
        .field("map", map, MapEntries.format(type))
        .field("description", "Description", FieldFormat.COMMENT)
        .alwaysSet("map")
        .alwaysSent("map")
        .links(
            Link.toNodes("map.node").optional(),
            Link.loose(Address.PATHS, "map.path").when(_ -> type.equals("dir")))
        .rules(new MappingRules(type));
  }
}
