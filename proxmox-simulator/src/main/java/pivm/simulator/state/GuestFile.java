package pivm.simulator.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A file inside a guest.
 *
 * @param content one character for each byte
 * @param owner the numbers of its user and group, such as {@code 0:0}
 * @param mode in octal
 */
public record GuestFile(String content, String owner, String mode) {
  public static final GuestFile EMPTY = new GuestFile("", "0:0", "644");

  public static GuestFile of(String text) {
    return EMPTY.with(text.getBytes(UTF_8));
  }

  public byte[] bytes() {
    return content.getBytes(ISO_8859_1);
  }

  public String text() {
    return new String(bytes(), UTF_8);
  }

  public GuestFile with(byte[] other) {
    return new GuestFile(new String(other, ISO_8859_1), owner, mode);
  }

  public GuestFile plus(byte[] more) {
    return new GuestFile(content + new String(more, ISO_8859_1), owner, mode);
  }
}
