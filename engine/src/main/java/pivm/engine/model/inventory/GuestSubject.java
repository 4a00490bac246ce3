package pivm.engine.model.inventory;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/**
 * The words that name a guest in plans and messages: {@code lxc 210 proxy-01}.
 *
 * @param name empty if the guest has none
 */
public record GuestSubject(GuestType type, int vmid, String name) {
  public String text() {
    return type.manifestName() + " " + vmid + (name.isEmpty() ? "" : " " + name);
  }

  /** Returns the name, or the VMID if the guest has no name. */
  public String shortName() {
    return name.isEmpty() ? Integer.toString(vmid) : name;
  }

  /** Reverses {@link #text}; returns null for the subject of anything but a guest. */
  public static @Nullable GuestSubject parse(String subject) {
    String[] words = subject.split(" ", 3);
    for (GuestType type : GuestType.values()) {
      if (words.length > 1 && words[0].equals(type.manifestName()) && isVmid(words[1])) {
        return new GuestSubject(type, Integer.parseInt(words[1]), words.length > 2 ? words[2] : "");
      }
    }
    return null;
  }

  private static boolean isVmid(String word) {
    return !word.isEmpty() && word.length() <= 9 && word.chars().allMatch(Character::isDigit);
  }
}
