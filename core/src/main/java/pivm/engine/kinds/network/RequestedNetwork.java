package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.DesiredNetwork.OfNode;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ManualChanges;
import pivm.engine.model.plan.RequestedFields;

/**
 * Cuts the declared network of a node down to the {@link RequestedFields}.
 *
 * @param scope the node's name if the manifest names the node; otherwise empty
 */
public record RequestedNetwork(RequestedFields fields, String scope) {

  static final String EXISTENCE = "type";

  /** Stands for a node's DNS settings and hosts file. No interface can have this name. */
  public static final String NAMES = " names";

  /** Returns the fields in which two network manifests differ. */
  public static RequestedFields between(DesiredNetwork before, DesiredNetwork after) {
    var scopes = new TreeSet<>(List.of(""));
    scopes.addAll(before.nodes().keySet());
    scopes.addAll(after.nodes().keySet());
    return RequestedFields.between(
        NetworkOperation.KIND,
        values(before, scopes),
        values(after, scopes),
        (_, added) -> added ? FieldSelection.ALL : FieldSelection.NONE);
  }

  static RequestedNetwork of(RequestedFields fields, DesiredNetwork desired, String node) {
    boolean named =
        desired.nodes().containsKey(node)
            || fields.objects(NetworkOperation.KIND).keySet().stream()
                .anyMatch(id -> id.startsWith(node + "/"));
    return new RequestedNetwork(fields, named ? node : "");
  }

  private static Map<String, Map<String, String>> values(
      DesiredNetwork network, Set<String> scopes) {
    var all = new HashMap<String, Map<String, String>>();
    for (String scope : scopes) {
      OfNode node = network.of(scope, new TreeSet<>(List.of(scope)));
      if (node != null) {
        node.interfaces().forEach(one -> all.put(scope + "/" + one.name(), declared(one)));
        all.put(scope + "/" + NAMES, names(node));
      }
    }
    return all;
  }

  static Map<String, String> declared(DesiredInterface one) {
    var values = new HashMap<>(one.set());
    one.unset().forEach(name -> values.put(name, ""));
    values.keySet().removeAll(one.ignored());
    values.put(EXISTENCE, one.absent() ? "" : String.valueOf(one.type()));
    return values;
  }

  static Map<String, String> names(OfNode node) {
    var values = new HashMap<String, String>();
    DesiredNetwork.Dns dns = node.dns();
    if (dns != null && dns.search() != null) {
      values.put("search", dns.search());
    }
    if (dns != null && dns.servers() != null) {
      values.put("servers", String.join(" ", dns.servers()));
    }
    values.put("hosts", FieldSelection.SET);
    node.hosts().forEach(host -> values.put("hosts." + host.address(), host.names().toString()));
    return values;
  }

  FieldSelection of(String name) {
    return fields.of(NetworkOperation.KIND, scope + "/" + name);
  }

  /** Returns the declaration to compare. */
  OfNode entry(OfNode full, NodeNetwork seen) {
    List<DesiredInterface> interfaces = new ArrayList<>();
    for (DesiredInterface one : full.interfaces()) {
      FieldSelection requested = of(one.name());
      if (requested.has(EXISTENCE)) {
        interfaces.add(one);
      } else if (!requested.isEmpty() && !one.absent() && present(one, seen) != null) {
        interfaces.add(without(one, name -> !requested.has(name)));
      }
    }
    FieldSelection names = of(NAMES);
    DesiredNetwork.Dns dns = full.dns();
    return new OfNode(
        full.place(),
        interfaces,
        dns == null
            ? null
            : new DesiredNetwork.Dns(
                names.has("search") ? dns.search() : null,
                names.has("servers") ? dns.servers() : null),
        full.hosts().stream().filter(host -> names.has("hosts." + host.address())).toList());
  }

  static DesiredInterface without(DesiredInterface one, Predicate<String> fields) {
    var set = new TreeMap<>(one.set());
    var unset = new TreeSet<>(one.unset());
    set.keySet().removeIf(fields);
    unset.removeIf(fields);
    return new DesiredInterface(
        one.place(), one.name(), one.type(), one.absent(), set, unset, one.ignored());
  }

  private static @Nullable NetworkInterface present(DesiredInterface one, NodeNetwork seen) {
    return seen.interfaces().get(seen.resolve(one.name()));
  }

  /** Returns the changes of a plan with notes about the manual changes that it runs into. */
  List<Change> withManualChanges(
      String node, OfNode full, ObservedNetwork seen, List<Change> planned, NetworkSides sides) {
    if (fields.hasAll(NetworkOperation.KIND)) {
      return planned;
    }
    NodePlan whole = NodePlan.of(node, full, seen);
    List<Change> changes = new ArrayList<>(planned);
    for (Change all :
        Stream.concat(whole.changes().stream(), whole.otherChanges().stream()).toList()) {
      Change own =
          planned.stream()
              .filter(one -> one.subject().equals(all.subject()))
              .findAny()
              .orElse(null);
      List<FieldChange> kept =
          all.fields().stream()
              .filter(field -> own == null || !own.fields().contains(field))
              .map(field -> ManualChanges.kept(field.path(), field.from(), field.to()))
              .toList();
      var manual =
          new ManualChanges(kept, overwritten(all.about().address().id(), full, seen.network()))
              .by(sides.of(all.about().address().id()));
      Change noted =
          own == null ? manual.report(all.kind(), all.about(), node) : manual.noteIn(own);
      if (own != null) {
        changes.set(changes.indexOf(own), noted);
      } else if (noted != null) {
        changes.add(noted);
      }
    }
    return changes;
  }

  private List<String> overwritten(String name, OfNode full, NodeNetwork seen) {
    for (DesiredInterface one : full.interfaces()) {
      NetworkInterface present = present(one, seen);
      if (present != null && present.name().equals(name)) {
        return of(one.name()).manual(declared(one), present.settings());
      }
    }
    return List.of();
  }
}
