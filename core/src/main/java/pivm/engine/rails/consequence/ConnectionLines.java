package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ConnectionChange;
import pivm.engine.model.reach.ConnectionChanges;
import pivm.engine.model.reach.ConnectionWords;
import pivm.engine.model.reach.Endpoint;
import pivm.engine.model.reach.Host;
import pivm.engine.rails.Actor;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Direction;

/** Lists the connections that open and close, and decides which of them need approval. */
final class ConnectionLines {
  private final ConnectionPlan plan;

  /** The guests whose firewall the plan writes. */
  private final Set<Integer> written;

  ConnectionLines(ConnectionPlan plan) {
    this.plan = plan;
    written =
        plan.steps().stream()
            .filter(step -> step.operation() instanceof FirewallOperation)
            .map(Step::vmid)
            .collect(Collectors.toSet());
  }

  List<Consequence> all() {
    List<Consequence> all = new ArrayList<>();
    Set<Integer> changed =
        plan.steps().stream()
            .filter(step -> ConnectionComparison.changesPackets(step, plan.before().inventory()))
            .map(Step::vmid)
            .collect(Collectors.toSet());
    var comparable = new TreeMap<>(plan.after().inventory().guests());
    for (Host host : plan.after().hosts()) {
      int vmid = host.subject().address().vmid();
      String unknown = vmid != 0 && changed.contains(vmid) ? whyUnknown(host) : null;
      if (unknown != null) {
        comparable.remove(vmid);
        all.add(
            ConnectionPlan.remark(
                host.subject(), Direction.UNKNOWN, "not compared: " + unknown, null));
      }
    }
    ClusterNetwork after =
        all.isEmpty()
            ? plan.after()
            : ClusterNetwork.onceLoaded(
                plan.after().inventory().withGuests(comparable), plan.after().state());
    all.addAll(unfiltered());
    all.addAll(unloaded());
    all.addAll(changedBackends());
    for (Step step : plan.steps()) {
      if (step.operation() instanceof NetworkOperation.Restage back) {
        all.add(
            ConnectionPlan.remark(
                Subject.node(back.node()),
                Direction.UNKNOWN,
                "not compared: it goes back to its earlier addresses",
                null));
      }
    }
    List<ConnectionChange> changes = ConnectionChanges.between(plan.before(), after);
    changes.forEach(change -> all.add(line(change)));
    for (FirewallRule.Type direction : List.of(FirewallRule.Type.IN, FirewallRule.Type.OUT)) {
      all.addAll(closedByPolicy(changes, direction));
    }
    return all;
  }

  /** A rule says what it closes. A policy closes whatever nobody has thought of. */
  private List<Consequence> closedByPolicy(
      List<ConnectionChange> changes, FirewallRule.Type direction) {
    boolean in = direction == FirewallRule.Type.IN;
    List<Subject> hosts =
        changes.stream()
            .filter(change -> !change.kind().opens())
            .flatMap(change -> (in ? change.to() : change.from()).hosts().stream())
            .distinct()
            .filter(host -> beginsToDrop(host, direction) || (in && losesLastRule(host)))
            .toList();
    if (plan.before().state().isOff() && !hosts.isEmpty()) {
      // The cluster's switch is the only cause, since the guests' rules do nothing without it.
      Subject all = Subject.plain(ConnectionWords.some(hosts.stream().map(Subject::name).toList()));
      return List.of(closedByPolicy(all, hosts, in));
    }
    return hosts.stream().map(host -> closedByPolicy(host, List.of(host), in)).toList();
  }

  private Consequence closedByPolicy(Subject about, List<Subject> hosts, boolean in) {
    String traffic = (in ? "incoming" : "outgoing") + " traffic";
    return ConnectionPlan.remark(
        about,
        Direction.NARROWER,
        (losesLastRule(about)
                ? "no rule is left, so all " + traffic + " is dropped"
                : traffic + " that no rule allows is dropped")
            + (in ? "; policy_in" : "; policy_out")
            + "=ACCEPT lets it pass",
        Approval.of(
                "drop its " + traffic + " unless a rule allows it",
                "drop the " + traffic + " of {} unless a rule allows it")
            .about("policy", traffic, hosts.stream().map(one -> one.address().id()).toList()));
  }

  /** Nothing closes at a new guest or card. */
  private boolean beginsToDrop(Subject subject, FirewallRule.Type direction) {
    Host was = plan.before().host(subject.address());
    Host will = plan.after().host(subject.address());
    return was != null
        && will != null
        && was.endpoints().stream()
            .filter(old -> !drops(plan.before(), old, direction))
            .anyMatch(old ->
                will.endpoints().stream()
                    .anyMatch(one ->
                        one.card().equals(old.card()) && drops(plan.after(), one, direction)));
  }

  private boolean losesLastRule(Subject subject) {
    Host will = plan.after().host(subject.address());
    FirewallScope own = FirewallScope.guest(subject.address().vmid());
    return subject.address().isGuest()
        && will != null
        && plan.before().state().config(own).rules().stream().anyMatch(FirewallRule::enabled)
        && plan.after().state().config(own).rules().stream().noneMatch(FirewallRule::enabled)
        && will.endpoints().stream()
            .anyMatch(one -> drops(plan.after(), one, FirewallRule.Type.IN));
  }

  /** Nodes have the cluster's policies. */
  private static boolean drops(
      ClusterNetwork network, Endpoint endpoint, FirewallRule.Type direction) {
    FirewallScope scope =
        endpoint.vmid() == 0 ? FirewallScope.CLUSTER : FirewallScope.guest(endpoint.vmid());
    return network.filters(endpoint)
        && !network.state().config(scope).policy(direction).equals(FirewallRule.ACCEPT);
  }

  private @Nullable String whyUnknown(Host host) {
    Map<FirewallScope, String> unread = plan.after().state().unread();
    String own = unread.get(FirewallScope.guest(host.subject().address().vmid()));
    return host.endpoints().stream().noneMatch(plan.after()::filters)
        ? null
        : unread.containsKey(FirewallScope.CLUSTER)
            ? "the cluster's firewall is unknown (" + unread.get(FirewallScope.CLUSTER) + ")"
            : own != null
                ? "its firewall is unknown (" + own + ")"
                : host.endpoints().getFirst().settings() == null
                    ? "its network cards are only known afterwards"
                    : null;
  }

  /** A card is wired for the backend under which its guest starts (pve-docs, pve-firewall.adoc). */
  private List<Consequence> changedBackends() {
    List<Consequence> all = new ArrayList<>();
    for (String node : plan.after().inventory().nodes().keySet()) {
      boolean nftables = plan.after().state().usesNftables(node);
      if (nftables != plan.before().state().usesNftables(node)
          && plan.after().inventory().guests().values().stream()
              .anyMatch(guest ->
                  guest.node().equals(node)
                      && guest.running()
                      && (guest.config() == null
                          || NetworkCard.of(guest.config()).stream()
                              .anyMatch(NetworkCard::firewall)))) {
        all.add(
            ConnectionPlan.remark(
                Subject.node(node),
                Direction.UNKNOWN,
                "restart its running guests afterwards: until then, "
                    + (nftables
                        ? "nftables may not filter them properly"
                        : "iptables doesn't filter those that started under nftables"),
                Approval.of(
                        "leave the guests on "
                            + node
                            + " without a working firewall until they restart")
                    .about("backend", node, nftables)));
      }
    }
    return all;
  }

  private List<Consequence> unloaded() {
    List<Consequence> all = new ArrayList<>();
    for (String node : plan.after().inventory().nodes().keySet()) {
      String why = plan.after().failedUpdate(node);
      if (!why.isEmpty()) {
        all.add(
            ConnectionPlan.remark(
                Subject.node(node),
                Direction.UNKNOWN,
                "not enforced: " + why,
                plan.before().failedUpdate(node).isEmpty()
                    ? Approval.of("keep " + node + " from loading its rules")
                        .about("unloaded", node)
                    : null));
      }
    }
    return all;
  }

  private List<Consequence> unfiltered() {
    Approval approval = Approval.of("turn its firewall off", "turn off the firewall of {}");
    if (plan.after().state().isOff()) {
      return List.of(
          ConnectionPlan.remark(
              Subject.plain("all nodes and guests"),
              Direction.WIDER,
              "no longer filtered",
              approval.about("off")));
    }
    List<Consequence> all = new ArrayList<>();
    for (Host host : plan.after().hosts()) {
      Host was = plan.before().host(host.subject().address());
      List<String> filtered =
          was == null
              ? List.of()
              : was.endpoints().stream()
                  .filter(plan.before()::filters)
                  .map(Endpoint::card)
                  .toList();
      List<String> cards =
          host.endpoints().stream()
              .filter(one -> filtered.contains(one.card()) && !plan.after().filters(one))
              .map(Endpoint::card)
              .distinct()
              .toList();
      if (!cards.isEmpty()) {
        all.add(
            ConnectionPlan.remark(
                host.subject(),
                Direction.WIDER,
                "no longer filtered"
                    + (host.subject().address().isGuest() ? " on " + String.join(", ", cards) : ""),
                approval.about("off", host.subject().address().id(), cards)));
      }
    }
    return List.copyOf(all);
  }

  private Consequence line(ConnectionChange change) {
    ConnectionChange.Kind kind = change.kind();
    String verb = kind.opens() ? "open" : "close";
    String services = Services.text(change.services()) + kind.limit();
    String finding =
        (kind.certain() ? verb + "s " : "may " + verb + " ")
            + services
            + (kind.certain()
                ? ""
                : hasUnknownAddress(change) ? ", depending on addresses that aren't static" : "")
            + (change.reasons().isEmpty() ? "" : " (" + String.join("; ", change.reasons()) + ")");
    Approval approval =
        needsApproval(change)
            ? Approval.of("open {}", "open {}")
                .about(
                    "opens",
                    kind.v6(),
                    kind.ports(),
                    ConnectionPlan.facts(change.from(), change.to(), change.services()))
            : null;
    return plan.line(
        change.from(),
        change.to(),
        change.services(),
        !kind.certain() ? Direction.UNKNOWN : kind.opens() ? Direction.WIDER : Direction.NARROWER,
        finding,
        approval,
        null);
  }

  private boolean hasUnknownAddress(ConnectionChange change) {
    return Stream.concat(change.from().hosts().stream(), change.to().hosts().stream())
        .flatMap(one ->
            Stream.of(plan.before(), plan.after())
                .flatMap(network -> Stream.ofNullable(network.host(one.address()))))
        .flatMap(host -> host.endpoints().stream())
        .anyMatch(one -> one.address() == null && one.v6() == change.kind().v6());
  }

  /**
   * A guest without a firewall has always been open, and a clone only inherits its rules, so
   * neither counts as opening something to the internet.
   */
  private boolean needsApproval(ConnectionChange change) {
    ConnectionChange.End own = change.to().hosts().isEmpty() ? change.from() : change.to();
    return change.kind().opens()
        && (plan.request().actor() instanceof Actor.Assistant
            || ((change.from().hasInternet() || change.to().hasInternet())
                && own.hosts().stream().anyMatch(this::isGuarded)));
  }

  private boolean isGuarded(Subject subject) {
    Host was = plan.before().host(subject.address());
    return (was == null || was.endpoints().isEmpty())
        ? written.contains(subject.address().vmid())
        : was.endpoints().stream().anyMatch(plan.before()::filters);
  }
}
