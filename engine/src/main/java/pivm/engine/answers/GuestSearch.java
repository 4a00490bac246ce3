package pivm.engine.answers;

import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.NetworkQuery;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.AddressReader;
import pivm.engine.observe.GuestFinder;
import pivm.engine.observe.LoadReader;
import pivm.engine.observe.Observer;
import pivm.engine.observe.SlowGuestReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.DateText;
import pivm.engine.report.GuestAspect;
import pivm.proxmox.Proxmox;

/**
 * Finds the guests that match all search terms.
 *
 * @param show one of {@link GuestAspect#WORDS}; empty for none
 * @param wanted narrows them down further, before the aspect is read
 */
public record GuestSearch(
    Inventory listed, List<String> words, String show, Predicate<ObservedGuest> wanted)
    implements Query<GuestSearch.Listing> {
  /**
   * @param guests in the aspect's order
   * @param aspect null if none was requested and no search term refers to a network
   * @param nodes the nodes' interfaces that have the requested address
   * @param unread the guests that might match too
   * @param openRestarts says which guests are only stopped because a run was cut short
   */
  public record Listing(
      List<ObservedGuest> guests,
      @Nullable GuestAspect aspect,
      List<String> nodes,
      List<UnreadPart> unread,
      List<String> openRestarts) {}

  @Override
  public Listing answer(ClusterSession cluster, Visibility viewer) {
    boolean networks = words.stream().anyMatch(word -> NetworkQuery.of(word) != null);
    String asked = show.isEmpty() && networks ? "network" : show;
    Proxmox proxmox = cluster.connection().proxmox();
    Observer observer = cluster.connection().observer();
    GuestFinder.Result found =
        new GuestFinder(proxmox, observer)
            .find(InventoryQuery.seenBy(listed, viewer), words, asked.matches("network|start"));
    List<ObservedGuest> guests = found.guests().stream().filter(wanted).toList();
    GuestAspect aspect =
        switch (asked) {
          case "network" -> new GuestAspect.Network(new Addresses(guests).answer(cluster, viewer));
          case "load" -> new GuestAspect.Load(new Cpus().answer(cluster, viewer));
          case "weeks" -> new GuestAspect.Weeks(new LoadReader(proxmox).weeks(guests));
          case "start" -> new GuestAspect.Start();
          case "snapshots" ->
              new GuestAspect.Snapshots(
                  observer.details(
                      listed,
                      PlanningNeeds.snapshotsOf(
                          new TreeSet<>(guests.stream().map(ObservedGuest::vmid).toList()))),
                  new DateText(ZoneId.systemDefault(), cluster.time().now(), false));
          default -> null;
        };
    return new Listing(
        aspect == null ? guests : guests.stream().sorted(aspect.order()).toList(),
        aspect,
        found.nodes(),
        found.unread(),
        viewer.seesAllGuests() ? cluster.openRestarts() : List.of());
  }

  /** The addresses that running guests report, by VMID. It takes a call for each. */
  public record Addresses(List<ObservedGuest> guests) implements Query<Map<Integer, List<String>>> {
    @Override
    public Map<Integer, List<String>> answer(ClusterSession cluster, Visibility viewer) {
      return new AddressReader(cluster.connection().proxmox())
          .read(guests.stream().filter(one -> viewer.seesGuest(one.vmid())).toList());
    }
  }

  /** The share of its cores that each running guest uses, by VMID. */
  public record Cpus() implements Query<Map<Integer, Double>> {
    @Override
    public Map<Integer, Double> answer(ClusterSession cluster, Visibility viewer) {
      var cpus = new TreeMap<>(new LoadReader(cluster.connection().proxmox()).cpus());
      cpus.keySet().removeIf(vmid -> !viewer.seesGuest(vmid));
      return cpus;
    }
  }

  /** The guests that are short of a resource. */
  public record Slow(Inventory listed) implements Query<SlowGuestReader.Result> {
    @Override
    public SlowGuestReader.Result answer(ClusterSession cluster, Visibility viewer) {
      return new SlowGuestReader(cluster.connection().proxmox())
          .read(InventoryQuery.seenBy(listed, viewer));
    }
  }
}
