package pivm.engine.observe;

import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Parses values that Proxmox writes as text. */
final class TextSets {
  private TextSets() {}

  /** Returns the words of a list in sorted order; the result is empty if the text is null. */
  static SortedSet<String> of(@Nullable String text) {
    return new TreeSet<>(pivm.proxmox.config.WordList.split(text));
  }

  /** Parses a VMID; returns null if the text isn't one. */
  static @Nullable Integer vmid(@Nullable String text) {
    try {
      return text == null ? null : Integer.valueOf(text.strip());
    } catch (NumberFormatException notANumber) {
      return null;
    }
  }
}
