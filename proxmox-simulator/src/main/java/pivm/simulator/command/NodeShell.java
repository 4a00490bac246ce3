package pivm.simulator.command;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.state.NodeFiles;

/**
 * The commands {@code qm}, {@code pct}, {@code pvesh}, {@code pvesm}, {@code pvecm} and {@code
 * vzdump} of a node, with the same messages and exit codes as the real commands.
 */
public final class NodeShell {
  private static final int FAILED = 255;
  private static final int NOT_FOUND = 2;

  private final Caller caller;
  private final Lists lists;
  private final Pvesh pvesh;

  public NodeShell(Caller caller) {
    this.caller = caller;
    this.lists = new Lists(caller);
    this.pvesh = new Pvesh(caller);
  }

  /**
   * Runs a command.
   *
   * @param words the command's name and its arguments
   * @return the exit code
   */
  public int run(List<String> words, Terminal terminal) {
    String command = words.getFirst();
    List<String> rest = words.subList(1, words.size());
    if (command.equals("pvesh")) {
      return pvesh.run(rest, terminal);
    }
    if (command.equals("env")) {
      List<String> inner = rest.stream().dropWhile(word -> word.contains("=")).toList();
      return inner.isEmpty() ? 0 : run(inner, terminal);
    }
    if (command.endsWith("/perl") && rest.contains("-MPVE::CLI::pct")) {
      // PIVM's way to give pct a container's variables on standard input.
      var pct = new ArrayList<>(rest.subList(rest.indexOf("-e") + 2, rest.size()));
      pct.addFirst("pct");
      pct.addAll(List.of("--env", String.valueOf(terminal.line())));
      return run(pct, terminal);
    }
    if (command.equals("true")) {
      return 0;
    }
    if (rest.isEmpty() && !command.equals("vzdump")) {
      terminal.err(
          "ERROR: no command specified\nUSAGE: " + command + " <COMMAND> [ARGS] [OPTIONS]\n");
      return FAILED;
    }
    if (PathCommands.NAMES.contains(command)) {
      return caller.with(
          cluster -> new PathCommands(new NodeFiles(cluster, caller.node())).run(words));
    }
    if (String.join(" ", words).startsWith("grep -asH ^ /etc/pve/")) {
      for (String path : rest.subList(2, rest.size())) {
        caller
            .with(cluster -> cluster.firewall().read(path.substring("/etc/pve/".length())))
            .lines()
            .forEach(line -> terminal.out(path + ":" + line + "\n"));
      }
      return 0;
    }
    if (command.equals("zfs")) {
      return caller.with(cluster -> new Zfs(cluster, caller.node()).run(rest, terminal));
    }
    if (String.join(" ", words).matches("ceph osd (un)?set noout")) {
      String set = words.get(2).equals("set") ? "1" : "0";
      return pvesh.run(List.of("set", "/cluster/ceph/flags/noout", "--value", set), terminal);
    }
    if (command.equals("ssh")) {
      return new Ssh(caller).run(rest, terminal);
    }
    if (command.equals("sh")) {
      return new NodeScripts(caller).run(rest, terminal);
    }
    if (command.equals("pct") && rest.getFirst().equals("exec")) {
      return new GuestEntry(caller, terminal).pct(rest.subList(1, rest.size()));
    }
    if (command.equals("qm")
        && rest.size() > 1
        && String.join(" ", rest.subList(0, 2)).matches("guest exec(-status)?")) {
      return new GuestEntry(caller, terminal).qm(rest.subList(1, rest.size()));
    }
    int imports = command.equals("qm") ? importWords(rest) : 0;
    if (imports > 0) {
      var given = CommandWords.of(rest.subList(imports, rest.size()));
      return new DiskImport(caller).run(given, terminal);
    }
    Integer listed = lists.run(command, rest, terminal);
    if (listed != null) {
      return listed;
    }
    for (int length = Math.min(2, rest.size()); length >= 0; length--) {
      String verb = String.join(" ", words.subList(0, length + 1));
      var found = Verb.all().get(verb);
      if (found != null) {
        return run(verb, found, CommandWords.of(rest.subList(length, rest.size())), terminal);
      }
    }
    terminal.err(
        "ERROR: unknown command '"
            + command
            + " "
            + rest.getFirst()
            + "'\nUSAGE: "
            + command
            + " <COMMAND> [ARGS] [OPTIONS]\n");
    return FAILED;
  }

  /**
   * If this is the disk import command, returns the number of words in the command's name;
   * otherwise returns 0.
   */
  private static int importWords(List<String> words) {
    return words.getFirst().equals("importdisk")
        ? 1
        : words.size() > 1 && words.subList(0, 2).equals(List.of("disk", "import")) ? 2 : 0;
  }

  private int run(String words, Verb verb, CommandWords given, Terminal terminal) {
    Map<String, String> parameters = new LinkedHashMap<>(given.options());
    var plain = new ArrayList<>(given.plain());
    if (words.equals("vzdump") && !plain.isEmpty()) {
      plain = new ArrayList<>(List.of(String.join(",", plain)));
    }
    String usage = verb.usage(words);
    for (String name : verb.names()) {
      boolean optional = name.endsWith("?");
      if (!plain.isEmpty()) {
        parameters.put(optional ? name.substring(0, name.length() - 1) : name, plain.removeFirst());
      } else if (!optional) {
        terminal.err("400 not enough arguments\n" + usage + "\n");
        return FAILED;
      }
    }
    if (!plain.isEmpty()) {
      terminal.err("400 too many arguments\n" + usage + "\n");
      return FAILED;
    }
    if (words.equals("pct restore")) {
      parameters.put("restore", "1");
    }
    String unknown = unknownOption(verb, parameters);
    if (unknown != null) {
      terminal.err("Unknown option: " + unknown + "\n400 unable to parse option\n" + usage + "\n");
      return FAILED;
    }
    String fault = given(parameters, terminal);
    if (!fault.isEmpty()) {
      terminal.err(fault + "\n");
      return FAILED;
    }
    return call(words, verb, parameters, usage, terminal);
  }

  /**
   * Prompts for a password if its option was given without a value, and reads keys from files
   * (qemu-server, src/PVE/CLI/qm.pm and pve-container, src/PVE/CLI/pct.pm param_mapping).
   *
   * @return the error message; empty if there is no error
   */
  private static String given(Map<String, String> parameters, Terminal terminal) {
    for (String name : CommandWords.PASSWORDS) {
      if (parameters.getOrDefault(name, "-").isEmpty()) {
        String password = terminal.line();
        String again = terminal.line();
        if (password == null || again == null) {
          return "EOF while reading password";
        }
        if (!password.equals(again)) {
          return "passwords do not match";
        }
        parameters.put(name, password);
      }
    }
    for (String name : List.of("sshkeys", "ssh-public-keys")) {
      String file = parameters.get(name);
      if (file != null) {
        try {
          String keys = Files.readString(Path.of(file));
          parameters.put(
              name,
              name.equals("sshkeys")
                  ? URLEncoder.encode(keys, StandardCharsets.UTF_8).replace("+", "%20")
                  : keys);
        } catch (IOException | InvalidPathException missing) {
          return "can't open '" + file + "' - No such file or directory";
        }
      }
    }
    return "";
  }

  static @Nullable String unknownOption(Verb verb, Map<String, String> parameters) {
    var method = ApiTable.get().method(verb.method(), verb.path());
    if (method != null) {
      for (String name : parameters.keySet()) {
        if (!method.knows(name)) {
          return name;
        }
      }
    }
    return null;
  }

  private int call(
      String words, Verb verb, Map<String, String> parameters, String usage, Terminal terminal) {
    String path = verb.path().replace("{node}", caller.node());
    for (String name : List.of("vmid", "snapname", "storage")) {
      String place = "{" + name + "}";
      if (path.contains(place)) {
        path = path.replace(place, parameters.getOrDefault(name, ""));
        parameters.remove(name);
      }
    }
    var normal = booleans(verb, parameters);
    var answer = caller.ask(verb.method(), path, normal);
    if (!answer.isOk()) {
      return refused(answer, usage, terminal);
    }
    if (words.equals("qm set")) {
      terminal.out(updateLine(path, normal));
    }
    if (!Caller.isTask(answer)) {
      return 0;
    }
    String status = caller.follow(String.valueOf(answer.data()), terminal);
    if (status.equals("OK") || status.startsWith("WARNINGS")) {
      return 0;
    }
    terminal.err(status + "\n");
    return FAILED;
  }

  /** Returns the output of {@code qm set}. */
  static String updateLine(String path, Map<String, String> parameters) {
    var line = new StringBuilder("update VM " + path.split("/")[4] + ":");
    new TreeMap<>(parameters)
        .forEach((name, value) -> {
          if (!List.of("delete", "digest", "revert", "force", "skiplock").contains(name)) {
            line.append(" -").append(name).append(' ');
            line.append(name.equals("cipassword") ? "<hidden>" : value);
          }
        });
    return parameters.keySet().stream()
            .allMatch(n -> List.of("delete", "digest", "revert", "force").contains(n))
        ? ""
        : line.append('\n').toString();
  }

  /** Commands accept {@code on}, {@code yes} and {@code true}; the API requires 0 and 1. */
  static Map<String, String> booleans(Verb verb, Map<String, String> parameters) {
    var method = ApiTable.get().method(verb.method(), verb.path());
    Map<String, String> normal = new LinkedHashMap<>(parameters);
    if (method != null) {
      normal.replaceAll((name, value) ->
          !method.isBoolean(name)
              ? value
              : value.matches("(?i)on|yes|true")
                  ? "1"
                  : value.matches("(?i)off|no|false") ? "0" : value);
    }
    return normal;
  }

  /** Prints an error as the real commands do. */
  static int refused(SimResponse answer, String usage, Terminal terminal) {
    if (answer.body() != null
        && answer.body().get("errors") instanceof Doc errors
        && answer.status() == 400) {
      terminal.err("400 Parameter verification failed.\n");
      errors.entries().forEach(e -> terminal.err(e.getKey() + ": " + e.getValue() + "\n"));
      terminal.err(usage + "\n");
      return FAILED;
    }
    String code = answer.status() == 403 ? "403 " : "";
    terminal.err(code + answer.reason() + "\n");
    return answer.reason().endsWith("does not exist") ? NOT_FOUND : FAILED;
  }
}
