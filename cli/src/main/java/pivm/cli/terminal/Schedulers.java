package pivm.cli.terminal;

import java.util.Map;
import pivm.engine.manifests.ParentProcesses;

/** Tells whether cron or a systemd timer has started a command that doesn't say who runs it. */
public final class Schedulers {
  /** 1 or 0 to say whether cron is above this process, instead of looking. */
  private static final String CRON = "PIVM_UNDER_CRON";

  private Schedulers() {}

  /** systemd names the timer in TRIGGER_UNIT since version 251 (systemd.exec). */
  public static boolean started(CommandEnvironment shell) {
    Map<String, String> environment = shell.environment();
    return !shell.terminal().in()
        && !environment.containsKey("PIVM_ACTOR")
        && (environment.getOrDefault("TRIGGER_UNIT", "").endsWith(".timer")
            || (environment.containsKey(CRON) ? "1".equals(environment.get(CRON)) : isUnderCron()));
  }

  /** cron sets no variable. */
  private static boolean isUnderCron() {
    return ParentProcesses.all()
        .flatMap(one -> one.info().command().stream())
        .anyMatch(command -> command.matches("(?i)(.*/)?(crond?|anacron|atd)"));
  }
}
