package pivm.engine.orders.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.AddressRange;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.Subnet;

/**
 * Addresses that guests on one network may be given.
 *
 * @param gateway empty if there is none
 * @param excluded what Proxmox has handed out itself, or may hand out
 */
record AddressPool(AddressRange range, int prefix, String gateway, List<AddressRange> excluded) {
  private static final Pattern SETTING =
      Pattern.compile("(\\S+)\\s+([^\\s-]+)\\s*-\\s*([^\\s/]+)(/\\d+)(?:\\s+via\\s+(\\S+))?");
  private static final String EXAMPLE = " 10.0.0.100-10.0.0.199/24 via 10.0.0.1";

  /**
   * Returns the ranges that the settings have for a card's bridge and VLAN, or else its vnet's
   * subnets.
   *
   * @throws PivmException if there are neither
   */
  static List<AddressPool> of(
      ClusterSession manager, ManifestTexts texts, Inventory seen, NetworkCard card) {
    String network = card.bridge() + (card.vlan() == null ? "" : "." + card.vlan());
    List<AddressPool> pools =
        configured(manager.workspace().settings().text(SettingKeys.ADDRESS_RANGES), network);
    List<AddressPool> subnets =
        subnets(
            row ->
                texts
                    .edited(ResourceKinds.of(row))
                    .orElseGet(() -> manager.declared().of(ResourceKinds.of(row))),
            new CollectionReading(manager.connection().proxmox(), seen),
            network,
            !pools.isEmpty());
    pools = pools.isEmpty() ? subnets : pools.stream().map(pool -> pool.besides(subnets)).toList();
    if (pools.isEmpty()) {
      throw needsRange("PIVM sees no SDN subnet for " + network, network);
    }
    return pools;
  }

  /** Returns a copy that also leaves out what a vnet's subnets do. */
  private AddressPool besides(List<AddressPool> subnets) {
    return new AddressPool(
        range, prefix, gateway, subnets.stream().flatMap(one -> one.excluded.stream()).toList());
  }

  /** If the pool has no gateway, a card keeps one that it can reach from its new address. */
  String gatewayOf(NetworkCard card, String address) {
    return gateway.isEmpty()
        ? card.gateways().stream()
            .filter(one ->
                new Subnet(address, prefix).holds(one)
                    || (range.v6() && new Subnet("fe80::", 10).holds(one)))
            .findFirst()
            .orElse("")
        : gateway;
  }

  private static PivmException needsRange(String reason, String network) {
    return new PivmException(
        ExitCode.FAILED,
        reason + ", so it can't choose an address. Nothing was changed.",
        "Set "
            + SettingKeys.ADDRESS_RANGES.path()
            + " in variables.json: \""
            + network
            + EXAMPLE
            + "\"");
  }

  private static List<AddressPool> configured(@Nullable String setting, String network) {
    List<AddressPool> pools = new ArrayList<>();
    for (String text : Objects.requireNonNullElse(setting, "").split("[,;\\n]", -1)) {
      Matcher found = SETTING.matcher(text.strip());
      AddressPool pool = found.matches() ? parsed(found) : null;
      if (pool == null && !text.isBlank()) {
        throw new PivmException(
            ExitCode.BAD_MANIFEST,
            SettingKeys.ADDRESS_RANGES.path()
                + " has '"
                + text.strip()
                + "'; write a range within one network, such as vmbr0"
                + EXAMPLE);
      }
      if (pool != null && found.group(1).equals(network)) {
        pools.add(pool);
      }
    }
    return pools;
  }

  private static @Nullable AddressPool parsed(Matcher found) {
    AddressRange range = AddressRange.of(found.group(2), found.group(3));
    Subnet subnet = Subnet.parse(found.group(2) + found.group(4));
    String gateway = Objects.requireNonNullElse(found.group(5), "");
    return range == null
            || subnet == null
            || !subnet.holds(found.group(3))
            || (!gateway.isEmpty() && Subnet.address(gateway) == null)
        ? null
        : new AddressPool(
            range.within(AddressRange.hosts(subnet)), subnet.prefix(), gateway, List.of());
  }

  /**
   * @param hasRange true if the settings set addresses aside, which an external IPAM must not hand
   *     out
   */
  private static List<AddressPool> subnets(
      Function<ClusterCollection, DesiredObjects> declared,
      ObjectReader reader,
      String vnet,
      boolean hasRange) {
    String zone =
        planned(declared, reader, SdnRows.VNETS).getOrDefault(vnet, new TreeMap<>()).get("zone");
    if (zone == null) {
      return List.of();
    }
    String ipam =
        planned(declared, reader, SdnRows.ZONES)
            .getOrDefault(zone, new TreeMap<>())
            .getOrDefault("ipam", "pve");
    if (!ipam.equals("pve") && !hasRange) {
      throw needsRange("PIVM can't read the addresses in the IPAM " + ipam, vnet);
    }
    List<AddressRange> leased =
        reader.call(ApiCall.get("/cluster/sdn/ipams/pve/status")).objects().stream()
            .filter(one -> vnet.equals(one.text("vnet")))
            .flatMap(
                one -> Stream.ofNullable(AddressRange.of(one.text("ip", ""), one.text("ip", ""))))
            .toList();
    List<AddressPool> pools = new ArrayList<>();
    planned(declared, reader, SdnRows.SUBNETS)
        .forEach((id, fields) -> {
          Subnet subnet = Subnet.parse(SdnRows.SUBNETS.key(id));
          if (subnet != null && SdnRows.SUBNETS.owner(id).equals(vnet)) {
            Stream<AddressRange> dhcp =
                fields
                    .getOrDefault("dhcp-range", "")
                    .lines()
                    .map(CollectionField::parts)
                    .flatMap(one ->
                        Stream.ofNullable(
                            AddressRange.of(
                                one.getOrDefault("start-address", ""),
                                one.getOrDefault("end-address", ""))));
            Stream<AddressRange> servers =
                Stream.of("gateway", "dhcp-dns-server")
                    .map(name -> fields.getOrDefault(name, ""))
                    .flatMap(one -> Stream.ofNullable(AddressRange.of(one, one)));
            pools.add(
                new AddressPool(
                    AddressRange.hosts(subnet),
                    subnet.prefix(),
                    fields.getOrDefault("gateway", ""),
                    Stream.of(dhcp, servers, leased.stream()).flatMap(one -> one).toList()));
          }
        });
    return List.copyOf(pools);
  }

  /** Returns a collection's objects as they are once the manifest is applied. */
  private static SortedMap<String, SortedMap<String, String>> planned(
      Function<ClusterCollection, DesiredObjects> declared,
      ObjectReader reader,
      ClusterCollection row) {
    SortedMap<String, SortedMap<String, String>> objects = reader.objects(row).values(row);
    declared
        .apply(row)
        .objects()
        .forEach((id, entry) -> {
          SortedMap<String, String> fields = objects.computeIfAbsent(id, _ -> new TreeMap<>());
          fields.keySet().removeAll(entry.settings().keySet());
          fields.putAll(Setting.values(entry.settings()));
          if (entry.absent()) {
            objects.remove(id);
          }
        });
    return objects;
  }
}
