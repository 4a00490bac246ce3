package pivm.proxmox.command;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;

/**
 * In pve-manager 9.2.11, {@code pvesh} crashes on calls whose schema has no properties
 * (PVE/CLI/pvesh.pm {@code merge_properties}). Perl then calls their methods instead.
 */
final class SchemalessReads {
  private record Handler(String module, String method) {}

  private static final Map<String, Handler> HANDLERS =
      Map.of(
          "/cluster/firewall/options",
          new Handler("PVE::API2::Firewall::Cluster", "get_options"),
          "/cluster/qemu/custom-cpu-models",
          new Handler("PVE::API2::Cluster::Qemu::CustomCPUModels", "config"));

  private SchemalessReads() {}

  /** Returns the command to run instead; null unless {@code pvesh} has crashed in that way. */
  static @Nullable List<String> replacement(ApiCall read, NodeShell.Result result) {
    Handler handler = HANDLERS.get(read.path());
    if (handler == null || !result.errors().contains("unknown schema type")) {
      return null;
    }
    return List.of(
        "/usr/bin/perl",
        "-T",
        "-MJSON",
        "-MPVE::RPCEnvironment",
        "-M" + handler.module(),
        "-e",
        "PVE::RPCEnvironment->setup_default_cli_env(); print encode_json(%s->%s({}))"
            .formatted(handler.module(), handler.method()));
  }
}
