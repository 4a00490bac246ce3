package pivm.engine.kinds.image;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Matches file names against an entry's pattern and extracts their versions. */
public final class NamePattern {
  /** Architecture names contain digits that are not part of a version. */
  private static final Pattern MACHINE =
      Pattern.compile("x86[_-]64|amd64|i[3-6]86|arm64|aarch64|armhf|armv\\d\\w*|riscv64|s390x");

  private static final Pattern VERSION =
      Pattern.compile(
          "(?<![A-Za-z0-9])v?(\\d+(?:\\.\\d+)*"
              + "(?:[-_.+~]?(?:alpha|beta|rc|pre)[-_.]?\\d*)?(?:-\\d+)*)(?![A-Za-z0-9])");

  /** Maximum length of a matched name, to limit the cost of complex patterns. */
  private static final int LONGEST = 500;

  private final Pattern pattern;

  private NamePattern(Pattern pattern) {
    this.pattern = pattern;
  }

  /**
   * @param regex a regular expression for the whole name, already validated by the manifest reader
   */
  public static NamePattern of(String regex) {
    return new NamePattern(Pattern.compile(regex));
  }

  public boolean fits(String name) {
    return name.length() <= LONGEST && matcher(name).matches();
  }

  private Matcher matcher(String name) {
    return pattern.matcher(new LimitedCharSequence(name));
  }

  /**
   * Extracts the version from a matching name. Uses the group {@code version} if it exists, and
   * otherwise the first group. If the pattern has no groups, the version is guessed.
   */
  public String version(String name) {
    Matcher matcher = matcher(name);
    if (!matcher.matches()) {
      return guess(name);
    }
    String group = null;
    if (pattern.namedGroups().containsKey("version")) {
      group = matcher.group("version");
    } else if (matcher.groupCount() > 0) {
      group = matcher.group(1);
    }
    return group == null ? guess(name) : group;
  }

  /**
   * Guesses the version in a name: prefers dates and dotted numbers, and otherwise takes the first
   * number.
   */
  static String guess(String name) {
    Matcher found = VERSION.matcher(MACHINE.matcher(bare(name)).replaceAll("x"));
    String first = "";
    while (found.find()) {
      String version = found.group(1);
      if (version.contains(".") || version.length() >= 4) {
        return version;
      }
      first = first.isEmpty() ? version : first;
    }
    return first;
  }

  private static String bare(String name) {
    return name.replaceFirst(
        "(?i)(\\.(iso|img|qcow2|raw|vmdk|ova|tar))?(\\.(gz|xz|zst|bz2))?$", "");
  }

  /** Returns the latest matching file with its version; null if no file matches. */
  public @Nullable OfferedFile newest(List<OfferedFile> offers) {
    return offers.stream()
        .filter(offer -> fits(offer.name()))
        .map(offer -> offer.withVersion(version(offer.name())))
        .max(order())
        .orElse(null);
  }

  /** Sorts by version if the pattern captures one, and otherwise by file name. */
  private Comparator<OfferedFile> order() {
    Comparator<OfferedFile> byName =
        Comparator.comparing(offer -> bare(offer.name()), VersionOrder.NEWEST_LAST);
    boolean grouped = matcher("").groupCount() > 0;
    return grouped
        ? Comparator.comparing(OfferedFile::version, VersionOrder.NEWEST_LAST).thenComparing(byName)
        : byName;
  }

  /** Sorts matching names, newest last. */
  public Comparator<String> names() {
    return Comparator.comparing(
        name -> OfferedFile.of(name, "").withVersion(version(name)), order());
  }

  /**
   * A character sequence that aborts a match after too many steps, to protect against catastrophic
   * backtracking.
   */
  private static final class LimitedCharSequence implements CharSequence {
    private static final int MOST = 2_000_000;
    private final String text;
    private int reads;

    LimitedCharSequence(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      if (++reads > MOST) {
        throw new ImageFile.InvalidNameException(
            "the pattern takes too long to match against " + text + "; simplify it");
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.substring(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
