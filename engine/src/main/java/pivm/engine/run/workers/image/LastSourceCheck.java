package pivm.engine.run.workers.image;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.ImageState;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The result of the last check of the image sources. It is stored so that the images' state can be
 * shown without checking again.
 *
 * @param there number of files that are as declared
 * @param missing number of files to download or update
 * @param unknown a description of the first problem, or of the first state that couldn't be read;
 *     empty if there is neither
 * @param unknowns number of these problems
 */
public record LastSourceCheck(Instant at, int there, int missing, int unknowns, String unknown) {
  private static final String DOCUMENT = "images/last-look";
  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          new Adapter<>(
              Instant.class,
              at -> Json.of(at.getEpochSecond()),
              json -> Instant.ofEpochSecond(Long.parseLong(String.valueOf(json.asText())))));

  /** Summarizes the states of the images. */
  static LastSourceCheck of(Instant at, List<ImageState> states) {
    int present = 0;
    int missing = 0;
    int unknowns = 0;
    String unknown = "";
    for (ImageState one : states) {
      switch (one.state()) {
        case PRESENT -> present++;
        case MISSING, OUTDATED -> missing++;
        case UNKNOWN, IMPOSSIBLE -> {
          unknowns++;
          unknown = unknown.isEmpty() ? one.os() + ": " + one.note() : unknown;
        }
        case OBSOLETE -> {}
      }
    }
    return new LastSourceCheck(at, present, missing, unknowns, unknown);
  }

  /** Reads the stored result; null if the sources were never checked from this machine. */
  public static @Nullable LastSourceCheck read(Store store) {
    return store.read(DOCUMENT) instanceof Json.Obj form
        ? CODEC.read(LastSourceCheck.class, form)
        : null;
  }

  /**
   * Stores the result. A failure is ignored, so that the check also works without a writable state
   * folder.
   */
  void keep(Store store) {
    try {
      store.change(DOCUMENT, _ -> CODEC.write(this));
    } catch (UncheckedIOException unwritable) {
      // If no result is stored, the images are shown as never having been checked.
      return;
    }
  }
}
