package pivm.assistant.mcp;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Decodes names in headers. Protocol revision 2026-07-28 encodes names that contain non-ASCII
 * characters.
 */
final class HeaderText {
  private static final String BEGIN = "=?base64?";
  private static final String END = "?=";

  /** Returns null if the header is missing or invalid. */
  static @Nullable String read(@Nullable String header) {
    if (header == null || !header.startsWith(BEGIN) || !header.endsWith(END)) {
      return header;
    }
    try {
      String coded = header.substring(BEGIN.length(), header.length() - END.length());
      return new String(Base64.getDecoder().decode(coded), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException | IndexOutOfBoundsException broken) {
      return null;
    }
  }

  static String write(String name) {
    boolean plain =
        name.equals(name.strip())
            && !name.startsWith(BEGIN)
            && name.chars().allMatch(one -> one >= ' ' && one <= '~');
    return plain
        ? name
        : BEGIN + Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.UTF_8)) + END;
  }

  private HeaderText() {}
}
