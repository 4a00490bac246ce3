package pivm.engine.memory;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.TextDigest;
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

  /** The hidden values of the present manifests, by what stands for them. */
  private final Map<String, String> known = new HashMap<>();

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
      } else if (!SUSPECT.matcher(file + "\n" + text).find()) {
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

  private static boolean isPassword(String name, String value) {
    if (name.equals("text")) {
      return SUSPECT.matcher(value).find();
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
