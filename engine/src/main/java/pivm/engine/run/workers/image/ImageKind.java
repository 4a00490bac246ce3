package pivm.engine.run.workers.image;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.ImageFile;
import pivm.engine.kinds.image.ImageObservation;
import pivm.engine.kinds.image.ImagePlace;
import pivm.engine.kinds.image.ImagePlaces;
import pivm.engine.kinds.image.ImagePlanner;
import pivm.engine.kinds.image.ImageRecord;
import pivm.engine.kinds.image.OfferedFile;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ImageSource;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.observe.ClusterIdentity;
import pivm.engine.observe.KindObserver;
import pivm.engine.observe.Observer;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;

/**
 * Reads the current state that the declared images are compared with. It reads the storages and the
 * sources, and checks whether any guest uses a file that is due to be deleted.
 */
public final class ImageKind implements KindObserver {
  private final DesiredImages declared;
  private final String storage;
  private final Proxmox proxmox;
  private final Observer observer;
  private final WebClient web;
  private final LocalImages local;
  private final ImageRecords records;
  private final RealAddresses addresses;

  /**
   * @param storage the default storage if neither the entry nor the manifest sets one
   * @param addresses stores the full URLs, which plans show without secrets
   */
  public ImageKind(
      DesiredImages declared,
      String storage,
      Proxmox proxmox,
      Observer observer,
      WebClient web,
      LocalImages local,
      ImageRecords records,
      RealAddresses addresses) {
    this.declared = declared;
    this.storage = storage;
    this.proxmox = proxmox;
    this.observer = observer;
    this.web = web;
    this.local = local;
    this.records = records;
    this.addresses = addresses;
  }

  @Override
  public ObjectKind kind() {
    return ImageOperation.KIND;
  }

  @Override
  public ImagePlanner observe(Inventory inventory) throws InterruptedException {
    ImageObservation observation = inspect(inventory);
    var planner = new ImagePlanner(declared, storage, observation);
    LastSourceCheck.of(
            TimeSource.system().now(), planner.states(new DesiredState(List.of()), inventory))
        .keep(records.store());
    return planner.placesAtRisk(inventory).isEmpty() ? planner : used(observation, inventory);
  }

  /**
   * Reads the state of images and always checks which guests use the files, even if nothing is to
   * be deleted.
   */
  public ImagePlanner withUses(Inventory inventory) throws InterruptedException {
    return used(inspect(inventory), inventory);
  }

  private ImagePlanner used(ImageObservation observation, Inventory inventory) {
    return new ImagePlanner(
        declared, storage, observation.withUses(GuestUses.read(proxmox, observer, inventory)));
  }

  private ImageObservation inspect(Inventory inventory) throws InterruptedException {
    String cluster = ClusterIdentity.of(proxmox);
    List<ImageRecord> clusterRecords =
        records.all().stream()
            .filter(one -> one.cluster().equals(cluster == null ? "" : cluster))
            .toList();
    SortedMap<ImagePlace, ImageObservation.StorageContent> places = places(inventory);
    return new ImageObservation(
        cluster == null ? "" : cluster,
        sources(inventory, new KnownFiles(places, clusterRecords, inventory)),
        places,
        clusterRecords,
        null);
  }

  private SortedMap<ImagePlace, ImageObservation.StorageContent> places(Inventory inventory)
      throws InterruptedException {
    var all = new TreeSet<ImagePlace>();
    for (DesiredImage image : declared.images()) {
      all.addAll(ImagePlaces.of(image, declared, storage, inventory).places());
    }
    List<ImagePlace> ordered = List.copyOf(all);
    var files = new StorageFiles(proxmox);
    List<ImageObservation.StorageContent> held =
        BoundedParallel.map(
            ordered,
            StorageFiles.LIMIT,
            place -> files.list(place, inventory.storage(place.storage())),
            _ -> new ImageObservation.StorageContent.Hidden("it did not respond in time"));
    SortedMap<ImagePlace, ImageObservation.StorageContent> places = new TreeMap<>();
    for (int i = 0; i < ordered.size(); i++) {
      places.put(ordered.get(i), held.get(i));
    }
    return places;
  }

  private Map<DesiredImage, ImageObservation.Source> sources(
      Inventory inventory, SourceCatalog.Known known) throws InterruptedException {
    String node = inventory.onlineNodes().stream().findFirst().orElse(null);
    var sources = new SourceCatalog(new SourceReader(web), local, proxmox, node, known);
    List<DesiredImage> images =
        declared.images().stream()
            .filter(one -> !(one.source() instanceof ImageSource.Local))
            .toList();
    List<ImageObservation.Source> answers =
        BoundedParallel.map(
            images,
            WebClient.TIMEOUT,
            sources::ask,
            image ->
                new ImageObservation.Source.Unavailable(
                    "its source did not respond within " + WebClient.TIMEOUT.toSeconds() + " s"));
    Map<DesiredImage, ImageObservation.Source> asked = new HashMap<>();
    for (int i = 0; i < images.size(); i++) {
      asked.put(images.get(i), answers.get(i));
      if (answers.get(i) instanceof ImageObservation.Source.Offers(OfferedFile offer)) {
        addresses.note(offer.address());
      }
    }
    // Reading a local file takes as long as it takes.
    declared.images().forEach(image -> asked.computeIfAbsent(image, sources::ask));
    return asked;
  }

  /** The files on the storages and PIVM's records of them. */
  private final class KnownFiles implements SourceCatalog.Known {
    private final SortedMap<ImagePlace, ImageObservation.StorageContent> places;
    private final List<ImageRecord> records;
    private final Inventory inventory;

    KnownFiles(
        SortedMap<ImagePlace, ImageObservation.StorageContent> places,
        List<ImageRecord> records,
        Inventory inventory) {
      this.places = places;
      this.records = records;
      this.inventory = inventory;
    }

    @Override
    public boolean settled(DesiredImage image, OfferedFile offer) {
      ImageFile file = file(image, offer);
      ImagePlaces where = ImagePlaces.of(image, declared, storage, inventory);
      for (ImagePlace place : where.places()) {
        if (file == null || !settled(place, place.storage() + ":" + file.volume(), image, offer)) {
          return false;
        }
      }
      // The plan may add the storage.
      return where.problems().isEmpty();
    }

    private @Nullable ImageFile file(DesiredImage image, OfferedFile offer) {
      try {
        return ImageFile.of(offer.name(), image.filename(), image.content());
      } catch (ImageFile.InvalidNameException unfit) {
        return null;
      }
    }

    /**
     * True if the stored file can be considered up to date without querying the source. A file
     * without a record is left unchanged; a file whose checksum is known can be compared directly.
     */
    private boolean settled(
        ImagePlace place, String volume, DesiredImage image, OfferedFile offer) {
      boolean exists =
          places.get(place) instanceof ImageObservation.StorageContent.Files(var volumes)
              && volumes.containsKey(volume);
      ImageRecord imageRecord =
          records.stream()
              .filter(one -> one.volume().equals(volume) && one.node().equals(place.owner()))
              .findFirst()
              .orElse(null);
      return exists && (imageRecord == null || isConclusive(imageRecord, image, offer));
    }

    /**
     * True if PIVM already has enough information to tell whether the file has changed at its
     * source.
     */
    private static boolean isConclusive(
        ImageRecord imageRecord, DesiredImage image, OfferedFile offer) {
      if (imageRecord.source() != null && offer.checksum() != null) {
        return true;
      }
      boolean listed = image.source() instanceof ImageSource.Address && image.checksumUrl() != null;
      return imageRecord.mark() == null && !listed;
    }
  }
}
