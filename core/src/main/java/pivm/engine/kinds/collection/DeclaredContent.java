package pivm.engine.kinds.collection;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.read.ScriptDigests;
import pivm.engine.text.UserText;

/**
 * The content of an object, which its entry has as {@code text}, or names as {@code source}. Plans,
 * approvals and journals compare its {@code version}, the beginning of its SHA-256 sum. An entry's
 * own version overrides the content.
 */
public final class DeclaredContent {
  public static final String SOURCE = "source";
  public static final String TEXT = "text";
  public static final String VERSION = "version";

  private DeclaredContent() {}

  /** True for the fields that only lead to the version. */
  public static boolean isOrigin(String field) {
    return field.equals(SOURCE) || field.equals(TEXT);
  }

  /**
   * True if a field is the text of a file that only its owner or group may read.
   *
   * @param values all fields of its entry
   */
  public static boolean isPrivate(ClusterCollection row, String field, Map<String, String> values) {
    return row.hasContent()
        && field.equals(TEXT)
        && values.getOrDefault("mode", "").matches(".*[0-3]");
  }

  /**
   * Returns the content, with Unix line ends; null if the entry has none.
   *
   * @throws IOException if its file can't be read; the message is part of a sentence
   */
  public static @Nullable String of(DesiredObject entry, ManifestContext.NamedFiles folder)
      throws IOException {
    String source = entry.value(SOURCE);
    String text = entry.value(TEXT);
    return source != null
        ? UserText.forUnix(folder.text(source))
        : text == null ? null : text + "\n";
  }

  public static Stream<String> ifReadable(DesiredObject entry, ManifestContext.NamedFiles folder) {
    try {
      return Stream.ofNullable(of(entry, folder));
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
        String content = of(whole, folder);
        String own = whole.value(VERSION);
        if (own == null) {
          return content == null
              ? entry
              : entry.with(VERSION, Setting.of(ScriptDigests.of(content)));
        }
        if (content == null || !own.equals(ScriptDigests.of(content))) {
          findings.add(
              new Finding(
                  Finding.Severity.WARNING,
                  entry.place(),
                  row.subject(id),
                  "it is held at a version that only the node has; declare the right text, then delete the version"));
        }
        return entry;
      } catch (ManifestContext.NoFolder alone) {
        return entry;
      } catch (IOException unreadable) {
        findings.add(
            new Finding(
                Finding.Severity.ERROR,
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
