package pivm.proxmox.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Lists of words, which Proxmox separates by commas, semicolons or spaces. */
public final class WordList {
  private WordList() {}

  /** Returns the words in order (pve-common, src/PVE/ParseUtils.pm, {@code split_list}). */
  public static List<String> split(@Nullable String text) {
    List<String> words = new ArrayList<>();
    if (text != null) {
      boolean byNul = text.indexOf('\0') >= 0;
      int start = 0;
      for (int at = 0; at <= text.length(); at++) {
        if (at == text.length() || separates(text.charAt(at), byNul)) {
          if (at > start) {
            words.add(text.substring(start, at));
          }
          start = at + 1;
        }
      }
    }
    return words;
  }

  /** Returns tags as Proxmox stores them by default: lower case, without duplicates, sorted. */
  public static SortedSet<String> tags(@Nullable String text) {
    var tags = new TreeSet<String>();
    for (String word : split(text)) {
      tags.add(word.toLowerCase(Locale.ROOT));
    }
    return tags;
  }

  /** Returns the tags as one string, as Proxmox would store them. */
  public static String joinTags(Collection<String> tags) {
    return String.join(";", tags(String.join(";", tags)));
  }

  private static boolean separates(char character, boolean byNul) {
    return switch (character) {
      case ',', ';', ' ', '\t', '\r', '\n' -> !byNul;
      default -> character == '\0';
    };
  }
}
