package pivm.engine.manager.order;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecord.State;
import pivm.engine.manager.PlanRecords;
import pivm.engine.report.PrintableText;
import pivm.proxmox.json.Json;

/**
 * The objects and fields that a plan changes. A newer plan for the same objects and fields replaces
 * an older plan.
 */
public final class PlanTopic {
  /** The fields that identify new guests, since their VMIDs can differ from plan to plan. */
  private static final String NAMING = "(service|hostname|type)=.*";

  private static final int LONGEST_TITLE = 72;

  private PlanTopic() {}

  /**
   * Returns a short title: {@code create guest 106: type=lxc hostname=auto-web-106}, {@code restart
   * 100, 101}.
   */
  public static String title(PlanRecord plan) {
    return title(plan.resolved());
  }

  /** Returns the full title, which is shown to the people who approve the plan. */
  public static String words(PlanRecord plan) {
    return words(plan.resolved());
  }

  public static String title(Json.Obj resolved) {
    String words = words(resolved);
    return words.length() <= LONGEST_TITLE ? words : words.substring(0, LONGEST_TITLE - 1) + "…";
  }

  /** Describes the request using only its structured fields, and leaves out any free text. */
  private static String words(Json.Obj resolved) {
    List<String> titles = new ArrayList<>();
    if (resolved.has("task")) {
      LaterStart later = LaterStart.of(resolved);
      titles.add(
          resolved.text("task", "").replace('_', ' ')
              + " "
              + String.join(", ", AssistantRequests.targets(resolved)).replace('_', ' ')
              + (resolved.has("to")
                  ? (resolved.has("until") || resolved.has("backup") ? " from " : " to ")
                      + resolved.text("to", "")
                  : "")
              + (later == null ? "" : " on " + later.calendar()));
    }
    for (Json.Obj change : resolved.get("changes").objects()) {
      String words = String.join(" ", AssistantChanges.words(change));
      titles.add(
          change.text("action", "").replace('_', ' ')
              + " "
              + change.text("kind", "").replace('_', ' ')
              + (change.has("id") ? " " + change.text("id", "") : "")
              + (words.isEmpty() ? "" : ": " + words));
    }
    return PrintableText.line(
        String.join("; ", titles) + (resolved.flag("one_by_one") ? ", one by one" : ""));
  }

  /** Stores an assistant's plan, replacing any open plans on the same topic. */
  public static PlanRecord keep(PlanRecords records, PlanRecord plan, Instant now) {
    return records.keepAssistantPlan(plan, older -> isReplaced(older, plan), now);
  }

  /**
   * Returns true if a newer plan from the same client includes everything in an older plan that is
   * still open.
   */
  static boolean isReplaced(PlanRecord older, PlanRecord newer) {
    SortedSet<String> topics = of(older.asked());
    return older.state() == State.OPEN
        && newer.state() == State.OPEN
        && !older.approved()
        && older.isOf(newer.by(), newer.user())
        && !topics.isEmpty()
        && of(newer.asked()).containsAll(topics);
  }

  private static SortedSet<String> of(Json.Obj asked) {
    var topics = new TreeSet<String>();
    if (asked.has("task")) {
      AssistantRequests.targets(asked)
          .forEach(one -> topics.add(asked.text("task", "") + " " + one));
    }
    for (Json.Obj change : asked.get("changes").objects()) {
      String action = change.text("action", "") + " " + change.text("kind", "");
      if (change.has("id")) {
        for (String id : change.text("id", "").split(",")) {
          topics.add(action + " " + id);
          AssistantChanges.words(change)
              .forEach(word -> topics.add(action + " " + id + " " + word.replaceFirst("=.*", "")));
        }
      } else {
        topics.add(
            action
                + " "
                + new TreeSet<>(
                    AssistantChanges.words(change).stream()
                        .filter(word -> word.matches(NAMING))
                        .toList()));
      }
    }
    return topics;
  }
}
