package pivm.engine.kinds.image;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;

/**
 * Chooses the file of a declared image for a new guest: the one that its source offers, or else the
 * newest that is stored.
 *
 * @param downloads true if the offered file is downloaded first
 */
record NewestFile(
    DesiredImages declared, String storage, ImageObservation observation, boolean downloads) {
  private record Found(String version, String volume) {}

  private static final Comparator<Found> NEWEST_LAST =
      Comparator.comparing(Found::version, VersionOrder.NEWEST_LAST)
          .thenComparing(one -> PlaceFiles.name(one.volume()), VersionOrder.NEWEST_LAST);

  ImagePlanner.Newest of(NamedImage image, @Nullable String node, Inventory inventory) {
    List<Found> found = new ArrayList<>();
    List<String> unread = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    boolean placed = false;
    for (DesiredImage entry : image.entries()) {
      ImagePlaces places = ImagePlaces.of(entry, declared, storage, inventory);
      problems.addAll(places.problems());
      places.unknown().forEach(one -> unread.add(one.reason()));
      for (ImagePlace place : places.places()) {
        if (node == null || place.shared() || place.node().equals(node)) {
          placed = true;
          look(entry, place, found, unread, problems);
        }
      }
    }
    if (found.removeIf(one -> !NamedImage.suits(content(one.volume()), image.type()))) {
      problems.add("it is for another type of guest");
    }
    if (!found.isEmpty()) {
      return new ImagePlanner.Newest(
          found.stream().max(NEWEST_LAST).orElseThrow().volume(), "", false);
    }
    if (!problems.isEmpty()) {
      return new ImagePlanner.Newest(null, "can't be used: " + problems.getFirst(), false);
    }
    if (!unread.isEmpty()) {
      return new ImagePlanner.Newest(null, "can't be had now: " + unread.getFirst(), true);
    }
    return new ImagePlanner.Newest(
        null,
        placed || node == null
            ? "hasn't been downloaded; do that first: pivm apply images"
            : "isn't declared for " + node + "; add that node to the image, or choose another",
        false);
  }

  private static String content(String volume) {
    return volume.substring(volume.indexOf(':') + 1, volume.indexOf('/'));
  }

  private void look(
      DesiredImage entry,
      ImagePlace place,
      List<Found> found,
      List<String> unread,
      List<String> problems) {
    if (!(observation.content(place)
        instanceof ImageObservation.StorageContent.Files(var volumes))) {
      unread.add("the storage " + place + " can't be read");
      return;
    }
    switch (observation.sources().get(entry)) {
      case ImageObservation.Source.Offers(OfferedFile offer) -> {
        try {
          String volume =
              place.storage()
                  + ":"
                  + ImageFile.of(offer.name(), entry.filename(), entry.content()).volume();
          if (downloads || volumes.containsKey(volume)) {
            found.add(new Found(offer.version(), volume));
            return;
          }
        } catch (ImageFile.InvalidNameException unfit) {
          problems.add(String.valueOf(unfit.getMessage()));
        }
      }
      case ImageObservation.Source.Unavailable(String reason) -> unread.add(reason);
      case null -> unread.add("its source wasn't asked");
    }
    stored(entry, place, volumes, found);
  }

  /** An entry that spells its file means no other version. */
  private void stored(
      DesiredImage entry,
      ImagePlace place,
      SortedMap<String, Storage.Volume> volumes,
      List<Found> found) {
    ImageVersions versions = ImageVersions.of(entry);
    for (String volume : volumes.keySet()) {
      String name = PlaceFiles.name(volume);
      ImageRecord known = observation.find(place, volume);
      if (entry.file().isEmpty()
          ? versions.has(name, known)
          : volume.equals(ImageDraft.pinnedVolume(entry, place)) || name.equals(entry.file())) {
        String version =
            versions.pattern() != null
                ? versions.pattern().version(name)
                : Objects.toString(entry.version(), known == null ? "" : known.version());
        found.add(new Found(version, volume));
      }
    }
  }
}
