package pivm.simulator.api.cluster;

import java.util.function.Consumer;
import java.util.function.Function;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Kind;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.settings.Answers;
import pivm.simulator.settings.Table;
import pivm.simulator.settings.Tables;

/**
 * Handles calls that only store settings or always return the same answer. If another class
 * implements the same call, that implementation takes precedence.
 */
public final class SettingsApi {
  private SettingsApi() {}

  public static void register(Router router) {
    MappingApi.register(router);
    CpuModelApi.register(router);
    // If a path could mean either a row or the list of that row's children, the list is returned.
    Tables.all().forEach(table -> serveList(router, table));
    Tables.all().forEach(table -> serveRow(router, table));
    Answers.forEach((path, answer) -> {
      // Firewall settings are available for any VMID, even if no such guest exists.
      boolean ofGuest = path.contains("{vmid}") && !path.contains("/firewall");
      var kind = path.contains("/qemu/") ? Kind.QEMU : Kind.LXC;
      router.otherwise(
          "GET",
          path,
          c -> {
            if (ofGuest) {
              c.cluster().guest(kind, c.node(), c.vmid());
            }
            return answer.to(c.values());
          });
    });

    for (var method : ApiTable.get().methods()) {
      if (method.isMissingHere()) {
        router.refuse(method.verb(), method.path());
      }
    }
  }

  private static void serveList(Router router, Table table) {
    var list = table.listPath();
    if (list != null) {
      boolean postsToList = ApiTable.get().method("POST", list) != null;
      read(router, list, table::list);
      write(router, "POST", postsToList ? list : table.path(), table::create);
      write(router, "DELETE", table.path(), table::delete);
    }
  }

  private static void serveRow(Router router, Table table) {
    String row = table.path();
    read(router, row, table::read);
    write(router, "PUT", row, table::change);
  }

  private static void read(
      Router router, String path, Function<Table.TableRequest, Object> reading) {
    router.otherwise("GET", path, c -> reading.apply(asked(c, "GET", path)));
  }

  private static void write(
      Router router, String verb, String path, Consumer<Table.TableRequest> writing) {
    if (ApiTable.get().method(verb, path) != null) {
      router.otherwise(
          verb,
          path,
          c -> {
            c.cluster().checkQuorum();
            writing.accept(asked(c, verb, path));
            c.cluster().changed();
            return null;
          });
    }
  }

  static Table.TableRequest asked(Call call, String verb, String path) {
    var method = ApiTable.get().method(verb, path);
    if (method == null) {
      throw new IllegalStateException(verb + " " + path + " is not in the table");
    }
    return new Table.TableRequest(call.cluster().settings(), method, call.values());
  }
}
