package pivm.engine.kinds.datacenter.access;

import java.util.List;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.command.NodeCommand;

/** A run discards a new token's secret, so that only {@code pivm token issue} ever sees one. */
final class TokenRules extends HolderRules {
  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {
      review.risk("delete {}", "its secret");
    }
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    return change.action() == ChangeAction.CREATE
        ? List.of("to get its secret afterwards, " + issue(change.id()))
        : List.of();
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return done.lostIfRemoved(
        "its secret, and any of its permissions that this plan doesn't list, aren't restored",
        issue(done.id()));
  }

  private static String issue(String id) {
    return "run: pivm token issue " + NodeCommand.inQuotes(id);
  }
}
