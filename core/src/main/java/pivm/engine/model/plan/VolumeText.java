package pivm.engine.model.plan;

/** Finds volumes in the values of config keys. */
public final class VolumeText {

  /**
   * True if a value refers to the volume or to a part of it. A longer name that merely contains the
   * volume's name doesn't count.
   */
  public static boolean names(String text, String volume) {
    int at = text.indexOf(volume);
    while (at >= 0) {
      int end = at + volume.length();
      boolean ends = end == text.length() || ",/;".indexOf(text.charAt(end)) >= 0;
      boolean begins = at == 0 || "=,;".indexOf(text.charAt(at - 1)) >= 0;
      if (begins && ends) {
        return true;
      }
      at = text.indexOf(volume, at + 1);
    }
    return false;
  }

  private VolumeText() {}
}
