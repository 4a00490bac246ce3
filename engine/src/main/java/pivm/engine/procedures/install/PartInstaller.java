package pivm.engine.procedures.install;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import pivm.engine.procedures.install.SetupRecord.Progress;

/**
 * Installs parts in order. It writes an entry to the set-up record before and after it creates each
 * part.
 */
public final class PartInstaller {

  /** The possible actions for a part. */
  public enum Action {
    MAKE,
    /** Create the object again, because it belongs to PIVM but isn't set up as intended. */
    CHANGE,
    /** The object already exists, so only record that it belongs to PIVM. */
    CLAIM,
    NOTHING,
    LEAVE
  }

  /**
   * The planned action for a part.
   *
   * @param words the reason or the difference; may be empty
   */
  public record Intent(InstallPart part, Action action, String words) {
    public boolean changes() {
      return action == Action.MAKE || action == Action.CHANGE;
    }
  }

  private final SetupRecord setupRecord;

  public PartInstaller(SetupRecord setupRecord) {
    this.setupRecord = setupRecord;
  }

  /** Determines the necessary actions without changing anything. */
  public List<Intent> plan(List<? extends InstallPart> parts) throws IOException {
    List<Intent> intents = new ArrayList<>();
    for (InstallPart part : parts) {
      intents.add(intent(part));
    }
    return intents;
  }

  private Intent intent(InstallPart part) throws IOException {
    SetupRecord.Entry known = setupRecord.find(part);
    InstallPart.Inspection inspection = part.inspect();
    return switch (inspection.state()) {
      case MISSING ->
          known != null && known.progress() == Progress.MADE && part.respectsRemoval()
              ? new Intent(
                  part, Action.LEAVE, "it was removed manually, so it won't be created again")
              : new Intent(part, Action.MAKE, inspection.words());
      case THERE -> {
        boolean ours = known == null ? part.fromOtherSetup() : known.progress() == Progress.MAKING;
        yield new Intent(part, ours ? Action.CLAIM : Action.NOTHING, inspection.words());
      }
      case OTHER ->
          new Intent(
              part,
              known != null || part.fromOtherSetup() ? Action.CHANGE : Action.LEAVE,
              inspection.words());
      case BARRED -> new Intent(part, Action.LEAVE, inspection.words());
    };
  }

  /**
   * Carries out the planned actions. Each part is checked again immediately before its action runs.
   *
   * @param listener receives each action that changed something
   */
  public void carryOut(List<Intent> planned, Consumer<Intent> listener) throws IOException {
    for (Intent before : planned) {
      if (before.action() == Action.NOTHING || before.action() == Action.LEAVE) {
        continue;
      }
      Intent now = intent(before.part());
      if (now.changes()) {
        setupRecord.write(now.part(), Progress.MAKING);
        now.part().make();
      }
      if (now.changes() || now.action() == Action.CLAIM) {
        setupRecord.write(now.part(), Progress.MADE);
        listener.accept(now);
      }
    }
  }
}
