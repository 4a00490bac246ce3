package pivm.engine.model.manifest;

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
