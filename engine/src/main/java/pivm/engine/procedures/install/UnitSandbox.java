package pivm.engine.procedures.install;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;

/**
 * The user, environment and restrictions of an installed service, in which another of PIVM's
 * commands can be tried.
 *
 * @param settings the service's settings, including those of its drop-ins
 */
public record UnitSandbox(String unit, List<String> settings) {

  /** Settings that say what the service runs and when, rather than how. */
  private static final Pattern NOT_COPIED =
      Pattern.compile(
          "(Exec(Start|Stop|Reload|Condition)\\w*|Type|Restart\\w*|RemainAfterExit|Standard\\w+"
              + "|SuccessExitStatus|Timeout\\w+)=.*");

  /**
   * @param text the output of {@code systemctl cat}
   */
  public static UnitSandbox parse(String unit, String text) {
    List<String> settings = new ArrayList<>();
    boolean service = false;
    for (String line : text.replace("\\\n", " ").lines().map(String::strip).toList()) {
      if (line.startsWith("[")) {
        service = line.equals("[Service]");
      } else if (service && line.matches("\\w+\\s*=.*")) {
        settings.add(line.replaceFirst("\\s*=\\s*", "="));
      }
    }
    settings.removeIf(line -> NOT_COPIED.matcher(line).matches());
    return new UnitSandbox(unit, List.copyOf(settings));
  }

  /** Returns the sandboxes of the given services, leaving out those that repeat an earlier one. */
  public static List<UnitSandbox> distinct(CommandRunner commands, List<String> units)
      throws IOException, InterruptedException {
    var found = new java.util.LinkedHashMap<String, UnitSandbox>();
    for (String unit : units) {
      NodeShell.Result shown = commands.run(List.of("systemctl", "cat", unit));
      if (shown.exitCode() == 0) {
        UnitSandbox sandbox = parse(unit, shown.output());
        found.putIfAbsent(sandbox.settings().toString().replaceAll("PIVM_ACTOR=\\S+", ""), sandbox);
      }
    }
    return List.copyOf(found.values());
  }

  /** Returns the command that runs PIVM in a temporary unit with the same settings. */
  public List<String> command(String... arguments) {
    var command =
        new ArrayList<>(List.of("systemd-run", "--quiet", "--wait", "--pipe", "--collect"));
    settings.forEach(setting -> command.add("--property=" + setting));
    command.addAll(List.of("--property=RuntimeMaxSec=3min", InstallLayout.PROGRAM));
    command.addAll(List.of(arguments));
    return command;
  }
}
