package pivm.engine.orders;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.manifests.FileEdits;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.Turn;
import pivm.engine.orders.edit.ManifestCopy;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ProxmoxException;

/**
 * An edit of the manifests that is made for one run, by whatever route. A timer applies all that
 * the manifests say, so the edit is only declared once the run has its turn, and is taken back
 * before the next run if nothing has come of it.
 */
public final class EditRun {
  private final boolean imports;

  /** The new guests, if the edit has no other purpose. */
  private final SortedSet<Integer> added;

  private final ManifestEditLock.Edit<Runnable> write;
  private final boolean awaitsApproval;
  private @Nullable Runnable back;
  private boolean takenBack;
  private boolean addsSecret;

  public EditRun(ManifestCopy draft) {
    boolean onlyAdds =
        draft.changes().stream()
            .allMatch(one ->
                one instanceof ManifestChange.AddGuest || one instanceof ManifestChange.AddImage);
    this.added = added(onlyAdds ? draft.changes() : List.of());
    this.imports = draft.changes().stream().anyMatch(ManifestChange.AsItRuns.class::isInstance);
    this.write = draft::declare;
    this.addsSecret =
        draft.lines().stream().anyMatch(line -> line.startsWith("+") && line.contains("\"age:"));
    this.awaitsApproval = false;
  }

  /**
   * Adds a guest without a draft, which is only needed to ask a person first.
   *
   * @param awaitsApproval true to keep the entry while a person has yet to approve the guest
   */
  public EditRun(Workspace workspace, List<ManifestChange> changes, boolean awaitsApproval) {
    this.added = added(changes);
    this.imports = false;
    this.awaitsApproval = awaitsApproval;
    this.write =
        () -> {
          FileEdits written = ManifestTexts.write(workspace, changes);
          return () -> {
            try {
              // Somebody may have edited the file since.
              if (!written.undo().isEmpty()) {
                ManifestTexts.write(workspace, List.of(new ManifestChange.RemoveGuests(added)));
              }
            } catch (IOException unwritable) {
              throw new UncheckedIOException(unwritable);
            }
          };
        };
  }

  /** Declares an edit that changes nothing in Proxmox, and so needs no run. */
  public void declare() {
    declare(write);
  }

  private void declare(ManifestEditLock.Edit<Runnable> edit) {
    try {
      back = edit.run();
      takenBack = false;
    } catch (IOException unwritable) {
      throw new PivmException(
          ExitCode.FAILED,
          unwritable,
          "The manifest can't be written: " + SafeFile.why(unwritable) + ". Nothing was done.");
    }
  }

  /** Does the same once no run is in progress. What was imported is committed, as by a command. */
  public void declare(Manager given, ApplyClient client) throws InterruptedException {
    ClusterManager manager = ClusterManager.of(given);
    try (var _ =
        manager.awaitTurn("an edit by " + manager.caller().actor().displayName(), client)) {
      client.hasTurn();
      declare(imports ? () -> manager.commits().adopting(write) : write);
    }
  }

  public boolean isTakenBack() {
    return takenBack;
  }

  interface Run {
    ApplyOutcome run() throws InterruptedException;
  }

  ApplyOutcome around(Run run, ClusterManager manager, Turn turn, ApplyClient client)
      throws InterruptedException {
    turn.takeFor(
        new Turn.Edit() {
          @Override
          public void declare() throws InterruptedException {
            client.hasTurn();
            EditRun.this.declare();
            manager.declared().forget();
          }

          @Override
          public void takeBack() {
            EditRun.this.takeBack();
          }
        });
    boolean stays = false;
    ApplyOutcome outcome = null;
    try {
      outcome = run.run();
      stays = stays(outcome, manager);
      return outcome;
    } catch (PivmException refused) {
      stays = awaitsApproval && refused.exit() == ExitCode.UNCONFIRMED;
      throw refused;
    } finally {
      if (!stays && (outcome != null || !turn.hasStarted() || isInVain(manager))) {
        takeBack();
        manager.declared().forget();
      }
    }
  }

  private void takeBack() {
    if (!takenBack) {
      Objects.requireNonNull(back).run();
      takenBack = true;
    }
  }

  /** An accepted edit without a run is in effect, or waits for a restart or the window. */
  private boolean stays(ApplyOutcome outcome, ClusterManager manager) {
    RunResult run = outcome.run();
    if (run == null) {
      return outcome.accepted()
          || (awaitsApproval
              && !outcome.prepared().planned().reviewed().openConfirmations().isEmpty());
    }
    // A step can fail after Proxmox has saved its values, such as a wrong password.
    return run.succeeded()
        || (outcome.left() != null && outcome.left().report().inSync())
        || (run.count(StepStatus.DONE) + run.count(StepStatus.UNSETTLED) > 0 && !isInVain(manager));
  }

  /** True if none of the new guests has come to be, although an image may have been fetched. */
  private boolean isInVain(ClusterManager manager) {
    if (added.isEmpty()) {
      return false;
    }
    try {
      Inventory seen = manager.connection().observer().observe(InventoryQuery.OUTLINE.request());
      return added.stream().allMatch(vmid -> seen.guest(vmid) == null && seen.wouldShow(vmid));
    } catch (PivmException | ProxmoxException unreachable) {
      return false;
    }
  }

  private static SortedSet<Integer> added(List<ManifestChange> changes) {
    var vmids = new TreeSet<Integer>();
    for (ManifestChange change : changes) {
      if (change instanceof ManifestChange.AddGuest guest) {
        vmids.add(guest.vmid());
      }
    }
    return vmids;
  }

  /** True if the edit writes an encrypted secret. */
  public boolean addsSecret() {
    return addsSecret;
  }
}
