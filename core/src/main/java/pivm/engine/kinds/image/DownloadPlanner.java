package pivm.engine.kinds.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.ImageSource;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.space.DownloadedData;
import pivm.engine.rails.space.SpaceClaim;
import pivm.engine.rails.space.SpaceShortage;
import pivm.engine.rails.space.StorageSpace;
import pivm.engine.text.SpelledNumbers;

/** Plans the download of one declared image to one storage. */
final class DownloadPlanner {

  private final DesiredImage image;
  private final OfferedFile offer;
  private final ImageFile file;
  private final ImagePlace place;
  private final AccessRights rights;

  DownloadPlanner(
      DesiredImage image,
      OfferedFile offer,
      ImageFile file,
      ImagePlace place,
      AccessRights rights) {
    this.image = image;
    this.offer = offer;
    this.file = file;
    this.place = place;
    this.rights = rights;
  }

  String volume() {
    return place.storage() + ":" + file.volume();
  }

  /**
   * The file as it will appear in the storage's listing. Its size is not known if the source is
   * compressed.
   */
  Storage.Volume file() {
    Long size = file.packed() == Compression.NONE ? offer.size() : null;
    return new Storage.Volume(volume(), file.content(), null, size == null ? 0 : size, "", 0);
  }

  /** Creates the step that downloads the file under an unused name. */
  Step fetchStep() {
    return step(operation(), "fetch");
  }

  /** Creates the step that replaces an older file with the source's current content. */
  Step replace(boolean approved) {
    return step(transfer(true, approved), "replace");
  }

  private Step step(ImageOperation operation, String word) {
    var lanes = new TreeSet<>(Set.of("image " + volume(), "image from " + origin().address()));
    return new Step(
            "images/" + place.node() + "/" + volume() + "/" + word,
            List.of(),
            operation,
            place.node())
        .withLanes(lanes);
  }

  private ImageOperation.Fetch operation() {
    String storage = place.storage();
    return switch (image.source()) {
      case ImageSource.Template _, ImageSource.Templates _ ->
          new ImageOperation.Template(storage, file.name(), origin());
      case ImageSource.Oci _, ImageSource.OciTags _ ->
          new ImageOperation.Pull(storage, file.name(), origin());
      case ImageSource.Local _ -> transfer(false, false);
      case ImageSource.Address _, ImageSource.Page _ ->
          byNode()
              ? new ImageOperation.Download(storage, file.content(), file.name(), origin())
              : transfer(false, false);
    };
  }

  private ImageOperation.Fetch transfer(boolean replaces, boolean approved) {
    return new ImageOperation.Transfer(
        place.storage(), file.content(), file.name(), origin(), replaces, approved);
  }

  /**
   * True if the Proxmox node can download the file itself. The URL must not contain secrets,
   * because other users can read it in the task log. The size must be known, because a download of
   * unknown length could fill up the node's disk.
   */
  private boolean byNode() {
    boolean network =
        rights.has("/nodes/" + place.node(), "Sys.AccessNetwork")
            || (rights.has("/", "Sys.Audit") && rights.has("/", "Sys.Modify"));
    return network
        && offer.size() != null
        && !file.unpackedByPivm()
        && file.nodeCanName()
        && !WebAddresses.secret(offer.address());
  }

  private ImageOperation.Origin origin() {
    Checksum checksum = offer.checksum();
    Long size = offer.size();
    return new ImageOperation.Origin(
        image.os(),
        offer.version(),
        WebAddresses.label(offer.address()),
        checksum == null ? null : checksum.toString(),
        file.packed() == Compression.NONE ? "" : file.packed().word(),
        offer.mark(),
        size == null ? -1 : size);
  }

  /**
   * Returns why the file can't be placed on the storage; null if no problem is found.
   *
   * @param space what the plan's other images leave
   */
  @Nullable String problem(Storage storage, StorageSpace space) {
    if (!storage.content().contains(file.content())) {
      return "storage "
          + storage.id()
          + " doesn't allow "
          + file.content()
          + "; to allow it: pvesm set "
          + storage.id()
          + " --content "
          + String.join(",", storage.content())
          + ","
          + file.content();
    }
    return space.shortages(claims()).stream()
        .filter(SpaceShortage::blocks)
        .map(one -> "it " + one.finding() + "; " + one.remedy("storage"))
        .findFirst()
        .orElse(null);
  }

  List<SpaceClaim> claims() {
    return DownloadedData.of(operation(), place.node());
  }

  /** The change as shown in the plan. */
  Change change(ChangeAction action, @Nullable String replaced) {
    List<FieldChange> fields = new ArrayList<>();
    fields.add(new FieldChange("source", null, WebAddresses.shown(offer.address())));
    if (!offer.version().isEmpty()) {
      fields.add(new FieldChange("version", replaced, offer.version()));
    }
    if (offer.size() != null) {
      fields.add(new FieldChange("size", null, SpelledNumbers.fileSize(offer.size())));
    }
    fields.add(
        new FieldChange("checksum", null, offer.checksum() == null ? "none known" : known()));
    List<String> notes = new ArrayList<>();
    notes.add(describeMethod());
    return new Change(
        ImageOperation.KIND,
        Subject.of("image", volume()),
        shown(),
        action,
        "declared",
        fields,
        notes);
  }

  private @Nullable String shown() {
    return place.shared() ? null : place.node();
  }

  private String known() {
    Checksum checksum = offer.checksum();
    return checksum == null
        ? ""
        : checksum.algorithm() + ":" + checksum.hex().substring(0, 12) + "…";
  }

  private String describeMethod() {
    return switch (operation()) {
      case ImageOperation.Transfer _ when image.source() instanceof ImageSource.Local ->
          "PIVM uploads it from this machine";
      case ImageOperation.Transfer _ ->
          file.packed() == Compression.NONE
              ? "PIVM fetches and uploads it"
              : "PIVM fetches, unpacks and uploads it";
      case ImageOperation.Pull _ -> "the node pulls it from its registry";
      case ImageOperation.Template _ -> "the node fetches it from Proxmox's list";
      default -> "the node fetches it";
    };
  }
}
