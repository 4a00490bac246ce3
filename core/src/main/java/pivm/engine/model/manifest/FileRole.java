package pivm.engine.model.manifest;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.Worded;

/** What a guest uses a file from the manifest folder for. */
public enum FileRole implements Worded {
  USER,
  NETWORK,
  META,
  VENDOR,
  HOOK;

  public static final String CLOUD_INIT_KEY = "cicustom";
  public static final String HOOK_KEY = "hookscript";

  private static final Pattern OWN =
      Pattern.compile("[^:]+:snippets/(pivm-[0-9a-f]{32}\\.(?:yaml|sh))");

  /** The config key that names the file. */
  public String key() {
    return this == HOOK ? HOOK_KEY : CLOUD_INIT_KEY;
  }

  /** True if the file's first characters say how it is read, as {@code #cloud-config} does. */
  public boolean hasHeader() {
    return this != NETWORK && this != META;
  }

  /** Its path in a plan: {@code cicustom.user}. */
  public String planned() {
    return this == HOOK ? key() : key() + "." + word();
  }

  /** The path in a plan for the state of its copies on the nodes. */
  public String copy() {
    return planned() + ".file";
  }

  public static boolean isCopy(String path) {
    return Stream.of(values()).anyMatch(role -> role.copy().equals(path));
  }

  /** Its path in an entry. */
  public List<String> field() {
    return this == HOOK ? List.of("hook") : List.of("cloud_init", word() + "_data");
  }

  public String shown() {
    return String.join(".", field());
  }

  /** Returns the volume for this role in a value of its {@link #key}; null if there is none. */
  public @Nullable String volumeIn(@Nullable String value) {
    return this == HOOK || value == null
        ? value
        : parts(value)
            .filter(this::isPart)
            .map(part -> part.substring(word().length() + 1))
            .findFirst()
            .orElse(null);
  }

  /** Returns a value of its {@link #key} with another volume, or none; null if nothing is left. */
  public @Nullable String replacedIn(@Nullable String value, @Nullable String volume) {
    if (this == HOOK) {
      return volume;
    }
    String text =
        Stream.concat(
                parts(value).filter(part -> !isPart(part)),
                Stream.ofNullable(volume).map(one -> word() + "=" + one))
            .sorted()
            .collect(Collectors.joining(","));
    return text.isEmpty() ? null : text;
  }

  private boolean isPart(String part) {
    return part.startsWith(word() + "=");
  }

  private static Stream<String> parts(@Nullable String value) {
    return value == null
        ? Stream.of()
        : Stream.of(value.split(",", -1)).filter(part -> !part.isBlank());
  }

  /** Returns the file name of a volume that PIVM has named after its content; null for others. */
  public static @Nullable String ownName(@Nullable String volume) {
    Matcher own = OWN.matcher(Objects.requireNonNullElse(volume, ""));
    return own.matches() ? own.group(1) : null;
  }
}
