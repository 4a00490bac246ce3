package pivm.engine.memory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.memory.ManifestParts.Part;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.text.JsonParts;
import pivm.engine.text.JsonTree;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.config.Variables;

/**
 * Keeps what looks like a password out of commits, and out of the stored versions of manifests.
 * There, such a value is a short hash, so it only comes back if the present manifests still have
 * it.
 */
public final class HiddenPasswords {
  private static final String MARK = "PIVM_HIDDEN=";
  private static final Pattern HIDDEN =
      Pattern.compile("\"" + MARK + "\\w+\"|/\\*" + MARK + "\\w+\\*/");

  /** A string, or in the first group a comment. */
  private static final Pattern COMMENT =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|(//.*|/\\*(?s:.*?)\\*/)");

  /** Most values are too plain to be worth a closer look. */
  private static final Pattern PLAIN = Pattern.compile("[\\w.-]{0,15}");

  private static final Pattern FREE_TEXT = Pattern.compile("description|comments?");

  /** The ids of files that are private by convention, not for a secret. */
  private static final Pattern SUDOERS = Pattern.compile("[^/]*/etc/sudoers(?:\\.d/[^/]+)?");

  private final boolean forOthers;

  /** The hidden values of the present manifests, by what stands for them. */
  private final Map<String, String> known = new HashMap<>();

  /** The present manifests, until a stored version needs their values. */
  private Map<String, String> unsearched = Map.of();

  /** For PIVM's private records, which keep notes so that an undo can bring them back. */
  public HiddenPasswords() {
    this(false);
  }

  private HiddenPasswords(boolean forOthers) {
    this.forOthers = forOthers;
  }

  /** Returns what reveals the values that the present manifests still have. */
  public static HiddenPasswords knowing(Map<String, String> present) {
    var passwords = new HiddenPasswords();
    passwords.unsearched = present;
    return passwords;
  }

  /**
   * Returns the entries and files that must not be committed, because they seem to have gained a
   * password.
   *
   * @param privateFiles the files that other users can't read
   */
  public static List<Part> gained(
      Map<String, String> committed, Map<String, String> texts, Set<String> privateFiles) {
    var parts = new ManifestParts();
    var changed = new TreeMap<>(texts);
    changed.entrySet().removeIf(file -> file.getValue().equals(committed.get(file.getKey())));
    Map<String, String> hidden = new HiddenPasswords(true).hide(changed);
    var found = new LinkedHashSet<Part>();
    for (Part part : parts.smallestChanged(committed, texts)) {
      if (ManifestParts.isManifest(part.file())
          && hidden.containsKey(part.file())
          && parts.differs(part, texts, hidden)) {
        found.add(parts.entry(part, texts));
      }
    }
    var closed = new HashSet<>(privateFiles);
    for (JsonTree.Obj file : privateEntries(texts)) {
      closed.add(text(file, DeclaredContent.SOURCE));
    }
    changed.forEach((file, text) -> {
      String earlier = committed.get(file);
      if (ManifestParts.isManifest(file)
          ? hasNewComment(earlier, parts.with(texts, committed, found).getOrDefault(file, ""))
          : closed.contains(file) || areAdded(file, earlier, text)) {
        found.add(new Part(file, List.of()));
      }
    });
    return List.copyOf(found);
  }

  /** Not every comment belongs to an entry. */
  private static boolean hasNewComment(@Nullable String earlier, String text) {
    return COMMENT
        .matcher(text)
        .results()
        .anyMatch(
            one -> isSecretComment(one) && (earlier == null || !earlier.contains(one.group())));
  }

  private static boolean isSecretComment(MatchResult found) {
    return found.group(1) != null && SecretText.isIn(found.group(1));
  }

  /** Returns the entries of the nodes' files that not all users may read. */
  private static List<JsonTree.Obj> privateEntries(Map<String, String> texts) {
    String text = texts.get(ResourceKinds.of(SystemRows.FILES).path());
    JsonParts files = text == null ? null : new JsonParts(text).at(List.of("files"));
    return files != null && files.value() instanceof JsonTree.Arr list
        ? list.elements().stream()
            .flatMap(one -> one instanceof JsonTree.Obj entry ? Stream.of(entry) : Stream.empty())
            .filter(HiddenPasswords::isPrivate)
            .toList()
        : List.of();
  }

  private static boolean isPrivate(JsonTree.Obj entry) {
    String mode = text(entry, "mode");
    return mode.matches("\\d+")
        && DeclaredContent.isPrivate(mode)
        && !SUDOERS.matcher(text(entry, "id")).matches();
  }

  /** Returns an empty text if there is no such member. */
  private static String text(JsonTree.Obj entry, String name) {
    return entry.members().stream()
        .filter(member -> member.name().equals(name))
        .map(member ->
            member.value() instanceof JsonTree.Text text ? text.value() : member.value().describe())
        .findFirst()
        .orElse("");
  }

  /**
   * True if a file other than a manifest seems to have gained a password.
   *
   * @param earlier null if the file is new
   */
  public static boolean areAdded(String file, @Nullable String earlier, String text) {
    if (earlier == null) {
      return SecretText.isName(file.replaceFirst("s?(\\.\\w+)?$", "")) || SecretText.isInFile(text);
    }
    Set<String> old = Set.copyOf(earlier.lines().toList());
    return SecretText.isInFile(
        SecretText.withoutPublicKeys(text)
            .lines()
            .filter(line -> !old.contains(line))
            .collect(Collectors.joining("\n")));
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
        stored.put(
            file,
            COMMENT
                .matcher(hidden)
                .replaceAll(one -> isSecretComment(one) ? hash("/*", one.group(), "*/") : "$0"));
      } else if (manifest) {
        // A manifest that can't be parsed is of no use, but must not seem to be missing.
        stored.put(file, MARK);
      } else if (!areAdded(file, null, text)) {
        stored.put(file, text);
      }
    });
    return stored;
  }

  /** Goes from the end to the start, so that the positions stay valid. */
  private void hide(String name, JsonTree value, StringBuilder text) {
    if (value instanceof JsonTree.Obj object) {
      for (JsonTree.Member member : object.members().reversed()) {
        if (forOthers && member.name().equals(DeclaredContent.TEXT) && isPrivate(object)) {
          replace(member.value(), text);
        } else {
          hide(member.name(), member.value(), text);
        }
      }
    } else if (value instanceof JsonTree.Arr list) {
      list.elements().reversed().forEach(element -> hide(name, element, text));
    } else if (value instanceof JsonTree.Text content && isPassword(name, content.value())) {
      replace(value, text);
    }
  }

  private void replace(JsonTree value, StringBuilder text) {
    text.replace(
        value.start(), value.end(), hash("\"", text.substring(value.start(), value.end()), "\""));
  }

  private String hash(String before, String literal, String after) {
    String hash = before + MARK + TextDigest.of(literal, 4) + after;
    known.put(hash, literal);
    return hash;
  }

  private boolean isPassword(String name, String value) {
    if (FREE_TEXT.matcher(name).matches()) {
      return forOthers && SecretText.isIn(value);
    }
    if (name.equals(DeclaredContent.TEXT)) {
      return SecretText.isInFile(value);
    }
    boolean variable = !name.equals(name.toLowerCase(Locale.ROOT)) || SecretText.isName(name);
    return SecretReference.parse(value) == null
        && (RedactedValue.hasPassword(name, value)
            || (variable && RedactedValue.hasPassword(Variables.KEY, name + "=" + value))
            || (!PLAIN.matcher(value).matches() && SecretText.isIn(value)));
  }

  /** Returns stored texts with those of their values that {@link #hide} has seen. */
  public Map<String, String> reveal(Map<String, String> stored) {
    if (!areIn(stored)) {
      return stored;
    }
    hide(unsearched);
    unsearched = Map.of();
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
