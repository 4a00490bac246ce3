package pivm.engine.kinds.image;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ImageSource;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ComparedObject;
import pivm.engine.model.plan.Comparison;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.IncomingImages;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectValues;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Provision;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.space.StorageSpace;

/** Collects the plan for all images during a single planning run. */
final class ImageDraft {
  private final DesiredImages declared;
  private final String storage;
  private final ImageObservation observation;
  private final Inventory inventory;
  private final ImageUses uses;

  private final Map<ImagePlace, PlaceFiles> files = new LinkedHashMap<>();
  private final Map<String, Set<String>> fetches = new LinkedHashMap<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();
  private final List<UnreadPart> unknown = new ArrayList<>();
  private final Set<String> rested = new LinkedHashSet<>();
  private final Set<ImagePlace> placesAtRisk = new LinkedHashSet<>();
  private final List<ImageState> states = new ArrayList<>();
  private final List<IncomingImages.File> incoming = new ArrayList<>();
  private final SortedMap<String, String> awaited = new TreeMap<>();

  private final List<Provision> blocked = new ArrayList<>();

  /** What the files planned so far leave free. */
  private final StorageSpace space;

  /** True if the images were asked for by name, or a new guest may need them. */
  private final boolean needed;

  private final List<ComparedObject> compared = new ArrayList<>();
  private Sides sides = Sides.NONE;

  ImageDraft(
      DesiredImages declared,
      String storage,
      ImageObservation observation,
      DesiredState desired,
      Inventory inventory) {
    this.declared = declared;
    this.storage = storage;
    this.observation = observation;
    this.inventory = inventory;
    this.space = new StorageSpace(inventory);
    this.needed =
        declared.partial()
            || desired.guests().stream()
                .anyMatch(one ->
                    inventory.guest(one.vmid()) == null
                        && one.power() != DesiredGuest.Power.ABSENT
                        && !(one.origin() instanceof Origin.Existing));
    this.uses = new ImageUses(desired, observation.uses());
  }

  /** Makes the draft compare its files with the base. */
  ImageDraft with(Sides known) {
    sides = known;
    return this;
  }

  KindPlanner.Fragment fragment() {
    declared.images().forEach(this::image);
    if (!declared.partial()) {
      files.forEach(this::obsolete);
    }
    return new KindPlanner.Fragment(
        changes,
        steps,
        obstacles,
        List.of(),
        unknown,
        new TreeMap<>(),
        List.copyOf(rested),
        new IncomingImages(incoming, awaited),
        new Comparison(compared, List.of()),
        blocked);
  }

  Set<ImagePlace> placesAtRisk() {
    return placesAtRisk;
  }

  List<ImageState> states() {
    return states;
  }

  private void image(DesiredImage image) {
    ImagePlaces places = ImagePlaces.of(image, declared, storage, inventory);
    places.problems().forEach(problem -> impossible(image, "", null, problem));
    unknown.addAll(places.unknown());
    ImageVersions entry = ImageVersions.of(image);
    switch (observation.sources().get(image)) {
      case ImageObservation.Source.Offers(OfferedFile offer) -> {
        ImageFile file = file(image, offer);
        places.places().forEach(place -> at(place, entry, offer, file));
      }
      case ImageObservation.Source.Unavailable(String reason) ->
          places.places().forEach(place -> sourceUnavailable(place, entry, reason));
      case null ->
          places.places().forEach(place -> sourceUnavailable(place, entry, "it was not asked"));
    }
  }

  /**
   * Returns the file in which an offered image is stored. If the file name is invalid, reports an
   * obstacle and returns null.
   */
  private @Nullable ImageFile file(DesiredImage image, OfferedFile offer) {
    try {
      return ImageFile.of(offer.name(), image.filename(), image.content());
    } catch (ImageFile.InvalidNameException unfit) {
      impossible(image, "", null, String.valueOf(unfit.getMessage()));
      return null;
    }
  }

  private void impossible(
      DesiredImage image, String volume, @Nullable ImagePlace place, String problem) {
    obstacles.add(new Obstacle(image.asSubject(), problem));
    states.add(
        new ImageState(
            image.os(),
            volume,
            place,
            version(image),
            "",
            null,
            ImageState.State.IMPOSSIBLE,
            List.of(),
            problem));
  }

  private static String version(DesiredImage image) {
    return image.version() == null ? "" : image.version();
  }

  /** The files on a storage; null if the storage can't be read. */
  private @Nullable PlaceFiles files(ImagePlace place) {
    return switch (observation.content(place)) {
      case ImageObservation.StorageContent.Files(var volumes) ->
          files.computeIfAbsent(
              place, _ -> new PlaceFiles(place, volumes, observation, declared.strict()));
      case ImageObservation.StorageContent.Hidden(String reason) -> {
        unknown.add(new UnreadPart("images of storage " + place, reason));
        yield null;
      }
    };
  }

  /**
   * Handles an entry whose source didn't respond. Stored files are kept, and missing files can't be
   * downloaded.
   */
  private void sourceUnavailable(ImagePlace place, ImageVersions entry, String reason) {
    DesiredImage image = entry.image();
    PlaceFiles held = files(place);
    if (held != null) {
      held.unsure(entry);
    }
    String volume = pinnedVolume(image, place);
    Storage.Volume existing = held == null || volume == null ? null : held.find(volume);
    // A local file is usually built again under the same name.
    if (existing == null || image.source() instanceof ImageSource.Local) {
      unknown.add(new UnreadPart(image.asSubject(), reason));
    }
    if (held != null) {
      uses.origins(place.storage()).stream()
          .filter(origin -> held.find(origin) == null)
          .filter(origin -> origin.equals(volume) || entry.has(PlaceFiles.name(origin), null))
          .forEach(origin -> awaited.putIfAbsent(origin, reason));
    }
    states.add(
        new ImageState(
            image.os(),
            volume == null ? "" : volume,
            place,
            version(image),
            "",
            existing == null ? null : (Long) existing.size(),
            existing == null ? ImageState.State.UNKNOWN : ImageState.State.PRESENT,
            volume == null ? List.of() : uses.of(place, volume),
            reason));
  }

  /** Returns the volume if the entry has a fixed file name; otherwise null. */
  static @Nullable String pinnedVolume(DesiredImage image, ImagePlace place) {
    try {
      String name =
          image.source() instanceof ImageSource.Address(String url)
              ? WebListing.name(java.net.URI.create(url))
              : image.source() instanceof ImageSource.Local local ? local.name() : image.filename();
      return name == null
          ? null
          : place.storage() + ":" + ImageFile.of(name, image.filename(), image.content()).volume();
    } catch (ImageFile.InvalidNameException | IllegalArgumentException unfit) {
      return null;
    }
  }

  private void at(
      ImagePlace place, ImageVersions entry, OfferedFile offer, @Nullable ImageFile file) {
    PlaceFiles held = files(place);
    if (held == null) {
      return;
    }
    DesiredImage image = entry.image();
    if (file == null) {
      held.unsure(entry);
      return;
    }
    var fetching = new DownloadPlanner(image, offer, file, place, inventory.rights());
    String other = held.claim(entry, fetching.volume(), offer.address());
    if (other != null) {
      impossible(
          image,
          fetching.volume(),
          place,
          "another entry downloads "
              + WebAddresses.shown(other)
              + " to the same file name; set a different \"filename\"");
      return;
    }
    if (!held.isClaimedBy(fetching.volume(), entry)) {
      return;
    }
    Storage.Volume existing = held.find(fetching.volume());
    var values =
        new ObjectValues(
            Base.key(Address.IMAGES, place.owner() + "/" + fetching.volume()),
            fetching.change(ChangeAction.CREATE, null).about(),
            Map.of(),
            existing == null ? null : Map.of());
    compared.add(sides.compare(() -> needed ? values.enforced() : values, FieldSelection.ALL));
    if (compared.getLast().keepsSome()) {
      held.unsure(entry);
    } else if (existing == null) {
      missing(place, entry, offer, fetching);
    } else {
      present(place, entry, offer, fetching, existing);
    }
  }

  private void missing(
      ImagePlace place, ImageVersions entry, OfferedFile offer, DownloadPlanner fetching) {
    DesiredImage image = entry.image();
    Storage found = inventory.storage(place.storage());
    String problem = found == null ? null : fetching.problem(found, space);
    if (problem != null) {
      impossible(image, fetching.volume(), place, problem);
      blocked.add(
          new Provision(
              new Address(Address.IMAGES, place.owner(), fetching.volume()),
              image.asSubject(),
              null,
              Provision.State.BLOCKED));
      return;
    }
    space.take(fetching.claims());
    step(place, entry, fetching, fetching.fetchStep());
    changes.add(fetching.change(ChangeAction.CREATE, null));
    state(place, entry, offer, fetching, null, ImageState.State.MISSING, "");
  }

  private void present(
      ImagePlace place,
      ImageVersions entry,
      OfferedFile offer,
      DownloadPlanner fetching,
      Storage.Volume existing) {
    ImageRecord imageRecord = observation.find(place, existing.id());
    if (imageRecord == null || !changed(imageRecord, offer)) {
      String note = imageRecord == null ? "not downloaded by PIVM" : "";
      state(place, entry, offer, fetching, existing, ImageState.State.PRESENT, note);
      return;
    }
    placesAtRisk.add(place);
    List<String> guests = uses.guests(place, existing.id());
    String why = guests.isEmpty() ? uses.unread() : "used by " + String.join(", ", guests);
    if (why == null) {
      step(place, entry, fetching, fetching.replace(declared.deletesObsolete()));
      changes.add(fetching.change(ChangeAction.CHANGE, imageRecord.version()));
    }
    String note = "the source has changed" + (why == null ? "" : "; " + why);
    state(place, entry, offer, fetching, existing, ImageState.State.OUTDATED, note);
    if (why != null) {
      changes.add(pendingRemoval(place, existing.id(), note));
    }
  }

  /**
   * Compares the checksums if both are known; otherwise the ETags or dates, or else the versions.
   */
  private static boolean changed(ImageRecord imageRecord, OfferedFile offer) {
    if (imageRecord.source() != null
        && offer.checksum() != null
        && imageRecord.source().algorithm().equals(offer.checksum().algorithm())) {
      return !imageRecord.source().equals(offer.checksum());
    }
    if (!imageRecord.version().isEmpty()
        && !offer.version().isEmpty()
        && (imageRecord.mark() == null || offer.mark() == null)) {
      return !imageRecord.version().equals(offer.version());
    }
    return imageRecord.mark() != null
        && offer.mark() != null
        && !imageRecord.mark().equals(offer.mark());
  }

  private void step(ImagePlace place, ImageVersions entry, DownloadPlanner fetching, Step step) {
    steps.add(step);
    incoming.add(new IncomingImages.File(place.owner(), fetching.file(), step.id()));
    fetches.computeIfAbsent(key(place, entry), _ -> new TreeSet<>()).add(step.id());
    rested.add(entry.image().os() + " " + entry.image().version() + " " + entry.image().source());
  }

  private static String key(ImagePlace place, ImageVersions entry) {
    return place + " " + entry.image().place();
  }

  private void state(
      ImagePlace place,
      ImageVersions entry,
      OfferedFile offer,
      DownloadPlanner fetching,
      Storage.@Nullable Volume existing,
      ImageState.State state,
      String note) {
    ImageRecord imageRecord = observation.find(place, fetching.volume());
    states.add(
        new ImageState(
            entry.image().os(),
            fetching.volume(),
            place,
            imageRecord != null && !imageRecord.version().isEmpty()
                ? imageRecord.version()
                : offer.version(),
            offer.version(),
            existing == null ? null : (Long) existing.size(),
            state,
            uses.of(place, fetching.volume()),
            note));
  }

  /**
   * Reports or deletes files that are no longer declared. If the manifest is empty, nothing is
   * deleted.
   */
  private void obsolete(ImagePlace place, PlaceFiles held) {
    for (PlaceFiles.ObsoleteFile obsoleteFile : held.old()) {
      placesAtRisk.add(place);
      ImageRecord record = observation.find(place, obsoleteFile.volume());
      List<String> users = new ArrayList<>(uses.of(place, obsoleteFile.volume()));
      if (record != null && obsoleteFile.entry() == null) {
        users.addAll(uses.stillNaming(record.os()));
      }
      String why = users.isEmpty() ? uses.unread() : "used by " + String.join(", ", users);
      Storage.Volume existing = held.find(obsoleteFile.volume());
      String note = obsoleteFile.since() + (why == null ? "" : "; " + why);
      states.add(
          new ImageState(
              record == null ? "" : record.os(),
              obsoleteFile.volume(),
              place,
              record == null ? "" : record.version(),
              "",
              existing == null ? null : (Long) existing.size(),
              ImageState.State.OBSOLETE,
              users,
              note));
      if (why != null) {
        continue;
      }
      if (declared.deletesObsolete()) {
        delete(place, obsoleteFile);
      } else {
        changes.add(
            pendingRemoval(
                place, obsoleteFile.volume(), note + "; \"obsolete\": \"delete\" deletes it"));
      }
    }
  }

  private void delete(ImagePlace place, PlaceFiles.ObsoleteFile obsoleteFile) {
    Set<String> after =
        obsoleteFile.entry() == null
            ? Set.of()
            : fetches.getOrDefault(key(place, obsoleteFile.entry()), Set.of());
    steps.add(
        new Step(
                "images/" + place.node() + "/" + obsoleteFile.volume() + "/delete",
                after,
                new ImageOperation.Delete(place.storage(), obsoleteFile.volume(), true),
                place.node())
            .withLanes(Set.of("image " + obsoleteFile.volume())));
    changes.add(
        new Change(
            ImageOperation.KIND,
            Subject.of("image", obsoleteFile.volume()),
            place.shared() ? null : place.node(),
            ChangeAction.DESTROY,
            "obsolete",
            List.of(),
            List.of(obsoleteFile.since())));
    rested.add("obsolete " + obsoleteFile.volume());
  }

  private static Change pendingRemoval(ImagePlace place, String volume, String note) {
    return new Change(
        ImageOperation.KIND,
        Subject.of("image", volume),
        place.shared() ? null : place.node(),
        ChangeAction.PENDING,
        "obsolete",
        List.of(),
        List.of(note));
  }
}
