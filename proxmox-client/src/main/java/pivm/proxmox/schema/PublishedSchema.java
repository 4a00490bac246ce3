package pivm.proxmox.schema;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Reads the API schema that each node publishes for the API viewer: a script that starts with
 * {@code const apiSchema = [...]} (pve-docs, {@code scripts/extractapi.pl}).
 */
public final class PublishedSchema {
  /** The script's path on the node's web server. */
  public static final String PATH = "/pve-docs/api-viewer/apidoc.js";

  /** The script's path in the node's file system. */
  public static final String FILE = "/usr/share/pve-docs/api-viewer/apidoc.js";

  /** Parameters that only control how the call behaves, and aren't config keys. */
  private static final Set<String> OF_THE_CALL =
      Set.of(
          "node",
          "vmid",
          "digest",
          "delete",
          "revert",
          "force",
          "skiplock",
          "background_delay",
          "import-working-storage");

  /**
   * Returns the config keys that the node supports but PIVM's table lacks. Numbered keys are
   * returned in the form {@code net[n]}.
   *
   * @throws IllegalArgumentException if the script doesn't contain a schema
   */
  public static Map<GuestType, Set<String>> newerKeys(byte[] script) {
    Json tree = tree(script);
    return Map.of(
        GuestType.QEMU, newer(GuestType.QEMU, tree), GuestType.LXC, newer(GuestType.LXC, tree));
  }

  private static Json tree(byte[] script) {
    int name = new String(script, StandardCharsets.ISO_8859_1).indexOf("apiSchema");
    int start = name;
    while (start >= 0 && start < script.length && script[start] != '[') {
      start++;
    }
    if (start < 0 || start == script.length) {
      throw new IllegalArgumentException("it contains no apiSchema");
    }
    try {
      return JsonText.read(new ByteArrayInputStream(script, start, script.length - start));
    } catch (JsonText.Malformed malformed) {
      throw new IllegalArgumentException(
          "its apiSchema is not valid JSON: " + malformed.getMessage(), malformed);
    }
  }

  private static Set<String> newer(GuestType type, Json tree) {
    String path = "/nodes/{node}/" + type.apiName() + "/{vmid}/config";
    Json.Obj call = find(tree, path);
    if (call == null) {
      throw new IllegalArgumentException("there is no " + path + " in its apiSchema");
    }
    var keys = new TreeSet<String>();
    Json.Obj method = call.get("info").asObject().get("PUT").asObject();
    keys.addAll(
        method.get("parameters").asObject().get("properties").asObject().members().keySet());
    keys.removeAll(OF_THE_CALL);
    GuestKeys.of(type).all().forEach(key -> keys.remove(key.pattern()));
    return keys;
  }

  private static Json.@Nullable Obj find(Json nodes, String path) {
    for (Json.Obj node : nodes.objects()) {
      String here = node.text("path", "");
      if (here.equals(path)) {
        return node;
      }
      if (path.startsWith(here + "/")) {
        Json.Obj found = find(node.get("children"), path);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  private PublishedSchema() {}
}
