package pivm.engine.kinds.firewall.order;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.operation.FirewallOperation;

/** Edits of one configuration that need no evaluator. */
public final class FirewallEdits {
  private FirewallEdits() {}

  /** Returns the shortest edit, for a configuration that no packet depends on. */
  public static List<FirewallEdit> between(FirewallConfig from, FirewallConfig to) {
    FirewallConfig start = FirewallDraft.rewritten(from);
    FirewallConfig end = FirewallDraft.rewritten(to);
    return Part.differing(start, end).stream()
        .flatMap(part -> new PartDiff(part, start, end).all().stream())
        .toList();
  }

  /**
   * Returns the edits that lead back through the states that some edits have passed.
   *
   * @return null if the edits never lead to the present configuration
   */
  public static @Nullable List<FirewallEdit> back(
      FirewallConfig start, List<FirewallEdit> edits, FirewallConfig present) {
    FirewallConfig end = FirewallDraft.rewritten(present);
    var draft = new FirewallDraft(start);
    FirewallConfig state = draft.config();
    List<FirewallEdit> reversed = new ArrayList<>();
    for (int i = 0; i < edits.size() && !state.equals(end); i++) {
      FirewallEdit edit = edits.get(i);
      draft.apply(edit);
      FirewallConfig next = draft.config();
      if (!edit.preparing() || next.equals(end)) {
        reversed.addAll(inverse(edit, next, state).reversed());
        state = next;
      }
    }
    return state.equals(end) ? reversed.reversed() : null;
  }

  private static List<FirewallEdit> inverse(
      FirewallEdit edit, FirewallConfig after, FirewallConfig before) {
    return edit.action() == FirewallEdit.Action.DELETE_SET
        ? new PartDiff(new Part(Part.Kind.SET, edit.name()), after, before)
            .moves()
            .findFirst()
            .orElseThrow()
        : between(after, before);
  }

  /**
   * Returns the edit that removes what an interrupted operation has only prepared, if there is any.
   */
  public static List<FirewallEdit> tidying(FirewallOperation operation, FirewallConfig present) {
    FirewallConfig before = operation.before();
    FirewallConfig after = operation.after();
    Set<FirewallEdit> edits = new HashSet<>(operation.edits());
    for (Part part : Part.all(present).toList()) {
      if (part.in(present) instanceof FirewallConfig.IpSet set
          && edits.contains(
              FirewallEdit.of(FirewallEdit.Action.ADD_SET, part.name(), set.comment())
                  .asPreparation())) {
        return List.of(FirewallEdit.of(FirewallEdit.Action.DELETE_SET, part.name(), ""));
      }
      List<FirewallRule> rules = part.rules(present);
      for (FirewallRule rule : rules) {
        if (edits.contains(
                FirewallEdit.of(FirewallEdit.Action.ADD_RULE, part.name(), rule.toString())
                    .asPreparation())
            && Collections.frequency(rules, rule)
                > Math.max(
                    Collections.frequency(part.rules(before), rule),
                    Collections.frequency(part.rules(after), rule))) {
          return List.of(
              new FirewallEdit(
                  FirewallEdit.Action.DELETE_RULE, part.name(), "", rules.indexOf(rule), 0, false));
        }
      }
    }
    return List.of();
  }
}
