package pivm.engine.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads text files as people's editors and shells save them. */
public final class UserText {
  /** Follows the name of a file that can't be decoded. */
  public static final String NOT_TEXT = " is not UTF-8 text; save it as UTF-8";

  private UserText() {}

  /**
   * Decodes UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes. A UTF-8 file
   * keeps its mark, so that it can be edited or copied as it is.
   *
   * @throws CharacterCodingException for anything else
   */
  public static String decode(byte[] content) throws CharacterCodingException {
    String text = new String(content, charset(content));
    // The slower decoder tells whether a replacement character stands for an error.
    if (text.contains("\uFFFD")) {
      charset(content).newDecoder().decode(ByteBuffer.wrap(content));
    }
    // Without its mark, UTF-16 passes for UTF-8 in which every second character is null.
    if (text.startsWith("\0") || text.startsWith("\0", 1)) {
      throw new CharacterCodingException();
    }
    return text;
  }

  /** Returns the encoding that the byte order mark names. Java's UTF-16 reads the order itself. */
  public static Charset charset(byte[] content) {
    int mark = content.length < 2 ? 0 : ByteBuffer.wrap(content).getChar();
    return mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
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
      String text = decode(content);
      return text.indexOf(0) < 0 ? text : null;
    } catch (CharacterCodingException binary) {
      return null;
    }
  }
}
