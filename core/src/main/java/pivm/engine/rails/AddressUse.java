package pivm.engine.rails;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.Subnet;

/**
 * The MAC and static IP addresses of all guests, before and after a plan. Proxmox doesn't prevent
 * duplicates.
 */
public final class AddressUse {

  /**
   * An address that must be unique.
   *
   * @param kind {@code MAC} or {@code IP}
   * @param segment bridge and VLAN
   */
  public record Address(String kind, String text, String segment) {}

  /** A guest that uses an address, and the network card that has the address. */
  public record Holder(ObservedGuest guest, String card) {}

  private final Inventory inventory;
  private final PredictedState after;
  private final Map<Integer, List<Step>> steps = new HashMap<>();
  private final Map<Integer, List<NetworkCard>> connected = new HashMap<>();
  private @Nullable Map<Address, List<Holder>> holders;

  public AddressUse(Plan plan, Inventory inventory) {
    this.inventory = inventory;
    after = new PredictedState(inventory.withAccess(null), Instant.EPOCH);
    for (Step step : plan.steps()) {
      if (step.onGuest()) {
        after.apply(step);
      }
      steps.computeIfAbsent(step.vmid(), _ -> new ArrayList<>()).add(step);
    }
  }

  /** True if the plan gives any guest a new address. */
  public boolean change() {
    return steps.keySet().stream().anyMatch(vmid -> !gained(vmid).isEmpty());
  }

  /** Returns the addresses that the plan adds to a guest, with their network cards. */
  public SequencedMap<Address, String> gained(int vmid) {
    SequencedMap<Address, String> gained = of(planned(vmid));
    ObservedGuest guest = inventory.guest(vmid);
    if (guest != null && guest.config() != null) {
      gained.keySet().removeAll(present(guest.config()).keySet());
    }
    return gained;
  }

  /** Returns the addresses that a guest has, but only begins to use when the plan starts it. */
  public Set<Address> started(int vmid) {
    if (!starts(vmid)) {
      return Set.of();
    }
    Set<Address> started = of(planned(vmid)).keySet();
    ObservedGuest guest = inventory.guest(vmid);
    GuestConfig config = guest == null || !guest.running() ? null : guest.config();
    if (config != null) {
      started.removeAll(of(config.type(), config.values()).keySet());
    }
    return started;
  }

  /** True if the plan starts a guest with an address that another guest's entry has. */
  public boolean startsWithAddressIn(DesiredState desired) {
    var starters = new HashMap<Address, List<Integer>>();
    for (int vmid : changed()) {
      started(vmid).forEach(one -> starters.computeIfAbsent(one, _ -> new ArrayList<>()).add(vmid));
    }
    return !starters.isEmpty()
        && desired.guests().stream()
            .anyMatch(entry ->
                declared(entry).stream()
                    .flatMap(one -> starters.getOrDefault(one, List.of()).stream())
                    .anyMatch(vmid -> vmid != entry.vmid()));
  }

  /** Returns the addresses in a guest's entry. */
  public static Set<Address> declared(DesiredGuest entry) {
    return of(entry.type(), Setting.values(entry.settings())).keySet();
  }

  /** Returns the guests that have steps. */
  public List<Integer> changed() {
    return steps.keySet().stream().filter(vmid -> vmid != 0).sorted().toList();
  }

  /** Returns the cards whose addresses or gateways the plan sets, and doesn't only bring back. */
  public List<NetworkCard> readdressed(int vmid) {
    if (goesBack(vmid)) {
      return List.of();
    }
    ObservedGuest guest = inventory.guest(vmid);
    GuestConfig config = guest == null ? null : guest.config();
    List<NetworkCard> known = config == null ? List.of() : cards(next(config));
    return cards(vmid).stream()
        .filter(card ->
            known.stream()
                .noneMatch(old ->
                    old.networks().equals(card.networks())
                        && old.gateways().equals(card.gateways())))
        .toList();
  }

  /** Returns a guest's cards after the plan. */
  public List<NetworkCard> cards(int vmid) {
    return cards(planned(vmid));
  }

  private static List<NetworkCard> cards(@Nullable Config config) {
    return config == null || !config.runs()
        ? List.of()
        : NetworkCard.of(config.type(), config.values());
  }

  /**
   * Returns the cards with a static address or a VLAN that the plan sets, or puts into effect by
   * starting their guest.
   */
  public List<NetworkCard> connected(int vmid) {
    return connected.computeIfAbsent(
        vmid,
        _ -> {
          ObservedGuest guest = inventory.guest(vmid);
          GuestConfig config = guest == null ? null : guest.config();
          List<NetworkCard> known =
              guest == null || config == null
                  ? List.of()
                  : !starts(vmid)
                      ? cards(next(config))
                      : guest.running() ? NetworkCard.of(config) : List.of();
          return cards(vmid).stream()
              .filter(card -> card.vlan() != null || !card.networks().isEmpty())
              .filter(card ->
                  known.stream()
                      .noneMatch(old ->
                          Objects.equals(old.segment(), card.segment())
                              && Objects.equals(old.vlan(), card.vlan())
                              && old.networks().containsAll(card.networks())))
              .toList();
        });
  }

  /** True if the plan starts or restarts a guest. */
  public boolean starts(int vmid) {
    return operations(vmid)
        .anyMatch(one ->
            switch (one) {
              case Operation.SetHa ha -> ha.starts();
              case Operation.Create create -> create.restoresLive();
              case Operation.Rollback back ->
                  snapshot(back).filter(Snapshot::withMemory).isPresent();
              default -> one.power().boots();
            });
  }

  /** True if a guest gets the cards of a snapshot or a backup, which nobody can edit beforehand. */
  public boolean goesBack(int vmid) {
    return operations(vmid)
        .anyMatch(one ->
            one instanceof Operation.Rollback
                || (one instanceof Operation.Create create && create.restores()));
  }

  /** Returns a guest's node after the plan. */
  public String node(int vmid) {
    ObservedGuest guest = after.guest(vmid);
    return guest == null ? "" : guest.node();
  }

  private Stream<Operation> operations(int vmid) {
    return steps.getOrDefault(vmid, List.of()).stream().map(Step::operation);
  }

  private Optional<Snapshot> snapshot(Operation.Rollback back) {
    return Optional.ofNullable(inventory.guest(back.vmid()))
        .map(ObservedGuest::snapshots)
        .map(all -> SnapshotTree.named(back.name(), all));
  }

  /**
   * Finds other guests that will have the given address after the plan, or will get it at their
   * next start.
   */
  public List<Holder> others(int vmid, Address address) {
    Map<Address, List<Holder>> known = holders;
    if (known == null) {
      known = new HashMap<>();
      for (ObservedGuest guest : inventory.guests().values()) {
        hold(guest, known);
      }
      holders = known;
    }
    return known.getOrDefault(address, List.of()).stream()
        .filter(holder -> holder.guest().vmid() != vmid)
        .toList();
  }

  private void hold(ObservedGuest guest, Map<Address, List<Holder>> known) {
    GuestConfig config = guest.config();
    if (config != null) {
      held(config, planned(guest.vmid()))
          .forEach((address, card) ->
              known.computeIfAbsent(address, _ -> new ArrayList<>()).add(new Holder(guest, card)));
    }
  }

  /**
   * If the plan doesn't change this guest's addresses, the result includes those that the guest
   * only keeps until its next start.
   */
  private static SequencedMap<Address, String> held(GuestConfig config, @Nullable Config then) {
    SequencedMap<Address, String> planned = of(then);
    return then != null && planned.equals(of(next(config))) ? present(config) : planned;
  }

  /**
   * Returns a guest's current addresses, and the addresses that it will have after its next start.
   */
  private static SequencedMap<Address, String> present(GuestConfig config) {
    SequencedMap<Address, String> both = of(next(config));
    both.putAll(of(new Config(config.type(), config.values(), !config.template())));
    return both;
  }

  private static Config next(GuestConfig config) {
    return new Config(config.type(), config.nextValues(), !config.template());
  }

  /**
   * A guest's configuration.
   *
   * @param runs false for a template, which never runs
   */
  private record Config(GuestType type, SortedMap<String, String> values, boolean runs) {}

  /** Returns a guest's configuration after the plan; null if it is gone by then, or unknown. */
  private @Nullable Config planned(int vmid) {
    ObservedGuest guest = after.guest(vmid);
    GuestConfig config = guest == null ? null : guest.config();
    return guest == null || config == null
        ? null
        : new Config(config.type(), config.nextValues(), !guest.template() && !config.template());
  }

  private static SequencedMap<Address, String> of(@Nullable Config config) {
    return config == null || !config.runs()
        ? new LinkedHashMap<>()
        : of(config.type(), config.values());
  }

  /**
   * Returns the addresses in a configuration, with their network cards. Disconnected cards are
   * ignored.
   */
  public static SequencedMap<Address, String> of(
      GuestType type, SortedMap<String, String> settings) {
    var addresses = new LinkedHashMap<Address, String>();
    for (NetworkCard card : NetworkCard.of(type, settings)) {
      String segment = card.segment();
      String mac = card.mac();
      if (segment != null && mac != null) {
        addresses.put(new Address("MAC", mac, segment), card.key());
      }
      if (segment != null) {
        for (Subnet network : card.networks()) {
          addresses.put(new Address("IP", network.address(), segment), card.key());
        }
      }
    }
    return addresses;
  }
}
