package pivm.simulator.api.call;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;

/**
 * A response from the simulated cluster.
 *
 * @param reason the reason phrase, which contains Proxmox's error message
 * @param body null for an empty body
 * @param outcome what happens to the connection
 */
public record SimResponse(int status, String reason, @Nullable Doc body, Outcome outcome) {

  /** The possible outcomes of a request, as seen by the client. */
  public enum Outcome {
    ANSWERED,
    /** The connection broke before the request was processed. */
    LOST_BEFORE_EFFECT,
    /** The connection broke after the request was processed. */
    LOST_AFTER_EFFECT
  }

  /** Returns an answer with data. */
  public static SimResponse ok(@Nullable Object data) {
    return ok(data, Map.of());
  }

  public static SimResponse ok(@Nullable Object data, Map<String, Object> extraFields) {
    var body = new Doc().put("data", data);
    extraFields.forEach(body::put);
    return new SimResponse(200, "OK", body, Outcome.ANSWERED);
  }

  /** Returns an error answer. */
  public static SimResponse error(ApiError error) {
    var body = new Doc().put("data", null).put("message", error.text() + "\n");
    if (!error.errors().isEmpty()) {
      var errors = new Doc();
      error.errors().forEach(errors::put);
      body.put("errors", errors);
    }
    return new SimResponse(error.status(), firstLine(error.text()), body, Outcome.ANSWERED);
  }

  /** Returns an answer without a body. */
  public static SimResponse empty(int status, String reason) {
    return new SimResponse(status, reason, null, Outcome.ANSWERED);
  }

  public static SimResponse lost(boolean afterEffect) {
    return new SimResponse(
        0, "", null, afterEffect ? Outcome.LOST_AFTER_EFFECT : Outcome.LOST_BEFORE_EFFECT);
  }

  private static String firstLine(String text) {
    int end = text.indexOf('\n');
    return end < 0 ? text : text.substring(0, end);
  }

  public boolean isOk() {
    return outcome == Outcome.ANSWERED && status == 200;
  }

  /** Returns the {@code data} member; null if there is none. */
  public @Nullable Object data() {
    return body == null ? null : body.get("data");
  }

  /** Returns the body as text; empty if there is none. */
  public String bodyText() {
    return body == null ? "" : body.toString();
  }
}
