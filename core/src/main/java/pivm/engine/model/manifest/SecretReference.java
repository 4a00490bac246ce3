package pivm.engine.model.manifest;

import org.jspecify.annotations.Nullable;

/**
 * The location of a secret. The secret is only read by the step that sends it.
 *
 * @param locator the variable, path or credential name; for an encrypted secret, the ciphertext in
 *     Base64
 */
public record SecretReference(Source source, String locator) {

  /** The types of secret sources. */
  public enum Source {
    /** An environment variable. */
    ENV("env"),
    /** A file that contains nothing but the secret. A single trailing line break is ignored. */
    FILE("file"),
    /** A systemd credential of the running unit. */
    SYSTEMD("systemd"),
    /** The secret itself, encrypted for the manager's key. */
    AGE("age");

    private final String word;

    Source(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  /**
   * Parses {@code env:NAME}, {@code file:PATH}, {@code systemd:NAME} or {@code age:CIPHERTEXT}.
   *
   * @return null if the text isn't a reference
   */
  public static @Nullable SecretReference parse(String text) {
    for (Source source : Source.values()) {
      String prefix = source.word() + ":";
      if (text.startsWith(prefix) && text.length() > prefix.length()) {
        return new SecretReference(source, text.substring(prefix.length()));
      }
    }
    return null;
  }

  /**
   * Returns the reference as it is shown to users. Ciphertext is long and means nothing to a
   * reader, so it isn't shown.
   */
  public String shown() {
    return source == Source.AGE ? "encrypted" : toString();
  }

  /** Returns the reference as it is written in manifests: {@code env:NAME}. */
  @Override
  public String toString() {
    return source.word() + ":" + locator;
  }
}
