package pivm.engine.run.display;

import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.text.SpelledNumbers;

/**
 * Describes the current action on an object, to be shown after its name: {@code backing up to
 * pbs-1}.
 */
public final class CurrentAction {

  public static String of(Operation operation) {
    return switch (operation) {
      case Operation.Call call -> call(call);
      case Work work -> work.description().running();
    };
  }

  /** Variant for a step that went wrong, which promises nothing about its guest. */
  static String ofFailed(Operation operation) {
    return operation instanceof Operation.Migrate move
        ? "moving to " + move.target()
        : of(operation);
  }

  private static String call(Operation.Call call) {
    return switch (call) {
      case Operation.Create create -> create.restores() ? "restoring a backup" : "creating";
      case Operation.Clone clone -> "copying from " + clone.source();
      case Operation.Configure _, Operation.SetDiskOptions _ -> "changing settings";
      case Operation.Resize resize ->
          "growing " + resize.disk() + " to " + SpelledNumbers.size(resize.bytes());
      case Operation.MoveDisk move -> "moving " + move.disk() + " to " + move.storage();
      case Operation.HandOver give -> "giving " + give.disk() + " to " + give.to();
      case Operation.DeleteVolume delete -> "deleting " + delete.key();
      case Operation.TakeSnapshot _ -> "taking a snapshot";
      case Operation.DeleteSnapshot _ -> "removing an old snapshot";
      case Operation.Rollback back -> "rolling back to " + back.name();
      case Operation.Backup backup -> "backing up to " + backup.storage();
      case Operation.RemoveBackup _ -> "removing an old backup";
      case Operation.Start _ -> "starting";
      case Operation.Shutdown _ -> "shutting down";
      case Operation.Stop _ -> "powering off";
      case Operation.Reboot _ -> "restarting";
      case Operation.Migrate move ->
          "moving to " + move.target() + (ResultText.keepsRunning(move) ? ", keeps running" : "");
      case Operation.ConvertToTemplate _ -> "becoming a template";
      case Operation.Destroy _ -> "being destroyed";
      case Operation.SetPool _ -> "changing its pool";
      case Operation.SetHa _, Operation.RemoveHa _, Operation.JoinHaRule _ -> "changing HA";
      case Operation.RegenerateCloudInit _ -> "writing cloud-init";
    };
  }

  private CurrentAction() {}
}
