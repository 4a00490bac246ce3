package pivm.engine.kinds.image;

import java.util.Locale;
import pivm.engine.text.Worded;

/** The compression format of a file, detected by its extension. */
public enum Compression implements Worded {
  NONE,
  GZ,
  XZ,
  ZST,
  BZ2;

  public static Compression of(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    for (Compression one : values()) {
      if (one != NONE && lower.endsWith(one.extension())) {
        return one;
      }
    }
    return NONE;
  }

  /** The file extension including the dot; empty for no compression. */
  public String extension() {
    return this == NONE ? "" : "." + word();
  }

  /** Removes the extension from a file name. */
  public String without(String name) {
    return of(name) == this ? name.substring(0, name.length() - extension().length()) : name;
  }

  /**
   * True if Proxmox can decompress the format during a download. Proxmox does this only for ISO
   * images (pve-storage, src/PVE/Storage/Plugin.pm, src/PVE/API2/Storage/Status.pm).
   */
  public boolean byProxmox() {
    return this == GZ || this == ZST || this == BZ2;
  }
}
