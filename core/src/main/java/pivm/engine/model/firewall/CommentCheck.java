package pivm.engine.model.firewall;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Tells which comments don't survive in a {@code .fw} file. */
public final class CommentCheck {
  private CommentCheck() {}

  /**
   * Proxmox trims a line before it decodes it, so a character's last byte may count as space.
   *
   * @return null if the comment is read as it was written
   */
  public static @Nullable String problem(String comment) {
    if (comment.isEmpty()) {
      return null;
    }
    if (comment.equals("0")) {
      return "Proxmox drops the comment 0; add a word";
    }
    if (comment.codePoints().anyMatch(CommentCheck::isUnprintable)) {
      return "a comment is a single line without control characters";
    }
    String last = Character.toString(comment.codePointBefore(comment.length()));
    byte[] bytes = last.getBytes(StandardCharsets.UTF_8);
    int end = Byte.toUnsignedInt(bytes[bytes.length - 1]);
    return end == 0xA0 || end == 0x85
        ? "Proxmox can damage a comment that ends in '" + last + "'; add a full stop"
        : null;
  }

  private static boolean isUnprintable(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          character != '\t';
      default -> false;
    };
  }
}
