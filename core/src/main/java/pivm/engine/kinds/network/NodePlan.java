package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Obstacle;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeDns;

/**
 * The differences in one node's network, and the API calls that resolve them.
 *
 * @param changes changes of interfaces
 * @param otherChanges changes of DNS and the hosts file
 * @param interfaces calls that write the interfaces as pending changes, in order; empty if nothing
 *     differs
 * @param others calls for DNS and the hosts file, which take effect immediately
 * @param bridges bridges that would be removed, or would no longer carry networks that their guests
 *     use
 * @param obstacles reasons not to apply the changes; there are no calls in this case
 */
record NodePlan(
    String node,
    List<Change> changes,
    List<Change> otherChanges,
    List<ApiCall> interfaces,
    SortedMap<String, ApiCall> others,
    SortedSet<String> bridges,
    List<Obstacle> obstacles) {
  NodePlan {
    bridges = Collections.unmodifiableSortedSet(new TreeSet<>(bridges));
    changes = List.copyOf(changes);
    otherChanges = List.copyOf(otherChanges);
    interfaces = List.copyOf(interfaces);
    others = Collections.unmodifiableSortedMap(new TreeMap<>(others));
    obstacles = List.copyOf(obstacles);
  }

  static NodePlan of(String node, DesiredNetwork.OfNode desired, ObservedNetwork observed) {
    return new Builder(node, desired, observed).make();
  }

  /**
   * Returns the differences that result from replacing all of a node's interfaces. This plan
   * contains no API calls.
   */
  static NodePlan forReplacement(
      String node, ObservedNetwork observed, SortedMap<String, NetworkInterface> after) {
    var nothing = new DesiredNetwork.OfNode(new Place("", 0, 0), List.of(), null, List.of());
    var builder = new Builder(node, nothing, observed);
    builder.after.clear();
    builder.after.putAll(after);
    return builder.buildReplacement();
  }

  static Subject subject(String node, String name) {
    Subject words =
        switch (name) {
          case "dns" -> Subject.plain("name servers");
          case "hosts" -> Subject.plain("hosts file");
          default -> Subject.of("interface", name);
        };
    return words.at(Address.network(node, name));
  }

  private static final class Builder {
    private final String node;
    private final DesiredNetwork.OfNode desired;
    private final ObservedNetwork observed;
    private final SortedMap<String, NetworkInterface> before;
    private final SortedMap<String, NetworkInterface> after;
    private final List<Change> changes = new ArrayList<>();
    private final List<Change> otherChanges = new ArrayList<>();
    private final List<Obstacle> obstacles = new ArrayList<>();
    private final SortedMap<String, ApiCall> others = new TreeMap<>();

    Builder(String node, DesiredNetwork.OfNode desired, ObservedNetwork observed) {
      this.node = node;
      this.desired = desired;
      this.observed = observed;
      this.before = observed.network().interfaces();
      this.after = new TreeMap<>(before);
    }

    NodePlan make() {
      var target = new InterfaceTarget(observed.network());
      for (DesiredInterface one : desired.interfaces()) {
        take(one, target.of(one));
      }
      List<ApiCall> calls = before.equals(after) ? List.of() : interfaces();
      dns();
      hosts();
      if (!obstacles.isEmpty()) {
        return new NodePlan(
            node, changes, otherChanges, List.of(), new TreeMap<>(), bridges(), obstacles);
      }
      return new NodePlan(node, changes, otherChanges, calls, others, bridges(), obstacles);
    }

    NodePlan buildReplacement() {
      NetworkChecks.Result checks = NetworkChecks.of(node, before, after, observed.facts());
      differences(checks);
      checks.problems().forEach(problem -> obstacles.add(obstacle("network", problem)));
      return new NodePlan(
          node, changes, otherChanges, List.of(), new TreeMap<>(), bridges(), obstacles);
    }

    private SortedSet<String> bridges() {
      var bridges = new TreeSet<String>();
      for (NetworkInterface now : before.values()) {
        NetworkInterface then = after.get(now.name());
        boolean less =
            then == null
                || !then.members().containsAll(now.members())
                || (now.settings().containsKey("bridge_vlan_aware")
                    && !then.settings().containsKey("bridge_vlan_aware"));
        if (now.isBridge() && less) {
          bridges.add(now.name());
        }
      }
      return bridges;
    }

    private void take(DesiredInterface one, InterfaceTarget.Outcome outcome) {
      String name = observed.network().resolve(one.name());
      NetworkInterface target = outcome.target();
      if (outcome.problem() != null) {
        obstacles.add(obstacle(name, outcome.problem()));
      } else if (target == null) {
        after.remove(name);
      } else {
        after.put(name, target);
      }
    }

    private Obstacle obstacle(String name, String message) {
      return new Obstacle(
          Subject.worded(Address.network(node, name), name + " on " + node), message);
    }

    private List<ApiCall> interfaces() {
      NetworkChecks.Result checks = NetworkChecks.of(node, before, after, observed.facts());
      differences(checks);
      checks.problems().forEach(problem -> obstacles.add(obstacle("network", problem)));
      String foreign = observed.foreign();
      if (foreign != null) {
        obstacles.add(obstacle("network", someoneElse()));
      }
      List<ApiCall> calls = StagingOrder.calls(node, before, after);
      if (calls == null && checks.problems().isEmpty()) {
        obstacles.add(
            obstacle(
                "network",
                "Proxmox would refuse these changes in any order; split them up and apply them in two steps"));
      }
      return calls == null ? List.of() : calls;
    }

    private String someoneElse() {
      return "someone else's changes are pending on the node and would be applied together with PIVM's; apply or revert them first, on the node's Network page or with: pvesh delete"
          + " /nodes/"
          + node
          + "/network";
    }

    private void differences(NetworkChecks.Result checks) {
      List<String> left = new ArrayList<>(checks.notes());
      for (Map.Entry<String, NetworkInterface> entry : after.entrySet()) {
        NetworkInterface now = before.get(entry.getKey());
        List<FieldChange> fields = InterfaceTarget.fields(now, entry.getValue());
        if (now == null || !fields.isEmpty()) {
          ChangeAction action = now == null ? ChangeAction.CREATE : ChangeAction.CHANGE;
          changes.add(
              change(entry.getKey(), action, "declared", fields, left).withFacts(checks.cutOff()));
          left.clear();
        }
      }
      for (String name : before.keySet()) {
        if (!after.containsKey(name)) {
          changes.add(
              change(name, ChangeAction.DESTROY, "absent", List.of(), left)
                  .withFacts(checks.cutOff()));
          left.clear();
        }
      }
    }

    private Change change(
        String name,
        ChangeAction action,
        String reason,
        List<FieldChange> fields,
        List<String> notes) {
      return new Change(
          NetworkOperation.KIND,
          subject(node, name),
          node,
          action,
          reason,
          fields,
          notes,
          notes.stream()
              .filter(NodeDns.LOSS::equals)
              .map(note -> MarkedNote.of(note, MarkedNote.Mark.PROMINENT))
              .toList());
    }

    private void dns() {
      DesiredNetwork.Dns wanted = desired.dns();
      NodeDns now = observed.dns();
      if (wanted == null || now == null) {
        return;
      }
      String search = Objects.requireNonNullElse(wanted.search(), now.search());
      List<String> servers = Objects.requireNonNullElse(wanted.servers(), now.servers());
      List<FieldChange> fields = new ArrayList<>();
      field(fields, "dns.search", now.search(), search);
      field(fields, "dns.servers", String.join(" ", now.servers()), String.join(" ", servers));
      if (fields.isEmpty()) {
        return;
      }
      otherChanges.add(
          change("dns", ChangeAction.CHANGE, "declared", fields, List.of(NodeDns.LOSS)));
      ApiCall call = ApiCall.put("/nodes/" + node + "/dns").with("search", search);
      for (int i = 0; i < servers.size(); i++) {
        call = call.with("dns" + (i + 1), servers.get(i));
      }
      others.put("dns", call);
    }

    private static void field(List<FieldChange> fields, String path, String from, String to) {
      if (!from.equals(to)) {
        fields.add(new FieldChange(path, given(from), given(to), ChangeEffect.LIVE, ""));
      }
    }

    private static @Nullable String given(String text) {
      return text.isEmpty() ? null : text;
    }

    private void hosts() {
      HostsFile file = observed.hosts();
      if (file == null || desired.hosts().isEmpty()) {
        return;
      }
      List<FieldChange> fields = file.fields(desired.hosts());
      if (fields.isEmpty()) {
        return;
      }
      var next = new HostsFile(file.with(desired.hosts()), file.digest());
      Stream.of(
              next.problem(),
              file.ownNameProblem(
                  next, node, address -> after.values().stream().anyMatch(one -> one.has(address))))
          .filter(Objects::nonNull)
          .forEach(problem -> obstacles.add(obstacle("hosts", problem)));
      otherChanges.add(change("hosts", ChangeAction.CHANGE, "declared", fields, List.of()));
      others.put(
          "hosts",
          ApiCall.post("/nodes/" + node + "/hosts")
              .with("data", next.text())
              .with("digest", file.digest()));
    }
  }
}
