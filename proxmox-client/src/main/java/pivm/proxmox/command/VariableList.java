package pivm.proxmox.command;

import java.util.ArrayList;
import java.util.List;
import pivm.proxmox.ApiCall;

/**
 * Sets a container's {@code env} with {@code pct}. Null characters separate the variables, and no
 * process can get those in an argument, so Perl adds the value from standard input.
 */
final class VariableList {
  private static final String PCT =
      "$0 = 'pct'; push @ARGV, '--env', join '', <STDIN>; PVE::CLI::pct->run_cli_handler()";

  private VariableList() {}

  static boolean isIn(ApiCall call) {
    return call.method() == ApiCall.Method.PUT
        && call.parameters().getOrDefault("env", "").indexOf(0) >= 0;
  }

  static NodeShell.Task task(NodeCommand pct) {
    List<String> arguments = pct.arguments();
    int option = arguments.indexOf("--env");
    List<String> words =
        new ArrayList<>(List.of("/usr/bin/perl", "-T", "-MPVE::CLI::pct", "-e", PCT));
    words.addAll(arguments.subList(1, option));
    words.addAll(arguments.subList(option + 2, arguments.size()));
    return new NodeShell.Task(words, arguments.get(option + 1), null);
  }
}
