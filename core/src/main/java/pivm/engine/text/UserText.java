package pivm.engine.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads text files as people's editors and shells save them. */
public final class UserText {
  private UserText() {}

  /**
   * Decodes UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes. A UTF-8 file
   * keeps its mark, so that it can be copied as it is.
   *
   * @throws IOException for anything else; the message is part of a sentence
   */
  public static String decode(byte[] content, String name) throws IOException {
    int mark = content.length < 2 ? 0 : ByteBuffer.wrap(content).getChar();
    var charset =
        mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    String problem = name + " is not UTF-8 text; save it as UTF-8";
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(content)).toString();
      // Without its mark, UTF-16 passes for UTF-8 in which every second character is null.
      if (text.chars().limit(2).anyMatch(one -> one == 0)) {
        throw new IOException(problem);
      }
      return text;
    } catch (CharacterCodingException other) {
      throw new IOException(problem, other);
    }
  }

  public static String withoutMark(String text) {
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /** Drops the byte order mark, and converts the line ends. */
  public static String forUnix(String text) {
    return withoutMark(text.contains("\n") ? text.replace("\r\n", "\n") : text.replace('\r', '\n'));
  }

  /** Like {@link #decode}; null for binary content. */
  public static @Nullable String ifText(byte[] content) {
    try {
      String text = decode(content, "");
      return text.indexOf(0) < 0 ? text : null;
    } catch (IOException binary) {
      return null;
    }
  }
}
