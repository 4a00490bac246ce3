package pivm.engine.model.manifest;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The source from which a guest is created. Only an {@link Image} is compared once the guest
 * exists.
 */
public sealed interface Origin {

  /** A container template or OCI archive, {@code STORAGE:vztmpl/FILE}. */
  record ContainerTemplate(String volume) implements Origin {}

  /** A VM that boots from an ISO image, {@code STORAGE:iso/FILE}. */
  record Iso(String volume) implements Origin {}

  /** A VM whose first disk is a copy of a disk image, {@code STORAGE:import/FILE}. */
  record DiskImage(String volume) implements Origin {}

  /**
   * A clone of another guest.
   *
   * @param linked true for a linked clone, whose source must be a template
   */
  record Clone(int source, boolean linked) implements Origin {}

  /**
   * The name of a guest or of a declared image. Planning replaces it with what it means.
   *
   * @param lack why no guest can be created from it; null if it hasn't been looked up for that
   */
  record Named(String name, boolean linked, @Nullable Lack lack) implements Origin {
    /**
     * @param unread true if it may pass by itself
     */
    public record Lack(String reason, boolean unread) {}

    private static final Pattern NAME =
        Pattern.compile(
            "(?i)(?!existing$|.*\\.(iso|img|qcow2|raw|vmdk|ova|tar(\\.\\w+)?)$)(?=.*[a-z])[a-z0-9][\\w.+-]*");

    /** True if a value of {@code template} is a name, and not a VMID or a file. */
    public static boolean is(String template) {
      return NAME.matcher(template).matches();
    }

    public Named lacking(String reason, boolean unread) {
      return new Named(name, linked, new Lack(reason, unread));
    }
  }

  /** True if the guest may have settings and disks that its entry doesn't declare. */
  default boolean mayBringSettings() {
    return this instanceof Clone || this instanceof Existing || this instanceof Named;
  }

  /** Returns the template or image on a storage that the guest is created from; null if none. */
  default @Nullable String file() {
    return switch (this) {
      case ContainerTemplate(String volume) -> volume;
      case Iso(String volume) -> volume;
      case DiskImage(String volume) -> volume;
      case Clone _, Named _, Image _, Existing _, Blank _ -> null;
    };
  }

  /** Returns the origin for a valid {@code STORAGE:CONTENT/FILE}. */
  static Origin ofVolume(String volume) {
    return volume.contains(":vztmpl/")
        ? new ContainerTemplate(volume)
        : volume.contains(":iso/") ? new Iso(volume) : new DiskImage(volume);
  }

  /** An adopted guest. The guest must already exist, because PIVM never creates it. */
  record Existing() implements Origin {}

  /** A VM with an empty disk and no installation medium. */
  record Blank() implements Origin {}

  /**
   * An image in a registry, which the container follows.
   *
   * @param updates when a newer image may replace the root disk without approval
   */
  record Image(ImageReference reference, DesiredGuest.Restart updates) implements Origin {
    /** The name of the image among the fields of plans and journals. */
    public static final String FIELD = "image";

    /** The value of {@code template}. */
    public String text() {
      return ImageReference.PREFIX + reference.text();
    }
  }
}
