package pivm.simulator.api.guest;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Figures;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;

/**
 * Bulk actions on the guests of a node (pve-manager, PVE/API2/Nodes.pm). Each guest is handled in a
 * separate task.
 */
public final class BulkApi {
  private BulkApi() {}

  public static void register(Router router) {
    router.post("/nodes/{node}/startall", BulkApi::start);
    router.post("/nodes/{node}/stopall", BulkApi::stop);
    router.post("/nodes/{node}/migrateall", BulkApi::migrate);
    router.get("/nodes/{node}/netstat", BulkApi::traffic);
  }

  private static List<Guest> guests(Call call) {
    var named = Call.list(call.get("vms"));
    List<Guest> guests = new ArrayList<>();
    for (var guest : call.cluster().guests()) {
      if (guest.node().equals(call.node())
          && (named.isEmpty() || named.contains(Integer.toString(guest.vmid())))) {
        guests.add(guest);
      }
    }
    return guests;
  }

  private static String all(
      Call call, String type, List<Guest> guests, BiConsumer<Cluster, Guest> each) {
    return call.task(
        call.node(),
        type,
        "",
        task -> {
          for (var guest : guests) {
            task.log(type + " " + guest.kind().label() + " " + guest.vmid());
            each.accept(call.cluster(), guest);
          }
          task.after(Pace.LINK, done -> {});
        });
  }

  private static String start(Call call) {
    var guests = guests(call);
    guests.removeIf(guest ->
        guest.isRunning()
            || guest.isTemplate()
            || (!call.flag("force") && guest.config().number("onboot", 0) == 0));
    return all(call, "startall", guests, (c, guest) -> Power.startTask(c, guest, call.authId()));
  }

  private static String stop(Call call) {
    var guests = guests(call);
    guests.removeIf(guest -> !guest.isRunning());
    return all(call, "stopall", guests, (c, guest) -> Power.shutdownTask(c, guest, call.authId()));
  }

  private static String migrate(Call call) {
    String target = call.need("target");
    call.cluster().node(target);
    var guests = guests(call);
    guests.removeIf(Guest::isTemplate);
    return all(
        call,
        "migrateall",
        guests,
        (c, guest) -> {
          var values = call.parametersWith("vmid", Integer.toString(guest.vmid()), false);
          values.put(guest.kind().word().equals("lxc") ? "restart" : "online", "1");
          Migration.request(new Call(c, call.entryNode(), call.authId(), values), guest);
        });
  }

  /** Returns the network traffic of running guests. */
  private static List<Doc> traffic(Call call) {
    List<Doc> found = new ArrayList<>();
    for (var guest : guests(call)) {
      for (String key : guest.config().values().keySet()) {
        if (guest.isRunning() && pivm.simulator.config.Keys.isNet(key)) {
          long bytes = Figures.traffic(guest, call.cluster());
          found.add(
              new Doc()
                  .put("vmid", Integer.toString(guest.vmid()))
                  .put("dev", key)
                  .put("in", Long.toString(bytes))
                  .put("out", Long.toString(bytes / 2)));
        }
      }
    }
    return found;
  }
}
