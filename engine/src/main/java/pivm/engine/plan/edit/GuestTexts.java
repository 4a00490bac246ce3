package pivm.engine.plan.edit;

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
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.create.WizardFields;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.UserFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.NeedsCheck;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.report.PrintableText;

/** The guest manifests, with the changes that were applied so far. */
record GuestTexts(Workspace workspace, GuestManifests guests, KnownKeys keys, EditedTexts texts) {
  /**
   * Refuses changes that create a cycle in {@code needs}, or that leave {@code needs} referring to
   * an unknown guest.
   */
  void requireNeeded() {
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

  DesiredState desired() {
    List<ManifestReader.Source> sources = new ArrayList<>();
    for (Path file : files()) {
      sources.add(new ManifestReader.Source(workspace.relative(file), texts.text(file)));
    }
    return workspace.parseGuests(sources, keys).value();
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
    return workspace.parseGuests(List.of(new ManifestReader.Source(name, text)), keys);
  }

  private static List<Finding> errors(List<Finding> findings) {
    return findings.stream().filter(Finding::isError).toList();
  }

  /**
   * Writes a guest's existing settings to a manifest. The settings may include keys that PIVM
   * doesn't know. Errors in the file's other entries are ignored.
   */
  void restate(Path file, UnaryOperator<String> edit) {
    texts.edit(file, EditedTexts.EMPTY_LIST, edit, null);
  }

  /** Returns all guest manifests, including new ones. */
  SortedSet<Path> files() {
    var files = new TreeSet<>(guests.files());
    texts.files().stream().filter(file -> file.endsWith(GuestManifests.FILE)).forEach(files::add);
    return files;
  }

  /** Edits a guest manifest. */
  void edit(Path file, UnaryOperator<String> edit) {
    texts.edit(file, EditedTexts.EMPTY_LIST, edit, this::guestFaults);
  }

  /** Returns the file that declares each guest, by VMID. Undeclared guests are omitted. */
  SortedMap<Integer, Path> declaring(SortedSet<Integer> vmids) {
    SortedMap<Integer, Path> declaring = new TreeMap<>();
    for (Path file : files()) {
      guests
          .declared(file, texts.text(file), vmids)
          .forEach(vmid -> declaring.putIfAbsent(vmid, file));
    }
    return declaring;
  }

  /**
   * Adds what a new entry needs to boot.
   *
   * @param typed the fields that were asked for; {@code FIELD=} keeps a field out
   * @param source the entry of the guest that it is cloned from
   */
  void complete(DesiredGuest entry, List<String> typed, @Nullable DesiredGuest source) {
    int vmid = entry.vmid();
    List<String> fields = new ArrayList<>(WizardFields.of(entry));
    for (GuestFile file : source == null ? List.<GuestFile>of() : source.files().all()) {
      if (!entry.files().roles().contains(file.role())
          && !entry.settings().containsKey(file.role().key())
          && entry.surplusDrive() == DesiredGuest.SurplusDrive.KEEP
          && isPerGuest(file)) {
        fields.add(file.role().shown() + "=" + file.path());
      }
    }
    if (FolderKeys.keeps(workspace.settings())
        && FieldSource.of(texts.text(guests.main()), vmid, List.of("others")) == null) {
      fields.add("others=report");
    }
    fields.removeIf(field -> typed.contains(field.substring(0, field.indexOf('=') + 1)));
    edit(guests.main(), text -> EntryFields.set(text, vmid, fields));
  }

  /** A clone would inherit such a file with its source's name and address filled in. */
  private boolean isPerGuest(GuestFile file) {
    try {
      return file.hasPlaceholders(UserFiles.of(workspace).text(file.path()));
    } catch (IOException unreadable) {
      // The plan reports this, and it may have some once it can be read.
      return file.role() != FileRole.HOOK;
    }
  }
}
