package pivm.engine.answers.kind;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import pivm.engine.answers.Query;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Comparison;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Side;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.KindEntries;
import pivm.engine.request.Request;

/**
 * How the objects of one kind differ from their entries.
 *
 * @param changes what an apply would do
 * @param unread the objects that couldn't be compared
 */
public record Differences(List<Change> changes, List<UnreadPart> unread, Comparison sides) {
  Differences(List<Change> changes, List<UnreadPart> unread) {
    this(changes, unread, Comparison.NONE);
  }

  /** Describes the changes, and says which of them overwrite what was changed in Proxmox. */
  public List<String> sentences() {
    return changes.stream()
        .map(one -> {
          Side side = sides.side(one, null);
          return one.sentence()
              + (side == Side.PROXMOX || side == Side.BOTH
                  ? " (changed in " + side.shown() + ")"
                  : "");
        })
        .toList();
  }

  static Differences planned(ClusterSession manager, ResourceKind<?> kind)
      throws InterruptedException {
    return declares(manager, kind) ? byPlan(manager, kind) : new Differences(List.of(), List.of());
  }

  static Differences byPlan(ClusterSession manager, ResourceKind<?> kind)
      throws InterruptedException {
    Plan plan = manager.plan(Request.Reconcile.of(kind).keeping(false)).planned().plan();
    return new Differences(
        plan.changes().stream().filter(one -> one.action() != ChangeAction.REPORT).toList(),
        Stream.concat(
                plan.coverage().unseen().stream(),
                plan.obstacles().stream().map(one -> new UnreadPart(one.about(), one.message())))
            .toList(),
        plan.comparison());
  }

  private static <T> boolean declares(ClusterSession manager, ResourceKind<T> kind) {
    return !kind.format().isEmpty().test(manager.declared().of(kind));
  }

  /** Compares one object. */
  public static Differences of(ClusterSession manager, ObjectName name)
      throws InterruptedException {
    Differences all = name.contract().differences(manager);
    Function<Subject, String> id =
        one ->
            one.address().kind().equals(name.kind().word())
                ? KindEntries.of(name.kind()).id(one.address(), manager.declared())
                : "";
    return new Differences(
        all.changes.stream().filter(one -> id.apply(one.about()).equals(name.id())).toList(),
        all.unread.stream()
            .filter(one ->
                id.apply(one.about()).isEmpty()
                    || (name.id() + "/").startsWith(id.apply(one.about()) + "/"))
            .toList(),
        all.sides);
  }

  /** Returns the fields that differ, as entries name them. */
  public List<String> fields() {
    return changes.stream()
        .filter(one -> one.action() == ChangeAction.CHANGE)
        .flatMap(one -> one.fields().stream())
        .map(field -> field.path().replaceFirst("^firewall\\.", ""))
        .distinct()
        .toList();
  }

  public static Query<Differences> of(ResourceKind<?> kind) {
    return (cluster, _) -> KindContract.of(kind).differences(cluster);
  }
}
