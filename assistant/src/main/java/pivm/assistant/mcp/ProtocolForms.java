package pivm.assistant.mcp;

import io.modelcontextprotocol.common.McpTransportContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.assistant.ToolAnswer;
import pivm.assistant.ToolCalls;
import pivm.assistant.ToolCatalog;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Converts tools and answers to the protocol's format. The SDK has separate types for clients with
 * and without a handshake; both sets of types are built from the forms in this class.
 */
record ProtocolForms(ToolCalls calls, ToolCatalog offer) {

  /** Converts a form to the corresponding SDK type. */
  static <T> T as(Json form, Class<T> type) {
    try {
      return McpProtocol.JSON.readValue(JsonText.write(form), type);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static Json.Obj arguments(@Nullable Map<String, Object> given) {
    try {
      return given == null
          ? Json.object().build()
          : JsonText.read(McpProtocol.JSON.writeValueAsString(given)).asObject();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  ToolAnswer call(
      McpTransportContext context,
      String tool,
      @Nullable Map<String, Object> given,
      ToolCalls.Progress progress) {
    return call(context, tool, arguments(given), progress);
  }

  private ToolAnswer call(
      McpTransportContext context, String tool, Json.Obj arguments, ToolCalls.Progress progress) {
    try {
      return calls.call(
          (ToolCalls.CallOrigin) context.get(McpProtocol.FROM), tool, arguments, progress);
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("cancelled", cancelled);
    } catch (Error broken) {
      // The SDK sends no response if an Error is thrown, so the client would wait forever.
      return ToolAnswer.error(
          "PIVM failed with an internal error ("
              + broken.getClass().getSimpleName()
              + "). Tell the user. A run that has started may be incomplete: check list_changes.");
    }
  }

  /** Waits, up to a time limit, for a person to approve or decline a plan. */
  void awaitApproval(McpTransportContext context, @Nullable Map<String, Object> plan) {
    Json.Obj waiting = arguments(plan).with("wait", Json.of(true));
    call(context, ToolCatalog.SHOW, waiting, ToolCalls.Progress.none());
  }

  /** Returns the result of a tool call. */
  Json.Obj result(ToolAnswer answer) {
    Json.Obj result =
        Json.object()
            .put("content", Json.array(List.of(text(answer.text()))))
            .put("isError", answer.error())
            .build();
    return offer.structured() && !answer.data().members().isEmpty()
        ? result.with("structuredContent", answer.data())
        : result;
  }

  private static Json.Obj text(String text) {
    return Json.object().put("type", "text").put("text", text).build();
  }

  /** Returns the text of a prompt, with the user's input inserted. */
  static Json.Obj renderPrompt(Json.Obj prompt, @Nullable Map<String, ?> typed) {
    String argument = ToolCatalog.argument(prompt);
    Object word = typed == null ? null : typed.get(argument);
    Json.Obj message =
        Json.object()
            .put("role", "user")
            .put(
                "content", text(ToolCatalog.text(prompt, word == null ? "" : String.valueOf(word))))
            .build();
    return Json.object()
        .put("description", prompt.text("title"))
        .put("messages", Json.array(List.of(message)))
        .build();
  }

  /**
   * Reads the resource at an address.
   *
   * @throws IllegalArgumentException if the address is unknown or the resource can't be read
   */
  Json.Obj read(McpTransportContext context, String uri) {
    ToolCatalog.ResourceCall call = offer.reading(uri);
    if (call == null) {
      throw new IllegalArgumentException("There is no " + uri);
    }
    ToolAnswer answer = call(context, call.tool(), call.arguments(), ToolCalls.Progress.none());
    if (answer.error()) {
      throw new IllegalArgumentException(answer.text());
    }
    Json.Obj content =
        Json.object()
            .put("uri", uri)
            .put("mimeType", "text/plain")
            .put("text", answer.text())
            .build();
    return Json.object().put("contents", Json.array(List.of(content))).build();
  }
}
