package pivm.proxmox.schema;

/** The number at the end of a numbered key such as {@code net0}. */
public final class KeyNumber {

  private KeyNumber() {}

  /**
   * Returns the position at which the number starts, or the length of the name if there is no
   * number.
   */
  public static int start(String name) {
    int digits = name.length();
    while (digits > 0 && Character.isDigit(name.charAt(digits - 1))) {
      digits--;
    }
    return digits;
  }
}
