package pivm.cli.terminal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells whether cron or a systemd timer has started a command that doesn't say who runs it. */
final class Schedulers {
  /** Marks the environment of a process that has cron above it. */
  private static final String CRON = "PIVM_UNDER_CRON";

  private Schedulers() {}

  /** systemd names the timer in TRIGGER_UNIT since version 251 (systemd.exec). */
  static boolean started(CommandEnvironment shell) {
    Map<String, String> environment = shell.environment();
    return !shell.terminal().in()
        && !environment.containsKey("PIVM_ACTOR")
        && (environment.containsKey(CRON)
            || environment.getOrDefault("TRIGGER_UNIT", "").endsWith(".timer"));
  }

  /** Returns this process's environment, marked if cron is above it: cron sets no variable. */
  static Map<String, String> marked(Map<String, String> environment, Terminal terminal) {
    if (terminal.in() || environment.containsKey("PIVM_ACTOR") || !isUnderCron()) {
      return environment;
    }
    var marked = new HashMap<>(environment);
    marked.put(CRON, "1");
    return Map.copyOf(marked);
  }

  private static boolean isUnderCron() {
    return Stream.iterate(
            ProcessHandle.current().parent(),
            Optional::isPresent,
            one -> one.flatMap(ProcessHandle::parent))
        .flatMap(Optional::stream)
        .flatMap(one -> one.info().command().stream())
        .anyMatch(command -> command.matches("(?i)(.*/)?(crond?|anacron|atd)"));
  }
}
