package pivm.engine.kinds.guest.adopt;

import java.util.Comparator;
import pivm.proxmox.schema.KeyNumber;

/** Natural sort order of keys: {@code scsi2} before {@code scsi10}. */
enum NaturalOrder implements Comparator<String> {
  INSTANCE;

  @Override
  public int compare(String one, String other) {
    int first = KeyNumber.start(one);
    int second = KeyNumber.start(other);
    int names = one.substring(0, first).compareTo(other.substring(0, second));
    if (names != 0) {
      return names;
    }
    int lengths = Integer.compare(one.length(), other.length());
    return lengths == 0 ? one.compareTo(other) : lengths;
  }
}
