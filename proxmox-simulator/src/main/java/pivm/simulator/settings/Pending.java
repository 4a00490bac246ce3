package pivm.simulator.settings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Settings;

/**
 * Software-defined networking has a configured and an active state, and reads can return either or
 * both (pve-network, src/PVE/Network/SDN.pm, pending_config).
 */
public final class Pending {
  private static final String SDN = "/cluster/sdn";
  private static final String RUNNING = "running ";
  private static final String SET = "pending";

  private Pending() {}

  /** Activates the configuration. */
  public static void apply(Settings settings) {
    settings.drop(RUNNING + SDN);
    settings.copy(SDN, RUNNING + SDN);
  }

  /** Resets the configuration to the active state. */
  public static void revert(Settings settings) {
    for (String table : lockedTables(settings)) {
      settings.replace(table, Map.of());
      settings
          .rows(RUNNING + table)
          .forEach((id, row) -> settings.table(table).put(id, new Doc().putAll(row)));
    }
    settings.drop(SDN + "/fabrics");
    settings.copy(RUNNING + SDN + "/fabrics", SDN + "/fabrics");
  }

  /** True if changes are pending. Proxmox overlooks those of fabrics. */
  public static boolean preventsLock(Settings settings) {
    return lockedTables(settings).stream()
        .flatMap(table ->
            together(settings.rows(RUNNING + table), settings.rows(table)).values().stream())
        .anyMatch(row -> row.has(SET));
  }

  private static List<String> lockedTables(Settings settings) {
    return Stream.concat(
            Stream.of("zones", "vnets", "controllers"),
            Stream.of(running(settings, "vnets"), settings.rows(SDN + "/vnets"))
                .flatMap(vnets -> vnets.keySet().stream())
                .map(vnet -> "vnets/" + vnet + "/subnets"))
        .map(section -> SDN + "/" + section)
        .toList();
  }

  /** Returns the active rows of a table such as {@code zones}. */
  public static Map<String, Doc> running(Settings settings, String section) {
    return settings.rows(RUNNING + SDN + "/" + section);
  }

  public static Map<String, Doc> view(Table.TableRequest request, String table) {
    var set = request.settings().rows(table);
    if (request.wants(SET)) {
      return together(request.settings().rows(RUNNING + table), set);
    }
    return request.wants("running") ? request.settings().rows(RUNNING + table) : set;
  }

  private static Map<String, Doc> together(Map<String, Doc> running, Map<String, Doc> set) {
    Map<String, Doc> all = new TreeMap<>();
    running.forEach((id, row) -> all.put(id, one(row, set.get(id))));
    set.forEach((id, row) -> all.computeIfAbsent(id, i -> one(null, row)));
    return new LinkedHashMap<>(all);
  }

  private static Doc one(@Nullable Doc running, @Nullable Doc set) {
    var before = running == null ? new Doc() : running;
    var after = set == null ? new Doc() : set;
    var changes = new Doc();
    for (var member : after.entries()) {
      if (!Objects.equals(member.getValue(), before.get(member.getKey()))
          && !member.getKey().equals("type")) {
        changes.put(member.getKey(), member.getValue());
      }
    }
    if (set != null) {
      before.names().stream().filter(n -> !after.has(n)).forEach(n -> changes.put(n, "deleted"));
    }
    var shown = new Doc().putIfPresent("type", after.get("type")).putAll(before);
    String state = running == null ? "new" : set == null ? "deleted" : "changed";
    return state.equals("changed") && changes.isEmpty()
        ? shown
        : shown.put("state", state).put(SET, changes);
  }
}
