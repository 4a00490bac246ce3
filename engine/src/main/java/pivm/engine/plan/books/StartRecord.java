package pivm.engine.plan.books;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartValues;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StoredChanges;
import pivm.engine.observe.NodeClock;
import pivm.engine.observe.Observer;
import pivm.engine.observe.TaskLists;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/**
 * The pool that holds a cluster's {@link StartValues}, so that every machine knows which guests
 * still lack a value. Runs write it under the cluster's lock, and delete it once it is empty.
 */
public final class StartRecord {
  public static final String POOL = Cluster.LOCK_POOLS + "restarts";

  private static final String TITLE = "PIVM: the values that guests keep until they restart. ";

  private static final Pattern GUEST = Pattern.compile("\\b(\\d{1,9}) (\\d{1,18})( [^;]*)");
  private static final Pattern VALUE =
      Pattern.compile(" ([\\w.]+)=((?:[\\w.*+-]|%\\p{XDigit}{2})*)");

  private final @Nullable Pools pools;
  private final @Nullable Observer observer;
  private final TimeSource time;
  private final Consumer<String> remarks;

  StartRecord(
      @Nullable Pools pools,
      @Nullable Observer observer,
      TimeSource time,
      Consumer<String> remarks) {
    this.pools = pools;
    this.observer = observer;
    this.time = time;
    this.remarks = remarks;
  }

  /** Adds the values to an inventory. Sends no request if the cluster has no such pool. */
  public Inventory in(Inventory seen) {
    if (pools == null || observer == null || !seen.cluster().pools().contains(POOL)) {
      return seen;
    }
    var known = new StartValues(now(pools), parse(pools.comments().get().get(POOL)));
    var doubtful = new TreeSet<Integer>();
    seen.guests().values().stream()
        .filter(guest -> known.needsFreshUptime(guest) && seen.online(guest.node()))
        .forEach(guest -> doubtful.add(guest.vmid()));
    Inventory fresh =
        doubtful.isEmpty() ? seen : observer.details(seen, PlanningNeeds.power(doubtful));
    return fresh.withCluster(fresh.cluster().with(withContinued(pools, known, fresh)));
  }

  /** A live migration or a hibernation resets a VM's uptime too; only the tasks tell. */
  private static StartValues withContinued(Pools pools, StartValues known, Inventory seen) {
    var all = new TreeMap<>(known.guests());
    known
        .guests()
        .forEach((vmid, record) -> {
          ObservedGuest vm = seen.guest(vmid);
          if (vm == null || known.ifContinued(vm).isEmpty()) {
            return;
          }
          var unread = new AtomicBoolean();
          List<NodeTask> tasks =
              new TaskLists(pools.proxmox(), seen, _ -> unread.set(true))
                  .read(query -> query.guest(vmid).with("since", record.until() + 1));
          if (!unread.get() && StartValues.hasOnlyContinued(tasks)) {
            all.put(vmid, StartValues.replacing(vm, known.ifContinued(vm), known.now()));
          }
        });
    return new StartValues(known.now(), all);
  }

  /** Call this before the steps run, so that it outlasts a kill. */
  public void expect(List<Step> steps, Inventory seen) {
    SortedMap<Integer, SortedMap<String, String>> replaced = StoredChanges.replacedBy(steps, seen);
    StartValues known = seen.cluster().startValues();
    if (pools == null || (replaced.isEmpty() && known.guests().isEmpty())) {
      return;
    }
    long now = replaced.isEmpty() ? 0 : now(pools);
    change(
        pools,
        all -> {
          // The nodes soon forget their tasks.
          all.replaceAll((vmid, stored) -> {
            StartValues.Guest read = known.guests().getOrDefault(vmid, stored);
            return read.until() > stored.until() ? read : stored;
          });
          all.entrySet()
              .removeIf(one ->
                  one.getValue().equals(known.guests().get(one.getKey()))
                      && isOver(one.getKey(), seen));
          replaced.forEach((vmid, values) -> {
            if (all.containsKey(vmid)) {
              values.putAll(all.get(vmid).values());
            }
            all.put(
                vmid, StartValues.replacing(Objects.requireNonNull(seen.guest(vmid)), values, now));
          });
        });
  }

  private static boolean isOver(int vmid, Inventory seen) {
    ObservedGuest guest = seen.guest(vmid);
    if (guest == null) {
      return seen.wouldShow(vmid);
    }
    return guest.config() == null
        ? seen.cluster().startValues().of(guest).isEmpty()
        : StoredChanges.lackedBy(vmid, seen).isEmpty();
  }

  /**
   * Drops the guests that a run has stopped or started.
   *
   * @param done the ids of the steps that have succeeded
   */
  public void ended(List<Step> steps, Set<String> done, Inventory seen) {
    var vmids = new TreeSet<Integer>();
    steps.stream()
        .filter(step -> done.contains(step.id()))
        .filter(step ->
            step.operation() instanceof Operation.Reboot
                || step.operation() instanceof Operation.Shutdown
                || step.operation() instanceof Operation.Destroy)
        .forEach(step -> vmids.add(step.vmid()));
    var recorded = new TreeSet<>(seen.cluster().startValues().guests().keySet());
    recorded.addAll(StoredChanges.replacedBy(steps, seen).keySet());
    vmids.retainAll(recorded);
    if (pools != null && !vmids.isEmpty()) {
      change(pools, all -> all.keySet().removeAll(vmids));
    }
  }

  private void change(Pools pools, Consumer<Map<Integer, StartValues.Guest>> change) {
    try {
      String before = pools.comments().get().get(POOL);
      Map<Integer, StartValues.Guest> all = parse(before);
      change.accept(all);
      if (all.isEmpty()) {
        if (before != null) {
          pools.delete(POOL);
        }
      } else if (before == null) {
        pools.create(POOL, text(all));
      } else if (!all.equals(parse(before))) {
        pools.update(POOL, text(all));
      }
    } catch (ProxmoxException failed) {
      remarks.accept(
          "warning: later plans may not know which guests wait for a restart, because the pool %s can't be written: %s."
              .formatted(POOL, Pools.reason(failed)));
    }
  }

  private long now(Pools pools) {
    Instant now = time.now();
    return now.plus(NodeClock.offset(pools.proxmox(), now)).getEpochSecond();
  }

  /** Returns {@code 101 1767225600 hostname=web net0.mtu=; 102 …}. */
  private static String text(Map<Integer, StartValues.Guest> all) {
    var text = new StringJoiner("; ", TITLE, "");
    all.forEach((vmid, guest) -> {
      var line = new StringBuilder(vmid + " " + guest.until());
      guest
          .values()
          .forEach((path, value) ->
              line.append(' ').append(path).append('=').append(URLEncoder.encode(value, UTF_8)));
      text.add(line);
    });
    return text.toString();
  }

  /** Skips what somebody has damaged. */
  private static Map<Integer, StartValues.Guest> parse(@Nullable String comment) {
    var all = new TreeMap<Integer, StartValues.Guest>();
    for (MatchResult line : GUEST.matcher(Objects.toString(comment, "")).results().toList()) {
      var values = new TreeMap<String, String>();
      VALUE
          .matcher(line.group(3))
          .results()
          .forEach(one -> values.put(one.group(1), URLDecoder.decode(one.group(2), UTF_8)));
      all.put(
          Integer.valueOf(line.group(1)),
          new StartValues.Guest(Long.parseLong(line.group(2)), values));
    }
    return all;
  }
}
