package pivm.server.web;

import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.server.service.AssistantService;

/**
 * Implements the MCP protocol for AI assistants. It is loaded as a service, so that the web page
 * still works if the MCP libraries aren't installed.
 */
public interface McpEndpoint {

  /**
   * A request of a client.
   *
   * @param token empty if there was none
   * @param headers the headers, by lower-case name
   * @param server the address that the client used: {@code https://pve-1:8007}
   * @param structured true if the client also wants structured answers
   */
  record ClientRequest(
      String token, Map<String, String> headers, String body, String server, boolean structured) {}

  /**
   * The reply to a client.
   *
   * @param json empty for no content
   */
  record Reply(int status, String json) {}

  /**
   * Answers a message from a client that has a valid token.
   *
   * @param notices receives messages before the final answer; null if the client doesn't accept
   *     them
   * @throws pivm.server.service.AccessRefused if the token has expired in the meantime
   */
  Reply answer(AssistantService service, ClientRequest request, @Nullable Consumer<String> notices);
}
