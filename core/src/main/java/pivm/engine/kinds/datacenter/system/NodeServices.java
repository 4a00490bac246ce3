package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.json.Json;

/**
 * Units that are turned on or off. One exists once PIVM has switched it, or if it is as wanted
 * anyway. The node's record has the state that it had first.
 */
final class NodeServices extends SystemShape {
  static final String ENABLED = "enabled";
  private static final String FIRST = "service:";

  /**
   * A unit as {@code systemctl show} describes it.
   *
   * @param ends true if it is inactive once it has done its work, or had none
   */
  private record Unit(String name, String file, String active, boolean ends) {
    static @Nullable Unit of(String key, NodeSystem system) {
      List<String> words = NodeSystem.words(system.fact("unit", key));
      return words.size() < 4
          ? null
          : new Unit(
              shortName(words.getFirst()), words.get(1), words.get(2), words.get(3).equals("1"));
    }

    boolean runs() {
      return !active.matches("inactive|failed");
    }

    boolean isOn() {
      return !file.matches("disabled|masked.*|enabled-runtime|linked.*")
          && (active.matches("active|reloading") || (ends && !active.equals("failed")));
    }

    /** A disabled unit still starts with another that wants it. */
    boolean isOff(boolean wanted) {
      return (file.equals("masked") || (file.equals("disabled") && !wanted)) && !runs();
    }
  }

  static String shortName(String unit) {
    return unit.replaceFirst("\\.service$", "");
  }

  @Override
  public String normalId(String id) {
    return shortName(id);
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return List.of("unit " + key);
  }

  @Override
  public List<String> survey() {
    return List.of("units");
  }

  @Override
  @Nullable String forbidden(String key) {
    return ReservedPaths.isEvent(key)
        ? "this unit can't be turned on or off; declare a service, socket, timer, path or mount"
        : null;
  }

  /** The entry says what is wanted of one whose state is neither on nor off. */
  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    for (String key : system.all("unit").keySet()) {
      Unit unit = Unit.of(key, system);
      String wanted = wanted(system, key, ENABLED);
      if (unit != null) {
        String state =
            ("0".equals(wanted) ? !unit.isOff(system.has("wanted-by", key)) : unit.isOn())
                ? "1"
                : "0";
        if (state.equals(wanted) || system.has("record", FIRST + key)) {
          all.put(key, Json.object().put(ENABLED, state).build());
        }
      }
    }
    return all;
  }

  @Override
  public String state(String key, NodeSystem system) {
    Unit unit = Unit.of(key, system);
    return unit == null ? "no such unit" : unit.active() + ", " + unit.file();
  }

  @Override
  public Map<String, Setting> defaults() {
    return Map.of(ENABLED, Setting.of("1"));
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    NodeSystem system = draft.before();
    Unit unit = Unit.of(key, system);
    if (change.removes()) {
      remove(key, draft);
      return;
    }
    if (unit == null && !draft.installsPackages() && !isDeclared(key, system)) {
      draft.refuse(
          system.node()
              + " has no unit "
              + key
              + "; check its name, or declare its package or its file");
    } else if (unit != null && !unit.name().equals(key)) {
      draft.refuse("it is another name of " + unit.name() + "; declare that");
    }
    if (!system.has("record", FIRST + key)) {
      draft.remember(
          FIRST + key, unit == null ? "" : unit.file() + (unit.runs() ? " start" : " stop"));
    }
    if ("0".equals(change.after().get(ENABLED))) {
      checkOff(key, draft);
      draft.note(
          system.has("wanted-by", key)
              ? "it is stopped, and masked if other units still want it, so nothing starts it again"
              : "it is stopped, and stays off after a reboot or an update");
      draft.run(SystemDraft.Stage.UNITS_OFF, "switch " + key + " off stop");
      return;
    }
    if (unit != null && unit.file().equals("static") && !isDeclared(key, system)) {
      draft.refuse(
          "it can't be enabled, since only other units start it; turn on its timer or socket");
    }
    draft.note("it is started, now and at each boot");
    draft.run(SystemDraft.Stage.SERVICES, "switch " + key + " enabled start");
  }

  private static boolean isDeclared(String key, NodeSystem system) {
    String file = "etc/systemd/system/" + key.replaceFirst("@[^.]*", "@");
    return new NodeTree(system)
        .wanted(SystemRows.FILES)
        .anyMatch(one -> shortName(one).equals(file));
  }

  private static void remove(String key, SystemDraft draft) {
    String first = draft.before().fact("record", FIRST + key);
    draft.remember(FIRST + key, null);
    if (first.isEmpty() || (first.endsWith("stop") && isNeeded(key, draft.before()))) {
      draft.note("it stays as it is");
    } else {
      boolean stops = first.endsWith("stop");
      draft.note(
          "it goes back to " + first.split(" ", 2)[0] + (stops ? " and stopped" : " and running"));
      draft.run(
          stops ? SystemDraft.Stage.STOP : SystemDraft.Stage.SERVICES,
          "switch " + key + " " + first);
    }
  }

  /** A single node runs without corosync, and one without HA resources without the HA services. */
  private static boolean isNeeded(String unit, NodeSystem system) {
    return unit.equals("corosync")
        ? system.has("node", "clustered")
        : unit.matches("pve-ha-(lrm|crm)")
            ? system.has("node", "ha")
            : ReservedPaths.isNeeded(unit);
  }

  private void checkOff(String key, SystemDraft draft) {
    NodeSystem system = draft.before();
    if (isNeeded(key, system)) {
      draft.refuse("Proxmox, its guests or root's login need it, so it can't be turned off");
    }
    for (String other : NodeSystem.words(system.fact("needed-by", key))) {
      if (isNeeded(shortName(other), system)) {
        draft.refuse(other + " would stop with it, which the node needs");
      } else if (!isTurnedOff(other, system)) {
        draft.note(other + " stops with it");
      }
    }
    for (String other : NodeSystem.words(system.fact("started-by", key))) {
      if (!isTurnedOff(other, system)) {
        draft.refuse(other + " would start it again; turn that off too");
      }
    }
    if (new NodeTree(system)
        .wanted(SystemRows.MOUNTS)
        .map(NodeMounts::unit)
        .anyMatch(key::equals)) {
      draft.refuse("it belongs to the list mounts; give its entry there \"mounted\": false");
    }
    SystemShape.of(SystemRows.FILES)
        .asked(system)
        .forEach((file, wanted) -> {
          if (shortName(wanted.getOrDefault("service", "")).equals(key)) {
            draft.refuse("the file /" + file + " keeps it running; take service out of that entry");
          }
        });
  }

  private boolean isTurnedOff(String unit, NodeSystem system) {
    return "0".equals(wanted(system, shortName(unit), ENABLED));
  }
}
