package pivm.engine.model.manifest.read;

import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.ImageSource;
import pivm.engine.model.manifest.schema.ImageFields;
import pivm.engine.text.JsonTree;

/** Reads one entry of an image manifest. */
final class ImageEntryReader {
  static final String VERSION = "${version}";

  /**
   * Matches unencrypted HTTP URLs, except those that point to this machine, whose traffic can't be
   * tampered with in transit.
   */
  private static final Pattern PLAIN_HTTP =
      Pattern.compile("^http://(?!(?:localhost|127\\.[0-9.]+|\\[::1\\])(?:[:/]|$))");

  private static final String OCI = "oci:";
  private static final String OWN_LIST = "pveam";

  private final Findings found;
  private final JsonTree.Obj entry;
  private final SequencedMap<String, JsonTree.Member> fields;
  private final FieldReader reader;
  private final int errors;

  ImageEntryReader(Findings found, JsonTree.Obj entry) {
    this.found = found;
    this.entry = entry;
    this.errors = found.errors();
    this.fields = new MemberCheck(found).read(entry, ImageFields.ENTRY, "");
    this.reader = new FieldReader(found, ImageFields.ENTRY, "");
  }

  /** Returns the entry; null if it has errors. */
  @Nullable DesiredImage read() {
    int before = errors;
    boolean unknownFields = found.errors() > before;
    String os = reader.text(fields.get("os"));
    if (!fields.containsKey("os")) {
      found.error(entry.start(), "os is missing; specify a name for the image");
    }
    String version = reader.text(fields.get("version"));
    ImageSource source = unknownFields ? null : source(version);
    Checksum checksum = checksum(source);
    String checksumUrl = reader.text(fields.get("checksum_url"));
    if (source instanceof ImageSource.Local && checksumUrl != null) {
      found.error(
          entry.start(), "checksum_url doesn't apply to a local file; set checksum instead");
    }
    if (source != null && checksum == null) {
      warnOfPlainHttp(source, checksumUrl);
    }
    Integer keep = reader.integer(fields.get("keep"));
    var image =
        new DesiredImage(
            found.source().place(entry.start()),
            os == null ? "" : os,
            version,
            source == null ? new ImageSource.Address("") : source,
            reader.text(fields.get("filename")),
            checksum,
            checksumUrl == null ? null : pinned(checksumUrl, version),
            reader.choice(fields.get("type")),
            reader.names(fields.get("node")),
            reader.text(fields.get("storage")),
            keep == null ? 1 : keep);
    return found.errors() == before ? image : null;
  }

  /** A checksum offers no protection if it is also downloaded over plain HTTP. */
  private void warnOfPlainHttp(ImageSource source, @Nullable String checksumUrl) {
    String address =
        switch (source) {
          case ImageSource.Address(String url) -> url;
          case ImageSource.Page page -> page.page();
          default -> "";
        };
    boolean open = PLAIN_HTTP.matcher(address).find();
    if (open && (checksumUrl == null || PLAIN_HTTP.matcher(checksumUrl).find())) {
      found.warning(
          entry.start(),
          "the image and its checksum are downloaded over plain http, so an attacker could"
              + " replace both; use https, or set checksum here");
    }
  }

  private @Nullable ImageSource source(@Nullable String version) {
    JsonTree.Member url = fields.get("url");
    JsonTree.Member page = fields.get("source_page");
    JsonTree.Member pattern = fields.get("pattern");
    if (url != null) {
      JsonTree.Member other = page == null ? pattern : page;
      if (other != null) {
        found.error(
            other.start(),
            other.name()
                + " is only used to find the newest version; remove either this field or url");
      }
      return pinned(url, version);
    }
    if (page == null) {
      found.error(
          entry.start(),
          "url is missing; either set url, or set both source_page and pattern so that PIVM finds the newest version");
      return null;
    }
    if (pattern == null) {
      found.error(
          entry.start(),
          "pattern is missing; write a regular expression that matches the file names");
      return null;
    }
    return searched(page, pattern, version);
  }

  private @Nullable ImageSource pinned(JsonTree.Member member, @Nullable String version) {
    JsonTree value = member.value();
    String url =
        reader.text(
            value instanceof JsonTree.Text(int start, int end, String text)
                ? member.with(new JsonTree.Text(start, end, pinned(text, version)))
                : member);
    if (url == null) {
      return null;
    } else if (url.contains(VERSION)) {
      found.error(value.start(), "url uses ${version}, but version is not set");
      return null;
    } else if (url.startsWith(OCI)) {
      return new ImageSource.Oci(url.substring(OCI.length()));
    } else if (url.startsWith(OWN_LIST)) {
      return new ImageSource.Template(url.substring(OWN_LIST.length() + 1));
    }
    ImageSource.Local local = ImageSource.Local.of(url);
    if (local != null && !local.isPlain()) {
      found.wrong(
          value,
          "url",
          "write a relative path without .. or hidden names, such as file:build/web.qcow2; for files outside the manifest folder, set proxmox_iso_sync.FILES_DIR");
    }
    return local == null ? new ImageSource.Address(url) : local;
  }

  private @Nullable ImageSource searched(
      JsonTree.Member page, JsonTree.Member pattern, @Nullable String version) {
    String place = reader.text(page);
    String regex = pattern(pattern, version);
    if (place == null || regex == null) {
      return null;
    }
    if (place.startsWith(OCI)) {
      return new ImageSource.OciTags(place.substring(OCI.length()), regex);
    }
    return place.equals(OWN_LIST)
        ? new ImageSource.Templates(regex)
        : new ImageSource.Page(pinned(place, version), regex);
  }

  /**
   * Returns the regular expression with its version placeholder replaced, either by the pinned
   * version or by a regex group.
   */
  private @Nullable String pattern(JsonTree.Member member, @Nullable String version) {
    String text = reader.text(member);
    if (text == null) {
      return null;
    }
    String regex = withVersion(text, version);
    try {
      Pattern.compile(regex);
      return regex;
    } catch (PatternSyntaxException wrong) {
      found.error(
          member.value().start(),
          "pattern is not a regular expression: "
              + wrong.getDescription()
              + " at character "
              + (Math.max(0, wrong.getIndex()) + 1));
      return null;
    }
  }

  private static String withVersion(String pattern, @Nullable String version) {
    int first = pattern.indexOf(VERSION);
    if (first < 0) {
      return pattern;
    }
    if (version != null) {
      return pattern.replace(VERSION, Pattern.quote(version));
    }
    String rest = pattern.substring(first + VERSION.length());
    return pattern.substring(0, first)
        + "(?<version>[0-9][A-Za-z0-9.+~_-]*)"
        + rest.replace(VERSION, "\\k<version>");
  }

  private static String pinned(String text, @Nullable String version) {
    return version == null ? text : text.replace(VERSION, version);
  }

  private @Nullable Checksum checksum(@Nullable ImageSource source) {
    JsonTree.Member member = fields.get("checksum");
    Checksum checksum = reader.parsed(member, Checksum::parse);
    if (member != null
        && checksum != null
        && source != null
        && !(source instanceof ImageSource.Address || source instanceof ImageSource.Local)) {
      found.error(
          member.start(),
          source instanceof ImageSource.Page && fields.containsKey("version")
              ? "checksum only applies to a single file; set url instead of source_page"
              : "checksum only applies to a single file with a URL; remove it");
    }
    return checksum;
  }
}
