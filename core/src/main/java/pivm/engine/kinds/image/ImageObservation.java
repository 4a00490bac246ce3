package pivm.engine.kinds.image;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredImage;

/**
 * The observed state that declared images are compared with.
 *
 * @param cluster the cluster's name, which selects the records that apply; empty for a cluster
 *     without a name
 * @param sources the response of each entry's source
 * @param places the files on each storage
 * @param records files that PIVM has stored in this cluster
 * @param uses files used by guests; null if this wasn't checked because no file needs to be deleted
 */
public record ImageObservation(
    String cluster,
    Map<DesiredImage, Source> sources,
    SortedMap<ImagePlace, StorageContent> places,
    List<ImageRecord> records,
    @Nullable Uses uses) {

  /** The response of a source. */
  public sealed interface Source {

    /** The source offers a matching file. */
    record Offers(OfferedFile offer) implements Source {}

    /** The source can't be reached or has no matching file. */
    record Unavailable(String reason) implements Source {}
  }

  /** The content of a storage. */
  public sealed interface StorageContent {

    /** The files by volume id. */
    record Files(SortedMap<String, Storage.Volume> volumes) implements StorageContent {
      public Files {
        volumes = Collections.unmodifiableSortedMap(new TreeMap<>(volumes));
      }
    }

    record Hidden(String reason) implements StorageContent {}
  }

  /**
   * The files used by guests.
   *
   * @param used a guest, its node and a volume in its configuration
   * @param unread guests whose configuration could not be read, with the reason
   */
  public record Uses(List<Used> used, Map<String, String> unread) {
    public Uses {
      used = List.copyOf(used);
      unread = Collections.unmodifiableMap(new TreeMap<>(unread));
    }

    /** A volume used by a guest. */
    public record Used(String guest, String node, String volume) {}
  }

  public ImageObservation {
    sources = Collections.unmodifiableMap(new HashMap<>(sources));
    places = Collections.unmodifiableSortedMap(new TreeMap<>(places));
    records = List.copyOf(records);
  }

  public ImageObservation withUses(Uses read) {
    return new ImageObservation(cluster, sources, places, records, read);
  }

  /** A storage that wasn't listed is one that the plan adds, and counts as empty. */
  StorageContent content(ImagePlace place) {
    return places.getOrDefault(place, new StorageContent.Files(new TreeMap<>()));
  }

  /** Returns the record of a file; null if PIVM didn't store it. */
  public @Nullable ImageRecord find(ImagePlace place, String volume) {
    for (ImageRecord imageRecord : records) {
      if (imageRecord.volume().equals(volume) && imageRecord.node().equals(place.owner())) {
        return imageRecord;
      }
    }
    return null;
  }
}
