package pivm.cli.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.request.Request;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.settings.SettingKeys;

/** Selects the resources that a call compares or changes. */
public final class SelectedResources {
  /** The words that select guests or resource kinds, as shown in the commands' help. */
  static final String EXAMPLES =
      "web-1, 401-410, tag:web, pool:shop; "
          + "guests, images, network, firewall, "
          + ClusterCollections.words()
          + "; "
          + ClusterCollections.EVERY
          + " for all manifests in that folder";

  /** Returns the selected resources; all of them if none are named. */
  public static Request.Reconcile toPlan(CommandCall call, ClusterManager manager) {
    if (call.parsed().parameters().isEmpty()) {
      manager.declared().warnOfOthers();
    }
    return named(call, manager, ResourceKinds.planned());
  }

  /**
   * Returns the selected resources. If the command line names no resources, returns everything
   * except networks.
   */
  public static Request.Reconcile toApply(CommandCall call, ClusterManager manager) {
    return named(call, manager, ResourceKinds.applied());
  }

  /** Any word that doesn't name a resource kind is treated as a guest's name. */
  private static Request.Reconcile named(
      CommandCall call, ClusterManager manager, Collection<ResourceKind<?>> otherwise) {
    manager.workspace().requireSetUp();
    var resources = new TreeSet<ResourceKind<?>>();
    var guests = new ArrayList<String>();
    for (String word : call.parsed().parameters()) {
      ResourceKind<?> resource =
          word.equals(ResourceKinds.FIREWALL.word()) ? null : ResourceKinds.planned(word);
      if (isFirewall(manager, word)) {
        resource = ResourceKinds.FIREWALL;
      }
      List<ClusterCollection> rows = collections(manager, word);
      rows.forEach(row -> resources.add(ResourceKinds.of(row)));
      if (resource != null && !ResourceKinds.COLLECTIONS.contains(resource)) {
        resources.add(resource);
      } else if (rows.isEmpty()) {
        guests.add(word);
      }
    }
    if (!guests.isEmpty()) {
      resources.add(ResourceKinds.GUESTS);
    } else if (resources.isEmpty()) {
      resources.addAll(otherwise);
    }
    return new Request.Reconcile(resources, declared(manager, guests), network(call, false));
  }

  /** Returns the collections that a word selects; none if it means a guest. */
  public static List<ClusterCollection> collections(ClusterManager manager, String word) {
    return ClusterCollections.selected(word, name -> isGuest(manager, name));
  }

  public static boolean isFirewall(ClusterManager manager, String word) {
    return word.equals(ClusterCollections.EVERY) || names(manager, word, ResourceKinds.FIREWALL);
  }

  /** True if a word selects a kind. A guest of that name goes first, so the plural works too. */
  public static boolean names(ClusterManager manager, String word, ResourceKind<?> kind) {
    return List.of(kind.word(), kind.plural()).contains(word) && !isGuest(manager, word);
  }

  private static boolean isGuest(ClusterManager manager, String name) {
    return Stream.concat(
            manager.declared().guests().guests().stream().map(DesiredGuest::asSubject),
            manager.connection().observer().listed().stream().map(ObservedGuest::asSubject))
        .anyMatch(guest -> guest.name().equalsIgnoreCase(name));
  }

  private static SortedSet<Integer> declared(ClusterManager manager, List<String> words) {
    if (words.isEmpty()) {
      return new TreeSet<>();
    }
    SortedSet<Integer> guests = manager.guests(words);
    var undeclared = new TreeSet<>(guests);
    manager.declared().guests().guests().forEach(entry -> undeclared.remove(entry.vmid()));
    if (!undeclared.isEmpty()) {
      String vmids = String.join(" ", undeclared.stream().map(String::valueOf).toList());
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "No manifest declares " + vmids + ", so there is nothing to compare.",
              "To add existing guests to a manifest: pivm import " + vmids),
          null);
    }
    return guests;
  }

  public static Request.Reconcile of(CommandCall call, Collection<ResourceKind<?>> resources) {
    return new Request.Reconcile(new TreeSet<>(resources), new TreeSet<>(), network(call, false));
  }

  /**
   * Returns the options for applying networks.
   *
   * @param stageOnly true if interfaces are only written as pending
   */
  public static NetworkOptions network(CommandCall call, boolean stageOnly) {
    String given = call.parsed().given("--seconds");
    if (given != null && (!given.matches("\\d{1,4}") || Integer.parseInt(given) < 10)) {
      throw call.parsed().usage("--seconds is " + given + "; it must be 10 to 9999");
    }
    int seconds =
        given == null
            ? call.settings().integer(SettingKeys.NETWORK_SECONDS)
            : Integer.parseInt(given);
    return new NetworkOptions(
        Math.max(seconds, pivm.engine.kinds.network.NetworkRollback.LEAST_SECONDS),
        call.parsed().has("--confirm-when-reachable"),
        stageOnly);
  }

  private SelectedResources() {}
}
