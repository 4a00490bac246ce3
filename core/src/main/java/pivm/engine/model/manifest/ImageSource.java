package pivm.engine.model.manifest;

/** The source of an image. */
public sealed interface ImageSource {

  /** A file on a web server; {@code ${version}} has already been replaced. */
  record Address(String url) implements ImageSource {}

  /**
   * The latest matching file that a web page links to.
   *
   * @param page may contain {@code ${version}} as a folder; the latest folder is used
   * @param pattern a regular expression for the whole file name
   */
  record Page(String page, String pattern) implements ImageSource {}

  /** A container template from Proxmox's template catalog. */
  record Template(String name) implements ImageSource {}

  /** The latest matching container template in Proxmox's template catalog. */
  record Templates(String pattern) implements ImageSource {}

  /** A container image in a registry, {@code REGISTRY/REPOSITORY:TAG}. */
  record Oci(String reference) implements ImageSource {}

  /** The latest matching tag in a registry. */
  record OciTags(String repository, String pattern) implements ImageSource {}
}
