package pivm.engine.answers;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.LastUpdates.Part;
import pivm.engine.answers.viewer.HiddenInside;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.UpdateStatus;
import pivm.engine.report.UpdateStatus.LastUpdate;
import pivm.engine.report.UpdateStatus.NodeUpdates;
import pivm.engine.report.UpdateStatus.WaitingUpdates;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Questions about the updates of guests and nodes. */
public final class UpdateQueries {
  private UpdateQueries() {}

  /** The packages that waited on some nodes at their last check, and the last results. */
  public record Status(Inventory seen, Collection<String> nodes) implements Query<UpdateStatus> {
    @Override
    public UpdateStatus answer(ClusterSession cluster, Visibility viewer) {
      LastUpdates last = new LastUpdates.Since(null).answer(cluster, viewer);
      List<LastUpdate> guests = new ArrayList<>();
      for (Part part : List.of(Part.CONTAINERS, Part.VMS)) {
        last.of(part).objects().forEach(one -> guests.add(guest(part, one)));
      }
      guests.sort(Comparator.comparing(LastUpdate::good).thenComparingInt(LastUpdate::vmid));
      return seenBy(
          new UpdateStatus(nodes.stream().map(node -> node(cluster, node, last)).toList(), guests),
          viewer);
    }

    /** Narrows an answer that several viewers share. */
    public static UpdateStatus seenBy(UpdateStatus all, Visibility viewer) {
      return new UpdateStatus(
          all.nodes().stream().filter(node -> viewer.seesFigures(node.name())).toList(),
          all.guests().stream()
              .filter(one -> viewer.seesGuest(one.vmid()))
              .map(one -> shown(one, viewer))
              .toList());
    }

    /** A failure names the guest's services. */
    private static LastUpdate shown(LastUpdate last, Visibility viewer) {
      GuestType type = last.container() ? GuestType.LXC : GuestType.QEMU;
      return last.good() || viewer.lacksToEnter(type, last.vmid()) == null
          ? last
          : new LastUpdate(
              last.container(),
              last.vmid(),
              last.name(),
              last.node(),
              false,
              "it has failed; " + HiddenInside.REASON,
              last.at());
    }

    private LastUpdate guest(Part part, Json.Obj result) {
      int vmid = (int) result.integer("vmid", 0);
      ObservedGuest guest = seen.guest(vmid);
      return new LastUpdate(
          part == Part.CONTAINERS,
          vmid,
          guest == null || guest.name().isEmpty() ? result.text("subject", "") : guest.name(),
          result.text("node", ""),
          result.flag("good"),
          result.text("summary", ""),
          Instant.parse(result.text("at", Instant.EPOCH.toString())));
    }

    private NodeUpdates node(ClusterSession cluster, String node, LastUpdates results) {
      Json.Obj last =
          results.of(Part.HOSTS).objects().stream()
              .filter(one -> one.text("node", "").equals(node))
              .findFirst()
              .orElse(Json.object().build());
      List<String> packages = new ArrayList<>();
      boolean known = seen.online(node);
      try {
        if (known) {
          cluster
              .connection()
              .proxmox()
              .call(ApiCall.get("/nodes/" + node + "/apt/update"))
              .objects()
              .forEach(one -> packages.add(one.text("Package", "")));
        }
      } catch (ProxmoxException unavailable) {
        known = false;
      }
      String at = last.text("at");
      return new NodeUpdates(
          node, known, packages, last.text("summary", ""), at == null ? null : Instant.parse(at));
    }
  }

  /** Asks the running guests for their waiting updates, without refreshing their package lists. */
  public record Waiting(Inventory seen, Predicate<ObservedGuest> which)
      implements Query<List<WaitingUpdates>> {
    @Override
    public List<WaitingUpdates> answer(ClusterSession cluster, Visibility viewer)
        throws InterruptedException {
      List<ObservedGuest> running =
          seen.guests().values().stream()
              .filter(guest -> guest.running() && viewer.seesGuest(guest.vmid()))
              .filter(which)
              .toList();
      var inside = cluster.connection().guests(cluster.time());
      return cluster.parts().updateAll().patching().waiting(inside, running, seen.rights());
    }
  }

  /**
   * When the timers update next.
   *
   * @param held the packages that the nodes keep back
   */
  public record Schedule(@Nullable Instant nodes, @Nullable Instant containers, List<String> held) {
    public static final Query<Schedule> QUERY =
        (cluster, _) -> {
          ZoneId zone = cluster.books().zone();
          HostUpdates hosts = cluster.declared().of(ResourceKinds.HOST_UPDATES);
          String guests = cluster.declared().of(ResourceKinds.CONTAINER_UPDATES).schedule();
          return new Schedule(
              CalendarExpression.parse(hosts.schedule(), zone).next(cluster.time().now()),
              CalendarExpression.parse(guests, zone).next(cluster.time().now()),
              hosts.hold());
        };
  }
}
