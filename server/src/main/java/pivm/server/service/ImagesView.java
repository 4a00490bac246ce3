package pivm.server.service;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.ImagePlace;
import pivm.engine.kinds.image.ImageState.State;

/**
 * The declared images and their locations.
 *
 * @param places the storages; a local storage is listed once per node
 * @param obsolete files that are no longer declared
 * @param asked seconds since the sources were last checked
 * @param partial true if the user may not see all images
 */
public record ImagesView(
    List<ImagePlace> places,
    List<Image> images,
    List<Image> obsolete,
    long asked,
    boolean partial) {

  /**
   * An image file.
   *
   * @param name the name of its manifest entry
   * @param version the stored or planned version; may be empty
   * @param newest the latest version at the source; empty if not known
   * @param size the size in bytes; 0 if the file doesn't exist yet
   * @param note additional information for the user; may be empty
   */
  public record Image(
      String name,
      String file,
      String version,
      String newest,
      long size,
      List<String> usedBy,
      List<Location> spots,
      String note) {}

  /** The state of an image in one location; the location is null if it isn't known. */
  public record Location(@Nullable ImagePlace place, State state) {

    /** True if the file has to be downloaded. */
    public boolean isDue() {
      return state == State.MISSING || state == State.OUTDATED;
    }
  }

  /** The number of files to download. */
  public long missing() {
    return images.stream().flatMap(image -> image.spots().stream()).filter(Location::isDue).count();
  }
}
