package pivm.engine.rails.consequence;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessChange;
import pivm.engine.model.access.AccessDifference;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessEntry;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessObjects;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.proxmox.json.Json;

/**
 * Lists who gains and loses what. Gains need approval, and so do losses of those who run the plan.
 */
final class AccessChanges {
  private final AccessPlan plan;
  private final List<String> changedGuests;
  private final List<String> created = new ArrayList<>();

  /** The state before, with the new guests already in their pools. */
  private final AccessEvaluator baseline;

  AccessChanges(AccessPlan plan) {
    this.plan = plan;
    changedGuests = plan.changedGuests();
    var placed = new AccessDraft(plan.was().state());
    for (ObservedGuest guest : plan.after().guests().values()) {
      if (plan.before().guest(guest.vmid()) == null) {
        placed.place(guest.vmid(), guest.pool());
        created.add(AccessPaths.guest(guest.vmid()));
      }
    }
    baseline = created.isEmpty() ? plan.was() : new AccessEvaluator(placed.state());
  }

  AccessDifference difference(AccessObjects objects) {
    return new AccessDifference(baseline, plan.will(), objects, plan.request().now());
  }

  /**
   * A new guest exposes nothing that exists, so what its pool and old entries for its VMID give is
   * listed without a question.
   */
  List<Consequence> all() {
    var blank = new AccessDraft(plan.was().state());
    created.forEach(blank::remove);
    var fresh = new AccessObjects(created, plan.after());
    List<Consequence> found = new ArrayList<>();
    new AccessDifference(new AccessEvaluator(blank.state()), baseline, fresh, plan.request().now())
        .changes()
        .forEach((change, holders) -> {
          if (change.wider()) {
            found.add(line(change, holders, fresh, false).asking(null));
          }
        });
    var objects =
        new AccessObjects(plan.writesAccess() ? everything() : changedGuests, plan.after());
    BitSet changed = objects.setOf(changedGuests);
    difference(objects)
        .changes()
        .forEach((change, holders) -> found.add(judged(change, holders, objects, changed)));
    found.addAll(limitedTokens());
    found.addAll(pastExpiries());
    return found;
  }

  private List<Consequence> pastExpiries() {
    var will = plan.will().state();
    return will.accounts().stream()
        .filter(one ->
            will.end(one) <= plan.request().now().getEpochSecond()
                && will.end(one) != plan.was().state().end(one))
        .map(one ->
            AccessLine.about(
                    List.of(one),
                    Consequence.Direction.CHANGED,
                    "can't log in: the expiry "
                        + Instant.ofEpochSecond(will.end(one))
                        + " is in the past")
                .asking(null))
        .toList();
  }

  /** Warns of new permissions of tokens that exceed those of their users. */
  private List<Consequence> limitedTokens() {
    Set<AccessEntry> old = new HashSet<>(plan.was().state().entries());
    return plan.will().state().entries().stream()
        .filter(entry ->
            !old.contains(entry) && !plan.will().withheld(entry.holder(), entry.path()).isEmpty())
        .map(entry ->
            AccessLine.about(
                    List.of(entry.holder()),
                    Consequence.Direction.CHANGED,
                    "is limited by its user: "
                        + entry.holder().user()
                        + " lacks privileges that the token is granted on "
                        + entry.path())
                .asking(null))
        .distinct()
        .toList();
  }

  /** Adds the paths that lose their entries, unless their objects go too. */
  private Set<String> everything() {
    Set<String> paths = AccessObjects.everything(plan.after(), plan.will().state());
    Set<String> gone =
        plan.steps().stream()
            .flatMap(step -> Stream.ofNullable(removed(step)))
            .collect(Collectors.toSet());
    AccessObjects.everything(plan.after(), plan.was().state()).stream()
        .filter(path -> !gone.contains(path.replace("/*", "")))
        .forEach(paths::add);
    return paths;
  }

  private static @Nullable String removed(Step step) {
    return switch (step.operation()) {
      case Operation.Destroy _ -> AccessPaths.guest(step.vmid());
      case ObjectOperation write when write.action() == ChangeAction.DESTROY ->
          write.isOfStorage()
              ? "/storage/" + write.id()
              : write.kind().word().equals("pools") ? "/pool/" + write.id() : null;
      default -> null;
    };
  }

  private Consequence judged(
      AccessChange change, List<AccessHolder> holders, AccessObjects objects, BitSet changed) {
    List<String> guests = objects.paths(AccessObjects.both(change.objects(), changed));
    boolean back = change.wider() && !change.administrator() && plan.onlyGivesBack(guests);
    AccessLine line = line(change, holders, objects, back).causedBy(guests);
    if (!change.administrator()) {
      line.with(AccessLine.DEPENDS_ON, Json.texts(plan.related(holders)));
    }
    if (!change.wider()) {
      List<String> own = holders.stream().filter(this::runsPlan).map(AccessHolder::word).toList();
      if (own.isEmpty()) {
        return line.asking(null);
      }
      line.with(AccessLine.OWN, Json.texts(own));
    }
    // Each changed guest has its own question, which must not depend on the others.
    BitSet apart = AccessObjects.without(changed, objects.setOf(created));
    var paths = new LinkedHashMap<List<String>, List<String>>();
    change
        .privileges()
        .forEach((privileges, set) ->
            paths.put(privileges, objects.paths(AccessObjects.without(set, apart))));
    Consequence.Approval approval =
        approval(change.wider(), change.administrator(), holders, paths);
    // Whoever sees a guest sees its questions, so those name nobody.
    String words = "grant the privileges listed under Access";
    return line.asking(
        change.wider() && !guests.isEmpty()
            ? new Consequence.Approval(words, words, approval.facts())
            : approval);
  }

  private boolean runsPlan(AccessHolder holder) {
    return holder.id().equals(plan.request().access().identity())
        || plan.request().actor().people().contains(holder.id());
  }

  /**
   * @param paths where each set of privileges is gained or lost
   */
  static Consequence.Approval approval(
      boolean wider,
      boolean administrator,
      List<AccessHolder> holders,
      Map<List<String>, List<String>> paths) {
    var digest = new TextDigest();
    holders.forEach(holder -> digest.add(holder.word() + " "));
    paths.forEach((privileges, its) -> digest.add(privileges + " " + its));
    String words =
        !wider
            ? "reduce your own or PIVM's access"
            : administrator ? "let {} become administrator" : "give {} more access";
    return Consequence.Approval.of(words, words)
        .about(wider ? "wider-access" : "own-access", administrator, digest.hex(16));
  }

  /**
   * @param back true if a replaced guest gets its permissions back in a later run
   */
  private static AccessLine line(
      AccessChange change, List<AccessHolder> holders, AccessObjects objects, boolean back) {
    return AccessLine.about(
            holders,
            back
                ? Consequence.Direction.CHANGED
                : change.wider() ? Consequence.Direction.WIDER : Consequence.Direction.NARROWER,
            (back ? "regains the access from before the interrupted run" : change.text())
                + (change.reason().isEmpty() ? "" : " (" + change.reason() + ")"))
        .with("administrator", Json.of(change.administrator()))
        .with("reason", Json.of(change.reason()))
        .with(
            "changes",
            Json.array(
                change.privileges().entrySet(),
                one ->
                    Json.object()
                        .put("privileges", Json.texts(one.getKey()))
                        .put("paths", Json.texts(objects.paths(one.getValue())))
                        .build()));
  }
}
