package pivm.engine.model.manifest;

/** The source from which a guest is created. The source isn't compared once the guest exists. */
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
}
