package pivm.engine.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.action.Action;
import pivm.engine.model.inside.UnconfirmedValues;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.apply.InsideConfirmation;
import pivm.engine.orders.edit.EditChanges;
import pivm.engine.orders.edit.RequestedChanges;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.pipeline.WaitingLines;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.SideText;
import pivm.engine.request.Request;

/**
 * Says what the cluster still lacks of an order. A plan without steps doesn't prove that anything
 * is done: a change may wait, be held back, or not be compared at all. So an order only counts as
 * done, or as needless, if this finds nothing.
 *
 * @param compared a plan for the order, made from the reading that is to be judged
 */
public record UnmetChanges(Order order, PlanningResult compared) {
  public static final String MARK = "Not in effect: ";
  static final String UNKNOWN = "Not verified: ";
  private static final int MOST = 8;

  /** Returns what a drafted order would leave undone, even if all of its steps succeed. */
  public static List<String> of(OrderDraft draft) {
    PreparedPlan prepared = draft.prepared();
    // An update names what it leaves out itself.
    if (prepared == null
        || draft.order().is(Action.UPDATE)
        || (draft.follows() && prepared.planned().plan().isEmpty())) {
      return List.of();
    }
    var lines = new ArrayList<>(new UnmetChanges(draft.order(), prepared.planned()).despitePlan());
    lines.addAll(rawLines(prepared, draft.manager()));
    return List.copyOf(lines);
  }

  /** Compares the fields that an order's edits name with the cluster, as it is now. */
  public static List<String> now(Order order, ClusterSession manager) throws InterruptedException {
    try {
      if (!isDeclared(order, manager)) {
        return List.of(MARK + "a later commit has changed it again.");
      }
      if (!(OrderRequests.of(order, manager) instanceof Request.Reconcile apply)) {
        return List.of();
      }
      RequestedFields named = RequestedChanges.fields(order.edits(), RequestedFields.NONE);
      for (Edit edit : order.edits()) {
        if (edit.verb() == Edit.Verb.CREATE) {
          named =
              named.and(
                  edit.isOfGuests()
                      ? RequestedFields.allOf(edit.guests())
                      : ObjectName.of(edit).fields());
        }
      }
      return named.isEmpty()
          ? List.of()
          : new UnmetChanges(order, manager.plan(apply.only(named)).planned()).all();
    } catch (PivmException unread) {
      return List.of(UNKNOWN + PrintableText.line(unread.lines().getFirst()));
    }
  }

  /** True if writing the order's values again would leave the manifests as they are. */
  private static boolean isDeclared(Order order, ClusterSession manager) {
    List<Edit> again = new ArrayList<>();
    for (Edit edit : order.edits()) {
      if (edit.createsGuest()) {
        if (manager.declared().guests().guest(edit.guests().first()) == null) {
          return false;
        }
      } else if ((edit.verb() == Edit.Verb.CHANGE || edit.verb() == Edit.Verb.CREATE)
          && !edit.removes()
          && !edit.kind().equals(ResourceKinds.FIREWALL.entry())) {
        // Adding to a list, or taking from it, can't be repeated.
        List<String> values =
            edit.set().stream()
                .filter(word -> !word.matches("(?s)firewall\\..*|[^=]*=[+-].*"))
                .toList();
        again.add(edit.with(Edit.Verb.CHANGE).with(values));
      }
    }
    try {
      return new ManifestTexts(manager.workspace())
          .apply(EditChanges.of(again, manager))
          .changed()
          .isEmpty();
    } catch (PivmException gone) {
      return false;
    }
  }

  /** Names an order's scripts that have no check. A node only knows that they ran. */
  public static List<String> unchecked(Order order, DeclaredResources declared) {
    ClusterCollection row = SystemRows.SCRIPTS;
    return order.edits().stream()
        .filter(Edit::declaresScript)
        .filter(edit -> {
          DesiredObject entry = declared.of(ResourceKinds.of(row)).entry(row, edit.id());
          return entry != null && entry.value("check") == null;
        })
        .map(edit -> hasNoCheck(row.subject(edit.id())))
        .toList();
  }

  /** Variant for a plan that has run, whether or not an edit names its scripts. */
  static List<String> unchecked(PlanningResult ran, DeclaredResources declared) {
    ClusterCollection row = SystemRows.SCRIPTS;
    return declared
        .ifValid(ResourceKinds.of(row))
        .onNodes(row, ran.inventory().nodes().keySet())
        .objects()
        .entrySet()
        .stream()
        .filter(one -> !one.getValue().absent() && one.getValue().value("check") == null)
        .map(one -> row.subject(one.getKey()))
        .filter(
            script -> ran.plan().changes().stream().map(Change::subject).anyMatch(script::equals))
        .map(UnmetChanges::hasNoCheck)
        .toList();
  }

  private static String hasNoCheck(String script) {
    return UNKNOWN
        + "what "
        + PrintableText.line(script)
        + " did, since it has no check. Don't repeat it.";
  }

  /** Names the containers that an action starts without their declared raw lines. */
  static List<String> rawLines(PreparedPlan action, ClusterSession manager) {
    PlanningResult planned = action.planned();
    return action.request() instanceof Request.Act
        ? new WaitingLines(planned.desired(), planned.inventory(), manager.context().proxmox())
            .leftBy(planned.plan()).keySet().stream()
                .map(vmid ->
                    MARK
                        + "the raw lines of guest %d. A person writes them with: pivm apply %<d --ask-restarts"
                            .formatted(vmid))
                .toList()
        : List.of();
  }

  /** Returns what the plan's steps wouldn't achieve, apart from what these say themselves. */
  public List<String> despitePlan() {
    return compared.plan().isEmpty() ? all() : limited(uncompared());
  }

  /** Returns the obstacles of the guests and objects that the order's own edits name. */
  List<String> impossible() {
    return compared.plan().obstacles().stream()
        .filter(obstacle -> order.edits().stream().anyMatch(edit -> names(edit, obstacle)))
        .map(Obstacle::sentence)
        .toList();
  }

  private static boolean names(Edit edit, Obstacle obstacle) {
    Integer vmid = obstacle.vmid();
    if (vmid != null) {
      return edit.guests().contains(vmid);
    }
    ClusterCollection row = ClusterCollections.ofEntry(edit.kind());
    return row != null && obstacle.subject().equals(row.subject(edit.id()));
  }

  /** Returns a line for each thing that isn't as asked, or isn't known to be. */
  List<String> all() {
    Plan plan = compared.plan();
    List<String> unmet = new ArrayList<>();
    plan.obstacles().forEach(one -> unmet.add(one.sentence()));
    for (Change change : plan.withoutSpared().changes()) {
      if (change.action() == ChangeAction.GONE) {
        unmet.add(change.subject() + " no longer exists");
      } else if (change.waits()) {
        unmet.add(waiting(change));
      } else if (plan.hasStep(change::includes)) {
        unmet.add(
            change.subject() + " still differs" + fields(change, ChangeEffect.REPORTED::equals));
      }
      change.fields().stream()
          .filter(field -> field.isLeft() && isAsked(change, field))
          .forEach(field ->
              unmet.add(field.path() + " of " + change.subject() + ", which PIVM doesn't change"));
    }
    if (!plan.comparison().kept().isEmpty()) {
      unmet.add(SideText.kept(plan.comparison()));
    }
    unmet.replaceAll(one -> MARK + one);
    unmet.addAll(uncompared());
    PlanReport report = compared.report();
    if (unmet.isEmpty() && !report.inSync()) {
      unmet.add(MARK + report.status());
    }
    return limited(unmet);
  }

  private static List<String> limited(List<String> found) {
    List<String> all = found.stream().distinct().toList();
    List<String> lines =
        new ArrayList<>(
            all.stream().limit(MOST).map(PrintableText::line).map(PrintableText::ended).toList());
    if (all.size() > MOST) {
      lines.add(MARK + (all.size() - MOST) + " more.");
    }
    return lines;
  }

  private static String waiting(Change change) {
    Integer vmid = change.vmid();
    return change.subject()
        + (vmid == null ? " waits for a reboot" : " waits for a restart")
        + fields(change, effect -> effect != ChangeEffect.PENDING)
        + (vmid != null
            ? ". To apply it: plan_task restart " + vmid
            : change.node() != null ? ". To apply it: plan_task reboot_node " + change.node() : "");
  }

  private static String fields(Change change, Predicate<ChangeEffect> omitted) {
    List<String> paths =
        change.fields().stream()
            .filter(field -> !omitted.test(field.effect()))
            .map(FieldChange::path)
            .toList();
    return paths.isEmpty() ? "" : " (" + NameList.some(paths, MOST) + ")";
  }

  private boolean isAsked(Change change, FieldChange field) {
    Integer vmid = change.vmid();
    return order.edits().stream()
        .filter(edit -> vmid != null && edit.guests().contains(vmid))
        .anyMatch(edit ->
            edit.verb() == Edit.Verb.RESET_TO_GIT
                || (edit.verb() == Edit.Verb.CHANGE
                    && edit.fields().stream().anyMatch(name -> RequestedChanges.is(name, field))));
  }

  /** Returns what couldn't be read, and the requested fields that no plan compares. */
  private List<String> uncompared() {
    List<String> lines = new ArrayList<>();
    compared
        .plan()
        .coverage()
        .unseen()
        .forEach(one -> lines.add(UNKNOWN + one.subject() + ": " + one.reason()));
    for (Edit edit : order.edits()) {
      for (int vmid : edit.verb() == Edit.Verb.CHANGE ? edit.guests() : Set.<Integer>of()) {
        DesiredGuest entry = compared.desired().guest(vmid);
        if (entry == null || compared.inventory().guest(vmid) == null) {
          continue;
        }
        for (String word : edit.set()) {
          String why =
              word.endsWith("=") || RequestedChanges.isPlanned(word, compared.plan())
                  ? null
                  : whyUncompared(Edit.field(word), entry);
          if (why != null) {
            lines.add(MARK + Edit.field(word) + " of " + entry.subject() + " " + why);
          }
        }
      }
    }
    return lines;
  }

  private static @Nullable String whyUncompared(String field, DesiredGuest entry) {
    // A guest may well be on the node that an edit names.
    String atCreation = field.equals("node") ? null : EffectTable.atCreation(entry, field);
    if (atCreation != null) {
      return atCreation;
    }
    String key = RequestedChanges.path(field).replaceFirst("[.].*", "");
    return entry.ignored().contains(field) || entry.ignored().contains(key)
        ? "is in its entry's ignore, so no apply sets it"
        : null;
  }

  public static Query<List<String>> now(Order order) {
    return (cluster, _) -> now(order, cluster);
  }

  /** Looks for an applied order's values inside its guests. */
  public static Query<UnconfirmedValues> inside(Order order) {
    return (cluster, _) ->
        new InsideConfirmation(cluster.context())
            .now(RequestedChanges.fields(order.edits(), RequestedFields.NONE));
  }
}
