package pivm.engine.model.plan;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.manifest.MemoryKeys;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.operation.GuestCommand;
import pivm.engine.text.SizeText;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.config.Variables;

/**
 * A difference between the declared and the actual value of a field.
 *
 * @param path a config key ({@code memory}) or a part of one ({@code net0.tag}); or {@code node},
 *     {@code power}, {@code pool}, {@code ha.state}
 * @param from null if it isn't set
 * @param to null to unset it
 * @param why the reason for the effect, if it isn't obvious: {@code restart: never; memory is not
 *     in hotplug}; may be empty
 */
public record FieldChange(
    String path,
    @Nullable String from,
    @Nullable String to,
    ChangeEffect effect,
    @Fingerprint.Omitted String why) {

  private static final int LONGEST = 60;
  private static final String COMMAND = "update command";
  private static final String PACKAGES = "packages";
  private static final String UPGRADED = "upgraded";
  private static final String RUN = "run";
  private static final String KEPT = "manual_changes: keep";
  private static final String HIDDEN = "Proxmox doesn't show the present value";
  private static final Set<String> FREE_TEXT = Set.of("description", "comment", "url");
  private static final Pattern MEMORY = Pattern.compile("\\d{1,12}");
  private static final Pattern DISK =
      Pattern.compile("\\d{1,9}(?:\\.\\d+)?[KMG]|\\d{1,6}(?:\\.\\d+)?T");

  public FieldChange {
    if (path.equals(ImageMark.ENV)) {
      from = ImageMark.ownEnv(from);
      // A value that becomes a secret is likely to stay the same.
      from = from == null || to == null ? from : Variables.maskedLike(from, to);
      to = ImageMark.ownEnv(to);
    }
    from = from == null ? null : RedactedValue.of(path, from);
    to = to == null ? null : RedactedValue.of(path, to);
  }

  /** Variant for a change that doesn't affect a running guest. */
  public FieldChange(String path, @Nullable String from, @Nullable String to) {
    this(path, from, to, ChangeEffect.NONE, "");
  }

  /** Replaces a value that can't be read. That fact isn't part of an approval's fingerprint. */
  public static FieldChange ofHidden(String path, String to) {
    return new FieldChange(path, null, to, ChangeEffect.NONE, HIDDEN);
  }

  /** Upgrades a guest's packages. */
  public static FieldChange ofUpgrade(ChangeEffect effect, String system) {
    return new FieldChange(PACKAGES, "as installed", UPGRADED, effect, system);
  }

  /** Runs a command in a guest. */
  public static FieldChange ofCommand(String shown) {
    return new FieldChange(RUN, null, shown);
  }

  public boolean isCommand() {
    return path.equals(RUN);
  }

  /** Hides the command in the {@linkplain #sentence sentences} of a change's fields. */
  public static String withoutCommand(String sentences) {
    return sentences.replaceFirst("(?s)((?:^|, )" + RUN + ": ).*", "$1" + GuestCommand.HIDDEN);
  }

  /** Runs an entry's update command. */
  public static FieldChange ofAppUpdate(ChangeEffect effect, String command) {
    return new FieldChange(COMMAND, null, command, effect, "");
  }

  public boolean isAppUpdate() {
    return path.equals(COMMAND);
  }

  public boolean isUpgrade() {
    return path.equals(PACKAGES) && UPGRADED.equals(to);
  }

  /** True if only the run will show whether the guest has to restart. */
  public boolean mayRestart() {
    return isUpgrade() && effect == ChangeEffect.RESTART;
  }

  /** True if the values only differ in what is masked. */
  public boolean changesHidden() {
    return from != null && from.equals(to) && RedactedValue.isMasked(from);
  }

  /** Returns {@link #from} for people. */
  public @Nullable String shownFrom() {
    return why.equals(HIDDEN) ? "(hidden)" : from;
  }

  /**
   * True if the entry declares a different value, but PIVM never applies that value to the guest.
   */
  public boolean isLeft() {
    return effect == ChangeEffect.REPORTED && to != null && !isKept();
  }

  static FieldChange ofKept(Difference kept) {
    return new FieldChange(
        kept.field(),
        kept.actual(),
        Objects.requireNonNullElse(kept.declared(), "none"),
        ChangeEffect.REPORTED,
        KEPT);
  }

  /** True if the field only stays because its folder keeps changes made in Proxmox. */
  public boolean isKept() {
    return why.equals(KEPT);
  }

  /** Returns a value for people: {@code 8 GiB} for the memory {@code 8192}. */
  public String counted(String value) {
    Long bytes = bytes(value);
    return bytes == null
        ? Size.shortened(Objects.requireNonNull(masked(path, value)))
        : SizeText.of(bytes);
  }

  /** Returns both values for people: {@code 12 → 16 GiB}, {@code none → web}. */
  public String values() {
    return new FieldChange(path, masked(path, from), masked(path, to), effect, why).bothValues();
  }

  private String bothValues() {
    if (changesHidden()) {
      return "changes a hidden value";
    }
    if (from != null && to != null && isLongText()) {
      return excerpts(from, to);
    }
    Long before = from == null ? null : bytes(from);
    Long after = to == null ? null : bytes(to);
    return before != null && after != null
        ? SizeText.change(before, after)
        : counted(Objects.requireNonNullElse(shownFrom(), "none"))
            + " → "
            + (to == null ? "none" : counted(to));
  }

  /** Masks passwords in free text. The change itself keeps them, so that an undo has them. */
  public static @Nullable String masked(String path, @Nullable String value) {
    return value != null && FREE_TEXT.contains(path) ? SecretText.masked(value) : value;
  }

  /** Describes the change for people, omitting long values: {@code memory 1 → 1.5 GiB}. */
  public String text() {
    if (FirewallDiff.has(this)) {
      return FirewallDiff.brief(this);
    }
    if (isCommand() || isAppUpdate()) {
      return sentence();
    }
    if (path.equals("snapshot") && (from == null) != (to == null)) {
      return to == null ? "delete snapshot " + from : "new snapshot " + to;
    }
    return path.equals("backup") && from == null && to != null && to.startsWith("to ")
        ? "backup " + to
        : withPath(values());
  }

  /** True if {@link #values} only shows where the two values differ. */
  public boolean isLongText() {
    return from != null && to != null && Math.min(from.length(), to.length()) > 2 * LONGEST;
  }

  /** Shortens two long texts to the words that differ, with one more on each side. */
  private static String excerpts(String from, String to) {
    List<String> before = List.of(from.strip().split("(?<=\\s)"));
    List<String> after = List.of(to.strip().split("(?<=\\s)"));
    int shorter = Math.min(before.size(), after.size());
    int start = 0;
    while (start < shorter && before.get(start).equals(after.get(start))) {
      start++;
    }
    int end = 0;
    while (start + end < shorter && before.reversed().get(end).equals(after.reversed().get(end))) {
      end++;
    }
    return excerpt(before, start - 1, end - 1) + " → " + excerpt(after, start - 1, end - 1);
  }

  private static String excerpt(List<String> words, int skipFirst, int skipLast) {
    String kept =
        String.join(
            "", words.subList(Math.max(0, skipFirst), words.size() - Math.max(0, skipLast)));
    return (skipFirst > 0 ? "…" : "") + kept.strip() + (skipLast > 0 ? "…" : "");
  }

  /** Returns null if the value isn't a size. */
  private @Nullable Long bytes(String value) {
    boolean isSize =
        MemoryKeys.contains(path)
            ? MEMORY.matcher(value).matches()
            : path.endsWith(".size") && DISK.matcher(value).matches();
    return isSize ? Size.parseMemory(value) : null;
  }

  /** Returns a value as it appears in stored data and in JSON: {@code 8192 MiB}. */
  public String recorded(String value) {
    return path.equals("memory") || path.equals("swap") ? value + " MiB" : value;
  }

  /**
   * Describes the change for journals, JSON and approvals, so it can't be reworded: {@code memory
   * 1024 → 1536 MiB}.
   */
  public String sentence() {
    if (FirewallDiff.has(this)) {
      return FirewallDiff.brief(this);
    }
    if (isCommand()) {
      return RUN + ": " + to;
    }
    if (isAppUpdate()) {
      return RUN + " its " + COMMAND + ": " + to;
    }
    return withPath(
        (from == null ? "none" : to == null ? recorded(from) : from)
            + " → "
            + (to == null ? "none" : recorded(to)));
  }

  private String withPath(String words) {
    boolean fits = words.length() <= LONGEST && words.indexOf('\n') < 0;
    return fits ? path + " " + words : path;
  }
}
