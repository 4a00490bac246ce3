package pivm.engine.model.access;

import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Explains what an account lacks because its user's own entry hides those of its groups. */
public record HiddenRoles(AccessEvaluator evaluator, AccessHolder account) {
  private static final int MOST_NOTES = 3;

  /**
   * @param question null for all privileges
   */
  public List<String> notes(AccessObjects objects, @Nullable AccessQuestion question) {
    AccessHolder user = AccessHolder.account(account.user());
    Set<String> notes = new LinkedHashSet<>();
    for (BitSet region : new AccessRegions(objects, List.of(evaluator)).of(user)) {
      String path = objects.first(region);
      for (AccessEntry own : evaluator.on(user, path).entries()) {
        String reached = AccessPaths.levels(path).contains(own.path()) ? path : own.path();
        List<AccessEntry> hidden =
            evaluator.hiddenBy(own, reached).stream()
                .filter(one -> own.holder().equals(user) && wouldAdd(one, path, question))
                .toList();
        if (!hidden.isEmpty()) {
          notes.add("The user's own " + own.grant() + " hides " + AccessEntry.text(hidden) + ".");
        }
      }
    }
    return notes.stream().limit(MOST_NOTES).toList();
  }

  private boolean wouldAdd(AccessEntry entry, String path, @Nullable AccessQuestion question) {
    var lacking = new HashSet<>(AccessPaths.usable(evaluator.privileges(entry.role()), path));
    lacking.removeAll(evaluator.on(AccessHolder.account(account.user()), path).privileges());
    return question == null
        ? !lacking.isEmpty()
        : !Collections.disjoint(lacking, question.privileges(evaluator.state()));
  }
}
