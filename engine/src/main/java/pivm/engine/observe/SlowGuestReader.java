package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.load.GuestLoad;
import pivm.engine.model.load.LoadFigure;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Finds the guests that are short of a resource, without a call for each guest: the nodes' lists
 * have the current pressure, and only the statistics of guests that stand out are read.
 */
public record SlowGuestReader(Proxmox proxmox) {
  /** The most guests whose statistics are read. */
  public static final int MOST = 100;

  /** The current figure fluctuates, so this share of its threshold is enough for a closer look. */
  private static final double SUSPECT = 0.5;

  /**
   * @param slow the guests with an ongoing shortage, by VMID, the most affected first
   * @param unchecked the running guests whose load wasn't read
   */
  public record Result(SequencedMap<Integer, GuestLoad> slow, Set<Integer> unchecked) {}

  public Result read(Inventory seen) {
    List<ObservedGuest> running =
        seen.guests().values().stream()
            .filter(one -> one.running() && seen.online(one.node()))
            .toList();
    Map<Integer, Double> strain = strain(running);
    var unchecked = new TreeSet<Integer>();
    running.stream()
        .map(ObservedGuest::vmid)
        .filter(vmid -> !strain.containsKey(vmid))
        .forEach(unchecked::add);
    List<ObservedGuest> suspects =
        running.stream()
            .filter(one -> strain.getOrDefault(one.vmid(), 0.0) >= SUSPECT)
            .sorted(Comparator.comparingDouble(one -> -strain.getOrDefault(one.vmid(), 0.0)))
            .toList();
    List<GuestLoad> loads =
        ParallelReads.mapSlow(suspects.stream().limit(MOST).toList(), this::load);
    var slow = new LinkedHashMap<Integer, GuestLoad>();
    for (int i = 0; i < suspects.size(); i++) {
      if (i >= MOST || loads.get(i).series() == null) {
        unchecked.add(suspects.get(i).vmid());
      } else if (!loads.get(i).shortages().isEmpty()) {
        slow.put(suspects.get(i).vmid(), loads.get(i));
      }
    }
    return new Result(slow, unchecked);
  }

  /** Returns each guest's highest current figure, as a multiple of that figure's threshold. */
  private Map<Integer, Double> strain(List<ObservedGuest> guests) {
    Map<Integer, Double> cpus = new LoadReader(proxmox).cpus();
    var strain = new HashMap<Integer, Double>();
    List<String> lists = guests.stream().map(SlowGuestReader::listPath).distinct().toList();
    for (List<Json.Obj> rows : ParallelReads.mapSlow(lists, this::list)) {
      for (Json.Obj row : rows) {
        int vmid = (int) row.integer("vmid", 0);
        strain.put(vmid, cpus.getOrDefault(vmid, 0.0) / LoadFigure.CPU.unusual());
        if (row.decimal(LoadFigure.DISK_WAIT.field()) == null) {
          // Without a current figure, only the statistics can tell.
          strain.merge(vmid, SUSPECT, Math::max);
        }
        LoadReader.series(List.of(row))
            .points()
            .getFirst()
            .values()
            .forEach((figure, value) -> strain.merge(vmid, value / figure.unusual(), Math::max));
      }
    }
    return strain;
  }

  private static String listPath(ObservedGuest guest) {
    return "/nodes/" + guest.node() + "/" + guest.type().apiName();
  }

  private List<Json.Obj> list(String path) {
    List<Json.Obj> rows =
        ClusterAnswers.tolerate(
            proxmox, ApiCall.get(path), "load of guests", new ArrayList<>(), Json::objects);
    return rows == null ? List.of() : rows;
  }

  private GuestLoad load(ObservedGuest guest) {
    List<UnreadPart> unread = new ArrayList<>();
    List<Json.Obj> rows =
        new LoadReader(proxmox)
            .rows(
                listPath(guest) + "/" + guest.vmid(), "hour", "load of " + guest.subject(), unread);
    return new GuestLoad(
        rows == null ? null : LoadReader.series(rows), guest.maxMemory(), List.of(), null, unread);
  }
}
