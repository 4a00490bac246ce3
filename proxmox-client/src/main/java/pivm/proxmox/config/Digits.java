package pivm.proxmox.config;

/**
 * Recognizes plain whole numbers. Nearly all numbers in manifests and configs have this form, and a
 * regular expression would take much longer to find that out.
 */
public final class Digits {
  /** So many digits always fit into a {@code long}. */
  public static final int OF_LONG = 18;

  private Digits() {}

  /** True if the text consists of 1 to {@code most} ASCII digits. */
  public static boolean only(String text, int most) {
    int length = text.length();
    for (int i = 0; i < length; i++) {
      char at = text.charAt(i);
      if (at < '0' || at > '9') {
        return false;
      }
    }
    return length > 0 && length <= most;
  }

  /** True for a whole number without a sign or leading zeros, which has no shorter spelling. */
  public static boolean isPlainNumber(String text) {
    return only(text, OF_LONG) && (text.length() == 1 || text.charAt(0) != '0');
  }
}
