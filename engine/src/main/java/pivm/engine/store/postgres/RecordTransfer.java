package pivm.engine.store.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.store.Store;
import pivm.engine.store.StoreFormat;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Compares the records of two sides, and copies those that differ.
 *
 * @param notes remembers a digest of each copied document. A target that still has it is only
 *     outdated
 * @param overwrite true to replace records that the target has changed
 */
record RecordTransfer(CopySide source, CopySide target, Store notes, boolean overwrite) {
  private static final String DIGESTS = "copied-documents";

  StoreCopy.Differences compare() {
    for (CopySide side : List.of(source, target)) {
      StoreFormat.isCurrent(side.read(StoreFormat.DOCUMENT), "the stored document format");
    }
    List<String> conflicts = new ArrayList<>();
    return new StoreCopy.Differences(documents(conflicts), journals(conflicts), conflicts);
  }

  private List<String> documents(List<String> conflicts) {
    Json.Obj digests = notes.read(DIGESTS).asObject();
    var names = new TreeSet<>(source.documents());
    names.addAll(digests.members().keySet());
    List<String> due = new ArrayList<>();
    for (String name : names) {
      Json there = target.read(name);
      if (!there.equals(source.read(name))) {
        (overwrite || there.isNull() || digest(there).equals(digests.get(name)) ? due : conflicts)
            .add(name);
      }
    }
    return due;
  }

  private List<String> journals(List<String> conflicts) {
    Set<String> present = Set.copyOf(target.journals());
    List<String> due = new ArrayList<>();
    for (String name : source.journals()) {
      if (!present.contains(name)) {
        due.add(name);
        continue;
      }
      List<String> here = source.lines(name);
      List<String> there = target.lines(name);
      if (!startsWith(there, here)) {
        (overwrite || startsWith(here, there) ? due : conflicts).add(name);
      }
    }
    return due;
  }

  private static boolean startsWith(List<String> all, List<String> first) {
    return all.size() >= first.size() && all.subList(0, first.size()).equals(first);
  }

  /** Copies the records, and then reads both sides again. */
  void copy(StoreCopy.Differences due) {
    for (String name : due.documents()) {
      target.put(name, source.read(name));
      remember(name);
    }
    due.journals().forEach(name -> target.putLines(name, source.lines(name)));
    StoreCopy.Differences left = compare();
    if (!left.equals(new StoreCopy.Differences(List.of(), List.of(), due.conflicts()))) {
      throw new StoreUnavailable(
          "the copy differs from its source; stop PIVM's services and timers, and run this command again");
    }
    source.documents().stream()
        .filter(name -> !left.conflicts().contains(name))
        .forEach(this::remember);
  }

  private void remember(String name) {
    Json digest = digest(source.read(name));
    notes.change(DIGESTS, all -> all.asObject().with(name, digest));
  }

  private static Json digest(Json document) {
    return Json.of(TextDigest.of(JsonText.write(document), 16));
  }
}
