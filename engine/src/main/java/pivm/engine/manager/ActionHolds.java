package pivm.engine.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.manager.request.RequestWords;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.rails.Hold;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.request.Request;

/**
 * Holds guests from the start of an action until their entries agree with it. If the process is
 * killed or loses its connection in between, a timer would otherwise revert the action.
 */
public record ActionHolds(AnswerStore answers) {
  /**
   * Holds the guests whose entries will be outdated, unless they are held already, and returns
   * them.
   */
  Set<Integer> begin(PreparedPlan approved) {
    ReviewRequest review = approved.planned().request();
    SortedMap<Integer, Hold> known = answers.holds();
    Set<Integer> edited =
        approved.edits().stream().map(EntryEdit::vmid).collect(Collectors.toSet());
    String reason =
        RequestWords.kind(approved.request())
            + " by "
            + review.actor().label()
            + " hasn't finished";
    List<Hold> holds = new ArrayList<>();
    for (int vmid : PreparedPlan.guests(approved.planned())) {
      DesiredGuest entry = review.entry(vmid);
      Hold before = known.get(vmid);
      if (entry != null
          && (before == null || !before.isActive(entry, review.now()))
          && (approved.request() instanceof Request.Act act
              ? act.vmids().contains(vmid) && ActionFollowUp.outdates(act.action(), entry)
              : edited.contains(vmid))) {
        holds.add(new Hold(vmid, review.now(), Hold.Cause.UNFINISHED, reason, Hold.entry(entry)));
      }
    }
    if (!holds.isEmpty()) {
      answers.hold(holds);
    }
    return holds.stream().map(Hold::vmid).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns those of the guests whose entries are still as they were when an action began. */
  public SortedSet<Integer> among(SortedSet<Integer> guests, DesiredState declared) {
    var held = new TreeSet<Integer>();
    for (Hold hold : answers.holds().values()) {
      DesiredGuest entry = declared.guest(hold.vmid());
      if (isOwn(hold, guests) && entry != null && hold.isActive(entry, hold.since())) {
        held.add(hold.vmid());
      }
    }
    return held;
  }

  /**
   * Ends the holds by people and for manual changes, once a person has edited their entries. They
   * would come back into force if an entry ever got its old values again.
   */
  void releaseOutdated(ReviewRequest review, Set<Integer> editedByAssistants) {
    answers.releaseIf(hold -> {
      DesiredGuest entry = review.entry(hold.vmid());
      return (hold.isManualChange() || hold.cause() == Hold.Cause.HELD)
          && !editedByAssistants.contains(hold.vmid())
          && hold.equals(review.holds().get(hold.vmid()))
          && entry != null
          && !hold.isActive(entry, review.now());
    });
  }

  public void release(Set<Integer> guests) {
    answers.releaseIf(hold -> isOwn(hold, guests));
  }

  private static boolean isOwn(Hold hold, Set<Integer> guests) {
    return hold.cause() == Hold.Cause.UNFINISHED && guests.contains(hold.vmid());
  }
}
