package pivm.engine.kinds.datacenter.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectType;
import pivm.engine.model.inventory.StorageDefinition;

/**
 * What one of Proxmox's own storage plugins accepts (pve-storage, {@code plugindata} and {@code
 * options} of each plugin).
 *
 * @param content the content types that it can hold
 * @param formats the image formats that it can use by default
 */
record StorageType(ObjectType object, List<String> content, List<String> formats) {

  private static final String DISKS = "images,rootdir";
  private static final String FILES = "vztmpl,iso,backup,snippets,import";
  private static final String ANYTHING = DISKS + "," + FILES;
  private static final String BACKUPS = " prune-backups max-protected-backups";
  private static final String FOLDERS = BACKUPS + " format mkdir create-base-path create-subdirs";
  private static final String IMAGE_FILES =
      FOLDERS + " content-dirs bwlimit preallocation snapshot-as-volume-chain!";

  static final List<StorageType> ALL =
      List.of(
          type("dir", "path*! shared is_mountpoint" + IMAGE_FILES, ANYTHING + ",none")
              .formats("raw", "qcow2", "vmdk", "subvol"),
          type(
                  "btrfs",
                  "path*! shared is_mountpoint nocow preallocation" + FOLDERS,
                  ANYTHING + ",none")
              .formats("raw", "subvol"),
          type(
              "lvm",
              "vgname*! base! shared saferemove saferemove-stepsize saferemove_throughput"
                  + " tagged_only bwlimit snapshot-as-volume-chain",
              DISKS),
          type("lvmthin", "vgname*! thinpool*! bwlimit", DISKS),
          type("zfspool", "pool*! blocksize sparse mountpoint+ bwlimit", DISKS),
          type("esxi", "server* username* password* port shared skip-cert-verification", "import"),
          type("nfs", "server*! export*! path+! options" + IMAGE_FILES, ANYTHING)
              .formats("raw", "qcow2", "vmdk"),
          type(
                  "cifs",
                  "server*! share*! path+! subdir username password domain smbversion options"
                      + IMAGE_FILES,
                  ANYTHING)
              .formats("raw", "qcow2", "vmdk"),
          type(
              "cephfs",
              "path+! content-dirs monhost subdir options username keyring fuse fs-name bwlimit"
                  + FOLDERS,
              FILES),
          type("rbd", "monhost pool data-pool namespace username keyring krbd bwlimit", DISKS),
          type(
              "pbs",
              "server*! datastore*! namespace port username password encryption-key master-pubkey"
                  + " fingerprint"
                  + BACKUPS,
              "backup,none"),
          type("iscsi", "portal*! target*! bwlimit", "images,none"),
          type("iscsidirect", "portal*! target*! bwlimit", "images,none"),
          type(
              "zfs",
              "portal*! target*! pool*! blocksize*! iscsiprovider*! nowritecache sparse"
                  + " comstar_hg comstar_tg lio_tpg zfs-base-path+ bwlimit",
              "images"));

  /** Returns null for the type of another vendor's plugin. */
  static @Nullable StorageType find(@Nullable String name) {
    return ALL.stream().filter(one -> one.object.name().equals(name)).findFirst().orElse(null);
  }

  /** True if it can hold a content type, or a part of one that Proxmox knows from 9.2.29 on. */
  boolean holds(String kind) {
    return content.contains(
        switch (kind) {
          case "ct-vol" -> "rootdir";
          case "vm-vol", "vm-state" -> "images";
          default -> kind;
        });
  }

  /** Returns its content if none is given. */
  String usualContent() {
    return StorageDefinition.usualContent(object.name());
  }

  /** True if Proxmox always treats it as shared. */
  boolean shared() {
    return StorageDefinition.isAlwaysShared(object.name());
  }

  private static StorageType type(String name, String fields, String content) {
    return new StorageType(
        ObjectType.of(name, "content nodes disable " + fields),
        List.of(content.split(",", -1)),
        List.of());
  }

  private StorageType formats(String... names) {
    return new StorageType(object, content, List.of(names));
  }
}
