package pivm.simulator.command;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;
import pivm.simulator.json.JsonIn;
import pivm.simulator.json.JsonOut;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Node;
import pivm.simulator.state.User;

/**
 * The script {@code pivm-kit}, which reads and writes {@code /etc/pve} with its secrets. Passwords
 * are only encoded instead of hashed, and second factors are their valid answers.
 */
record PrivateFiles(Cluster cluster) {
  /** {@code cluster}, {@code node}, {@code add PATH MODE} and {@code put FILE}. */
  int run(Node node, List<String> words, Terminal terminal) {
    switch (words.getFirst()) {
      case "cluster" -> print(all(), terminal);
      case "node" -> print(ofNode(node), terminal);
      case "add" -> add(node, words.get(1), decoded(terminal.line()));
      case "put" -> {
        if (!decoded(terminal.line()).equals(all().getOrDefault(words.get(1), ""))) {
          terminal.err(words.get(1) + " was changed by somebody else; try again\n");
          return 1;
        }
        put(words.get(1), decoded(terminal.line()));
      }
      default -> {
        return 64;
      }
    }
    terminal.out("= end\n");
    return 0;
  }

  private Map<String, String> ofNode(Node node) {
    var files =
        new TreeMap<>(
            Map.of(
                "etc/hostname",
                node.name() + "\n",
                "etc/hosts",
                node.network().hosts(),
                "etc/network/interfaces",
                node.network().file()));
    cluster.storages().get("local").space(node.name()).volumes().stream()
        .filter(one -> one.id().startsWith("local:snippets/"))
        .forEach(one -> files.put(one.id().replace("local:", "var/lib/vz/"), "#!/bin/sh\n"));
    return files;
  }

  private static void print(Map<String, String> files, Terminal terminal) {
    files.forEach((name, text) ->
        terminal.out(encoded(text).replaceAll(".{1,76}", "+ $0\n") + "= file " + name + "\n"));
  }

  private Map<String, String> all() {
    Map<String, String> files = FileTexts.all(cluster);
    files.putAll(cluster.privateFiles());
    List.of("priv/pve-root-ca.key", "priv/authkey.key", "pve-www.key")
        .forEach(name -> files.put(name, "simulated key\n"));
    cluster
        .guests()
        .forEach(guest ->
            files.put(
                "nodes/"
                    + guest.node()
                    + "/"
                    + guest.kind().folder()
                    + "/"
                    + guest.vmid()
                    + ".conf",
                guest.config().text()));
    storages(files);
    var factors = new Doc();
    for (User user : cluster.access().users().values()) {
      String password = user.password();
      if (password != null && user.realm().equals("pve")) {
        files.merge(
            "priv/shadow.cfg",
            user.id().replaceFirst("@pve$", ":") + encoded(password) + ":\n",
            String::concat);
      }
      if (!user.factors().isEmpty()) {
        factors.put(user.id(), String.join(" ", user.factors().answers()));
      }
    }
    files.put("priv/tfa.cfg", JsonOut.writeSorted(Doc.of("users", factors)));
    return files;
  }

  private void storages(Map<String, String> files) {
    for (var storage : cluster.storages().all()) {
      Map<String, String> options = storage.options();
      String own = "priv/storage/" + storage.id();
      if (options.containsKey("password")) {
        files.put(
            own + ".pw",
            (storage.type().equals("cifs") ? "password=" : "") + options.get("password") + "\n");
      }
      if (options.containsKey("keyring")) {
        files.put(
            "priv/ceph/" + storage.id() + (storage.type().equals("rbd") ? ".keyring" : ".secret"),
            options.get("keyring"));
      }
      if (options.containsKey("encryption-key")) {
        files.putIfAbsent(
            own + ".enc",
            "{\"data\":\"simulated\",\"fingerprint\":\"" + options.get("encryption-key") + "\"}\n");
      } else {
        files.remove(own + ".enc");
      }
    }
  }

  private void put(String name, String text) {
    Map<String, User> users = cluster.access().users();
    switch (name) {
      case "priv/shadow.cfg" ->
          text.lines()
              .map(line -> line.split(":", -1))
              .forEach(fields ->
                  Optional.ofNullable(users.get(fields[0] + "@pve"))
                      .ifPresent(user -> user.password(decoded(fields[1]))));
      case "priv/token.cfg" ->
          text.lines()
              .map(line -> line.split("[! ]", 3))
              .forEach(fields ->
                  Optional.ofNullable(users.get(fields[0]))
                      .ifPresent(user ->
                          user.tokens()
                              .computeIfPresent(
                                  fields[1],
                                  (_, old) ->
                                      new User.Token(
                                          fields[2],
                                          old.separated(),
                                          old.expire(),
                                          old.comment()))));
      case "priv/tfa.cfg" -> {
        Doc factors = (Doc) Objects.requireNonNull(JsonIn.readDoc(text).get("users"));
        for (User user : users.values()) {
          String answers = factors.text(user.id());
          if (answers != null && user.factors().isEmpty()) {
            List.of(answers.split(" ")).forEach(user.factors()::add);
          }
        }
      }
      default -> {
        if (name.startsWith("firewall/")) {
          cluster.firewall().write(name, text);
        } else {
          cluster.privateFiles().put(name, text);
        }
      }
    }
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String decoded(@Nullable String text) {
    return new String(
        Base64.getDecoder().decode(Objects.requireNonNullElse(text, "")), StandardCharsets.UTF_8);
  }

  private void add(Node node, String path, String text) {
    cluster
        .storages()
        .putFile(
            cluster.storages().get("local"),
            node.name(),
            "snippets",
            path.substring(path.lastIndexOf('/') + 1),
            "snippet",
            text.length());
  }
}
