package pivm.engine.plan.stored;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.report.PrintableText;
import pivm.engine.text.Worded;
import pivm.proxmox.config.RedactedValue;

/**
 * A plan that is stored by its id until it is applied or expires. It holds what was asked for, not
 * the steps: these are planned again whenever the plan is shown, approved or run.
 *
 * @param asked the last order as it was given
 * @param orders what is done, in this order, with all defaults filled in so that it means the same
 *     later
 * @param by the actor who requested it
 * @param user the user whose Proxmox permissions apply to an assistant; empty if PIVM's own
 *     permissions apply
 * @param directory the folder in which PIVM was called; {@link #ANYWHERE} for the manifests of
 *     whichever process runs the plan
 * @param options the options that name manifests
 */
public record PlanRecord(
    String id,
    Order asked,
    List<Order> orders,
    String by,
    String user,
    Instant at,
    Path directory,
    Map<String, String> options,
    Progress progress) {

  public static final Path ANYWHERE = Path.of("");

  private static final Pattern CHECKOUT =
      Pattern.compile(".*/gitops/(clusters/[^/]+/)?[0-9a-f]+/(commits/[^/]+|nothing)");
  private static final Duration VALID = Duration.ofDays(7);

  /** The state of a plan. */
  public enum State {
    /** It waits for an approval, for its time, for its turn or to be applied. */
    OPEN,
    RUNNING,
    DONE,
    FAILED,
    /** The plan's effects have changed since it was created. */
    STALE,
    /** The change was proposed in git, and will be applied once it is merged. */
    PROPOSED,
    /** A user has declined it. */
    DECLINED
  }

  /** The kind of approval that an assistant's plan needs before it can be applied. */
  public enum Needs implements Worded {
    NOTHING,
    PERSON,
    WINDOW,
    RIGHT,
    RETRY
  }

  /**
   * What one order may do.
   *
   * @param answers the answers to its questions, which no other run can see
   */
  public record Grant(PlanEffect effect, List<Answer> answers) {
    public Grant {
      answers = List.copyOf(answers);
    }
  }

  /**
   * How far a plan has got.
   *
   * @param needs the approval that it needed at the last review
   * @param approver empty if it isn't approved
   * @param grants one for each order, once the plan has been approved or begun
   * @param done the number of finished orders
   * @param runs the plan's runs in the history, or the commit that proposes it
   * @param resultText the result, or the URL at which the proposal can be merged
   * @param fulfilment of the orders that have run
   */
  public record Progress(
      State state,
      Needs needs,
      String approver,
      List<Grant> grants,
      int done,
      List<String> runs,
      String resultText,
      Fulfilment fulfilment) {

    public Progress {
      grants = List.copyOf(grants);
      runs = List.copyOf(runs);
    }

    public static Progress open(Needs needs) {
      return new Progress(State.OPEN, needs, "", List.of(), 0, List.of(), "", Fulfilment.MET);
    }

    public Progress approvedBy(String person, List<Grant> granted) {
      return new Progress(state, needs, person, granted, done, runs, resultText, fulfilment);
    }

    Progress needing(Needs now) {
      return new Progress(state, now, approver, grants, done, runs, resultText, fulfilment);
    }

    Progress compared(String findings, Fulfilment found) {
      return new Progress(
          state,
          needs,
          approver,
          grants,
          done,
          runs,
          (resultText + "\n" + findings).strip(),
          found);
    }

    Progress with(Fulfilment found) {
      return new Progress(
          state, needs, approver, grants, done, runs, resultText, fulfilment.and(found));
    }

    /**
     * Moves on to another state. The results of finished orders are kept.
     *
     * @param run empty if there is no further run
     */
    public Progress to(State next, String run, String result) {
      List<String> all =
          Stream.concat(runs.stream(), Stream.of(run))
              .filter(one -> !one.isEmpty())
              .distinct()
              .toList();
      boolean ended = next != State.OPEN && next != State.RUNNING;
      String text = done == 0 ? result : (resultText + "\n" + result).strip();
      return new Progress(
          next, needs, approver, ended ? List.of() : grants, done, all, text, fulfilment);
    }

    /** Returns what the next order may do. */
    public Grant grant() {
      return grants.get(done);
    }

    Progress nextOrder() {
      return new Progress(state, needs, approver, grants, done + 1, runs, resultText, fulfilment);
    }
  }

  public PlanRecord {
    orders = List.copyOf(orders);
    options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
  }

  /** Records a plan that was made from the manifests of a workspace. */
  public static PlanRecord of(
      String id,
      Order asked,
      List<Order> orders,
      Workspace workspace,
      Actor by,
      String user,
      Instant at) {
    var options = new TreeMap<>(workspace.options());
    options.keySet().retainAll(Workspace.MANIFESTS);
    Needs needs = asked.request() == null ? Needs.PERSON : Needs.NOTHING;
    return new PlanRecord(
        id,
        asked,
        orders,
        by.label(),
        user,
        at,
        workspace.directory(),
        options,
        Progress.open(needs));
  }

  /** Records an order with a start time, whose questions a person has answered in the usual way. */
  static PlanRecord scheduled(Order order, PlanEffect effect, String person, Instant at) {
    return new PlanRecord(
        TextDigest.of(OrderForm.text(order), 6),
        order,
        List.of(order),
        new Actor.Human(person).label(),
        "",
        at,
        ANYWHERE,
        Map.of(),
        Progress.open(Needs.NOTHING).approvedBy(person, List.of(new Grant(effect, List.of()))));
  }

  /**
   * Returns a command's plan as one of this requester alone, which others who show the same plan
   * don't share.
   */
  public PlanRecord tracked(Needs needs) {
    return new PlanRecord(
        trackedId(id), asked, orders, by, user, at, directory, options, Progress.open(needs));
  }

  public String trackedId(String plan) {
    return TextDigest.of(plan + "\n" + by, 6);
  }

  /**
   * Returns the index of the order after which this one is compared with the cluster. That is its
   * own, unless it only changes guests, and the orders that follow at once start guests anew.
   */
  public int comparedAfter(int index) {
    if (!onlyChangesGuests(orders.get(index))) {
      return index;
    }
    int last = index;
    for (int i = index + 1; i < orders.size() && !orders.get(i).isScheduled(); i++) {
      if (Stream.of(Action.RESTART, Action.START, Action.REBOOT_NODE).anyMatch(orders.get(i)::is)) {
        last = i;
      }
    }
    return last;
  }

  private static boolean onlyChangesGuests(Order order) {
    return !order.edits().isEmpty()
        && order.edits().stream()
            .allMatch(
                edit -> edit.isOfGuests() && edit.verb() == Edit.Verb.CHANGE && !edit.removes());
  }

  public PlanRecord with(Progress other) {
    return new PlanRecord(id, asked, orders, by, user, at, directory, options, other);
  }

  /** Returns a copy that uses the manifests of whichever process runs it. */
  public PlanRecord anywhere() {
    return new PlanRecord(id, asked, orders, by, user, at, ANYWHERE, Map.of(), progress);
  }

  /** Returns the order that is next, or the last one. */
  public Order order() {
    return orders.get(Math.min(progress.done(), orders.size() - 1));
  }

  /** Returns the workspace with the plan's manifests. */
  public Workspace workspace(Workspace current) {
    return directory.equals(ANYWHERE) || isOfOtherManager(current)
        ? current
        : current.at(directory, options);
  }

  /**
   * True if it was made from another manager's checkout of a commit; the applied commit then takes
   * its place.
   */
  public boolean isOfOtherManager(Workspace current) {
    return current.usesDatabase()
        && CHECKOUT.matcher(directory.toString()).matches()
        && !(directory.startsWith(StateFolder.of(current)) && Files.isDirectory(directory));
  }

  /** True if only another machine has its manifests. */
  public boolean isElsewhere(Workspace current) {
    return current.usesDatabase() && !Files.isDirectory(workspace(current).directory());
  }

  public Actor actor() {
    return Actor.parse(by);
  }

  public State state() {
    return progress.state();
  }

  public Needs needs() {
    return progress.needs();
  }

  public String approver() {
    return progress.approver();
  }

  /** Returns the latest run; empty if there is none. */
  public String run() {
    return progress.runs().isEmpty() ? "" : progress.runs().getLast();
  }

  public String resultText() {
    return progress.resultText();
  }

  /** True if an assistant wants this plan applied, and hasn't just looked at it in its shell. */
  public boolean ofAssistant() {
    return actor() instanceof Actor.Assistant && !isOnlyShown();
  }

  /** True for a command's plan that nobody has done anything with. */
  boolean isOnlyShown() {
    return asked.request() != null
        && asked.start() == null
        && progress.equals(Progress.open(Needs.NOTHING));
  }

  /** True if this client created the plan. An approval is only valid for that client. */
  public boolean isOf(String client, String withRightsOf) {
    return by.equals(client) && user.equals(withRightsOf);
  }

  public boolean approved() {
    return !approver().isEmpty();
  }

  /** True if the plan needs an answer from a user. */
  public boolean waitsForPerson() {
    return state() == State.OPEN && !approved() && needs() == Needs.PERSON;
  }

  /** True if the plan starts by itself when its time has come. */
  public boolean isScheduled() {
    return state() == State.OPEN && approved() && order().isScheduled();
  }

  /** Plans are kept for 7 days from when they were made, or from their last start time. */
  public boolean isExpired(Instant now) {
    return orders.getLast().startOr(at).plus(VALID).isBefore(now);
  }

  /** Describes the orders: {@code snapshot 100 to before; then restart 100}. */
  public String words() {
    return orders.stream().map(Order::words).collect(Collectors.joining("; then "));
  }

  /** Masks the texts of the nodes' files and scripts in a sentence that may quote its orders. */
  public String withoutTexts(String sentence) {
    String shown = sentence;
    for (Order order : orders) {
      for (Edit edit : order.edits()) {
        for (String word : edit.set()) {
          if (Edit.field(word).equals(DeclaredContent.TEXT)) {
            shown = shown.replace(PrintableText.line(word), "text=" + RedactedValue.HIDDEN);
          }
        }
      }
    }
    return shown;
  }

  /** Names the orders after the current one in a sentence; empty if there are none. */
  public String notBegun() {
    String later =
        orders.stream()
            .skip(progress.done() + 1L)
            .map(Order::words)
            .collect(Collectors.joining("; "));
    return later.isEmpty() ? "" : "Not done, and to be requested again: " + later + ".";
  }

  /** False if the next order simply follows the one before it. */
  public boolean awaitsOwnStart() {
    return progress.done() == 0
        || !Objects.equals(orders.get(progress.done() - 1).start(), order().start());
  }

  public boolean isAtLastOrder() {
    return progress.done() + 1 >= orders.size();
  }
}
