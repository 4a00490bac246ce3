package pivm.engine.kinds.image;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Storage;

/** Holds the files on a storage, and determines which of them are obsolete. */
final class PlaceFiles {
  private static final Set<String> CONTENT = Set.of("iso", "vztmpl", "import");

  private final ImagePlace place;
  private final SortedMap<String, Storage.Volume> volumes;
  private final ImageObservation observation;
  private final boolean strict;
  private final Map<String, Claim> claims = new LinkedHashMap<>();
  private final List<ImageVersions> entries = new ArrayList<>();
  private final List<ImageVersions> unsure = new ArrayList<>();

  /** A file required by an entry. */
  private record Claim(ImageVersions entry, String address) {}

  /**
   * An obsolete file.
   *
   * @param since the reason, as part of a sentence
   * @param entry the entry that declares a newer version; null if the file is not declared at all
   */
  record ObsoleteFile(String volume, String since, @Nullable ImageVersions entry) {}

  PlaceFiles(
      ImagePlace place,
      SortedMap<String, Storage.Volume> volumes,
      ImageObservation observation,
      boolean strict) {
    this.place = place;
    this.volumes = volumes;
    this.observation = observation;
    this.strict = strict;
  }

  Storage.@Nullable Volume find(String volume) {
    return volumes.get(volume);
  }

  /** Registers an entry whose latest version is not known, so that none of its files is deleted. */
  void unsure(ImageVersions entry) {
    unsure.add(entry);
  }

  /**
   * Registers the file that an entry requires.
   *
   * @return the source URL of another entry that would store a different file under the same name;
   *     null if there is no conflict
   */
  @Nullable String claim(ImageVersions entry, String volume, String address) {
    Claim earlier = claims.putIfAbsent(volume, new Claim(entry, address));
    if (earlier != null) {
      return earlier.address().equals(address) ? null : earlier.address();
    }
    entries.add(entry);
    return null;
  }

  /** True if an identical earlier entry already requires this file. */
  boolean isClaimedBy(String volume, ImageVersions entry) {
    Claim claim = claims.get(volume);
    return claim != null && claim.entry().equals(entry);
  }

  /** Returns the obsolete files. */
  List<ObsoleteFile> old() {
    List<ObsoleteFile> old = new ArrayList<>();
    Set<String> seen = new HashSet<>(claims.keySet());
    for (ImageVersions entry : entries) {
      versions(entry, seen, old);
    }
    for (Storage.Volume volume : volumes.values()) {
      if (seen.add(volume.id()) && mayGo(volume) && !isUnsure(volume)) {
        old.add(new ObsoleteFile(volume.id(), "no entry declares it", null));
      }
    }
    return old;
  }

  /** Finds the old versions of an entry's image that fall outside the retention limit. */
  private void versions(ImageVersions entry, Set<String> seen, List<ObsoleteFile> old) {
    List<Storage.Volume> others =
        volumes.values().stream()
            .filter(volume -> !claims.containsKey(volume.id()))
            .filter(volume -> entry.has(name(volume.id()), record(volume.id())))
            .filter(volume -> CONTENT.contains(volume.content()))
            .sorted((one, other) -> entry.order().compare(name(other.id()), name(one.id())))
            .toList();
    int keptCount = 1;
    for (Storage.Volume volume : others) {
      if (!seen.add(volume.id())) {
        continue;
      }
      if (keptCount < entry.image().keep()) {
        keptCount++;
      } else if (mayGo(volume) && !isUnsure(volume)) {
        String since =
            "an older version of "
                + entry.image().os()
                + (entry.image().keep() > 1 ? " than the " + entry.image().keep() + " kept" : "");
        old.add(new ObsoleteFile(volume.id(), since, entry));
      }
    }
  }

  private @Nullable ImageRecord record(String volume) {
    return observation.find(place, volume);
  }

  private boolean mayGo(Storage.Volume volume) {
    return CONTENT.contains(volume.content()) && (strict || record(volume.id()) != null);
  }

  private boolean isUnsure(Storage.Volume volume) {
    return unsure.stream().anyMatch(entry -> entry.has(name(volume.id()), record(volume.id())));
  }

  static String name(String volume) {
    return volume.substring(volume.lastIndexOf('/') + 1);
  }
}
