package pivm.engine.kinds.image;

import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Checksum;

/** Finds a file's checksum in the checksum lists published next to images. */
public final class ChecksumList {
  /** {@code HEX name} and {@code HEX *name}, the format of GNU coreutils. */
  private static final Pattern GNU = Pattern.compile("\\\\?([0-9A-Fa-f]{32,128})[ \\t]+\\*?(.+)");

  /**
   * {@code SHA256 (name) = HEX}, the format of BSD tools; OpenSSL omits the spaces. Only MD5, SHA-1
   * and SHA-2 are accepted, because other hash functions produce digests of the same lengths.
   */
  private static final Pattern BSD =
      Pattern.compile(
          "(?i)(?:MD5|SHA-?1|SHA-?(?:2-)?(?:224|256|384|512)) ?\\((.+)\\) ?= ?([0-9a-f]{32,128})");

  private static final Pattern BARE_CHECKSUM = Pattern.compile("[0-9A-Fa-f]{32,128}");

  /**
   * Matches the suffix of a checksum list that covers a single file and is named after that file.
   */
  private static final Pattern OWN =
      Pattern.compile("(?i)[._-](?:sha-?(?:256|512)(?:sums?)?|checksums?)(?:\\.txt)?");

  /**
   * A checksum list for a whole folder: {@code SHA256SUMS}, {@code sha256sum.txt}, {@code
   * CHECKSUM}, also with a prefix or suffix: {@code Fedora-Cloud-42-1.1-x86_64-CHECKSUM}, {@code
   * CHECKSUM.SHA256-FreeBSD-14.2}.
   */
  private static final Pattern FOLDER =
      Pattern.compile(
          "(?i)(?:.*[._-])?(?:sha-?(?:256|512)sums?|sha-?(?:256|512)|checksums?)"
              + "(?:[._-](?!asc|sig|gpg|sign|pem|minisig).*)?");

  private static final Pattern SIGNATURE =
      Pattern.compile("(?i).*\\.(?:asc|sig|gpg|sign|pem|minisig|torrent|html?)");

  /**
   * Maximum number of lists to download. A folder with images of many systems may have a separate
   * list for each system.
   */
  private static final int LISTS = 8;

  /**
   * Returns the strongest checksum for a file; null if the list doesn't contain it. If the list is
   * wrapped in a signature, the signature is ignored.
   *
   * @param list the name of the list. A list named after the file applies to that file, even if the
   *     file is a link to a release and the list uses the release's name
   */
  public static @Nullable Checksum find(String text, String name, String list) {
    Checksum named = find(text, name);
    if (named != null || !isOwn(list, name)) {
      return named;
    }
    var all = new ArrayList<Checksum>();
    var files = new TreeSet<String>();
    for (String line : text.lines().map(String::strip).toList()) {
      for (Matcher one : List.of(GNU.matcher(line), BSD.matcher(line))) {
        if (one.matches()) {
          boolean bsd = one.pattern() == BSD;
          files.add(one.group(bsd ? 1 : 2));
          keep(one.group(bsd ? 2 : 1), name, name, all);
        }
      }
    }
    return files.size() == 1 ? strongest(all) : null;
  }

  /**
   * True if a list in which {@link #find} has found nothing may still be meant for the file. Some
   * servers answer for a missing list with a web page, or with JSON.
   */
  public static boolean isUnclear(String text, String name, String list) {
    if (text.isBlank() || text.stripLeading().matches("(?s)[<{].*")) {
      return false;
    }
    return isOwn(list, name)
        || text.lines()
            .map(String::strip)
            .noneMatch(line -> GNU.matcher(line).matches() || BSD.matcher(line).matches());
  }

  private static boolean isOwn(String list, String name) {
    return list.regionMatches(true, 0, name, 0, name.length())
        && OWN.matcher(list.substring(name.length())).matches();
  }

  private static @Nullable Checksum strongest(List<Checksum> found) {
    return found.stream()
        .max(Comparator.comparingInt(checksum -> checksum.hex().length()))
        .orElse(null);
  }

  /** Returns the strongest checksum listed under the file's name; null if not found. */
  static @Nullable Checksum find(String text, String name) {
    var found = new ArrayList<Checksum>();
    var unnamed = new ArrayList<Checksum>();
    text.replace("\uFEFF", "")
        .lines()
        .map(String::strip)
        .forEach(line -> read(line, name, found, unnamed));
    if (found.isEmpty() && unnamed.size() == 1) {
      return unnamed.getFirst();
    }
    return strongest(found);
  }

  private static void read(String line, String name, List<Checksum> found, List<Checksum> unnamed) {
    Matcher gnu = GNU.matcher(line);
    Matcher bsd = BSD.matcher(line);
    if (gnu.matches()) {
      keep(gnu.group(1), gnu.group(2), name, found);
    } else if (bsd.matches()) {
      keep(bsd.group(2), bsd.group(1), name, found);
    } else if (BARE_CHECKSUM.matcher(line).matches()) {
      Checksum checksum = Checksum.ofDigits(line);
      if (checksum != null) {
        unnamed.add(checksum);
      }
    }
  }

  private static void keep(String hex, String path, String name, List<Checksum> found) {
    String file = path.strip();
    Checksum checksum = Checksum.ofDigits(hex);
    String last = file.substring(Math.max(file.lastIndexOf('/'), file.lastIndexOf('\\')) + 1);
    if (checksum != null && last.equals(name)) {
      found.add(checksum);
    }
  }

  /**
   * Returns the URLs where a checksum may be published for an image, the most likely first.
   *
   * @param listed the files in the image's folder; null if not known
   */
  public static List<URI> candidateUrls(URI image, @Nullable List<OfferedFile> listed) {
    String name = WebListing.name(image);
    if (listed == null) {
      return List.of(image.resolve("SHA256SUMS"), image.resolve(escaped(name) + ".sha256"));
    }
    return listed.stream()
        .map(OfferedFile::name)
        .filter(one -> isOwn(one, name) || FOLDER.matcher(one).matches())
        .filter(one -> !SIGNATURE.matcher(one).matches())
        .distinct()
        .sorted(
            Comparator.comparing((String one) -> !isOwn(one, name))
                .thenComparingInt(one -> -common(one, name))
                .thenComparing(one -> one.contains("512"))
                .thenComparing(Comparator.naturalOrder()))
        .limit(LISTS)
        .map(one -> image.resolve(escaped(one)))
        .toList();
  }

  private static String escaped(String name) {
    return name.replace(" ", "%20");
  }

  /**
   * Returns the length of the common prefix of two names. This is used to choose the checksum list
   * that belongs to an image.
   */
  private static int common(String one, String other) {
    int same = 0;
    while (same < Math.min(one.length(), other.length())
        && one.charAt(same) == other.charAt(same)) {
      same++;
    }
    return same;
  }

  private ChecksumList() {}
}
