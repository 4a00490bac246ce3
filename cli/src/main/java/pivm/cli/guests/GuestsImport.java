package pivm.cli.guests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.guest.adopt.EntryUpdate;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.kinds.guest.adopt.GuestImport;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.Importing;
import pivm.engine.orders.Manager;
import pivm.engine.orders.keep.ImportedGuests;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.report.SameReasons;

/** The part of {@code pivm import} for guests. */
final class GuestsImport {
  private final CommandCall call;
  private final Manager manager;
  private final ImportReport report;
  private boolean complete = true;

  GuestsImport(CommandCall call, Manager manager, ImportReport report) {
    this.call = call;
    this.manager = manager;
    this.report = report;
  }

  ExitCode exit() {
    return complete ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  /**
   * Finds the guests that the words name, and reports the words whose guests are gone.
   *
   * @throws PivmException if nothing else was named
   */
  SortedSet<Integer> named(List<String> words) {
    var vmids = new TreeSet<Integer>();
    List<PivmException> unknown = new ArrayList<>();
    for (String word : words) {
      try {
        vmids.addAll(manager.guests(List.of(word)));
      } catch (PivmException gone) {
        unknown.add(gone);
      }
    }
    if (!unknown.isEmpty() && unknown.size() == call.parsed().parameters().size()) {
      throw unknown.getFirst();
    }
    unknown.forEach(one -> leaveOut(one.lines().getFirst().replace(" Nothing was changed.", "")));
    return vmids;
  }

  /**
   * Returns the guests that can be imported now, and reports the others.
   *
   * @param named null for all undeclared guests that the settings don't exclude
   */
  List<ObservedGuest> ready(Inventory inventory, @Nullable SortedSet<Integer> named)
      throws InterruptedException {
    if (named != null && named.size() == 1 && call.parsed().parameters().size() <= 1) {
      var _ = NamedGuest.in(inventory, named.first());
    }
    ImportedGuests found = manager.ask(new ImportedGuests.Among(inventory, named, true));
    found
        .leftOut()
        .forEach((vmid, reason) -> {
          leaveOut(
              inventory.subject(vmid, manager.declared().guests().guest(vmid)) + ": " + reason);
          report.left(vmid, reason);
        });
    return found.ready();
  }

  private void leaveOut(String line) {
    complete = false;
    call.shell().err().println("left out: " + line);
  }

  void print(Importing.Result result, Inventory inventory, boolean named, ImportedFields fields)
      throws IOException {
    for (var updated : result.updates().entrySet()) {
      printUpdated(
          Objects.requireNonNull(inventory.guest(updated.getKey())),
          updated,
          !fields.ofGuest(updated.getKey()).kept().isEmpty());
    }
    GuestAdoption adoption = result.added();
    if (adoption != null || !named) {
      printAdopted(
          adoption == null
              ? new GuestAdoption(List.of(), inventory, GuestImport.Form.COMPLETE)
              : adoption);
    }
  }

  private void printUpdated(
      ObservedGuest guest, Map.Entry<Integer, EntryUpdate.Result> updated, boolean edited)
      throws IOException {
    EntryUpdate.Result result = updated.getValue();
    if (call.parsed().has("--print")) {
      call.output().text(result.text());
      return;
    }
    Path file = Objects.requireNonNull(GuestManifests.of(call.workspace()).declaring(guest.vmid()));
    result
        .left()
        .forEach(path ->
            call.printProgress("warning: " + guest.subject() + ": " + path + " still differs"));
    report.updated(file, guest.vmid(), result);
    if (call.output().json()) {
      return;
    }
    call.output()
        .line(
            result.changed().isEmpty()
                ? guest.subject()
                    + (result.left().isEmpty() && !edited
                        ? " already matches its entry."
                        : " keeps its entry as it is.")
                : "Updated "
                    + guest.subject()
                    + " in "
                    + call.shell().relative(file)
                    + ": "
                    + String.join(", ", result.changed()));
  }

  private void printAdopted(GuestAdoption adoption) throws IOException {
    SameReasons.ofLines(adoption.notes()).forEach(note -> call.printProgress("note: " + note));
    if (call.parsed().has("--print")) {
      call.output().text(adoption.standaloneManifest());
      return;
    }
    Path file = GuestManifests.of(call.workspace()).main();
    String next =
        "pivm plan, which shows no differences for "
            + (adoption.guests().size() == 1 ? "this guest" : "these guests");
    if (!adoption.guests().isEmpty()) {

      GuestAdoption.Result result =
          adoption.readBack(SafeFile.read(file), NewerKeys.of(call.workspace()));
      SameReasons.ofLines(result.kept()).forEach(line -> call.printProgress("warning: " + line));
      SameReasons.ofLines(result.differing())
          .forEach(line -> call.printProgress("warning: " + line));
      next = result.differing().isEmpty() ? next : "pivm plan, to see the differences";
    }
    report.imported(file, adoption.guests());
    if (!call.output().json()) {
      call.output()
          .line(
              adoption.guests().isEmpty()
                  ? (report.hasObjects() ? "No guest" : "Nothing")
                      + (manager.declared().guests().guests().isEmpty()
                          ? " to import."
                          : " to import: every visible guest is in a manifest. To update an existing entry, name its guest or kind.")
                  : "Imported "
                      + CountedNouns.of(adoption.guests().size(), "guest")
                      + " into "
                      + call.shell().relative(file)
                      + ". Next: "
                      + next
                      + ".");
    }
  }
}
