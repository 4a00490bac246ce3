package pivm.simulator.api.cluster;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.settings.Table;
import pivm.simulator.settings.Tables;
import pivm.simulator.state.ApiError;

/**
 * The behaviour of mappings beyond storing their settings (pve-manager, PVE/API2/Cluster/Mapping).
 */
final class MappingApi {
  private static final String DIRECTORIES = "/cluster/mapping/dir";

  private MappingApi() {}

  static void register(Router router) {
    for (String kind : List.of("pci", "usb", "dir")) {
      router.get("/cluster/mapping/" + kind, call -> list(call, kind));
    }
    Table table = Tables.of(DIRECTORIES + "/{id}");
    router.post(
        DIRECTORIES,
        call -> write(call, "", () -> table.create(SettingsApi.asked(call, "POST", DIRECTORIES))));
    router.put(
        table.path(),
        call ->
            write(
                call,
                "update directory mapping failed: ",
                () -> table.change(SettingsApi.asked(call, "PUT", table.path()))));
  }

  private static List<?> list(Call call, String kind) {
    String path = "/cluster/mapping/" + kind;
    List<?> all = Tables.of(path + "/{id}").list(SettingsApi.asked(call, "GET", path));
    return all.stream()
        .filter(
            row -> row instanceof Doc mapping && isVisible(call, kind + "/" + mapping.text("id")))
        .toList();
  }

  static boolean isVisible(Call call, String mapping) {
    return Stream.of("Mapping.Audit", "Mapping.Use", "Mapping.Modify")
        .anyMatch(one -> call.permissions().may("/mapping/" + mapping, one));
  }

  private static @Nullable Void write(Call call, String errorPrefix, Runnable writing) {
    call.cluster().checkQuorum();
    if (call.values().get("map") instanceof List<?> entries) {
      List<String> nodes =
          entries.stream()
              .map(entry -> String.valueOf(entry).replaceFirst("(?:.*,)?node=([^,]*).*", "$1"))
              .toList();
      for (String node : nodes) {
        int count = Collections.frequency(nodes, node);
        if (count > 1) {
          throw ApiError.die(errorPrefix + "Node '" + node + "' is specified " + count + " times.");
        }
      }
    }
    writing.run();
    call.cluster().changed();
    return null;
  }
}
