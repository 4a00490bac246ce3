package pivm.engine.kinds.datacenter.sdn;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Setting;

/**
 * Finds the entries that no cluster can satisfy together. A field that an entry omits may have any
 * value, so only a plan can judge it.
 */
final class SdnContradictions {
  private final Function<ClusterCollection, DesiredObjects> declared;
  private final List<Finding> found = new ArrayList<>();
  private final Map<List<String>, String> holders = new HashMap<>();

  private SdnContradictions(Function<ClusterCollection, DesiredObjects> declared) {
    this.declared = declared;
  }

  static List<Finding> in(Function<ClusterCollection, DesiredObjects> declared) {
    var all = new HashMap<ClusterCollection, DesiredObjects>();
    var check = new SdnContradictions(row -> all.computeIfAbsent(row, declared));
    for (ClusterCollection row : SdnRows.FAMILY.rows()) {
      declared.apply(row).objects().values().stream()
          .filter(entry -> !entry.absent())
          .forEach(entry -> check.entry(row, entry));
    }
    return check.found;
  }

  private void entry(ClusterCollection row, DesiredObject entry) {
    for (ClusterCollection other : SdnRows.FAMILY.rows()) {
      for (String id : row.uses(other, entry.id(), Setting.values(entry.settings()))) {
        DesiredObject used = declared.apply(other).objects().get(id);
        if (used != null && used.absent()) {
          error(
              row,
              entry,
              "it needs "
                  + other.subject(id)
                  + ", which is declared absent; remove both, or neither");
        }
      }
    }
    if (row.equals(SdnRows.ZONES)) {
      unique(row, entry, "vrf-vxlan", entry.value("vrf-vxlan"), "");
      ZoneRules.controllerProblem(field(SdnRows.CONTROLLERS, entry.value("controller"), "type"))
          .ifPresent(problem -> error(row, entry, problem));
    } else if (row.equals(SdnRows.VNETS)) {
      vnet(entry);
    } else if (row.equals(SdnRows.SUBNETS)) {
      subnet(entry);
    } else if (row.equals(SdnRows.FABRICS)) {
      unique(row, entry, "area", entry.value("area"), "");
    } else if (row.equals(SdnRows.FABRIC_NODES)) {
      List.of("ip", "ip6").forEach(name -> fabricAddress(entry, name));
    }
  }

  private void vnet(DesiredObject entry) {
    String zone = Objects.toString(entry.value("zone"), "");
    String type = field(SdnRows.ZONES, zone, "type");
    String tag = entry.settings().get("tag") instanceof Setting.Unset ? "" : entry.value("tag");
    VnetRules.refusals(type, tag, "1".equals(entry.value("vlanaware")))
        .forEach(problem -> error(SdnRows.VNETS, entry, problem));
    if (!zone.isEmpty()) {
      unique(
          SdnRows.VNETS,
          entry,
          "tag",
          entry.value("tag"),
          VnetRules.TUNNELS.contains(type) ? "" : zone);
    }
  }

  private void subnet(DesiredObject entry) {
    ClusterCollection row = SdnRows.SUBNETS;
    String vnet = row.owner(entry.id());
    if (field(SdnRows.VNETS, vnet, "vlanaware").equals("1")) {
      error(row, entry, SubnetRules.VLAN_AWARE);
    }
    String zone = field(SdnRows.VNETS, vnet, "zone");
    if (!zone.isEmpty()) {
      unique(row, entry, "network", row.key(entry.id()), zone);
    }
    // Proxmox accepts such an id, so an imported subnet may have it.
    SubnetRules.hostBits(entry.id())
        .ifPresent(problem ->
            found.add(
                Finding.warning(
                    entry.place(),
                    row.subject(entry.id()),
                    "PIVM won't create it, because " + problem)));
  }

  private void fabricAddress(DesiredObject entry, String name) {
    ClusterCollection row = SdnRows.FABRIC_NODES;
    String address = entry.value(name);
    String prefix = field(SdnRows.FABRICS, row.owner(entry.id()), name + "_prefix");
    unique(row, entry, name, address, "");
    if (address != null && !prefix.isEmpty() && !SdnValues.holds(prefix, address)) {
      error(row, entry, name + " must be an address in the fabric's " + prefix);
    }
  }

  private void unique(
      ClusterCollection row,
      DesiredObject entry,
      String name,
      @Nullable String value,
      String scope) {
    String first =
        value == null ? null : holders.putIfAbsent(List.of(name, scope, value), entry.id());
    if (first != null) {
      error(row, entry, row.subject(first) + " has the same " + name + "; choose another");
    }
  }

  /** Returns an empty text unless the field is declared. */
  private String field(ClusterCollection row, @Nullable String id, String name) {
    DesiredObject entry = id == null ? null : declared.apply(row).objects().get(id);
    return entry == null ? "" : Objects.toString(entry.value(name), "");
  }

  private void error(ClusterCollection row, DesiredObject entry, String message) {
    found.add(Finding.error(entry.place(), row.subject(entry.id()), message));
  }
}
