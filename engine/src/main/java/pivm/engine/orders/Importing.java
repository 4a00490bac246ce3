package pivm.engine.orders;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.kind.Adoption;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.adopt.EntryUpdate;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.orders.keep.ChangeSurvey;
import pivm.engine.orders.keep.UnappliedEdits;
import pivm.engine.plan.edit.ManifestTexts;

/**
 * Writes what an import has read to the manifests.
 *
 * @param kinds the objects that aren't guests
 * @param guests null if the import concerns none
 * @param named false to leave out the guests that another import has declared in the meantime
 * @param writes false to only work out the texts
 */
public record Importing(
    Inventory seen,
    UnappliedEdits edits,
    List<Adoption> kinds,
    ManifestChange.@Nullable AsItRuns guests,
    boolean named,
    boolean writes)
    implements Instruction<Importing.Result> {
  /**
   * @param files those that each kind's import has changed
   * @param updates what became of the guests' existing entries
   * @param added the guests' new entries; null if there are none
   */
  public record Result(
      Map<Adoption, List<Path>> files,
      SortedMap<Integer, EntryUpdate.Result> updates,
      @Nullable GuestAdoption added) {}

  /** A guest's new entry depends on what its HA rules list, and its firewall needs that entry. */
  public static boolean precedesGuests(Adoption found) {
    return ResourceKinds.COLLECTIONS.contains(found.kind());
  }

  @Override
  public Result carryOut(ClusterManager manager) throws IOException {
    if (!writes) {
      return all(manager);
    }

    Result result = manager.commits().adopting(() -> all(manager));
    edits.imported();
    if (FolderKeys.keeps(manager.workspace().settings()) && ChangeSurvey.isPossible(manager)) {
      ChangeSurvey.noteExisting(manager, seen);
    }
    return result;
  }

  Result all(ClusterManager manager) throws IOException {
    Workspace workspace = manager.workspace();
    Map<Adoption, List<Path>> files = new HashMap<>();
    objects(workspace, true, files);
    ManifestTexts texts = guests == null ? new ManifestTexts(workspace) : guests(manager, guests);
    objects(workspace, false, files);
    return new Result(files, texts.updates(), texts.adoption());
  }

  private void objects(Workspace workspace, boolean first, Map<Adoption, List<Path>> files)
      throws IOException {
    for (Adoption found : kinds) {
      if (writes && precedesGuests(found) == first && !found.ids().isEmpty()) {
        files.put(found, ManifestTexts.write(workspace, found.changes()).files());
      }
    }
  }

  private ManifestTexts guests(ClusterManager manager, ManifestChange.AsItRuns wanted)
      throws IOException {
    Workspace workspace = manager.workspace();
    List<ManifestChange> changes = edits.removals(wanted.guests());
    ManifestTexts texts =
        ManifestEditLock.withLock(
            workspace,
            () -> {
              var edited = new ManifestTexts(workspace, _ -> seen);
              var vmids = new TreeSet<>(wanted.guests());
              if (!named) {
                edited.guests().guests().forEach(one -> vmids.remove(one.vmid()));
              }
              changes.add(new ManifestChange.AsItRuns(vmids, wanted.minimal(), wanted.fields()));
              edited.apply(changes);
              if (writes) {
                edited.write();
              } else {
                edited.warnings().forEach(workspace::remark);
              }
              return edited;
            });
    manager.declared().forget();
    GuestAdoption added = texts.adoption();
    if (writes && added != null) {
      manager.base().imported(added.guests());
    }
    return texts;
  }
}
