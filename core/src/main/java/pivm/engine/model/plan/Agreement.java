package pivm.engine.model.plan;

import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What one entry declared, and what its object had, when they last agreed in each field. Both are
 * needed, because Proxmox spells many values in its own way. Only short hashes are kept.
 *
 * @param fields by path; see {@link FieldSelection}
 * @param pending the keys whose pending values were set in Proxmox
 */
record Agreement(SortedMap<String, Hashes> fields, SortedSet<String> pending) {
  /** The hash of a value that isn't known. */
  static final String UNKNOWN = "?";

  static final Agreement NONE = new Agreement(new TreeMap<>(), new TreeSet<>());

  /** The line of an object of which nothing is known, although its entry isn't new. */
  static final String DOUBTED = "- " + Difference.EXISTENCE + "=" + UNKNOWN;

  /**
   * @param declared empty if the field wasn't declared
   * @param actual empty if it wasn't set
   */
  record Hashes(String declared, String actual) {
    static final Hashes NONE = new Hashes("", "");
    static final Hashes NEVER_AGREED = new Hashes(UNKNOWN, UNKNOWN);

    static Hashes parse(String text) {
      int slash = text.indexOf('/');
      return slash < 0
          ? new Hashes(text, text)
          : new Hashes(text.substring(0, slash), text.substring(slash + 1));
    }

    boolean isUnknown() {
      return declared.equals(UNKNOWN);
    }
  }

  Hashes of(String path) {
    return fields.getOrDefault(path, Hashes.NONE);
  }

  boolean isUnknown(String path) {
    return of(path).isUnknown()
        || of(FieldSelection.key(path)).isUnknown()
        || of(Difference.EXISTENCE).isUnknown();
  }

  /** True if the entry has described an existing object. */
  boolean existed() {
    return of(Difference.EXISTENCE).declared().equals(hash(Difference.PRESENT));
  }

  /** Returns the parts of values that the entry declared: {@code net0.tag}. */
  SortedSet<String> parts() {
    var parts = new TreeSet<String>();
    fields.forEach((path, hashes) -> {
      if (path.contains(".") && !hashes.declared().isEmpty() && !isUnknown(path)) {
        parts.add(path);
      }
    });
    return parts;
  }

  /** Returns 40 bits of FNV-1a. A cryptographic hash is slow in a process that has just started. */
  static String hash(@Nullable String value) {
    if (value == null) {
      return "";
    }
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < value.length(); i++) {
      hash = (hash ^ value.charAt(i)) * 0x100000001b3L;
    }
    return Long.toString((hash ^ (hash >>> 40)) & 0xff_ffff_ffffL, Character.MAX_RADIX);
  }

  /**
   * Returns {@code STAMP cores=1d machine=4k/9z net0}: a second hash is the actual one, and a bare
   * key is pending.
   */
  String line(String stamp) {
    var line = new StringBuilder(stamp);
    fields.forEach((path, one) -> {
      line.append(' ')
          .append(path.replace("%", "%25").replace(" ", "%20"))
          .append('=')
          .append(one.declared());
      if (!one.actual().equals(one.declared())) {
        line.append('/').append(one.actual());
      }
    });
    pending.forEach(key -> line.append(' ').append(key));
    return line.toString();
  }

  /** A line that lacks the object's existence is damaged, and tells nothing. */
  static Agreement parse(String line) {
    var fields = new TreeMap<>(Map.of(Difference.EXISTENCE, Hashes.NEVER_AGREED));
    var pending = new TreeSet<String>();
    String[] words = line.split(" ", -1);
    for (int i = 1; i < words.length; i++) {
      int equals = words[i].lastIndexOf('=');
      if (equals < 0) {
        pending.add(words[i]);
      } else {
        fields.put(
            words[i].substring(0, equals).replace("%20", " ").replace("%25", "%"),
            Hashes.parse(words[i].substring(equals + 1)));
      }
    }
    return new Agreement(fields, pending);
  }
}
