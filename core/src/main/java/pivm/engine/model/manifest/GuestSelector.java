package pivm.engine.model.manifest;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Selects guests by VMID, VMID range, {@code tag:NAME}, {@code pool:NAME}, {@code node:NAME} or
 * name pattern. A name pattern may be prefixed with {@code name:}.
 */
public sealed interface GuestSelector {
  Pattern VMID = Pattern.compile("[1-9]\\d{2,8}");
  Pattern RANGE = Pattern.compile("([1-9]\\d{2,8})-([1-9]\\d{2,8})");

  record Vmid(int vmid) implements GuestSelector {}

  /** All guests in a range of VMIDs, including both ends. */
  record Range(int first, int last) implements GuestSelector {}

  record Tag(String tag) implements GuestSelector {}

  /** A pool, including nested ones. */
  record Pool(String pool) implements GuestSelector {}

  record Node(String node) implements GuestSelector {}

  /**
   * @param pattern a name with {@code *} for any text and {@code ?} for one character
   */
  record Name(String pattern) implements GuestSelector {
    /** True if the selector is a single name without wildcards. */
    public boolean exact() {
      return !pattern.contains("*") && !pattern.contains("?");
    }

    private boolean fits(String name) {
      if (exact()) {
        return pattern.equalsIgnoreCase(name);
      }
      var regex = new StringBuilder();
      for (char one : pattern.toLowerCase(Locale.ROOT).toCharArray()) {
        regex.append(
            switch (one) {
              case '*' -> ".*";
              case '?' -> ".";
              default -> Pattern.quote(String.valueOf(one));
            });
      }
      return Pattern.matches(regex.toString(), name.toLowerCase(Locale.ROOT));
    }
  }

  static GuestSelector of(String word) {
    if (VMID.matcher(word).matches()) {
      return new Vmid(Integer.parseInt(word));
    }
    Matcher range = RANGE.matcher(word);
    if (range.matches()) {
      return new Range(Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)));
    }
    int colon = word.indexOf(':');
    String rest = word.substring(colon + 1);
    return switch (colon < 0 ? "" : word.substring(0, colon)) {
      // Proxmox stores tags in lower case.
      case "tag" -> new Tag(rest.toLowerCase(Locale.ROOT));
      case "pool" -> new Pool(rest);
      case "node" -> new Node(rest);
      case "name" -> new Name(rest);
      default -> new Name(word);
    };
  }

  /** Returns the selector as users type it. */
  default String word() {
    return switch (this) {
      case Vmid(int vmid) -> Integer.toString(vmid);
      case Range(int first, int last) -> first + "-" + last;
      case Tag(String tag) -> "tag:" + tag;
      case Pool(String pool) -> "pool:" + pool;
      case Node(String node) -> "node:" + node;
      case Name(String pattern) -> pattern;
    };
  }

  /**
   * True if the selector matches the guest.
   *
   * @param pool null if the guest is not in a pool
   * @param node null if not known
   */
  default boolean selects(
      int vmid, String name, Set<String> tags, @Nullable String pool, @Nullable String node) {
    return switch (this) {
      case Vmid(int one) -> one == vmid;
      case Range(int first, int last) -> first <= vmid && vmid <= last;
      case Tag(String tag) -> tags.contains(tag);
      case Pool(String parentPool) ->
          pool != null && (pool.equals(parentPool) || pool.startsWith(parentPool + "/"));
      case Node(String one) -> one.equals(node);
      case Name pattern -> pattern.fits(name);
    };
  }
}
