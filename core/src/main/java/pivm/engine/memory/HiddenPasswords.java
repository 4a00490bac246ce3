package pivm.engine.memory;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.text.JsonParts;
import pivm.engine.text.JsonTree;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.Variables;

/**
 * Keeps what looks like a password out of the stored versions of manifests. Such a value is stored
 * as a short hash, so it only comes back if the present manifests still have it.
 */
public final class HiddenPasswords {
  private static final String MARK = "PIVM_HIDDEN=";
  private static final Pattern HIDDEN = Pattern.compile("\"" + MARK + "\\w+\"");
  private static final Pattern SUSPECT =
      Pattern.compile(
          "(?i)passw|pass\\s*[=:]|secret|token|credential|(?:api|auth).?key|psk|bearer|private.?key|//[^/@\\s:]*:[^/@\\s]+@");

  /** Words of most cloud-init data and sshd settings, which announce no password. */
  private static final Pattern HARMLESS =
      Pattern.compile(
          "NOPASSWD|lock_passwd|PasswordAuthentication|PermitEmptyPasswords|prohibit-password");

  private static final Pattern FREE_TEXT = Pattern.compile("description|comments?|//.*");

  /** A URL with a password, or with a long random word, as those of most webhooks have. */
  private static final Pattern SECRET_URL =
      Pattern.compile(
          "://(?:[^/@\\s:\"]*:[^/@\\s\"]+@|[^\\s\"]*(?:\\w{20}|-\\p{XDigit}{12}|(?i:token|key|auth)=))[^\\s\"]*");

  private final boolean inNotes;

  /** The hidden values of the present manifests, by what stands for them. */
  private final Map<String, String> known = new HashMap<>();

  /** For PIVM's private records, which keep notes so that an undo can bring them back. */
  public HiddenPasswords() {
    this(false);
  }

  private HiddenPasswords(boolean inNotes) {
    this.inNotes = inNotes;
  }

  /** For texts that others may get to read. */
  static HiddenPasswords includingNotes() {
    return new HiddenPasswords(true);
  }

  /**
   * True if a file other than a manifest may have gained a password.
   *
   * @param earlier null if the file is new
   */
  static boolean areAdded(String file, @Nullable String earlier, String text) {
    if (earlier == null) {
      return isSuspect(file + "\n" + text);
    }
    Set<String> old = Set.copyOf(earlier.lines().toList());
    return text.lines().anyMatch(line -> !old.contains(line) && isSuspect(line));
  }

  /**
   * True if a text has gained a URL that seems to hold a secret.
   *
   * @param earlier null if the file is new
   */
  public static boolean areInNewUrl(@Nullable String earlier, String text) {
    return SECRET_URL
        .matcher(text)
        .results()
        .anyMatch(url -> earlier == null || !earlier.contains(url.group()));
  }

  private static boolean isSuspect(String text) {
    return SUSPECT.matcher(HARMLESS.matcher(text).replaceAll("")).find();
  }

  /** Returns the texts to store. Other files than manifests are left out if they may hold one. */
  public SortedMap<String, String> hide(Map<String, String> texts) {
    var stored = new TreeMap<String, String>();
    texts.forEach((file, text) -> {
      boolean manifest = ManifestParts.isManifest(file);
      JsonTree tree = manifest ? new JsonParts(text).value() : null;
      if (tree != null) {
        var hidden = new StringBuilder(text);
        hide("", tree, hidden);
        stored.put(file, hidden.toString());
      } else if (manifest) {
        // A manifest that can't be parsed is of no use, but must not seem to be missing.
        stored.put(file, MARK);
      } else if (!isSuspect(file + "\n" + text)) {
        stored.put(file, text);
      }
    });
    return stored;
  }

  /** Goes from the end to the start, so that the positions stay valid. */
  private void hide(String name, JsonTree value, StringBuilder text) {
    if (value instanceof JsonTree.Obj object) {
      object.members().reversed().forEach(member -> hide(member.name(), member.value(), text));
    } else if (value instanceof JsonTree.Arr list) {
      list.elements().reversed().forEach(element -> hide(name, element, text));
    } else if (value instanceof JsonTree.Text(int start, int end, String content)
        && isPassword(name, content)) {
      String literal = text.substring(start, end);
      String hash = "\"" + MARK + TextDigest.of(literal, 4) + "\"";
      known.put(hash, literal);
      text.replace(start, end, hash);
    }
  }

  private boolean isPassword(String name, String value) {
    if (inNotes
        && FREE_TEXT.matcher(name).matches()
        && Notes.seemToHoldPassword(Notes.KEY, value)) {
      return true;
    }
    if (name.equals("text")) {
      return isSuspect(value);
    }
    boolean variable = !name.equals(name.toLowerCase(Locale.ROOT)) || SUSPECT.matcher(name).find();
    return RedactedValue.hasPassword(name, value)
        || (variable
            && SecretReference.parse(value) == null
            && RedactedValue.hasPassword(Variables.KEY, name + "=" + value));
  }

  /** Returns stored texts with those of their values that {@link #hide} has seen. */
  public Map<String, String> reveal(Map<String, String> stored) {
    var texts = new TreeMap<>(stored);
    texts.replaceAll((_, text) ->
        HIDDEN
            .matcher(text)
            .replaceAll(
                hash -> Matcher.quoteReplacement(known.getOrDefault(hash.group(), hash.group()))));
    return texts;
  }

  /** True if a value couldn't be revealed, so that the texts must not be written. */
  static boolean areIn(Map<String, String> texts) {
    return texts.values().stream().anyMatch(text -> text.contains(MARK));
  }
}
