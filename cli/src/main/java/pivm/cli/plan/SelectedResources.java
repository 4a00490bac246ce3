package pivm.cli.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.install.OutdatedUnits;
import pivm.cli.install.UnseenTimers;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;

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
  public static Request.Reconcile toPlan(CommandCall call, Manager manager) {
    if (call.parsed().parameters().isEmpty()) {
      manager.declared().warnOfOthers();
    }
    return named(call, manager, ResourceKinds.planned());
  }

  /**
   * Returns the selected resources. If the command line names no resources, returns everything
   * except networks, unless {@linkplain SkippedNetwork#takesPart they take part}.
   */
  public static Request.Reconcile toApply(CommandCall call, Manager manager) {
    boolean all = call.parsed().parameters().isEmpty();
    if (all) {
      var _ = warnOfUnits(call);
      UnseenTimers.noteOnce(call, manager);
    }
    return named(
        call,
        manager,
        all && SkippedNetwork.takesPart(call, manager)
            ? ResourceKinds.planned()
            : ResourceKinds.applied());
  }

  /** Names the declared values that this machine's units lack; returns true if any is drift. */
  static boolean warnOfUnits(CommandCall call) {
    List<OutdatedUnits.Difference> units = OutdatedUnits.of(call);
    units.forEach(one ->
        call.workspace()
            .remark((one.overridden() ? "note: " : "warning: ") + one.sentence() + "."));
    return units.stream().anyMatch(one -> !one.overridden());
  }

  /** Any word that doesn't name a resource kind is treated as a guest's name. */
  private static Request.Reconcile named(
      CommandCall call, Manager manager, Collection<ResourceKind<?>> otherwise) {
    manager.workspace().requireSetUp();
    var resources = new TreeSet<ResourceKind<?>>();
    var guests = new ArrayList<String>();
    for (String word : call.parsed().parameters()) {
      ResourceKind<?> reserved = ResourceKinds.planned(word);
      List<ObjectName> named =
          reserved != null && ResourceKinds.isShipped(reserved)
              ? List.of(new ObjectName(reserved, ""))
              : objects(manager, word);
      if (named.stream().anyMatch(one -> !one.id().isEmpty() || !one.kind().planned())) {
        throw call.parsed()
            .usage(word + " can't be selected here; name guests, or whole kinds such as storages");
      }
      named.forEach(one -> resources.add(one.kind()));
      if (named.isEmpty()) {
        guests.add(word);
      }
    }
    if (!guests.isEmpty()) {
      resources.add(ResourceKinds.GUESTS);
    } else if (resources.isEmpty()) {
      resources.addAll(otherwise);
    }
    return new Request.Reconcile(resources, declared(manager, guests), network(call));
  }

  /** Returns the kinds or the object that a word selects; none if it means guests. */
  public static List<ObjectName> objects(Manager manager, String word) {
    List<ObjectName> kinds = new ArrayList<>();
    ClusterCollections.selected(word, name -> isGuest(manager, name))
        .forEach(row -> kinds.add(new ObjectName(ResourceKinds.of(row), "")));
    if (word.equals(ClusterCollections.EVERY)) {
      kinds.add(new ObjectName(ResourceKinds.FIREWALL, ""));
    }
    ObjectName one = kinds.isEmpty() ? object(manager, word) : null;
    return one == null ? kinds : List.of(one);
  }

  /**
   * Returns the one kind or object that a word names; null if there is none. A guest with a kind's
   * name goes first, unless a slash follows.
   */
  public static @Nullable ObjectName object(Manager manager, String word) {
    ResourceKind<?> kind = ObjectName.kind(word);
    return kind == null || isGuest(manager, word)
        ? ObjectName.parse(word)
        : new ObjectName(kind, "");
  }

  private static boolean isGuest(Manager manager, String name) {
    return Stream.concat(
            manager.declared().guests().guests().stream().map(DesiredGuest::asSubject),
            manager.ask(new InventoryQuery.Listed()).stream().map(ObservedGuest::asSubject))
        .anyMatch(guest -> guest.name().equalsIgnoreCase(name));
  }

  private static SortedSet<Integer> declared(Manager manager, List<String> words) {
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
          "No manifest declares " + vmids + ", so there is nothing to compare.",
          "To add existing guests to a manifest: pivm import " + vmids);
    }
    return guests;
  }

  public static Request.Reconcile of(CommandCall call, Collection<ResourceKind<?>> resources) {
    return new Request.Reconcile(new TreeSet<>(resources), new TreeSet<>(), network(call));
  }

  /** Returns the options for applying networks. */
  public static NetworkOptions network(CommandCall call) {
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
        call.parsed().has("--confirm-when-reachable"));
  }

  private SelectedResources() {}
}
