package pivm.engine.store.observed;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** A line behind its checksum, since an undo must not restore a damaged value. */
final class CheckedLine {
  private static final int DIGITS = 8;

  private CheckedLine() {}

  static String of(String text) {
    return checksum(text) + " " + text + "\n";
  }

  /** Returns null for a damaged line. */
  static @Nullable String read(String line) {
    String text = line.substring(Math.min(DIGITS + 1, line.length()));
    return !text.isEmpty() && line.startsWith(checksum(text)) ? text : null;
  }

  private static String checksum(String text) {
    var sum = new CRC32();
    sum.update(text.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) sum.getValue());
  }

  /** Returns a file's text, whatever its bytes are; empty if it doesn't exist. */
  static String text(Path file) throws IOException {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (NoSuchFileException none) {
      return "";
    }
  }
}
