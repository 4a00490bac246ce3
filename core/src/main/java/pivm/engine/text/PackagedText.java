package pivm.engine.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Reads the scripts and tables that are part of PIVM. */
public final class PackagedText {
  private PackagedText() {}

  /** Reads the resource next to a class. */
  public static String of(Class<?> neighbour, String name) {
    try (InputStream text = neighbour.getResourceAsStream(name)) {
      byte[] bytes = Objects.requireNonNull(text, name + " is missing").readAllBytes();
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(name + " can't be read", unreadable);
    }
  }
}
