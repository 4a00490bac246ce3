package pivm.engine.answers;

import java.time.ZoneId;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkQuery;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.AddressReader;
import pivm.engine.observe.GuestFinder;
import pivm.engine.observe.LoadReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.DateText;
import pivm.engine.report.GuestAspect;
import pivm.proxmox.Proxmox;

/**
 * Searches the guests of a cluster, to produce the guest lists for the command line and for
 * assistants.
 */
public record GuestSearch(ClusterSession manager) {
  /**
   * The guests that were found.
   *
   * @param aspect null if no aspect was requested and no search term refers to a network
   */
  public record Listing(GuestFinder.Result found, @Nullable GuestAspect aspect) {
    /** Returns the guests, sorted as defined by the selected {@link GuestAspect}. */
    public List<ObservedGuest> guests() {
      return aspect == null
          ? found.guests()
          : found.guests().stream().sorted(aspect.order()).toList();
    }
  }

  /**
   * Finds the guests that match all search terms.
   *
   * @param show one of {@link GuestAspect#WORDS}; empty for none
   */
  public Listing list(Inventory listed, List<String> words, String show) {
    boolean networks = words.stream().anyMatch(word -> NetworkQuery.of(word) != null);
    String aspect = show.isEmpty() && networks ? "network" : show;
    Proxmox proxmox = manager.connection().proxmox();
    GuestFinder.Result result =
        new GuestFinder(proxmox, manager.connection().observer())
            .find(listed, words, aspect.equals("network") || aspect.equals("start"));
    return new Listing(
        result,
        switch (aspect) {
          case "network" ->
              new GuestAspect.Network(new AddressReader(proxmox).read(result.guests()));
          case "load" -> new GuestAspect.Load(new LoadReader(proxmox).cpus());
          case "weeks" -> new GuestAspect.Weeks(new LoadReader(proxmox).weeks(result.guests()));
          case "start" -> new GuestAspect.Start();
          case "snapshots" -> snapshots(listed, result.guests());
          default -> null;
        });
  }

  private GuestAspect snapshots(Inventory listed, List<ObservedGuest> guests) {
    var vmids = new TreeSet<>(guests.stream().map(ObservedGuest::vmid).toList());
    return new GuestAspect.Snapshots(
        manager.connection().observer().details(listed, PlanningNeeds.snapshotsOf(vmids)),
        new DateText(ZoneId.systemDefault(), manager.context().time().now(), false));
  }
}
