package pivm.cli.terminal;

import java.util.List;
import java.util.Map;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;

/**
 * Uses the environment variables to determine whether a person, a timer or an assistant is running
 * the command.
 */
public final class Actors {

  /** Variables that AI clients set in the shells they open, each paired with the client's name. */
  private static final List<Map.Entry<String, String>> CLIENTS =
      List.of(
          Map.entry("GEMINI_CLI", "gemini-cli"),
          Map.entry("CLAUDECODE", "claude-code"),
          Map.entry("CLAUDE_CODE", "claude-code"),
          Map.entry("CODEX_SANDBOX", "codex"),
          Map.entry("CODEX_CI", "codex"),
          Map.entry("CODEX_THREAD_ID", "codex"),
          Map.entry("CURSOR_AGENT", "cursor"),
          Map.entry("OPENCODE", "opencode"),
          Map.entry("OPENCODE_CLIENT", "opencode"),
          Map.entry("ANTIGRAVITY_AGENT", "antigravity"),
          Map.entry("AUGMENT_AGENT", "augment"),
          Map.entry("AMP_CURRENT_THREAD_ID", "amp"),
          Map.entry("CLINE_ACTIVE", "cline"),
          Map.entry("GOOSE_TERMINAL", "goose"),
          Map.entry("PI_CODING_AGENT", "pi"),
          Map.entry("QWEN_CODE", "qwen-code"),
          Map.entry("ROO_ACTIVE", "roo-code"),
          Map.entry("AI_AGENT", "assistant"));

  /** True if an AI client sets that variable in the shells it opens. */
  public static boolean isOfClient(String variable) {
    return CLIENTS.stream().anyMatch(client -> client.getKey().equals(variable));
  }

  /**
   * {@code PIVM_ACTOR} is {@code human}, {@code timer:UNIT} or {@code assistant:CLIENT}. With any
   * other value, the caller is treated as an assistant.
   */
  public static Actor of(CommandEnvironment shell) {
    Map<String, String> environment = shell.environment();
    String actorName = environment.getOrDefault("PIVM_ACTOR", "");
    String detail = actorName.contains(":") ? actorName.substring(actorName.indexOf(':') + 1) : "";
    if (actorName.startsWith("assistant")) {
      return new Actor.Assistant(detail.isEmpty() ? "assistant" : detail);
    }
    for (var client : CLIENTS) {
      if (!environment.getOrDefault(client.getKey(), "").isEmpty()) {
        return new Actor.Assistant(client.getValue());
      }
    }
    if (actorName.startsWith("timer")) {
      return new Actor.Timer(detail.isEmpty() ? "timer" : detail);
    }
    if (!actorName.isEmpty() && !actorName.equals("human")) {
      return new Actor.Assistant(PrintableText.line(actorName));
    }
    return new Actor.Human(System.getProperty("user.name", "unknown"));
  }

  /**
   * Refuses the action if the caller is an assistant. This check prevents mistakes; it doesn't
   * protect against an assistant with root access.
   *
   * @param action the action, worded to follow "only a person can"
   * @throws PivmException for an assistant
   */
  public static void needPerson(CommandCall call, String action) {
    if (of(call.shell()) instanceof Actor.Assistant assistant) {
      throw new PivmException(
          ExitCode.UNCONFIRMED,
          "Nothing was changed: only a person can "
              + action
              + ", and this command was run by "
              + assistant.client()
              + ".",
          "Ask the user to run it in their own shell: " + call.parsed().line());
    }
  }

  private Actors() {}
}
