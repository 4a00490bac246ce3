package pivm.server.service;

/**
 * The tools for AI assistants. Each call requires the client's token, which a person has to create.
 */
public interface AssistantService {

  /**
   * A tool's response.
   *
   * @param error true if trying again may succeed
   * @param data the same content as JSON, for use by programs
   */
  record ToolResult(String text, boolean error, String data) {}

  /**
   * Returns the client that a token was created for, such as {@code gemini}.
   *
   * @throws AccessRefused if the token is invalid or has expired
   */
  String client(String token);

  /**
   * Calls a tool.
   *
   * @param arguments the arguments as JSON
   * @param server the address that the client used, {@code https://pve-1:8007}; the answer links to
   *     its pages
   * @throws AccessRefused if the token is invalid or has expired
   */
  ToolResult call(String token, String tool, String arguments, String server);

  /**
   * Returns how many of a plan's steps have finished. This is used to report progress while a call
   * waits for the plan.
   *
   * @return -1 if the plan isn't being applied
   * @throws AccessRefused if the token is invalid or has expired
   */
  int done(String token, String plan);
}
