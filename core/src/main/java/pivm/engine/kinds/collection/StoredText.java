package pivm.engine.kinds.collection;

import java.nio.charset.StandardCharsets;

/**
 * Converts text to and from the form in which Proxmox's configuration files keep it.
 *
 * <p>Proxmox reads storage.cfg, jobs.cfg and status.cfg as Latin-1. If it is given a character
 * beyond Latin-1, it writes the whole file as UTF-8 (pve-common, {@code file_set_contents}): it
 * then returns that text byte by byte, and has encoded the text of every other object once more.
 * Sending the bytes as Latin-1 characters stores the same text, and leaves the other objects alone.
 */
final class StoredText {
  private StoredText() {}

  static String stored(String text) {
    return isBelow(0x100, text)
        ? text
        : new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** The inverse of {@link #stored}; any other text is returned unchanged. */
  static String read(String stored) {
    if (isBelow(0x80, stored)) {
      return stored;
    }
    String text = new String(stored.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    return stored(text).equals(stored) ? text : stored;
  }

  private static boolean isBelow(int limit, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= limit) {
        return false;
      }
    }
    return true;
  }
}
