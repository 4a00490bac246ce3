package pivm.assistant.mcp;

import io.modelcontextprotocol.spec.ProtocolVersions;
import java.util.List;
import pivm.assistant.ToolCatalog;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Builds the first response of a conversation, in the same format that the SDK uses. Clients wait
 * for this response every time they start, and initialising the SDK would account for most of the
 * wait. The SDK is therefore only started when the next message arrives.
 */
final class ServerGreeting {
  private static final String NEWEST = ProtocolVersions.MCP_2025_11_25;
  private static final List<String> VERSIONS =
      List.of(ProtocolVersions.MCP_2025_03_26, ProtocolVersions.MCP_2025_06_18, NEWEST);

  static boolean fits(ClientMessage message) {
    return message.method().equals("initialize")
        && !message.id().isEmpty()
        && !message.selfContained();
  }

  /**
   * @param version PIVM's version
   */
  static String answer(ClientMessage message, String version) {
    String wanted = message.params().text("protocolVersion", "");
    Json.Obj no = Json.object().put("listChanged", false).build();
    Json.Obj capabilities =
        Json.object()
            .put("prompts", no)
            .put("resources", no.with("subscribe", Json.of(false)))
            .put("tools", no)
            .build();
    Json.Obj result =
        Json.object()
            .put("protocolVersion", VERSIONS.contains(wanted) ? wanted : NEWEST)
            .put("capabilities", capabilities)
            .put("serverInfo", Json.object().put("name", "pivm").put("version", version).build())
            .put("instructions", ToolCatalog.INSTRUCTIONS)
            .build();
    return JsonText.write(
        Json.object()
            .put("jsonrpc", "2.0")
            .put("id", message.form().get("id"))
            .put("result", result)
            .build());
  }

  private ServerGreeting() {}
}
