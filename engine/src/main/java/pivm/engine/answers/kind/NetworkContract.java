package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NetworkImport;
import pivm.engine.kinds.network.NetworkInterface;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.edit.NetworkEditor;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;

/** The nodes' networks. An id is {@code NODE/INTERFACE}. */
public final class NetworkContract implements KindContract {
  private static final ResourceKind<DesiredNetwork> KIND = ResourceKinds.NETWORK;

  @Override
  public @Nullable FieldSource source(String manifest, String id, String field) {
    return NetworkEditor.source(manifest, id, field);
  }

  @Override
  public ObjectListing list(ClusterSession manager, Inventory inventory) {
    var listing = ObjectListing.empty();
    NetworkListing networks = NetworkListing.read(manager, inventory);
    networks
        .declared()
        .forEach((node, entries) ->
            entries.forEach(one -> listing.declared().put(node + "/" + one.name(), !one.absent())));
    for (var node : networks.nodes().entrySet()) {
      for (NetworkInterface one : node.getValue().interfaces().values()) {
        var values = new TreeMap<>(one.settings());
        values.put("type", one.type());
        listing.existing().put(node.getKey() + "/" + one.name(), values);
      }
    }
    listing.unread().addAll(networks.unread());
    return listing;
  }

  @Override
  public Differences differences(ClusterSession manager) throws InterruptedException {
    return Differences.planned(manager, KIND);
  }

  @Override
  public boolean mayDeclare(AccessRights rights, Edit edit) {
    return rights.has("/nodes", "Sys.Modify");
  }

  @Override
  public ManifestChange write(Edit edit, DeclaredResources declared) {
    if (edit.verb() != Edit.Verb.IGNORE) {
      return new ManifestChange.SetNetwork(edit.id(), edit.written());
    }
    String node = edit.id().split("/", 2)[0];
    DesiredInterface entry =
        Optional.ofNullable(declared.of(KIND).of(node, new TreeSet<>(List.of(node)))).stream()
            .flatMap(own -> own.interfaces().stream())
            .filter(one -> !one.absent() && edit.id().equals(node + "/" + one.name()))
            .findFirst()
            .orElseThrow(() -> Order.refused("No entry declares the interface " + edit.id() + "."));
    return new ManifestChange.SetNetwork(
        edit.id(), List.of("type=" + entry.type(), edit.ignoring(entry.ignored())));
  }

  @Override
  public Adoption adopt(ClusterSession manager, Adoption.Scope scope) {
    requireListPerNode(manager.declared(), scope.inventory().nodes().keySet());
    NetworkListing listing = NetworkListing.read(manager, scope.inventory());
    List<UnreadPart> leftOut = new ArrayList<>();
    var changes = new LinkedHashSet<ManifestChange.SetNetwork>();
    listing
        .nodes()
        .forEach((node, network) -> {
          var found = new NetworkImport(node, network, leftOut::add);
          List<DesiredInterface> entries = listing.declared().getOrDefault(node, List.of());
          if (network.pending() == null) {
            changes.addAll(found.changes(entries));
          }
          if (scope.depth() == Adoption.Depth.EXISTENCE && listing.unread().isEmpty()) {
            changes.addAll(found.following(entries));
          }
        });
    changes.removeIf(one -> !scope.has(one.id()));
    leftOut.removeIf(one -> !scope.has(one.subject()));
    return new Adoption(
        KIND,
        "interface",
        changes.stream().map(ManifestChange.SetNetwork::id).toList(),
        List.copyOf(changes),
        () -> manifest(List.copyOf(changes)),
        Adoption.lines(listing.unread(), leftOut),
        listing.unread().isEmpty());
  }

  private static String manifest(List<ManifestChange.SetNetwork> changes) {
    String text = NetworkEditor.EMPTY;
    for (ManifestChange.SetNetwork change : changes) {
      text = NetworkEditor.set(text, change.id(), change.fields());
    }
    return text;
  }

  /** Refuses to edit a manifest that is a plain list, unless just one node is concerned. */
  public static void requireListPerNode(DeclaredResources declared, Set<String> nodes) {
    if (nodes.size() > 1 && declared.of(ResourceKinds.NETWORK).single() != null) {
      throw Order.refused(
          "The network manifest is a list, which only works for a single node. For "
              + String.join(" and ", new TreeSet<>(nodes))
              + ", write {\"nodes\": {\"NODE\": […]}}.");
    }
  }
}
