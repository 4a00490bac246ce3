package pivm.engine.kinds.guest.change;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.NewIdMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Step;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;

/** Says in a plan's text what a guest's steps put on the nodes. */
public final class FileNotes {
  private FileNotes() {}

  public static List<MarkedNote> of(
      List<Step> steps, @Nullable ObservedGuest guest, Inventory inventory) {
    boolean isNew = steps.stream().anyMatch(step -> step.operation().makesGuest());
    return steps.stream()
        .flatMap(step ->
            step.operation() instanceof GuestFileOperation.PutFile put
                ? of(put, isNew, inventory).stream()
                : ofLines(step, isNew ? null : guest))
        .distinct()
        .map(text -> MarkedNote.of(text, MarkedNote.Mark.PROMINENT))
        .toList();
  }

  /** They amount to root on the node, and a plan's text leaves out long values. */
  private static Stream<String> ofLines(Step step, @Nullable ObservedGuest guest) {
    if (!(step.operation() instanceof GuestFileOperation.SetRawLines set)) {
      return Stream.of();
    }
    GuestConfig config = guest == null ? null : guest.config();
    List<String> present = config == null ? List.of() : RawLines.own(config);
    List<String> staying = present.stream().filter(set.lines()::contains).toList();
    // A later line overrides an earlier one, so another order needs them all.
    if (present.isEmpty()
        || !staying.equals(set.lines().stream().filter(present::contains).toList())) {
      return Stream.concat(
          lines("raw line ", set.lines(), List.of()),
          Stream.ofNullable(
              set.before() == null && RawLines.idMap(present).isEmpty()
                  ? NewIdMap.note(RawLines.idMap(set.lines()))
                  : null));
    }
    return Stream.concat(
        lines("new raw line ", set.lines(), staying), lines("removed raw line ", present, staying));
  }

  private static Stream<String> lines(String label, List<String> lines, List<String> except) {
    return lines.stream()
        .filter(line -> !except.contains(line))
        .map(line -> label + RedactedValue.of(GuestConfig.RAW, line));
  }

  private static List<String> of(
      GuestFileOperation.PutFile put, boolean isNew, Inventory inventory) {
    GuestFile file = put.file();
    Storage storage = Objects.requireNonNull(inventory.storage(put.storage()));
    List<String> notes = new ArrayList<>();
    notes.add(
        "its "
            + file.role().shown()
            + " "
            + file.path()
            + " goes to "
            + storage.id()
            + (storage.shared() ? "" : " on " + SpelledNumbers.list(put.nodes()))
            + (file.role() == FileRole.HOOK ? ", and runs there as root" : ""));
    if (SnippetStorage.lacksModes(storage)) {
      notes.add(storage.id() + " is an SMB share, so others than root can read the files there");
    }
    if (file.role() == FileRole.VENDOR && !isNew) {
      notes.add("most vendor data only takes effect at a first boot");
    }
    List<String> without =
        storage.shared() ? List.of() : SnippetStorage.unwritable(storage, inventory).toList();
    if (!without.isEmpty()) {
      notes.add(
          "it can't start on "
              + SpelledNumbers.list(without)
              + " until a later apply copies "
              + file.path()
              + " there");
    }
    return notes;
  }
}
