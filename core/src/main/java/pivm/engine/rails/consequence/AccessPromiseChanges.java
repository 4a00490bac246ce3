package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import pivm.engine.model.access.AccessGap;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessObjects;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.access.AccessPromise;
import pivm.engine.model.access.AccessPromiseCheck;
import pivm.engine.model.access.AccessQuestion;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.access.Administrators;
import pivm.engine.rails.Rail;
import pivm.proxmox.json.Json;

/** Blocks what breaks a promise about access for a further holder or object. */
record AccessPromiseChanges(AccessPlan plan) {
  List<Consequence> all() {
    List<Consequence> found = new ArrayList<>();
    AccessState state = plan.was().state();
    for (String line : plan.request().desired().promises().access()) {
      String obstacle = AccessPromiseCheck.obstacle(line, state);
      if (obstacle == null) {
        AccessPromise promise = AccessPromise.parse(line);
        found.addAll(broken(promise));
        emptied(promise).ifPresent(found::add);
      }
      if (obstacle != null || !state.gaps().isEmpty()) {
        found.addAll(unknown(line, obstacle == null ? AccessGap.describe(state.gaps()) : obstacle));
      }
    }
    return found;
  }

  /**
   * Returns the paths of the selected guests that weren't selected before, or whose access their
   * steps change.
   */
  private List<String> touched(AccessPromise promise) {
    String target = promise.question().target();
    var untouched = new HashSet<>(AccessQuestion.paths(target, plan.before()));
    plan.changedGuests().forEach(untouched::remove);
    return AccessQuestion.paths(target, plan.after()).stream()
        .filter(path -> !untouched.contains(path))
        .toList();
  }

  private Optional<Consequence> emptied(AccessPromise promise) {
    return UncheckedPromise.emptied(
            promise.text(),
            () -> promise.whyEmpty(plan.was().state(), plan.before()),
            promise.whyEmpty(plan.will().state(), plan.after()))
        .map(one ->
            new AccessLine("promise", Consequence.Direction.UNKNOWN, one.finding())
                .with("promise", Json.of(promise.text()))
                .causedBy(
                    AccessQuestion.paths(promise.question().target(), plan.before()).stream()
                        .filter(path -> AccessPaths.vmid(path) != 0)
                        .toList())
                .asking(one.approval()));
  }

  private List<Consequence> unknown(String line, String reason) {
    List<String> guests =
        AccessPromise.problem(line) == null
            ? touched(AccessPromise.parse(line))
            : plan.changedGuests();
    return guests.isEmpty() && !plan.writesAccess()
        ? List.of()
        : List.of(
            new AccessLine(
                    "promise",
                    Consequence.Direction.UNKNOWN,
                    new UncheckedPromise(line, reason).finding())
                .with("promise", Json.of(line))
                .causedBy(guests)
                .asking(
                    Consequence.Approval.of("risk a promise that can't be checked")
                        .about("unknown-promise", line)));
  }

  private List<Consequence> broken(AccessPromise promise) {
    var objects =
        new AccessObjects(
            AccessQuestion.paths(promise.question().target(), plan.after()), plan.after());
    var before =
        new AccessPromiseCheck(promise, plan.was(), plan.before(), objects, plan.request().now());
    var after =
        new AccessPromiseCheck(promise, plan.will(), plan.after(), objects, plan.request().now());
    var fresh = new LinkedHashMap<AccessPromiseCheck.Breach, List<AccessHolder>>();
    for (AccessHolder holder : after.holders()) {
      var old = new BitSet();
      before.breaches(holder).forEach(one -> old.or(one.objects()));
      after.breaches(holder).stream()
          .map(one ->
              new AccessPromiseCheck.Breach(
                  AccessObjects.without(one.objects(), old), one.reason()))
          .filter(one -> !one.objects().isEmpty())
          .forEach(one -> fresh.computeIfAbsent(one, _ -> new ArrayList<>()).add(holder));
    }
    var administrators = new Administrators(plan.will());
    BitSet touched = objects.setOf(touched(promise));
    List<Consequence> found = new ArrayList<>();
    fresh.forEach((breach, holders) -> {
      List<String> paths = objects.paths(breach.objects());
      AccessLine line =
          AccessLine.about(
                  holders,
                  Consequence.Direction.WORSE,
                  "would break a promise: " + after.text(breach))
              .with("promise", Json.of(promise.text()))
              .with("paths", Json.texts(paths))
              .causedBy(objects.paths(AccessObjects.both(breach.objects(), touched)));
      if (holders.stream().noneMatch(administrators::managesGroups)) {
        line.with(AccessLine.DEPENDS_ON, Json.texts(plan.related(holders)));
      }
      found.add(
          line.refused(
              Rail.PROMISE,
              "break the promise \"" + promise.text() + "\"",
              "leave the change out, or change the promise in cluster/permissions.json"));
    });
    return found;
  }
}
