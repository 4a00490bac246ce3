package pivm.engine.orders.edit;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.AddressRange;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.observe.AddressReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.ReservedVmids;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.GuestType;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.GuestConfig;

/**
 * Replaces {@code net0.ip=next} in edits with an address that no guest has or declares. The address
 * stays reserved for its guest for a while, because the edit may wait in a proposal.
 */
public final class FreeAddresses {
  private static final String DOCUMENT = "given-addresses";
  private static final Pattern NEXT = Pattern.compile("(net\\d+)\\.ip(6?)=(?i:next)");

  /** An address that was handed out for a card, such as {@code 101/net0}. */
  record Reservation(String card, Instant until) {}

  private final ClusterSession manager;
  private final Inventory seen;
  private final ManifestTexts texts;
  private final DesiredState declared;
  private final Duration reserved;

  /**
   * @param changes the edits, which may also put the guests on another network
   */
  public FreeAddresses(ClusterSession manager, List<ManifestChange> changes, Duration reserved) {
    this.manager = manager;
    this.reserved = reserved;
    this.seen = manager.connection().observer().observe(ObservationRequest.everything());
    this.texts =
        new ManifestTexts(manager.workspace(), _ -> seen)
            .apply(
                rewritten(
                    changes,
                    (_, fields) ->
                        separated(NewGuestFields.withoutSize(fields)).stream()
                            .filter(NEXT.asMatchPredicate().negate())
                            .toList()));
    this.declared = texts.guests();
    if (!new Visibility(seen.rights()).seesAllGuests()) {
      throw refused("PIVM can't see all guests without VM.Audit on /vms");
    }
    for (ObservedGuest guest : seen.guests().values()) {
      DesiredGuest entry = declared.guest(guest.vmid());
      if (guest.config() == null && (entry == null || cards(entry).isEmpty())) {
        throw refused("the addresses of " + guest.subject() + " can't be read now");
      }
    }
  }

  public static boolean areAskedFor(List<String> fields) {
    return separated(fields).stream().anyMatch(NEXT.asMatchPredicate());
  }

  /** Takes {@code ip=next} out of a card's whole value, and makes it a field of its own. */
  private static List<String> separated(List<String> fields) {
    List<String> all = new ArrayList<>();
    for (String field : fields) {
      if (field.matches("net\\d+=.*")) {
        String card = Edit.field(field);
        var parts = new ArrayList<>(List.of(field.substring(card.length() + 1).split(",", -1)));
        List<String> asked = parts.stream().filter(part -> part.matches("ip6?=(?i:next)")).toList();
        parts.removeAll(asked);
        all.add(card + "=" + String.join(",", parts));
        asked.forEach(part -> all.add(card + "." + part));
      } else {
        all.add(field);
      }
    }
    return all;
  }

  /** Chooses the addresses in an assistant's edits. */
  public static List<Edit> inEdits(ClusterSession manager, List<Edit> edits) {
    if (edits.stream().noneMatch(FreeAddresses::asks)) {
      return edits;
    }
    var free = new FreeAddresses(manager, EditChanges.of(edits, manager), ReservedVmids.MERGING);
    return edits.stream()
        .flatMap(edit ->
            asks(edit)
                ? edit.guests().stream()
                    .map(vmid -> edit.with(free.in(vmid, edit.set())).on(List.of(vmid)))
                : Stream.of(edit))
        .toList();
  }

  private static boolean asks(Edit edit) {
    return edit.isOfGuests() && areAskedFor(edit.set());
  }

  private static PivmException refused(String reason) {
    return new PivmException(
        ExitCode.FAILED, "No address was chosen: " + reason + ". Nothing was changed.");
  }

  /** Returns the edits with the chosen addresses. */
  public List<ManifestChange> in(List<ManifestChange> changes) {
    return rewritten(changes, this::in);
  }

  /**
   * Returns a guest's fields with the chosen addresses, and their gateways unless another card has
   * one.
   */
  private List<String> in(int vmid, List<String> fields) {
    List<String> all = separated(fields);
    for (String field : List.copyOf(all)) {
      Matcher next = NEXT.matcher(field);
      if (next.matches()) {
        all.remove(field);
        List<String> chosen =
            choose(Objects.requireNonNull(declared.guest(vmid)), next.group(1), next.group(2));
        chosen.stream()
            .filter(
                one -> all.stream().noneMatch(given -> Edit.field(given).equals(Edit.field(one))))
            .toList()
            .forEach(all::add);
      }
    }
    return all;
  }

  private static List<ManifestChange> rewritten(
      List<ManifestChange> changes, BiFunction<Integer, List<String>, List<String>> rewrite) {
    List<ManifestChange> all = new ArrayList<>();
    for (ManifestChange change : changes) {
      if (change instanceof ManifestChange.AddGuest added) {
        all.add(
            new ManifestChange.AddGuest(
                added.entry(), rewrite.apply(added.vmid(), added.fields())));
      } else if (change instanceof ManifestChange.SetFields(var vmids, var fields, _)
          && areAskedFor(fields)) {
        vmids.forEach(
            vmid -> all.add(new ManifestChange.SetFields(vmid, rewrite.apply(vmid, fields))));
      } else {
        all.add(change);
      }
    }
    return all;
  }

  private static List<NetworkCard> cards(DesiredGuest guest) {
    return NetworkCard.of(guest.type(), Setting.values(guest.settings()));
  }

  /**
   * @param family {@code 6} for IPv6, else empty
   */
  private List<String> choose(DesiredGuest guest, String key, String family) {
    NetworkCard card =
        cards(guest).stream()
            .filter(one -> one.key().equals(key) && one.bridge() != null)
            .findFirst()
            .orElseThrow(() ->
                refused(
                    key
                        + " of "
                        + guest.subject()
                        + " has no bridge; add "
                        + key
                        + ".bridge=NAME"));
    boolean v6 = !family.isEmpty();
    boolean routed =
        cards(guest).stream()
            .anyMatch(one ->
                !one.equals(card)
                    && one.gateways().stream().anyMatch(gateway -> gateway.contains(":") == v6));
    List<String> used = used(guest.vmid(), card, v6);
    for (AddressPool pool : AddressPool.of(manager, texts, seen, card)) {
      String address = pool.range().v6() == v6 ? take(pool, used, guest.vmid(), card) : null;
      if (address != null) {
        manager
            .workspace()
            .remark(guest.asSubject().shortName() + " gets the address " + address + ".");
        String ip = "ip" + family + "=" + address + "/" + pool.prefix();
        var fields =
            new ArrayList<>(
                List.of(
                    key + "." + ip,
                    key + ".gw" + family + "=" + (routed ? "" : pool.gatewayOf(card, address))));
        String config = key.replace("net", "ipconfig");
        if (guest.type() == GuestType.QEMU && !guest.settings().containsKey(config)) {
          fields.addFirst("options." + config + "=" + ip);
        }
        return fields;
      }
    }
    throw refused(
        card.bridge()
            + " has no free "
            + (v6 ? "IPv6" : "IPv4")
            + " address outside its DHCP ranges");
  }

  /** One network can be reached through several bridges, so the addresses on all of them count. */
  private List<String> used(int vmid, NetworkCard own, boolean v6) {
    List<String> used = new ArrayList<>(own.gateways());
    BiConsumer<Integer, List<NetworkCard>> add =
        (holder, cards) ->
            cards.stream()
                .filter(card -> holder != vmid || !card.key().equals(own.key()))
                .forEach(card -> {
                  card.networks().forEach(network -> used.add(network.address()));
                  used.addAll(card.gateways());
                });
    declared.guests().forEach(guest -> add.accept(guest.vmid(), cards(guest)));
    List<ObservedGuest> neighbours = new ArrayList<>();
    for (ObservedGuest guest : seen.guests().values()) {
      GuestConfig config = guest.config();
      if (config != null) {
        add.accept(guest.vmid(), NetworkCard.of(config));
        add.accept(guest.vmid(), NetworkCard.of(config.type(), config.nextValues()));
        if (guest.vmid() != vmid
            && NetworkCard.of(config).stream()
                .anyMatch(card ->
                    card.networks().stream().noneMatch(one -> one.isV6() == v6)
                        && Objects.equals(card.segment(), own.segment()))) {
          neighbours.add(guest);
        }
      }
    }
    Proxmox proxmox = manager.connection().proxmox();
    new AddressReader(proxmox).read(neighbours).values().forEach(used::addAll);
    seen.onlineNodes().stream()
        .flatMap(node -> InterfaceEntry.read(proxmox, node).stream())
        .forEach(one ->
            Stream.of("address", "address6", "gateway", "gateway6")
                .forEach(name -> used.add(one.settings().text(name, ""))));
    if (!seen.nodes().keySet().stream().allMatch(seen::online)) {
      ClusterStatus.read(proxmox).members().forEach(node -> used.add(node.address()));
    }
    return used;
  }

  private @Nullable String take(AddressPool pool, List<String> used, int vmid, NetworkCard card) {
    Instant now = manager.time().now();
    String holder = vmid + "/" + card.key();
    var chosen = new AtomicReference<@Nullable String>();
    manager
        .context()
        .store()
        .change(
            DOCUMENT,
            before -> {
              SortedMap<String, Reservation> given =
                  RecordCodec.COMMON.map(Reservation.class, before);
              given.values().removeIf(one -> one.until().isBefore(now));
              List<AddressRange> taken = new ArrayList<>(pool.excluded());
              Stream.of(
                      used,
                      List.of(pool.gateway()),
                      given.entrySet().stream()
                          .filter(one -> !one.getValue().card().equals(holder))
                          .map(Map.Entry::getKey)
                          .toList())
                  .flatMap(List::stream)
                  .flatMap(one -> Stream.ofNullable(AddressRange.of(one, one)))
                  .forEach(taken::add);
              // A card keeps the address that it has in the pool.
              String address =
                  Stream.concat(
                          card.networks().stream()
                              .filter(one -> one.isV6() == pool.range().v6())
                              .flatMap(one ->
                                  Stream.ofNullable(AddressRange.of(one.address(), one.address())))
                              .map(pool.range()::within),
                          Stream.of(pool.range()))
                      .flatMap(range -> Stream.ofNullable(range.lowest(taken)))
                      .findFirst()
                      .orElse(null);
              chosen.set(address);
              if (address != null && !reserved.isZero()) {
                given.put(address, new Reservation(holder, now.plus(reserved)));
              }
              return RecordCodec.COMMON.json(given);
            });
    return chosen.get();
  }
}
