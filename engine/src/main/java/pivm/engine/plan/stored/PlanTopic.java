package pivm.engine.plan.stored;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.action.Action;
import pivm.engine.plan.stored.PlanRecord.State;

/**
 * The objects and fields that a plan changes. A newer plan for the same ones replaces an older
 * plan.
 */
public final class PlanTopic {

  /** The fields that identify new guests, since their VMIDs can differ from plan to plan. */
  private static final String NAMING = "(service|hostname|type)=.*";

  private static final int LONGEST_TITLE = 72;

  private PlanTopic() {}

  /** Shortens the words of a plan or order to a title. */
  public static String title(String words) {
    return words.length() <= LONGEST_TITLE ? words : words.substring(0, LONGEST_TITLE - 1) + "…";
  }

  /**
   * Returns true if a newer plan from the same client includes everything in an older plan that is
   * still open.
   */
  static boolean isReplaced(PlanRecord older, PlanRecord newer) {
    if (older.state() != State.OPEN
        || newer.state() != State.OPEN
        || older.approved()
        || !older.isOf(newer.by(), newer.user())) {
      return false;
    }
    List<Order> before = newer.orders().subList(0, newer.orders().size() - 1);
    SortedSet<String> topics = of(older.asked());
    return older.orders().equals(before)
        || (older.orders().subList(0, older.orders().size() - 1).equals(before)
            && !topics.isEmpty()
            && of(newer.asked()).containsAll(topics));
  }

  private static SortedSet<String> of(Order asked) {
    var topics = new TreeSet<String>();
    Task task = asked.task();
    if (task != null) {
      // Deleting one snapshot says nothing about another.
      String what =
          task.action().task()
              + (task.action().is(Action.Trait.ROUTINE) ? "" : " " + task.detail());
      task.targets().forEach(one -> topics.add(what + " " + one));
    }
    for (Edit edit : asked.edits()) {
      String action = edit.verb() + " " + edit.kind();
      if (edit.id().isEmpty()) {
        topics.add(
            action
                + " "
                + edit.set().stream().filter(word -> word.matches(NAMING)).sorted().toList());
        continue;
      }
      for (String id : edit.id().split(",")) {
        topics.add(action + " " + id);
        edit.fields().forEach(field -> topics.add(action + " " + id + " " + field));
      }
    }
    return topics;
  }
}
