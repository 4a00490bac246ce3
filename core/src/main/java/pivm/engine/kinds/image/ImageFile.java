package pivm.engine.kinds.image;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file in which an image is stored. Only names that pve-storage accepts are allowed
 * (src/PVE/Storage.pm).
 *
 * @param name the file name as shown in the storage's listing
 * @param content {@code iso}, {@code vztmpl} or {@code import}
 * @param packed the compression format of the source file, which must be decompressed; container
 *     templates stay compressed
 */
public record ImageFile(String name, String content, Compression packed) {
  private static final Pattern TEMPLATE = Pattern.compile(".+\\.tar(\\.(gz|xz|zst|bz2))?");
  private static final Pattern ISO = Pattern.compile(".+\\.(iso|img)");
  private static final Pattern DISK = Pattern.compile(".+\\.(ova|qcow2|raw|vmdk)");
  private static final Pattern FOREIGN = Pattern.compile("[^A-Za-z0-9_.-]");

  /**
   * Maximum length of a file name in bytes. Non-ASCII characters are replaced, so each character is
   * one byte.
   */
  private static final int LONGEST = 255;

  /**
   * The suffix that a node appends during a download, {@code .tmp_dwnl.PID} (pve-common,
   * src/PVE/Tools.pm).
   */
  private static final int WHILE_DOWNLOADING = ".tmp_dwnl.4194304".length();

  /** Thrown if the file name doesn't match the content type. */
  public static final class InvalidNameException extends RuntimeException {
    InvalidNameException(String message) {
      super(message);
    }
  }

  /**
   * Determines the name and content type under which a source file is stored.
   *
   * @param filename the name set in the manifest; null for the source's name
   * @param content the content type set in the manifest; null to detect it from the name
   * @throws InvalidNameException if Proxmox would reject the name
   */
  public static ImageFile of(
      String sourceName, @Nullable String filename, @Nullable String content) {
    String name = normalized(filename == null ? sourceName : filename);
    Compression packed = Compression.of(sourceName);
    String bare = packed.without(name);
    String used =
        content != null ? content : contentOf(TEMPLATE.matcher(name).matches() ? name : bare);
    if (used == null) {
      throw new InvalidNameException(
          "unknown file type: "
              + name
              + "; set a filename that ends in .iso or .img, .tar.zst or another archive,"
              + " .qcow2, .raw, .vmdk or .ova");
    }
    if (used.equals("vztmpl")) {
      return checked(new ImageFile(name, used, Compression.NONE));
    }
    return checked(new ImageFile(bare, used, packed));
  }

  private static ImageFile checked(ImageFile file) {
    if (file.name.startsWith(".")) {
      throw new InvalidNameException(
          file.name
              + " starts with a dot, and storages don't list such files (pve-storage,"
              + " src/PVE/Storage/Plugin.pm); set another filename");
    }
    if (file.name.length() > LONGEST) {
      throw new InvalidNameException(
          file.name.substring(0, 40)
              + "… is longer than the "
              + LONGEST
              + " bytes allowed for a file name; set a shorter filename");
    }
    String lower = file.name.toLowerCase(Locale.ROOT);
    boolean fits =
        switch (file.content) {
          case "iso" -> ISO.matcher(lower).matches();
          case "vztmpl" -> TEMPLATE.matcher(lower).matches();
          default -> DISK.matcher(file.name).matches();
        };
    if (!fits) {
      throw new InvalidNameException(
          file.name
              + " can't be stored as "
              + file.content
              + "; set a filename that ends in "
              + endings(file.content));
    }
    return file;
  }

  private static String endings(String content) {
    return switch (content) {
      case "iso" -> ".iso or .img";
      case "vztmpl" -> ".tar, .tar.gz, .tar.xz, .tar.zst or .tar.bz2";
      default -> ".qcow2, .raw, .vmdk or .ova";
    };
  }

  /** Detects the content type from a file name; null if it isn't clear. */
  public static @Nullable String contentOf(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (TEMPLATE.matcher(lower).matches()) {
      return "vztmpl";
    }
    if (ISO.matcher(lower).matches()) {
      return "iso";
    }
    return DISK.matcher(lower).matches() ? "import" : null;
  }

  /** Replaces characters in a file name in the same way as Proxmox does. */
  public static String normalized(String name) {
    String last = name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf('\\')) + 1);
    return FOREIGN.matcher(last).replaceAll("_");
  }

  /** True if PIVM must decompress the file because Proxmox can't do it during the download. */
  public boolean unpackedByPivm() {
    return packed != Compression.NONE && !(content.equals("iso") && packed.byProxmox());
  }

  /**
   * True if the name is short enough to leave room for the temporary suffix that a node appends
   * during a download.
   */
  public boolean nodeCanName() {
    return name.length() + WHILE_DOWNLOADING <= LONGEST;
  }

  /** The volume name without the storage. */
  public String volume() {
    return content + "/" + name;
  }
}
