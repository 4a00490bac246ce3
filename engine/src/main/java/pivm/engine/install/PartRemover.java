package pivm.engine.install;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.install.SetupRecord.Progress;

/** Removes the objects in the set-up record, in reverse order. */
public final class PartRemover {

  /**
   * The result for one object.
   *
   * @param stayed the reason why it was kept; empty if it was removed
   * @param failed true if it should have been removed
   */
  public record Gone(SetupRecord.Entry entry, String stayed, boolean failed) {}

  private final SetupRecord made;

  /** Returns the part for an entry; null if its type is unknown. */
  private final Function<SetupRecord.Entry, @Nullable InstallPart> parts;

  public PartRemover(SetupRecord made, Function<SetupRecord.Entry, @Nullable InstallPart> parts) {
    this.made = made;
    this.parts = parts;
  }

  /** Returns the objects to remove. */
  public List<SetupRecord.Entry> plan(boolean purge) {
    return made.entries().reversed().stream().filter(entry -> purge || !entry.kept()).toList();
  }

  /**
   * Removes the objects. If one object can't be removed, the others are still removed.
   *
   * @param tell receives each result
   * @return the objects that were kept
   */
  public List<Gone> carryOut(List<SetupRecord.Entry> planned, Consumer<Gone> tell)
      throws IOException {
    List<Gone> stayed = new ArrayList<>();
    for (SetupRecord.Entry entry : planned) {
      Gone gone = remove(entry);
      if (gone.stayed().isEmpty()) {
        made.write(
            new SetupRecord.Entry(entry.what(), entry.name(), Progress.REMOVED, "", entry.kept()));
      } else {
        stayed.add(gone);
      }
      tell.accept(gone);
    }
    return stayed;
  }

  private Gone remove(SetupRecord.Entry entry) {
    InstallPart part = parts.apply(entry);
    if (part == null) {
      return new Gone(
          entry,
          "it was created by a newer version of PIVM, so this version can't remove it",
          true);
    }
    try {
      return new Gone(entry, part.remove(), false);
    } catch (IOException failed) {
      return new Gone(entry, String.valueOf(failed.getMessage()), true);
    }
  }
}
