package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.ImageSource;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;

/** An operation on an image file. */
public sealed interface ImageOperation extends Work {
  ObjectKind KIND =
      new ObjectKind("images", "image", "image", ObjectKind.CreationVerb.FETCHED, false);

  /** The storage of the file. */
  String storage();

  default Address storageAddress() {
    return Address.of("storages", storage());
  }

  /** The volume: {@code local:iso/debian.iso}. */
  String volume();

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default WorkDescription description() {
    return switch (this) {
      case Fetch fetch ->
          new WorkDescription(
              "downloading",
              "downloaded",
              fetch instanceof Transfer transfer && transfer.replaces()
                  ? loses("replace")
                  : List.of(),
              fetch.remainder(),
              Set.of());
      case Delete delete ->
          new WorkDescription(
              "deleting",
              "deleted",
              loses("delete"),
              new UndoRemainder(
                  delete.volume(), "it was deleted", "pivm images sync fetches it again"),
              Set.of());
    };
  }

  private static List<DestructiveAction> loses(String words) {
    return List.of(new DestructiveAction(DestructiveAction.Kind.DELETE_IMAGE, words));
  }

  /**
   * The required privileges are taken from pve-storage (src/PVE/API2/Storage/Status.pm,
   * src/PVE/API2/Storage/Content.pm). The privilege for internet access is only checked here if
   * PIVM can't download the file itself; for other downloads, the planner has already checked the
   * privilege.
   */
  @Override
  default List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    String path = "/storage/" + storage();
    var delete = RequiredPrivileges.on(path, "delete a file there", "Datastore.Allocate");
    var put = RequiredPrivileges.on(path, "put a file there", "Datastore.AllocateTemplate");
    return switch (this) {
      case Delete _ -> List.of(delete);
      case Transfer transfer -> transfer.replaces() ? List.of(delete, put) : List.of(put);
      case Pull _ ->
          List.of(
              put,
              RequiredPrivileges.on(
                  "/nodes/" + node, "let the node download", "Sys.AccessNetwork"));
      case Download _, Template _ -> List.of(put);
    };
  }

  @Override
  default Subject asSubject() {
    return Subject.of("image", volume());
  }

  /**
   * The source of a file.
   *
   * @param os the name in its entry
   * @param version empty if unknown
   * @param address a URL without secrets, a registry reference, or the name of a template in
   *     Proxmox's template catalog
   * @param checksum {@code sha256:…}, of the file at the source; null if unknown
   * @param packed the compression at the source: {@code gz}, {@code xz}, {@code zst}, {@code bz2};
   *     empty for none
   * @param mark changes whenever the source's content does; null if unknown
   * @param size the size in bytes at the source; negative if unknown
   */
  record Origin(
      String os,
      String version,
      String address,
      @Nullable String checksum,
      String packed,
      @Nullable String mark,
      long size) {}

  /** Stores a file under a new name. */
  sealed interface Fetch extends ImageOperation {
    /** {@code iso}, {@code vztmpl} or {@code import}. */
    String content();

    String filename();

    Origin origin();

    @Override
    default String volume() {
      return storage() + ":" + content() + "/" + filename();
    }

    private UndoRemainder remainder() {
      return new UndoRemainder(filename(), "it stays on " + storage(), "pvesm free " + volume());
    }
  }

  /** The node downloads the file, and decompresses it if necessary. */
  @JournalName("download-image")
  record Download(String storage, String content, String filename, Origin origin) implements Fetch {
    @Override
    public List<String> commands(String node) {
      var command =
          new ArrayList<>(
              List.of(
                  "pvesh create /nodes/" + node + "/storage/" + storage + "/download-url",
                  "--content " + content,
                  "--filename " + filename,
                  "--url '" + origin.address() + "'"));
      if (origin.checksum() != null) {
        command.add("--checksum " + origin.checksum().replaceFirst("^[^:]*:", ""));
        command.add("--checksum-algorithm " + origin.checksum().replaceFirst(":.*", ""));
      }
      if (!origin.packed().isEmpty()) {
        command.add("--compression " + origin.packed());
      }
      return List.of(String.join(" ", command));
    }
  }

  /** The node downloads a template from Proxmox's template catalog. */
  @JournalName("download-template")
  record Template(String storage, String filename, Origin origin) implements Fetch {
    @Override
    public String content() {
      return "vztmpl";
    }

    @Override
    public List<String> commands(String node) {
      return List.of("pveam download " + storage + " " + filename);
    }
  }

  /** The node downloads an image from a registry. */
  @JournalName("pull-image")
  record Pull(String storage, String filename, Origin origin) implements Fetch {
    @Override
    public String content() {
      return "vztmpl";
    }

    @Override
    public List<String> commands(String node) {
      return List.of(
          "pvesh create /nodes/"
              + node
              + "/storage/"
              + storage
              + "/oci-registry-pull --reference "
              + origin.address()
              + " --filename "
              + filename.replaceFirst("\\.tar$", ""));
    }
  }

  /**
   * PIVM itself downloads, verifies and unpacks the file, and then uploads it to the storage.
   *
   * @param replaces true to delete the existing file first, since the source's content has changed
   * @param agreed true if the manifest approves this
   */
  @JournalName("upload-image")
  record Transfer(
      String storage,
      String content,
      String filename,
      Origin origin,
      boolean replaces,
      boolean agreed)
      implements Fetch {
    @Override
    public @Nullable String permission() {
      return replaces && agreed ? ManifestPermission.DELETE_OBSOLETE : null;
    }

    @Override
    public List<String> commands(String node) {
      if (ImageSource.Local.of(origin.address()) != null) {
        return List.of();
      }
      String unpack =
          switch (origin.packed()) {
            case "gz" -> " | gzip -d";
            case "xz" -> " | xz -d";
            case "zst" -> " | zstd -d";
            case "bz2" -> " | bzip2 -d";
            default -> "";
          };
      return List.of(
          "curl -fL '" + origin.address() + "'" + unpack + " > \"$(pvesm path " + volume() + ")\"");
    }
  }

  /**
   * Permanently deletes the file.
   *
   * @param agreed true if the manifest approves this
   */
  @JournalName("delete-image")
  record Delete(String storage, String volume, boolean agreed) implements ImageOperation {

    @Override
    public @Nullable String permission() {
      return agreed ? ManifestPermission.DELETE_OBSOLETE : null;
    }

    @Override
    public List<String> commands(String node) {
      return List.of("pvesm free " + volume);
    }
  }
}
