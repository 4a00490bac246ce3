package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import pivm.cli.plan.EditFlow;
import pivm.cli.plan.EditOffer;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.ImportGuest;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.rails.Actor;

/** Imports a guest that a person names in an edit, as an edit of a storage or job does. */
public record UndeclaredGuest(CommandCall call, int vmid) {

  /**
   * Does nothing if the guest has an entry or isn't to get one, so that the edit says what to do.
   *
   * @param fields the edit, which must be valid for the import to be written
   * @return for a dry run, the import that wasn't written; otherwise nothing
   */
  public List<ManifestChange> importFor(List<String> fields)
      throws IOException, InterruptedException {
    if (!isWanted()) {
      return List.of();
    }
    try (Manager manager = call.manager()) {
      String word = call.parsed().parameters().getFirst();
      ImportGuest.Result result =
          manager.carryOut(new ImportGuest(vmid, word, fields, call.isDryRun()));
      GuestAdoption adoption = result.written();
      if (adoption != null) {
        adoption
            .guests()
            .forEach(guest ->
                call.printProgress("Imported " + guest.subject() + ", which had no entry yet."));
        adoption.notes().forEach(note -> call.printProgress("note: " + note));
      }
      return result.unwritten();
    }
  }

  private boolean isWanted() throws IOException {
    ManifestHome home = call.followed().home();
    return (EditOffer.isAttended(call) || EditFlow.isPlanned(call))
        && Actors.of(call.shell()) instanceof Actor.Human
        && home.kind() == ManifestHome.Kind.FOLDER
        // Another manifest than the given one may declare it.
        && !call.parsed().has("--manifest")
        && !ImportGuest.isDeclared(call.workspace(), vmid)
        && home.hasCluster();
  }
}
