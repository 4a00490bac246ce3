package pivm.engine.kinds.collection;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.text.UserText;
import pivm.proxmox.config.RedactedValue;

/**
 * The content of an object, which its entry has as {@code text}, or names as {@code source}. Plans,
 * approvals and journals compare its {@code version}, the beginning of its SHA-256 sum. An entry's
 * own version overrides the content.
 */
public final class DeclaredContent {
  public static final String SOURCE = "source";
  public static final String TEXT = "text";
  public static final String VERSION = "version";

  private static final Pattern TEXT_MEMBER =
      Pattern.compile("(\"text\"\\s*:\\s*)\"(?:[^\"\\\\]++|\\\\.)*+\"");

  private DeclaredContent() {}

  /** True for the fields that only lead to the version. */
  public static boolean isOrigin(String field) {
    return field.equals(SOURCE) || field.equals(TEXT);
  }

  /** Masks each entry's {@code text} in a manifest, or in some of its lines. */
  public static String withoutTexts(String json) {
    return TEXT_MEMBER.matcher(json).replaceAll("$1" + RedactedValue.HIDDEN);
  }

  /**
   * True if a field is the text of a file that only its owner or group may read.
   *
   * @param values all fields of its entry
   */
  public static boolean isPrivate(ClusterCollection row, String field, Map<String, String> values) {
    return row.hasContent() && field.equals(TEXT) && isPrivate(values.getOrDefault("mode", "0644"));
  }

  /** True unless a file's mode, in octal, is known to let everybody read it. */
  public static boolean isPrivate(String mode) {
    return !mode.matches("\\d*[4-7]");
  }

  /** Returns what a change writes, as journals may keep it: a private text only by its version. */
  static SortedMap<String, Setting> withoutPrivateText(
      ClusterCollection row, ObjectDifference change) {
    var written = new TreeMap<>(change.written());
    if (written.containsKey(TEXT) && isPrivate(row, TEXT, change.after())) {
      written.remove(TEXT);
    }
    return written;
  }

  /**
   * Returns the content; null if the entry has none. Text gets Unix line ends, and a binary file
   * stays as it is, if the collection takes one.
   *
   * @throws IOException if its file can't be read; the message is part of a sentence
   */
  private static byte @Nullable [] of(
      ClusterCollection row, DesiredObject entry, ManifestContext.NamedFiles folder)
      throws IOException {
    String source = entry.value(SOURCE);
    if (source == null) {
      String text = entry.value(TEXT);
      return text == null ? null : (text + "\n").getBytes(StandardCharsets.UTF_8);
    }
    if (!row.rules().takesBinary()) {
      return UserText.forUnix(folder.text(source)).getBytes(StandardCharsets.UTF_8);
    }
    byte[] content = folder.bytes(source);
    String text = UserText.ifText(content);
    return text == null ? content : UserText.forUnix(text).getBytes(StandardCharsets.UTF_8);
  }

  public static String version(byte[] content) {
    return TextDigest.of(content, 8);
  }

  public static Stream<byte[]> ifReadable(
      ClusterCollection row, DesiredObject entry, ManifestContext.NamedFiles folder) {
    try {
      return Stream.ofNullable(of(row, entry, folder));
    } catch (IOException gone) {
      return Stream.empty();
    }
  }

  /** Gives the entries their versions, and adds an error for each file that can't be read. */
  public static ReadManifest<DesiredObjects> add(
      ClusterCollection row, ReadManifest<DesiredObjects> read, ManifestContext.NamedFiles folder) {
    if (!row.hasContent()) {
      return read;
    }
    List<Finding> findings = new ArrayList<>(read.findings());
    var objects = new TreeMap<>(read.value().objects());
    objects.replaceAll((id, entry) -> {
      try {
        DesiredObject whole = Objects.requireNonNull(read.value().entry(row, id));
        byte[] content = of(row, whole, folder);
        String own = whole.value(VERSION);
        if (own == null) {
          return content == null ? entry : entry.with(VERSION, Setting.of(version(content)));
        }
        if (content == null || !own.equals(version(content))) {
          findings.add(
              Finding.warning(
                  entry.place(),
                  row.subject(id),
                  "it is held at a version that only the node has; declare the right text, then delete the version"));
        }
        return entry;
      } catch (ManifestContext.NoFolder alone) {
        return entry;
      } catch (IOException unreadable) {
        findings.add(
            Finding.error(
                entry.place(),
                row.subject(id),
                "source can't be read: " + unreadable.getMessage()));
        return entry;
      }
    });
    return new ReadManifest<>(
        new DesiredObjects(objects, read.value().others()), findings, read.doubts());
  }
}
