package pivm.engine.model.access;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.PromiseResult;

/** Finds who breaks a promise in one state. */
public final class AccessPromiseCheck {
  /** The objects on which a holder breaks the promise for one reason. */
  public record Breach(BitSet objects, String reason) {}

  private final AccessPromise promise;
  private final AccessState state;
  private final AccessEvaluator evaluator;
  private final AccessObjects objects;
  private final BitSet selected;
  private final AccessSearch search;
  private final AccessRegions regions;
  private final Instant now;

  /**
   * @param objects only those of them are checked that the promise selects in the inventory
   */
  public AccessPromiseCheck(
      AccessPromise promise,
      AccessEvaluator evaluator,
      Inventory inventory,
      AccessObjects objects,
      Instant now) {
    this.promise = promise;
    this.objects = objects;
    this.now = now;
    this.evaluator = evaluator;
    state = evaluator.state();
    regions = new AccessRegions(objects, List.of(evaluator));
    selected = objects.setOf(AccessQuestion.paths(promise.question().target(), inventory));
    search = new AccessSearch(evaluator, objects, promise.question().privileges(state));
  }

  /** Checks promises against the present state. */
  public static List<PromiseResult> all(
      List<String> lines, AccessState state, Inventory inventory, Instant now) {
    var evaluator = new AccessEvaluator(state);
    List<PromiseResult> results = new ArrayList<>();
    for (String line : lines) {
      String obstacle = obstacle(line, state);
      if (obstacle != null) {
        results.add(
            new PromiseResult(
                PromiseResult.Kind.ACCESS, line, PromiseResult.Status.UNKNOWN, obstacle));
        continue;
      }
      AccessPromise promise = AccessPromise.parse(line);
      var objects =
          new AccessObjects(
              AccessQuestion.paths(promise.question().target(), inventory), inventory);
      results.add(
          new AccessPromiseCheck(promise, evaluator, inventory, objects, now).result(inventory));
    }
    return results;
  }

  /** Returns why a promise can't be checked at all; null if it can. */
  public static @Nullable String obstacle(String line, AccessState state) {
    String problem = AccessPromise.problem(line);
    if (problem != null) {
      return problem;
    }
    if (!state.isComparable()) {
      return AccessGap.describe(state.gaps());
    }
    AccessQuestion question = AccessPromise.parse(line).question();
    return question.privileges(state).isEmpty()
        ? "there is no privilege " + question.action()
        : null;
  }

  private PromiseResult result(Inventory inventory) {
    var found = new LinkedHashMap<Breach, List<AccessHolder>>();
    holders()
        .forEach(holder ->
            breaches(holder)
                .forEach(
                    breach -> found.computeIfAbsent(breach, _ -> new ArrayList<>()).add(holder)));
    if (!found.isEmpty()) {
      return new PromiseResult(
          PromiseResult.Kind.ACCESS,
          promise.text(),
          PromiseResult.Status.BROKEN,
          found.entrySet().stream()
                  .limit(3)
                  .map(one -> AccessHolder.text(one.getValue()) + " " + text(one.getKey()))
                  .collect(Collectors.joining("; "))
              + (found.size() > 3 ? "; and more" : ""));
    }
    return PromiseResult.unbroken(
        PromiseResult.Kind.ACCESS,
        promise.text(),
        state.gaps().isEmpty()
            ? promise.whyEmpty(state, inventory)
            : List.of(AccessGap.describe(state.gaps())));
  }

  /** Returns everybody who could break the promise. */
  public List<AccessHolder> holders() {
    return Stream.concat(state.holders().stream(), promise.named().stream()).distinct().toList();
  }

  public List<Breach> breaches(AccessHolder holder) {
    boolean named = promise.names(holder, state);
    String inactivity = state.inactivity(holder, now);
    List<Breach> all =
        switch (promise.form()) {
          case ONLY ->
              named || inactivity != null || holder.user().equals(AccessState.ROOT)
                  ? List.of()
                  : allowed(holder);
          case NEVER -> !named || inactivity != null ? List.of() : allowed(holder);
          case ALWAYS ->
              inactivity == null && named
                  ? denied(holder)
                  : promise.named().contains(holder)
                      ? List.of(new Breach(selected, holder.word() + " " + inactivity))
                      : List.of();
        };
    return all.stream().filter(one -> !one.objects().isEmpty()).toList();
  }

  private List<Breach> allowed(AccessHolder holder) {
    return search.of(holder).stream()
        .map(grant -> new Breach(AccessObjects.both(grant.objects(), selected), grant.reason()))
        .toList();
  }

  private List<Breach> denied(AccessHolder holder) {
    var rest = (BitSet) selected.clone();
    search.of(holder).stream()
        .filter(grant -> !grant.indirect())
        .forEach(grant -> rest.andNot(grant.objects()));
    var byReason = new LinkedHashMap<String, BitSet>();
    for (BitSet region : rest.isEmpty() ? List.<BitSet>of() : regions.of(holder)) {
      List<AccessEntry> denying =
          AccessEvaluator.denying(evaluator.on(holder, objects.first(region)).entries());
      byReason
          .computeIfAbsent(
              !denying.isEmpty()
                  ? AccessEntry.text(denying)
                  : evaluator.isSeparated(holder)
                      ? "the token and its user don't both have the privilege"
                      : "no deciding entry allows it",
              _ -> new BitSet())
          .or(AccessObjects.both(region, rest));
    }
    return byReason.entrySet().stream()
        .map(one -> new Breach(one.getValue(), one.getKey()))
        .toList();
  }

  /** {@code can delete db-1: PVEVMAdmin on /vms}. */
  public String text(Breach breach) {
    return (promise.form() == AccessPromise.Form.ALWAYS ? "can't " : "can ")
        + promise.question().text(objects.text(breach.objects()))
        + ": "
        + breach.reason();
  }
}
