package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Merges a kit's logins into a cluster's files (pve-access-control: Auth/PVE.pm, TokenConfig.pm and
 * AccessControl.pm). Only existing users get theirs back, so that a later user of the same name
 * inherits nothing.
 */
final class LoginRestore {
  private static final String USERS = "user.cfg";
  private static final String PASSWORDS = "priv/shadow.cfg";
  private static final String TOKENS = "priv/token.cfg";
  private static final String FACTORS = "priv/tfa.cfg";

  private final KitFiles kit;
  private final KitScript script;
  private final Set<String> inUse;
  private final SortedSet<String> left = new TreeSet<>();
  private KitFiles present = new KitFiles();
  private Set<String> users = Set.of();

  LoginRestore(KitFiles kit, KitScript script, Set<String> inUse) {
    this.kit = kit;
    this.script = script;
    this.inUse = inUse;
  }

  static List<String> all(KitFiles cluster) {
    return Stream.concat(
            lines(cluster.text(PASSWORDS), ":").keySet().stream().map(name -> name + "@pve"),
            entries(cluster.text(USERS), "token").keySet().stream())
        .toList();
  }

  List<String> run() throws IOException, InterruptedException {
    present = script.read("cluster");
    users = entries(present.text(USERS), "user").keySet();
    // Second factors come first, so that no password ever works without its own.
    factors();
    merge(PASSWORDS, ":", name -> isRestored(name + "@pve"));
    Set<String> tokens = tokens();
    present = script.read("cluster");
    merge(TOKENS, " ", tokens::contains);
    return List.copyOf(left);
  }

  private boolean isRestored(String login) {
    String user = login.split("!", 2)[0];
    if (!users.contains(user) && !user.equals("root@pam")) {
      left.add("The logins of " + user + " weren't restored: the user doesn't exist.");
      return false;
    }
    if (inUse.contains(login)) {
      left.add(login + " keeps its new login, which may be in use. The former one doesn't work.");
      return false;
    }
    return true;
  }

  private void factors() throws IOException, InterruptedException {
    Json.Obj former = factorFile(kit.text(KitFiles.PVE + FACTORS));
    Json.Obj now = factorFile(present.text(FACTORS));
    var merged = new TreeMap<>(now.get("users").asObject().members());
    former
        .get("users")
        .asObject()
        .members()
        .forEach((user, factors) -> {
          if (inUse.contains(user) || isRestored(user)) {
            merged.putIfAbsent(user, factors);
          }
        });
    if (!merged.equals(now.get("users").asObject().members())) {
      Json.Builder all = Json.object();
      merged.forEach(all::put);
      write(
          FACTORS,
          JsonText.write((now.members().isEmpty() ? former : now).with("users", all.build())));
    }
  }

  private static Json.Obj factorFile(String text) throws IOException {
    try {
      return JsonText.read(text.isBlank() ? "{}" : text).asObject();
    } catch (JsonText.Malformed old) {
      throw new IOException(FACTORS + " is not JSON, so no logins were restored", old);
    }
  }

  /** Creates the missing tokens, and returns those that get their former secret. */
  private Set<String> tokens() throws IOException, InterruptedException {
    Set<String> existing = entries(present.text(USERS), "token").keySet();
    Set<String> restored = new HashSet<>();
    for (List<String> token : entries(kit.text(KitFiles.PVE + USERS), "token").values()) {
      String id = token.get(1);
      // Each node's setup creates a token of its own, and stores the secret on that node.
      boolean ofSetup = kit.has(KitFiles.NODES + id.replaceFirst(".*!pivm-", "") + "/etc/hostname");
      if (!ofSetup && isRestored(id) && (existing.contains(id) || create(token))) {
        restored.add(id);
      }
    }
    return restored;
  }

  /**
   * @param token the fields of {@code token:ID:EXPIRE:PRIVSEP:COMMENT}
   * @return false if the datacenter's token policy refuses it, since it is older than that
   */
  private boolean create(List<String> token) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "pvesh",
                "create",
                "/access/users/" + token.get(1).replace("!", "/token/"),
                "--expire",
                token.get(2),
                "--privsep",
                token.get(3)));
    if (!token.get(4).isEmpty()) {
      command.add("--comment=" + PercentEscapes.decode(token.get(4)));
    }
    NodeShell.Result result =
        script.shell().run(script.node(), new NodeShell.Task(command, null, Duration.ofMinutes(1)));
    if (!result.ok() && result.errors().contains("token policy")) {
      left.add("The token " + token.get(1) + " wasn't restored: " + result.errors().strip() + ".");
    } else if (!result.ok()) {
      throw new IOException(
          "the token " + token.get(1) + " can't be created: " + result.errors().strip());
    }
    return result.ok();
  }

  private static Map<String, List<String>> entries(String userFile, String type) {
    var entries = new TreeMap<String, List<String>>();
    userFile
        .lines()
        .map(line -> List.of(line.split(":", -1)))
        .filter(fields -> fields.size() > 4 && fields.getFirst().equals(type))
        .forEach(fields -> entries.put(fields.get(1), fields));
    return entries;
  }

  private void merge(String file, String separator, Predicate<String> restored)
      throws IOException, InterruptedException {
    Map<String, String> now = lines(present.text(file), separator);
    var merged = new TreeMap<>(now);
    lines(kit.text(KitFiles.PVE + file), separator)
        .forEach((id, line) -> {
          if (restored.test(id)) {
            merged.put(id, line);
          }
        });
    if (!merged.equals(now)) {
      write(file, String.join("\n", merged.values()) + "\n");
    }
  }

  private static Map<String, String> lines(String text, String separator) {
    return text.lines()
        .filter(line -> !line.isBlank())
        .collect(
            Collectors.toMap(line -> line.split(separator, 2)[0], line -> line, (_, last) -> last));
  }

  private void write(String file, String text) throws IOException, InterruptedException {
    script.replace(file, present.bytes(file), text.getBytes(StandardCharsets.UTF_8));
  }
}
