package pivm.cli.assistant;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.answers.RightsQuery;
import pivm.engine.connect.SimulatedNodes;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.orders.Manager;
import pivm.engine.orders.assistant.ClientTokens;
import pivm.engine.orders.records.AssistantClients;
import pivm.engine.text.ManifestFormatter;
import pivm.engine.text.UserText;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * {@code pivm assistant connect}: adds PIVM to the settings of an AI client in this folder, leaving
 * the other settings unchanged. Credentials stay in the environment; the files contain only the
 * names of the variables.
 */
public final class AssistantConnectCommand implements Command {
  /**
   * This client connects to the server through a local relay process, and the name of its token
   * variable is fixed.
   */
  private static final String PASSING = "agy";

  private static final List<String> CLIENTS = List.of("gemini", PASSING, "claude", "vscode");

  /** Commands that bypass the safety rails, or that approve changes on behalf of a person. */
  private static final List<String> PAST_THE_RAILS =
      List.of("qm", "pct", "pvesh", "pvesm", "pivm approve", "pivm assistant");

  private static final String TOKEN = "PIVM_ASSISTANT_TOKEN";

  /** PIVM's name in the client's list of servers. */
  private static final String SERVER = "pivm";

  /** The instructions for assistants. */
  private static final String INSTRUCTIONS_FILE = "GEMINI.md";

  private static final int USUAL_DAYS = 30;

  private static final List<String> VARIABLES =
      List.of(
          "PIVM_ENDPOINT",
          "PIVM_TOKEN",
          "PIVM_FINGERPRINT",
          SimulatedNodes.VARIABLE,
          "PIVM_PROXMOX_VIA",
          "PIVM_PROXMOX_PMXCFS",
          "PIVM_SETUP_STATE_DIR");

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("CLIENT", 1, 1, "gemini, agy, claude or vscode")
        .flag("--dry-run", "print the settings without writing them")
        .value(
            "--extension",
            "FOLDER",
            "for gemini: create an extension in this folder, so that Gemini CLI can use PIVM from any folder")
        .value(
            "--server",
            "URL",
            "connect the client to a running pivm serve process, using a token of its own")
        .value(
            "--user",
            "USER@REALM",
            "give the token this Proxmox user's permissions (default: yours)")
        .value("--days", "N", "how many days the token is valid (default 30)")
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    String client = call.parsed().parameters().getFirst().toLowerCase(Locale.ROOT);
    if (!CLIENTS.contains(client)) {
      throw call.parsed().usage(client + " is unknown; use one of " + String.join(", ", CLIENTS));
    }
    boolean dry = call.parsed().has("--dry-run");
    if (!dry) {
      Actors.needPerson(call, "connect an assistant");
    }
    String url = call.parsed().text("--server");
    if (url != null && !(url.matches("https?://[^/\\s]+/?") && ClientTokens.isSafe(url))) {
      throw call.parsed().usage("--server takes an address such as https://pve-1:8008");
    }
    String extension = call.parsed().text("--extension");
    if (extension != null && !client.equals("gemini")) {
      throw call.parsed().usage("only gemini has extensions");
    }
    var parts = extension == null ? parts(call, client) : extension(call, extension);
    for (var part : parts.entrySet()) {
      Path file = call.shell().directory().resolve(part.getKey());
      String before = Files.exists(file) ? SafeFile.read(file) : "";
      String after =
          ManifestFormatter.format(JsonText.write(merged(file, before, part.getValue())));
      if (dry) {
        call.output().line(part.getKey() + ":");
        call.output().text(after);
      } else {
        SafeFile.replace(file, before, after);
        call.output().line("Wrote " + part.getKey() + ".");
      }
    }
    if (client.equals("gemini")) {
      Path policy =
          extension == null ? GeminiPolicy.ofUser(call) : GeminiPolicy.ofExtension(extension);
      GeminiPolicy.write(call, policy, PAST_THE_RAILS, dry);
    }
    if (extension != null && !dry) {
      Path instructionsFile =
          call.shell().directory().resolve(extension).resolve(INSTRUCTIONS_FILE);
      SafeFile.write(
          instructionsFile, SafeFile.read(call.shell().shipped().resolve(INSTRUCTIONS_FILE)));
      call.printProgress("To use it in Gemini CLI: gemini extensions link " + extension);
    }
    if (url != null) {
      if (!dry) {
        give(call, client);
      }
      return ExitCode.DONE;
    }
    call.printProgress(
        (extension != null || client.equals(PASSING)
                ? "Start the client in an environment where these variables are set."
                : "Start the client in this folder, and mark the folder as trusted when it"
                    + " asks.")
            + " A person must approve each of the assistant's plans: pivm approve ID. If the assistant can use your shell, the safety rails catch mistakes, but not deliberate misuse.");
    return ExitCode.DONE;
  }

  /** Creates a token for the client. The token's secret is shown once and isn't stored. */
  private static void give(CommandCall call, String client) throws InterruptedException {
    int days = call.parsed().number("--days", USUAL_DAYS, 1, 366);
    try (Manager manager = call.manager()) {
      String own = manager.ask(new ConnectionQuery()).user();
      // A token's ID consists of the user's name followed by the token's name.
      String usual = own == null ? "root@pam" : own.replaceFirst("!.*", "");
      String user = call.parsed().text("--user", usual);
      Instant until = manager.time().now().plus(Duration.ofDays(days));
      String token =
          manager.carryOut(AssistantClients.connect(client, user, call.caller().actor(), until));
      call.output().line("export " + token(call) + "=" + token);
      call.printProgress(
          "Set this variable in the client's environment; it won't be shown again. The"
              + " token has the permissions of "
              + user
              + " until "
              + call.output().dates().moment(until)
              + ". To revoke it earlier: "
              + call.workspace().command("assistant disconnect " + client));
      if (!seesAll(manager, user)) {
        call.printProgress(
            "warning: "
                + user
                + " can't see the whole cluster yet, but assistants need that access. To grant it, run this on a node: pveum"
                + " acl modify / --users "
                + user
                + " --roles PVEAuditor");
      }
    }
  }

  /**
   * Returns true if the user can see the whole cluster, or if PIVM can't check this. In the latter
   * case, a missing permission only shows up later, as an error in the client.
   */
  private static boolean seesAll(Manager manager, String user) throws InterruptedException {
    try {
      AccessRights rights = manager.ask(new RightsQuery(user, manager.time().now())).orElse(null);
      return rights != null && rights.has("/vms", "VM.Audit") && rights.has("/nodes", "Sys.Audit");
    } catch (ProxmoxException unavailable) {
      return true;
    }
  }

  /**
   * If there are several clusters, the client has a separate connection for each one, named after
   * the cluster.
   */
  private static String named(CommandCall call, String word, String between) {
    String cluster = call.workspace().option(Workspace.CLUSTER);
    return cluster == null ? word : word + between + cluster;
  }

  /** Returns the name of the environment variable that holds the client's token. */
  private static String token(CommandCall call) {
    if (call.parsed().parameters().getFirst().equalsIgnoreCase(PASSING)) {
      return TOKEN;
    }
    return named(call, TOKEN, "_").replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /** Returns the client's settings, keyed by the file that they belong in. */
  private static SequencedMap<String, Json.Obj> parts(CommandCall call, String client) {
    SequencedMap<String, Json.Obj> parts = new LinkedHashMap<>();
    String name = named(call, SERVER, "-");
    switch (client) {
      case "gemini" -> {
        // With "trust", Gemini doesn't ask before each call. Without that setting, it would offer
        // no tools in non-interactive mode. Changes still need a person's approval.
        Json.Obj server =
            server(call, "$%s", "httpUrl")
                .with("timeout", Json.of(60_000))
                .with("trust", Json.of(true));
        Json.Obj shell = one("exclude", words("run_shell_command(%s)"));
        parts.put(
            ".gemini/settings.json", one("mcpServers", one(name, server)).with("tools", shell));
      }
      // This client has one settings file for all folders. The file may not support environment
      // variables, so PIVM's process inherits them from the environment in which the client is
      // started.
      case PASSING ->
          parts.put(
              call.shell().environment().getOrDefault("HOME", ".")
                  + "/.gemini/config/mcp_config.json",
              one("mcpServers", one(name, process(call))));
      case "claude" -> {
        parts.put(".mcp.json", one("mcpServers", one(name, typed(call, "${%s}"))));
        Json.Obj permissions =
            one("deny", words("Bash(%s:*)"))
                // As with Gemini, this setting stops the client from asking for permission before
                // each tool call.
                .with("allow", Json.array(List.of(Json.of("mcp__" + name))));
        parts.put(".claude/settings.json", one("permissions", permissions));
      }
      default -> parts.put(".vscode/mcp.json", one("servers", one(name, typed(call, "${env:%s}"))));
    }
    return parts;
  }

  /** Returns the settings as an extension, which includes the instructions for assistants. */
  private static SequencedMap<String, Json.Obj> extension(CommandCall call, String folder) {
    Json.Obj form =
        Json.object()
            .put("name", String.valueOf(Path.of(folder).getFileName()))
            .put("version", CommandCall.version().replaceFirst("^\\D.*", "1.0.0"))
            .put("contextFileName", INSTRUCTIONS_FILE)
            .put("mcpServers", one(named(call, SERVER, "-"), server(call, "$%s", "httpUrl")))
            .put("excludeTools", words("run_shell_command(%s)"))
            .build();
    SequencedMap<String, Json.Obj> parts = new LinkedHashMap<>();
    parts.put(folder + "/gemini-extension.json", form);
    return parts;
  }

  private static Json.Obj one(String name, Json value) {
    return Json.object().put(name, value).build();
  }

  private static Json words(String form) {
    return Json.array(PAST_THE_RAILS, word -> Json.of(form.replace("%s", word)));
  }

  private static Json.Obj typed(CommandCall call, String reference) {
    boolean remote = call.parsed().has("--server");
    return server(call, reference, "url").with("type", Json.of(remote ? "http" : "stdio"));
  }

  /**
   * @param reference the client's syntax for environment variables
   * @param address the name of the setting with the server's address
   */
  private static Json.Obj server(CommandCall call, String reference, String address) {
    String url = call.parsed().text("--server");
    if (url != null) {
      String token = "Bearer " + reference.replace("%s", token(call));
      return Json.object()
          .put(address, address(call, url))
          .put("headers", one("Authorization", Json.of(token)))
          .build();
    }
    Json.Builder variables = Json.object();
    for (String name : VARIABLES) {
      if (!call.shell().environment().getOrDefault(name, "").isEmpty()) {
        variables.put(name, reference.replace("%s", name));
      }
    }
    return process(call).with("env", variables.build());
  }

  /** With {@code --server}, the process forwards the client's requests to that server. */
  private static Json.Obj process(CommandCall call) {
    Path launcher = call.shell().home().resolve("pivm");
    List<Json> words = new ArrayList<>(List.of(Json.of("mcp")));
    String cluster = call.workspace().option(Workspace.CLUSTER);
    String url = call.parsed().text("--server");
    if (cluster != null && url == null) {
      words.addAll(List.of(Json.of(Workspace.CLUSTER), Json.of(cluster)));
    }
    Json.Obj process =
        Json.object()
            .put("command", Files.isExecutable(launcher) ? launcher.toString() : "pivm")
            .put("args", Json.array(words))
            .build();
    return url == null
        ? process
        : process.with("env", one("PIVM_ASSISTANT_URL", Json.of(address(call, url))));
  }

  private static String address(CommandCall call, String url) {
    return named(call, url.replaceFirst("/$", ""), "/clusters/") + "/mcp";
  }

  private static Json merged(Path file, String before, Json.Obj part) {
    try {
      return before.isBlank() ? part : merged(JsonText.read(UserText.withoutMark(before)), part);
    } catch (JsonText.Malformed commented) {
      throw new PivmException(
          ExitCode.FAILED,
          commented,
          file + " is not plain JSON, so it was not changed.",
          "To see the settings that the client needs, add --dry-run");
    }
  }

  /** Merges objects and lists recursively; replaces the settings of an existing server. */
  private static Json merged(Json before, Json part) {
    if (before instanceof Json.Obj old && part instanceof Json.Obj fresh) {
      Json.Obj both = old;
      for (var member : fresh.members().entrySet()) {
        String name = member.getKey();
        boolean own = name.equals(SERVER) || name.startsWith(SERVER + "-") || !old.has(name);
        both = both.with(name, own ? member.getValue() : merged(old.get(name), member.getValue()));
      }
      return both;
    }
    if (before instanceof Json.Arr && part instanceof Json.Arr) {
      var all = new ArrayList<>(before.elements());
      part.elements().stream().filter(one -> !all.contains(one)).forEach(all::add);
      return Json.array(all);
    }
    return part;
  }
}
