package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.state.ApiError;

/** {@code /cluster/options}: the datacenter's options. */
final class OptionsApi {
  /** Options that the API returns as objects. */
  private static final Set<String> OBJECTS =
      Set.of(
          "crs",
          "ha",
          "migration",
          "next-id",
          "notify",
          "replication",
          "tag-style",
          "u2f",
          "user-tag-access",
          "webauthn");

  private OptionsApi() {}

  static void register(Router router) {
    router.get("/cluster/options", OptionsApi::options);
    router.put("/cluster/options", OptionsApi::setOptions);
  }

  private static Doc options(Call call) {
    var doc = new Doc().put("mac_prefix", call.cluster().macPrefix());
    var tags = new TreeSet<String>();
    for (var guest : call.cluster().guests()) {
      tags.addAll(Call.list(guest.config().get("tags")));
    }
    doc.put("allowed-tags", new ArrayList<>(tags)).put("description", "");
    call.cluster().options().forEach((name, value) -> doc.put(name, shown(name, value)));
    if (!call.permissions().may("/", "Sys.Audit")) {
      List.copyOf(doc.names()).stream()
          .filter(name -> !name.matches("console|tag-style|token-policy|allowed-tags"))
          .forEach(doc::remove);
    }
    return doc;
  }

  /**
   * Converts a value as Proxmox does when it reads the file (pve-cluster,
   * src/PVE/DataCenterConfig.pm).
   */
  private static Object shown(String name, String value) {
    if (name.equals("description")) {
      return value.endsWith("\n") ? value : value + "\n";
    }
    if (name.equals("registered-tags")) {
      return List.of(value.split(";"));
    }
    // The table is of 9.2, which lacks these.
    if (name.equals("token-policy")
        || (name.equals("next-id") && value.matches(".*(unique|enforce).*"))) {
      var parts = new Doc();
      Call.list(value).forEach(one -> parts.put(one.split("=", 2)[0], one.split("=", 2)[1]));
      return parts;
    }
    if (!OBJECTS.contains(name)) {
      return value;
    }
    var parts = ApiTable.get().propertyStringOf("PUT", "/cluster/options", name).read(value);
    var tags = parts.text("user-allow-list");
    return tags == null ? parts : parts.put("user-allow-list", List.of(tags.split(";")));
  }

  private static @Nullable Void setOptions(Call call) {
    var deletes = Call.list(call.take("delete"));
    call.cluster().checkWritable("", "datacenter_cfg");
    var options = new TreeMap<>(call.cluster().options());
    options.putAll(call.rest());
    deletes.forEach(options::remove);
    rewrite(options);
    call.cluster().options().clear();
    call.cluster().options().putAll(options);
    call.cluster().changed();
    return null;
  }

  /** Proxmox changes these values when it writes the file. */
  private static void rewrite(Map<String, String> options) {
    if (options.containsKey("migration_unsecure") && !options.containsKey("migration")) {
      options.put(
          "migration", "1".equals(options.remove("migration_unsecure")) ? "insecure" : "secure");
    }
    options.replace("console", "applet", "html5");
    options.computeIfPresent(
        "mac_prefix", (_, prefix) -> prefix.equalsIgnoreCase("BC:24:11") ? null : prefix);
    options.computeIfPresent("description", (_, text) -> text.matches("0|\n*") ? null : text);
    String ids = options.get("next-id");
    if (ids != null && shown("next-id", ids) instanceof Doc range) {
      String lower = Objects.requireNonNullElse(range.text("lower"), "100");
      String upper = Objects.requireNonNullElse(range.text("upper"), "1000000");
      if (Double.parseDouble(lower) > Double.parseDouble(upper)) {
        throw ApiError.die("lower (" + lower + ") <= upper (" + upper + ") boundary rule broken");
      }
    }
  }
}
