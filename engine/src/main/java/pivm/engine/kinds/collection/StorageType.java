package pivm.engine.kinds.collection;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one of Proxmox's own storage plugins accepts (pve-storage, {@code plugindata} and {@code
 * options} of each plugin, and {@code SHARED_STORAGE} in Plugin.pm).
 *
 * @param content the content types that it can hold
 * @param usualContent its content if none is given
 * @param formats the image formats that it can use by default
 * @param shared true if Proxmox always treats it as shared
 */
record StorageType(
    ObjectType object,
    List<String> content,
    String usualContent,
    List<String> formats,
    boolean shared) {

  private static final String DISKS = "images,rootdir";
  private static final String FILES = "vztmpl,iso,backup,snippets,import";
  private static final String ANYTHING = DISKS + "," + FILES;
  private static final String BACKUPS = " prune-backups max-protected-backups";
  private static final String FOLDERS = BACKUPS + " format mkdir create-base-path create-subdirs";
  private static final String IMAGE_FILES =
      FOLDERS + " content-dirs bwlimit preallocation snapshot-as-volume-chain!";

  static final List<StorageType> ALL =
      List.of(
          local("dir", "path*! shared is_mountpoint" + IMAGE_FILES, ANYTHING + ",none", DISKS)
              .formats("raw", "qcow2", "vmdk", "subvol"),
          local(
                  "btrfs",
                  "path*! shared is_mountpoint nocow preallocation" + FOLDERS,
                  ANYTHING + ",none",
                  DISKS)
              .formats("raw", "subvol"),
          local(
              "lvm",
              "vgname*! base! shared saferemove saferemove-stepsize saferemove_throughput"
                  + " tagged_only bwlimit snapshot-as-volume-chain",
              DISKS,
              "images"),
          local("lvmthin", "vgname*! thinpool*! bwlimit", DISKS, DISKS),
          local("zfspool", "pool*! blocksize sparse mountpoint+ bwlimit", DISKS, DISKS),
          local(
              "esxi",
              "server* username* password* port shared skip-cert-verification",
              "import",
              "import"),
          shared("nfs", "server*! export*! path+! options" + IMAGE_FILES, ANYTHING, "images")
              .formats("raw", "qcow2", "vmdk"),
          shared(
                  "cifs",
                  "server*! share*! path+! subdir username password domain smbversion options"
                      + IMAGE_FILES,
                  ANYTHING,
                  "images")
              .formats("raw", "qcow2", "vmdk"),
          shared(
              "cephfs",
              "path+! content-dirs monhost subdir options username keyring fuse fs-name bwlimit"
                  + FOLDERS,
              FILES,
              "backup"),
          shared(
              "rbd",
              "monhost pool data-pool namespace username keyring krbd bwlimit",
              DISKS,
              "images"),
          shared(
              "pbs",
              "server*! datastore*! namespace port username password encryption-key master-pubkey"
                  + " fingerprint"
                  + BACKUPS,
              "backup,none",
              "backup"),
          shared("iscsi", "portal*! target*! bwlimit", "images,none", "images"),
          shared("iscsidirect", "portal*! target*! bwlimit", "images,none", "images"),
          shared(
              "zfs",
              "portal*! target*! pool*! blocksize*! iscsiprovider*! nowritecache sparse"
                  + " comstar_hg comstar_tg lio_tpg zfs-base-path+ bwlimit",
              "images",
              "images"));

  /** Returns null for the type of another vendor's plugin. */
  static @Nullable StorageType find(@Nullable String name) {
    return ALL.stream().filter(one -> one.object.name().equals(name)).findFirst().orElse(null);
  }

  private static StorageType local(String name, String fields, String content, String usual) {
    return new StorageType(
        ObjectType.of(name, "content nodes disable " + fields),
        List.of(content.split(",", -1)),
        usual,
        List.of(),
        false);
  }

  private static StorageType shared(String name, String fields, String content, String usual) {
    StorageType type = local(name, fields, content, usual);
    return new StorageType(type.object, type.content, usual, List.of(), true);
  }

  private StorageType formats(String... names) {
    return new StorageType(object, content, usualContent, List.of(names), shared);
  }
}
