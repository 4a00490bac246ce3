package pivm.engine.orders;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.apply.ActionHolds;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.edit.ManifestEdits;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.Finished;
import pivm.engine.plan.result.HeldUntilMerged;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.request.Request;
import pivm.engine.run.workers.image.ImageCache;
import pivm.proxmox.ProxmoxException;

/**
 * Makes the manifests agree with an action, a restore or an undo, so that the next apply doesn't
 * revert it. A folder is edited. In a followed repository, the edit is proposed, and its guests are
 * held until it is merged.
 *
 * <p>Every route ends here, however its run has ended, and before the next run may begin.
 */
record Finishing(ClusterManager manager, ManagerCaller caller) {

  List<Finished> after(ApplyOutcome outcome, ApplyClient client) throws InterruptedException {
    List<Finished> finished =
        switch (outcome.prepared().request()) {
          case Request.Act act -> follow(act, ActionFollowUp.of(manager, act, outcome));
          case Request.Restore restore -> save(ActionFollowUp.of(manager, restore, outcome));
          case Request.Undo undo when isCommit() -> proposeUndone(undo, outcome);
          default -> List.of();
        };
    adoptRollback(outcome, client.approver());
    tidy(outcome.prepared().request());
    return finished;
  }

  /** Deletes the old logs of updates and the old downloads, which nothing else would. */
  private void tidy(Request request) {
    try {
      switch (request) {
        case Request.UpdateAll _, Request.UpdateContainers _, Request.UpdateVms _ ->
            manager
                .parts()
                .updateAll()
                .patching()
                .expire(
                    manager.declared().of(ResourceKinds.CONTAINER_UPDATES), manager.time().now());
        case Request.Reconcile apply when apply.resources().equals(Set.of(ResourceKinds.IMAGES)) ->
            new ImageCache(manager.context().store().downloads()).prune(Instant.now());
        default -> {}
      }
    } catch (IOException failed) {
      manager.workspace().remark("warning: old files can't be deleted: " + failed.getMessage());
    }
  }

  /** Finishes an action whose process was killed after its last step. */
  List<Finished> afterKill(OpenRequest begun, Request.Act act) throws InterruptedException {
    return follow(act, ofKilled(begun, act));
  }

  /** Finishes it together with the run that has done the rest. */
  List<Finished> afterKill(
      OpenRequest begun, Request.Act act, ApplyOutcome rest, ApplyClient client)
      throws InterruptedException {
    ActionFollowUp followUp = ofKilled(begun, act);
    List<Finished> finished =
        follow(
            act,
            rest.run() != null && rest.prepared().request() instanceof Request.Act last
                ? followUp.and(ActionFollowUp.of(manager, last, rest))
                : followUp);
    adoptRollback(rest, client.approver());
    return finished;
  }

  private ActionFollowUp ofKilled(OpenRequest begun, Request.Act act) {
    return ActionFollowUp.ofInterrupted(
        manager, isCommit() ? new Request.Act(begun.targets(), act.action()) : act);
  }

  private boolean isCommit() {
    return manager.context().settings().fromGit();
  }

  private List<Finished> follow(Request.Act act, ActionFollowUp followUp)
      throws InterruptedException {
    Instant until = act.manner() == null ? null : act.manner().until();
    List<Finished> finished = new ArrayList<>(followUp.unread());
    if (until == null) {
      finished.addAll(save(followUp));
    } else if (until.isAfter(manager.time().now()) && !followUp.fields().isEmpty()) {
      var guests = new TreeSet<>(followUp.fields().keySet());
      finished.add(
          new Finished.HeldForTime(
              ActionHolds.against(
                  manager, caller.actor(), followUp.cause(), followUp.done(), guests, until),
              until));
    }
    return List.copyOf(finished);
  }

  private List<Finished> save(ActionFollowUp followUp) throws InterruptedException {
    var guests = new TreeSet<>(followUp.fields().keySet());
    if (isCommit()) {
      return guests.isEmpty()
          ? List.of()
          : propose(hold(followUp.cause(), followUp.done(), guests), followUp.changes(), "");
    }
    if (guests.isEmpty() && followUp.destroyed().isEmpty()) {
      return List.of();
    }
    // Nobody is there to commit the edit of a stored plan.
    if (caller.hasTurn() && followUp.destroyed().isEmpty() && manager.source() != null) {
      return List.of(new Finished.Held(hold(followUp.cause(), followUp.done(), guests)));
    }
    try {
      return followUp.write(manager).stream().<Finished>map(Finished.Written::new).toList();
    } catch (IOException unwritable) {
      return notWritten(followUp, new UncheckedIOException(unwritable.getMessage(), unwritable));
    } catch (PivmException | ProxmoxException | UncheckedIOException refused) {
      return notWritten(followUp, refused);
    }
  }

  /** An action's own holds stay until a resume writes its entries. A restore has none. */
  private List<Finished> notWritten(ActionFollowUp followUp, RuntimeException why) {

    var unheld = new TreeSet<>(followUp.fields().keySet());
    unheld.removeAll(new ActionHolds(manager.books()).among(unheld, manager.declared().guests()));
    hold(followUp.cause(), followUp.done(), unheld);
    return List.of(new Finished.NotWritten(why));
  }

  private HeldUntilMerged hold(Hold.Cause cause, String done, SortedSet<Integer> guests) {
    return ActionHolds.against(manager, caller.actor(), cause, done, guests, null);
  }

  /** One proposal holds all edits, since a guest's and a rule's may only be valid together. */
  private List<Finished> proposeUndone(Request.Undo undo, ApplyOutcome outcome)
      throws InterruptedException {
    List<ManifestChange> changes = ManifestEdits.changes(outcome.prepared(), outcome.run());
    var guests = new TreeSet<>(outcome.prepared().guestsOfObjectEdits(outcome.run()));
    for (ManifestChange change : changes) {
      if (change instanceof ManifestChange.EditEntries(var edits)) {
        edits.forEach(edit -> guests.add(edit.vmid()));
      }
    }
    String title = (ObservedChange.isId(undo.run()) ? "Undo change " : "Undo run ") + undo.run();
    return changes.isEmpty()
        ? List.of()
        : propose(hold(Hold.Cause.CHANGED, "undone", guests), changes, title);
  }

  /**
   * @param title for a change that concerns no declared guest
   */
  private List<Finished> propose(
      HeldUntilMerged held, List<? extends ManifestChange> changes, String title)
      throws InterruptedException {
    boolean holds = !held.entries().isEmpty();
    Finished proposal;
    try {
      proposal =
          new ManifestHome(manager.workspace(), ManifestHome.Kind.REPOSITORY, caller)
              .propose(changes, holds ? held.title() : title, (_, _) -> {});
    } catch (PivmException refused) {
      proposal = holds ? new Finished.NotProposed(refused) : new Finished.NotWritten(refused);
    }
    return holds ? List.of(new Finished.Held(held), proposal) : List.of(proposal);
  }

  /** Only a person writes Proxmox's values to entries, so for an assistant its approver does. */
  private void adoptRollback(ApplyOutcome outcome, Actor.@Nullable Human approver)
      throws InterruptedException {
    if (approver == null
        || caller.actor() instanceof Actor.Human
        || RollbackAdoption.guests(outcome).isEmpty()) {
      new RollbackAdoption(manager).after(outcome).forEach(manager.workspace()::remark);
      return;
    }
    var person = new ManagerCaller(approver, caller.version(), caller.confirmation());
    try (ClusterManager theirs = ClusterManager.open(manager.workspace(), person.inTurn())) {
      new RollbackAdoption(theirs).after(outcome);
    }
  }
}
