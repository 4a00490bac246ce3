package pivm.simulator.api.cluster;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.settings.Table;
import pivm.simulator.settings.Tables;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Hardware;

/**
 * Custom CPU models, whose prefix is optional in calls, but part of every answer (pve-manager,
 * PVE/API2/Cluster/Qemu/CustomCPUModels.pm).
 */
final class CpuModelApi {
  private static final String ALL = Hardware.CPU_MODELS;
  private static final String ONE = ALL + "/{cputype}";

  private CpuModelApi() {}

  static void register(Router router) {
    Table table = Tables.of(ONE);
    router.get(
        ALL,
        call ->
            table.list(SettingsApi.asked(call, "GET", ALL)).stream()
                .filter(model -> MappingApi.isVisible(call, "cpu/" + model.text("cputype")))
                .map(CpuModelApi::prefixed)
                .toList());
    router.get(ONE, call -> prefixed(table.read(asked(call, "GET", ONE))));
    router.post(ALL, call -> write(call, () -> table.create(asked(call, "POST", ALL))));
    router.put(ONE, call -> write(call, () -> table.change(asked(call, "PUT", ONE))));
    router.delete(ONE, call -> write(call, () -> table.delete(asked(call, "DELETE", ONE))));
  }

  private static Doc prefixed(Doc model) {
    return model.put("cputype", "custom-" + model.text("cputype"));
  }

  private static Table.TableRequest asked(Call call, String verb, String path) {
    Table.TableRequest request = SettingsApi.asked(call, verb, path);
    var values = new LinkedHashMap<>(request.values());
    values.put("cputype", String.valueOf(values.get("cputype")).replaceFirst("^custom-", ""));
    return new Table.TableRequest(request.settings(), request.method(), values);
  }

  private static @Nullable Void write(Call call, Runnable writing) {
    call.cluster().checkQuorum();
    for (String name : String.valueOf(call.values().get("delete")).split("[,; ]", -1)) {
      if (name.equals("cputype") || name.equals("reported-model")) {
        throw ApiError.die("cannot delete '" + name + "'");
      }
    }
    writing.run();
    call.cluster().changed();
    return null;
  }
}
