package pivm.engine.model.manifest;

import java.util.List;

/**
 * What the manifests say must always be true, one sentence each.
 *
 * @param connections the promises about the firewall: {@code never internet -> tag:db}
 * @param access the promises about permissions: {@code only group:admins can delete tag:prod}
 */
public record Promises(List<String> connections, List<String> access) {
  public static final Promises NONE = new Promises(List.of(), List.of());

  /** The name of the list in a manifest. */
  public static final String LIST = "promises";

  public boolean isEmpty() {
    return connections.isEmpty() && access.isEmpty();
  }
}
