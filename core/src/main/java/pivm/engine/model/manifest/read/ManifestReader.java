package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/** Reads guest manifests. All errors are reported at once. */
public final class ManifestReader {
  private static final List<String> TOP = List.of("$schema", "defaults", "profiles", "guests");

  /**
   * A manifest file.
   *
   * @param file the file's name in findings
   */
  public record Source(String file, String text) {}

  private final EntriesReader entries;
  private final List<Finding> findings = new ArrayList<>();

  private ManifestReader(KnownKeys keys) {
    this.entries = new EntriesReader(keys);
  }

  /** Reads the files of a folder together. */
  public static ReadManifest<DesiredState> read(List<Source> sources, KnownKeys keys) {
    var reader = new ManifestReader(keys);
    sources.forEach(reader::read);
    var guests = new DesiredState(reader.entries.guests());
    List<Finding> warnings =
        guests.guests().stream()
            .flatMap(guest -> guest.doubts().values().stream())
            .distinct()
            .toList();
    return new ReadManifest<>(guests, reader.findings, warnings);
  }

  /** Reads a single file, using only PIVM's own table of config keys. */
  public static ReadManifest<DesiredState> read(String file, String text) {
    return read(List.of(new Source(file, text)), KnownKeys.builtIn());
  }

  /**
   * Returns the findings that prevent an edited manifest from being saved: all errors, and all
   * warnings about the edited fields.
   */
  public static List<Finding> faults(
      ReadManifest<DesiredState> edited, ReadManifest<DesiredState> before) {
    var faults = new ArrayList<Finding>(edited.findings());
    faults.removeIf(found -> !found.isError());
    for (DesiredGuest guest : edited.value().guests()) {
      faults.addAll(guest.warningsSince(before.value().guest(guest.vmid())).values());
    }
    return faults;
  }

  private void read(Source source) {
    JsonTree tree;
    try {
      tree = JsonTreeReader.read(source.text());
    } catch (JsonTreeReader.Malformed malformed) {
      findings.add(
          Finding.error(
              new Place(source.file(), malformed.line(), malformed.column()),
              "",
              "the manifest " + malformed.getMessage()));
      return;
    }
    var found = new Findings(new SourceText(source.file(), source.text()));
    top(tree, found);
    findings.addAll(found.all());
  }

  private void top(JsonTree tree, Findings found) {
    if (tree instanceof JsonTree.Arr list) {
      entries.read(list, SharedFields.NONE, found);
    } else if (tree instanceof JsonTree.Obj object) {
      object(object, found);
    } else {
      found.wrong(
          tree,
          "the manifest",
          "it must be a list of guests, or {\"defaults\": {…}, \"guests\": […]}");
    }
  }

  private void object(JsonTree.Obj object, Findings found) {
    if (new MemberCheck(found).isLoneEntry(object, "guests", "vmid")) {
      return;
    }
    Map<String, JsonTree.Member> members =
        new MemberCheck(found)
            .read(
                object,
                name ->
                    TOP.contains(name)
                        ? null
                        : "unknown field " + name + NearestName.hint(name, TOP));
    SharedFields shared = SharedFields.read(object, found);
    JsonTree.Member list = members.get("guests");
    if (list == null) {
      found.error(object.start(), "guests is missing; write \"guests\": []");
    } else if (list.value() instanceof JsonTree.Arr array) {
      entries.read(array, shared, found);
    } else {
      found.wrong(list.value(), "guests", "it must be a list");
    }
  }
}
