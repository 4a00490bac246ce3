package pivm.assistant.mcp;

import io.modelcontextprotocol.modern.McpSchema.MetaKeys;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A message from a client.
 *
 * @param selfContained true if the message is self-contained and needs no handshake, as in newer
 *     revisions of the protocol
 */
record ClientMessage(String text, Json.Obj form, boolean selfContained) {
  /**
   * Maps each method to the parameter that names the call's target. Proxies use this parameter for
   * routing.
   */
  private static final Map<String, String> NAMED =
      Map.of("tools/call", "name", "prompts/get", "name", "resources/read", "uri");

  /** Returns null if the text is not a JSON object. */
  static @Nullable ClientMessage of(String text) {
    try {
      return JsonText.read(text) instanceof Json.Obj form
          ? new ClientMessage(text, form, !version(form).isEmpty())
          : null;
    } catch (JsonText.Malformed broken) {
      return null;
    }
  }

  String method() {
    return form.text("method", "");
  }

  /** Returns the id for the response; empty for a notification. */
  String id() {
    return form.has("id") ? JsonText.write(form.get("id")) : "";
  }

  Json.Obj params() {
    return form.get("params").asObject();
  }

  private static String version(Json.Obj form) {
    return form.get("params")
        .asObject()
        .get("_meta")
        .asObject()
        .text(MetaKeys.PROTOCOL_VERSION, "");
  }

  /** Returns the protocol revision in the message; empty if there is none. */
  String version() {
    return version(form);
  }

  /**
   * Returns a copy of the message that is treated as self-contained (no handshake), even if it is
   * incomplete.
   */
  ClientMessage withoutHandshake() {
    return new ClientMessage(text, form, true);
  }

  /**
   * Returns the tool, prompt or address that the call refers to; null if the method doesn't take
   * one.
   */
  @Nullable String name() {
    String field = NAMED.get(method());
    return field == null ? null : params().text(field, "");
  }

  /** Returns an error response. */
  String error(int code, String why) {
    return JsonText.write(
        Json.object()
            .put("jsonrpc", "2.0")
            .put("id", form.get("id"))
            .put("error", Json.object().put("code", code).put("message", why).build())
            .build());
  }

  /** Returns the client's name; empty if the client didn't send one. */
  String client() {
    Json clientInfo =
        method().equals("initialize")
            ? params().get("clientInfo")
            : params().get("_meta").asObject().get(MetaKeys.CLIENT_INFO);
    return clientInfo.asObject().text("name", "");
  }
}
