package pivm.engine.model.manifest;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The declared images.
 *
 * @param storage storage to use if an entry doesn't specify a storage; null for PIVM's own setting
 * @param schedule a systemd calendar expression; null for the default
 * @param deletesObsolete true if the manifest allows deleting obsolete images
 * @param strict true if files that PIVM didn't download can be obsolete too
 * @param partial true if the manifest has further entries, so that no file counts as obsolete
 */
public record DesiredImages(
    List<DesiredImage> images,
    @Nullable String storage,
    @Nullable String schedule,
    boolean deletesObsolete,
    boolean strict,
    boolean partial) {
  public static final DesiredImages NONE = new DesiredImages(List.of(), null, null, false, false);

  public DesiredImages {
    images = List.copyOf(images);
  }

  public DesiredImages(
      List<DesiredImage> images,
      @Nullable String storage,
      @Nullable String schedule,
      boolean deletesObsolete,
      boolean strict) {
    this(images, storage, schedule, deletesObsolete, strict, false);
  }

  public DesiredImages only(Predicate<DesiredImage> wanted) {
    return new DesiredImages(
        images.stream().filter(wanted).toList(), storage, schedule, false, strict, true);
  }

  /** Returns the images needed to create the given guests; all images if no guests are given. */
  public DesiredImages neededBy(DesiredState guests, SortedSet<Integer> vmids) {
    if (vmids.isEmpty()) {
      return this;
    }
    var volumes = new TreeSet<String>();
    var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (DesiredGuest guest : guests.only(vmids).guests()) {
      if (guest.named() != null) {
        names.add(guest.named().name());
      }
      switch (guest.origin()) {
        case Origin.ContainerTemplate(String volume) -> volumes.add(volume);
        case Origin.DiskImage(String volume) -> volumes.add(volume);
        case Origin.Iso(String volume) -> volumes.add(volume);
        case Origin.Clone _, Origin.Named _, Origin.Image _, Origin.Existing _, Origin.Blank _ -> {}
      }
    }
    return only(image ->
        names.contains(image.os())
            || volumes.stream()
                .anyMatch(volume ->
                    volume.endsWith("/" + image.file())
                        || (image.source() instanceof ImageSource.Local
                            && volume.endsWith(
                                "/" + image.file().replaceFirst("\\.(gz|xz|zst|bz2)$", "")))));
  }

  /** True if both declare the same, wherever in their files they do. */
  public boolean declaresAs(DesiredImages other) {
    return withoutPlaces().equals(other.withoutPlaces());
  }

  private DesiredImages withoutPlaces() {
    List<DesiredImage> plain =
        images.stream()
            .map(one ->
                new DesiredImage(
                    new Place("", 0, 0),
                    one.os(),
                    one.version(),
                    one.source(),
                    one.filename(),
                    one.checksum(),
                    one.checksumUrl(),
                    one.content(),
                    one.nodes(),
                    one.storage(),
                    one.keep()))
            .toList();
    return new DesiredImages(plain, storage, schedule, deletesObsolete, strict);
  }
}
