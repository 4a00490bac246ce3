package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Step;
import pivm.engine.model.reach.BrokenConnections;
import pivm.engine.model.reach.ConnectionPromise;
import pivm.engine.rails.Rail;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Direction;
import pivm.proxmox.json.Json;

/** Blocks what breaks a promise about connections, and asks about what may break one. */
final class ConnectionPromiseChanges {
  private static final Subject PROMISE = Subject.plain("promise");

  private ConnectionPromiseChanges() {}

  static List<Consequence> of(ConnectionPlan plan) {
    return plan.request().desired().promises().connections().stream()
        .map(ConnectionPromise::parse)
        .flatMap(promise -> of(promise, plan).stream())
        .toList();
  }

  private static List<Consequence> of(ConnectionPromise promise, ConnectionPlan plan) {
    Optional<UncheckedPromise> unknown = unknown(promise, plan);
    if (unknown.isPresent()) {
      return List.of(unchecked(unknown.get(), PROMISE));
    }
    List<Consequence> all = new ArrayList<>(breaches(promise, plan));
    new PromiseGaps(promise, plan)
        .reasons(PROMISE)
        .forEach((changed, reason) ->
            all.add(unchecked(new UncheckedPromise(promise.text(), reason), changed)));
    return List.copyOf(all);
  }

  /** A promise may name any guest, so seeing the changed one isn't enough to read this line. */
  private static Consequence unchecked(UncheckedPromise promise, Subject changed) {
    return new Consequence(
        changed,
        Consequence.Topic.CONNECTION,
        Direction.UNKNOWN,
        promise.finding(),
        0,
        promise.approval(),
        new Consequence.Detail(
            Stream.of(PROMISE, changed).map(Subject::address).distinct().toList(),
            Json.object().build(),
            null));
  }

  private static List<Consequence> breaches(ConnectionPromise promise, ConnectionPlan plan) {
    String quoted = "the promise \"" + promise.text() + "\"";
    // Nobody can edit a backup, and its restore may be urgent, so a person decides.
    boolean restores = plan.steps().stream().anyMatch(Step::restores);
    return BrokenConnections.of(promise, plan.before(), plan.after()).stream()
        .map(one -> {
          Direction direction = promise.always() ? Direction.NARROWER : Direction.WIDER;
          String effect =
              (promise.always() ? "close " : "open ")
                  + Services.text(one.services())
                  + ", against "
                  + quoted;
          return one.certain() && !restores
              ? plan.line(
                  one.from(),
                  one.to(),
                  one.services(),
                  direction,
                  "would " + effect,
                  null,
                  new Consequence.Refusal(
                      Rail.PROMISE,
                      "break " + quoted,
                      Advice.of("change the rules, or the promise in cluster/firewall.json")))
              : plan.line(
                  one.from(),
                  one.to(),
                  one.services(),
                  one.certain() ? direction : Direction.UNKNOWN,
                  (one.certain() ? "would " : "may ") + effect,
                  Approval.of("risk " + quoted)
                      .about(
                          "risk",
                          promise.text(),
                          ConnectionPlan.facts(one.from(), one.to(), one.services())),
                  null);
        })
        .toList();
  }

  private static Optional<UncheckedPromise> unknown(
      ConnectionPromise promise, ConnectionPlan plan) {
    String unread = plan.after().state().unread().get(FirewallScope.CLUSTER);
    return unread != null
        ? Optional.of(
            new UncheckedPromise(
                promise.text(), "the cluster's firewall is unknown (" + unread + ")"))
        : UncheckedPromise.emptied(
            promise.text(),
            () -> BrokenConnections.whyEmpty(promise, plan.before()),
            BrokenConnections.whyEmpty(promise, plan.after()));
  }
}
