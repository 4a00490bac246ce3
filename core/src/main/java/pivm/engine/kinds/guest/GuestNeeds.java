package pivm.engine.kinds.guest;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Provision;
import pivm.engine.model.plan.Provision.Need;
import pivm.engine.model.plan.Provision.Use;
import pivm.engine.model.plan.Step;
import pivm.engine.model.reference.GuestLinks;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Finds what guests need on their nodes, and what they provide for other objects. */
public final class GuestNeeds {
  private GuestNeeds() {}

  /** Returns the servers that the steps bring up, or leave off. */
  public static List<Provision> servers(List<Step> steps, Inventory inventory) {
    Map<Integer, Step> last = new TreeMap<>();
    steps.forEach(step -> last.put(step.vmid(), step));
    Map<Integer, Step> stops = new HashMap<>();
    steps.stream()
        .filter(step -> step.operation().stopsGuest())
        .forEach(step -> stops.putIfAbsent(step.vmid(), step));
    // No name or address depends on the time.
    Inventory after = PredictedState.after(inventory, steps, Instant.EPOCH);
    List<Provision> servers = new ArrayList<>();
    last.forEach((vmid, step) -> {
      ObservedGuest was = inventory.guest(vmid);
      ObservedGuest will = after.guest(vmid);
      if (will != null && will.running() && (was == null || !was.running())) {
        servers.addAll(served(will, step, Provision.State.MADE));
      } else if (was != null && stops.containsKey(vmid) && (will == null || !will.running())) {
        servers.addAll(served(was, stops.get(vmid), Provision.State.REMOVED));
      }
    });
    return servers;
  }

  /** Returns the servers that stay away because a guest that should run can't be created. */
  static List<Provision> blockedServers(DesiredGuest entry) {
    return entry.power() != DesiredGuest.Power.RUNNING
        ? List.of()
        : Dependencies.namesOf(
                Objects.toString(entry.hostname(), ""), Setting.values(entry.settings()))
            .map(name ->
                new Provision(
                    Address.of(Address.SERVERS, name),
                    entry.asSubject(),
                    null,
                    Provision.State.BLOCKED))
            .toList();
  }

  private static List<Provision> served(ObservedGuest guest, Step step, Provision.State state) {
    return Dependencies.namesOf(guest.name(), values(guest))
        .map(name ->
            new Provision(Address.of(Address.SERVERS, name), guest.asSubject(), step.id(), state))
        .toList();
  }

  /** Returns what the steps of one guest need on the node that it ends up on. */
  static List<Need> of(List<Step> steps, Inventory inventory) {
    ObservedGuest guest = inventory.guest(steps.getFirst().vmid());
    GuestType type = guest == null ? null : guest.type();
    String node = steps.getLast().node();
    boolean usesAll = false;
    Map<String, String> had = values(guest);
    Map<String, String> kept = new HashMap<>(had);
    Map<String, String> written = new HashMap<>();
    for (Step step : steps) {
      usesAll |= step.starts(guest);
      switch (step.operation()) {
        case Operation.Create create -> {
          type = create.type();
          kept.clear();
          written.putAll(Setting.values(create.parameters()));
        }
        case Operation.Clone clone -> {
          type = clone.type();
          written.putAll(values(inventory.guest(clone.source())));
        }
        case Operation.Configure change -> {
          kept.keySet().removeAll(change.delete());
          written.keySet().removeAll(change.delete());
          written.putAll(Setting.values(change.set()));
        }
        case GuestFileOperation.SetRawLines set ->
            written.put(GuestConfig.RAW, String.join("\n", set.lines()));
        case Operation.Migrate move -> {
          node = move.target();
          usesAll = true;
        }
        case Operation.Destroy _ -> kept.clear();
        default -> {}
      }
    }
    if (type == null) {
      return List.of();
    }
    Map<String, String> used = usesAll ? kept : new HashMap<>();
    used.putAll(written);
    Set<Address> old =
        guest == null
            ? Set.of()
            : named(type, had, guest.node(), inventory).collect(Collectors.toSet());
    Use use = guest != null && guest.running() ? Use.RUNNING : Use.STOPPED;
    List<Need> needs = new ArrayList<>();
    named(type, used, node, inventory)
        .forEach(one -> needs.add(new Need(one, old.contains(one) ? use : Use.NEW)));
    kept.putAll(written);
    Set<Address> staying = named(type, kept, node, inventory).collect(Collectors.toSet());
    old.stream()
        .filter(one -> !staying.contains(one))
        .forEach(one -> needs.add(new Need(one, Use.ENDED)));
    return List.copyOf(needs);
  }

  private static Stream<Address> named(
      GuestType type, Map<String, String> values, String node, Inventory inventory) {
    return GuestLinks.onNode(type, node, inventory.hosting()).stream()
        .flatMap(link ->
            link.names().in("", values).stream().map(name -> new Address(link.kind(), node, name)));
  }

  private static Map<String, String> values(@Nullable ObservedGuest guest) {
    GuestConfig config = guest == null ? null : guest.config();
    return config == null ? Map.of() : config.nextValues();
  }
}
