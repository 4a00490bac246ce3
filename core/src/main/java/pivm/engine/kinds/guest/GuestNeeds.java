package pivm.engine.kinds.guest;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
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
final class GuestNeeds {
  private GuestNeeds() {}

  /** Returns the servers that are up once the steps of the guests that were off have ended. */
  static List<Provision> servers(List<Step> steps, Inventory inventory) {
    Map<Integer, Step> last = new TreeMap<>();
    steps.forEach(step -> last.put(step.vmid(), step));
    // No name or address depends on the time.
    Inventory after = PredictedState.after(inventory, steps, Instant.EPOCH);
    List<Provision> servers = new ArrayList<>();
    last.forEach((vmid, step) -> {
      ObservedGuest was = inventory.guest(vmid);
      ObservedGuest will = after.guest(vmid);
      if (will != null && will.running() && (was == null || !was.running())) {
        Dependencies.namesOf(will.name(), values(will))
            .map(name -> Address.of(Address.SERVERS, name))
            .forEach(name ->
                servers.add(
                    new Provision(name, will.asSubject(), step.id(), Provision.State.MADE)));
      }
    });
    return servers;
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
    return needs;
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
