package pivm.engine.model.manifest.schema;

import java.util.List;

/** The fields of image manifests, used by both the reader and the JSON schema. */
public final class ImageFields {
  static final String STORAGE_NAME = "[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]";
  private static final String WEB = "https?://[^\\s/?#]+\\S*";

  /** An OCI repository without a tag (pve-storage, src/PVE/API2/Storage/Status.pm). */
  private static final String REPOSITORY =
      "oci:(?:[A-Za-z0-9.-]+(?::[0-9]+)?/)?[a-z0-9]+(?:[._-]+[a-z0-9]+)*(?:/[a-z0-9]+(?:[._-]+[a-z0-9]+)*)*";

  /** The last form can only be judged once the reader has filled in the version. */
  private static final String URL =
      String.join(
          "|",
          WEB,
          "file:\\S*",
          REPOSITORY + ":\\w[\\w.-]{0,127}",
          "pveam:[A-Za-z0-9_.+~-]+\\.tar(\\.(gz|xz|zst|bz2))?",
          "\\S*\\$\\{version\\}\\S*");

  private static final String TRIMMED = "\\S|\\S.*\\S";

  /** The top-level settings of a manifest. */
  public static final SchemaFields SETTINGS =
      new SchemaFields()
          .plain(
              "storage",
              storage(),
              false,
              "Storage to use if an entry doesn't specify a storage; default: local")
          .plain(
              "schedule",
              new FieldShape.Pattern("\\S.*", "a systemd calendar expression"),
              false,
              "Schedule for updating images (systemd calendar expression); default: *-*-* 03:00")
          .plain(
              "obsolete",
              new FieldShape.Choice(List.of("report", "delete")),
              false,
              "What to do with older versions that no guest uses")
          .plain(
              "strict",
              new FieldShape.Flag(),
              false,
              "true: files that PIVM didn't download can also count as obsolete");

  /** The fields of an entry. */
  public static final SchemaFields ENTRY =
      new SchemaFields()
          .plain("os", text("a name"), false, "Name of the image, without the version")
          .plain(
              "version",
              new FieldShape.Pattern(TRIMMED, "a version", true),
              false,
              "Version to use instead of the newest one; this value is substituted for ${version}")
          .plain(
              "filename",
              new FieldShape.Pattern("[A-Za-z0-9_.-]{1,255}", "letters, digits, dots, dashes, _"),
              false,
              "File name on the storage; default: the name at the source")
          .plain(
              "url",
              new FieldShape.Pattern(
                  URL, "https://…, file:PATH, oci:REPOSITORY:TAG or pveam:TEMPLATE.tar.zst"),
              false,
              "Address of the file: https://…, file:PATH, oci:REPOSITORY:TAG, pveam:TEMPLATE")
          .plain(
              "source_page",
              new FieldShape.Pattern(
                  WEB + "|" + REPOSITORY + "|pveam", "https://…, oci:REPOSITORY or pveam"),
              false,
              "Where to look for the newest version: https://…, oci:REPOSITORY, pveam")
          .plain(
              "pattern",
              text("a regular expression"),
              false,
              "Regular expression for file names; of the matching files, the newest version is used")
          .plain(
              "checksum",
              new FieldShape.Pattern(
                  "[A-Za-z0-9-]+:[0-9A-Fa-f]{32,128}", "sha256: followed by 64 hexadecimal digits"),
              false,
              "Checksum of the file at the source: sha256:HEX")
          .plain(
              "checksum_url",
              new FieldShape.Pattern(WEB, "an address that starts with https://"),
              false,
              "URL of a checksum file; default: the checksum file published alongside the image")
          .plain(
              "type",
              new FieldShape.Choice(List.of("iso", "vztmpl", "import")),
              false,
              "Content type on the storage; by default, it is derived from the file name")
          .plain(
              "node",
              new FieldShape.Names(
                  new FieldShape.Pattern(SchemaFields.NODE_NAME, "the name of a node")),
              false,
              "Nodes to store the image on; default: all nodes that have the storage")
          .plain("storage", storage(), false, "Storage for the image")
          .plain(
              "keep",
              new FieldShape.Whole(1, 100),
              false,
              "Number of versions to keep; default: 1");

  private static FieldShape storage() {
    return new FieldShape.Pattern(STORAGE_NAME, "a storage's name");
  }

  private static FieldShape text(String form) {
    return new FieldShape.Pattern(TRIMMED, form);
  }

  private ImageFields() {}
}
