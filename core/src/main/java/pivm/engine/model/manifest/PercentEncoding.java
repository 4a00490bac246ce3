package pivm.engine.model.manifest;

/** Detects URL-encoded text, the format in which Proxmox stores SSH keys. */
public final class PercentEncoding {
  private PercentEncoding() {}

  /**
   * True if the text is evidently percent-encoded: it contains no spaces, and each percent sign is
   * followed by two hexadecimal digits.
   */
  public static boolean looksEncoded(String text) {
    for (int at = 0; at < text.length(); at++) {
      char sign = text.charAt(at);
      boolean escape =
          at + 2 < text.length()
              && Character.digit(text.charAt(at + 1), 16) >= 0
              && Character.digit(text.charAt(at + 2), 16) >= 0;
      if (sign <= ' ' || sign > '~' || (sign == '%' && !escape)) {
        return false;
      }
    }
    return text.indexOf('%') >= 0;
  }
}
