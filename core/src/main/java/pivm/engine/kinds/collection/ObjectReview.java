package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ProxmoxException;

/**
 * The findings from reviewing a change to an object.
 *
 * @param obstacles the reasons why the change must not be made
 * @param risks the consequences that a person has to approve
 * @param after the steps that must be done first
 */
public record ObjectReview(
    List<String> obstacles, List<ObjectOperation.Risk> risks, SortedSet<String> after) {

  /** Checks a change against the collection's row and rules. */
  public static ObjectReview of(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    var review = new ObjectReview(new ArrayList<>(), new ArrayList<>(), new TreeSet<>());
    try {
      if (!change.removes()) {
        review.fields(row, change);
        review.rootFields(row, change);
        var secrets = new SecretReview(row, change);
        secrets.redirection(review);
        secrets.dropped(review);
      }
      new ReferenceCheck(row, facts, review).check(change);
      row.rules().review(change, facts, review);
      if (facts.isPlanned() && review.risks.isEmpty() && review.obstacles.isEmpty()) {
        review.reach(row, change, facts);
      }
      if (row.family().commit().covers(row)) {
        row.family().commit().review(row, facts, review);
      }
    } catch (ProxmoxException refused) {
      review.unread("what it depends on", ObjectReader.reason(refused));
    }
    return review;
  }

  /** Blocks the change, because something that could forbid it is unknown. */
  public void unread(String subject, String reason) {
    block(subject + " can't be read (" + reason + ")");
  }

  public void unread(UnreadPart part) {
    unread("the " + part.subject(), part.reason());
  }

  public void block(String reason) {
    if (!obstacles.contains(reason)) {
      obstacles.add(reason);
    }
  }

  public void risk(String effect, String affected) {
    var risk = new ObjectOperation.Risk(effect, affected);
    if (!risks.contains(risk)) {
      risks.add(risk);
    }
  }

  public void waitFor(Collection<String> steps) {
    after.addAll(steps);
  }

  /**
   * Makes the change wait for the steps that resolve an obstacle; if there are no such steps,
   * blocks the change.
   */
  public void blockUnless(List<String> steps, String reason) {
    after.addAll(steps);
    if (steps.isEmpty()) {
      block(reason);
    }
  }

  private void reach(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    List<String> others =
        change.written().keySet().stream()
            .filter(name -> !row.isHarmless(name, change.action()))
            .toList();
    if (!others.isEmpty() && row.rules().isInUse(change, facts)) {
      others.forEach(name -> risks.add(ObjectOperation.Risk.wide(name)));
    }
  }

  private void fields(ClusterCollection row, ObjectDifference change) {
    SortedMap<String, String> values = change.after();
    ObjectType type = row.type(values);
    SortedMap<String, String> problems =
        EntryCheck.problems(row, change.id(), change.written(), change.before());
    boolean created = change.action() == ChangeAction.CREATE;
    String wrongId = created ? row.newIdProblem(change.id()) : null;
    if (wrongId != null) {
      block("Proxmox doesn't accept this id for a new " + row.kind().noun() + "; " + wrongId);
    }
    List<String> missing =
        !created || row.isSingle()
            ? List.of()
            : row.neededFields(values).stream()
                .filter(name -> !change.written().containsKey(name))
                .toList();
    if (!missing.isEmpty()) {
      block(
          "it doesn't exist, and creating it requires the field"
              + (missing.size() == 1 ? " " : "s ")
              + String.join(", ", missing));
    }
    for (CollectionField field : row.fields().values()) {
      String name = field.name();
      if (problems.containsKey(name)) {
        block(name + " " + problems.get(name));
      } else if (field.requires() != null
          && values.containsKey(name)
          && !values.containsKey(field.requires())
          && (change.written().containsKey(name) || change.changes(field.requires()))) {
        block(
            "Proxmox only accepts "
                + name
                + " together with "
                + field.requires()
                + "; declare that field too");
      } else if (change.changes(name)
          && (field.fixed() || (type != null && type.fixed().contains(name)))) {
        block(
            name
                + " is "
                + change.before().getOrDefault(name, "not set")
                + " and can't be changed in Proxmox; keep this value, or declare a new "
                + row.kind().noun());
      }
    }
  }

  private void rootFields(ClusterCollection row, ObjectDifference change) {
    for (String name : row.onlyRoot) {
      if (change.written().get(name) instanceof Setting.Value(String path)) {
        risk("use {} as root on the nodes", path);
      }
    }
  }
}
