package pivm.engine.manager.edit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import pivm.engine.ExitCode;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.NeedsCheck;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.report.PrintableText;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.Workspace;

/** The guest manifests, with the changes that were applied so far. */
record GuestTexts(Workspace workspace, GuestManifests guests, KnownKeys keys, EditedTexts texts) {
  /**
   * Refuses changes that create a cycle in {@code needs}, or that leave {@code needs} referring to
   * an unknown guest.
   */
  void requireNeeded() throws IOException {
    boolean any = !Collections.disjoint(texts.files(), files());
    List<Finding> errors = any ? errors(NeedsCheck.findings(desired())) : List.of();
    if (errors.isEmpty()) {
      return;
    }
    List<String> before =
        NeedsCheck.findings(guests.read(keys).value()).stream().map(Finding::message).toList();
    for (Finding error : errors) {
      if (!before.contains(error.message())) {
        throw ManifestTexts.refused(
            ExitCode.BAD_MANIFEST,
            "After this change, "
                + error.subject()
                + " would be invalid: "
                + PrintableText.ended(error.message()),
            "");
      }
    }
  }

  DesiredState desired() throws IOException {
    List<ManifestReader.Source> sources = new ArrayList<>();
    for (Path file : files()) {
      sources.add(new ManifestReader.Source(workspace.relative(file), texts.text(file)));
    }
    return ManifestReader.read(sources, keys).value();
  }

  private List<Finding> guestFaults(String name, String before, String after) {
    // The edited text isn't saved, so its line numbers would mislead.
    return ManifestReader.faults(read(name, after), read(name, before)).stream()
        .map(one ->
            new Finding(
                one.severity(), new Place(name, 0, 0), one.subject(), one.message(), one.address()))
        .toList();
  }

  private ReadManifest<DesiredState> read(String name, String text) {
    return ManifestReader.read(List.of(new ManifestReader.Source(name, text)), keys);
  }

  private static List<Finding> errors(List<Finding> findings) {
    return findings.stream().filter(Finding::isError).toList();
  }

  /**
   * Writes a guest's existing settings to a manifest. The settings may include keys that PIVM
   * doesn't know. Errors in the file's other entries are ignored.
   */
  void restate(Path file, UnaryOperator<String> edit) throws IOException {
    texts.edit(file, EditedTexts.EMPTY_LIST, edit, null);
  }

  /** Returns all guest manifests, including new ones. */
  SortedSet<Path> files() {
    var files = new TreeSet<>(guests.files());
    texts.files().stream().filter(file -> file.endsWith(GuestManifests.FILE)).forEach(files::add);
    return files;
  }

  /** Edits a guest manifest. */
  void edit(Path file, UnaryOperator<String> edit) throws IOException {
    texts.edit(file, EditedTexts.EMPTY_LIST, edit, this::guestFaults);
  }

  /** Returns the file that declares each guest, by VMID. Undeclared guests are omitted. */
  SortedMap<Integer, Path> declaring(SortedSet<Integer> vmids) throws IOException {
    SortedMap<Integer, Path> declaring = new TreeMap<>();
    for (Path file : files()) {
      guests
          .declared(file, texts.text(file), vmids)
          .forEach(vmid -> declaring.putIfAbsent(vmid, file));
    }
    return declaring;
  }
}
