package pivm.simulator.command;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.simulator.api.guest.HaApi;
import pivm.simulator.config.ConfigText;
import pivm.simulator.config.Kind;
import pivm.simulator.json.JsonOut;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.GuestFile;
import pivm.simulator.state.NetworkRollbackTimer;
import pivm.simulator.state.Node;
import pivm.simulator.state.NodeFiles;
import pivm.simulator.state.NodeNetwork;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Tar;
import pivm.simulator.state.UpgradeScript;
import pivm.simulator.state.Volume;

/**
 * {@code sh} on a node. Simulated nodes have no shell: scripts are recognised by their name and
 * arguments, and get the answer that a real node would give.
 */
final class NodeScripts {
  private static final int NOT_FOUND = 127;

  private final Caller caller;

  NodeScripts(Caller caller) {
    this.caller = caller;
  }

  /**
   * @param words the arguments of {@code sh}
   */
  int run(List<String> words, Terminal terminal) {
    // Supports only the form that PIVM uses, with the script on standard input.
    boolean given = words.size() > 2 && words.subList(0, 2).equals(List.of("-s", "--"));
    if (!given && (words.size() < 4 || !words.getFirst().equals("-c"))) {
      return unknown(terminal);
    }
    List<String> verb = words.subList(given ? 2 : 3, words.size());
    if (!given && words.get(2).equals("pivm-attach")) {
      return new GuestEntry(caller, terminal).attach(verb);
    }
    if (!given && words.get(2).equals("pivm-reach")) {
      return new GuestConnection(caller).run(verb, terminal);
    }
    return caller.with(cluster -> {
      Node node = cluster.node(caller.node());
      return switch (given ? "pivm-network" : words.get(2)) {
        case "pivm-patch" ->
            new UpgradeScript(cluster, node.system(), node.bootedMillis()).run(verb, terminal::out);
        case "pivm-host" -> host(cluster, node, verb, terminal);
        case "pivm-network" -> network(cluster, node, verb, terminal);
        case "pivm-firewall" -> firewall(cluster, verb, terminal);
        case "pivm-download" -> download(cluster, verb);
        case "pivm-kit" -> new PrivateFiles(cluster).run(node, verb, terminal);
        case "pivm-register" -> register(cluster, node, verb.getFirst(), terminal);
        case "pivm-bridge" -> bridge(cluster, node, verb, terminal);
        case "pivm-copy" -> copy(cluster, node, verb.getFirst(), terminal);
        case "pivm-guest-file" -> new GuestFileScripts(cluster, node.name(), terminal).file(verb);
        case "pivm-raw-lines" ->
            new GuestFileScripts(cluster, node.name(), terminal).rawLines(verb);
        case "pivm-id-map" -> new GuestFileScripts(cluster, node.name(), terminal).idMap(verb);
        case "pivm-system-state" -> new HostState(cluster, node, terminal).run(verb);
        case "pivm-system-work", "pivm-system" -> new HostWork(cluster, node, terminal).run(verb);
        case "pivm-paths" -> new PathCommands(new NodeFiles(cluster, node)).look(verb, terminal);
        case "pivm-past" -> past(cluster, node, verb.subList(1, verb.size()), terminal);
        case "pivm-snippet" -> snippet(cluster, node, verb, terminal);
        default -> unknown(terminal);
      };
    });
  }

  /** {@code snapshot VMID NAME} and {@code archive VOLUME}, with one path as input. */
  private static int past(Cluster cluster, Node node, List<String> words, Terminal terminal) {
    String path = text(terminal).replaceFirst("(?s)\0.*", "");
    Map<String, GuestFile> files;
    if (words.getFirst().equals("snapshot")) {
      var guest = Objects.requireNonNull(cluster.findGuest(Integer.parseInt(words.get(1))));
      files = guest.system().filesIn(words.get(2));
    } else {
      Volume archive = cluster.storages().find(node.name(), words.get(1));
      if (archive == null || archive.isDamaged() || !words.getFirst().equals("archive")) {
        terminal.err("the archive is damaged or cut off\n");
        return 1;
      }
      files = archive.savedFiles();
    }
    terminal.out(Tar.of(files, path, "." + path));
    return 0;
  }

  private static int unknown(Terminal terminal) {
    terminal.err("sh: there is no shell on a simulated node\n");
    return NOT_FOUND;
  }

  /** Adds a guest's configuration or firewall file. */
  private static int register(Cluster cluster, Node node, String path, Terminal terminal) {
    int vmid = Integer.parseInt(path.replaceAll(".*/|\\..*", ""));
    if (cluster.findGuest(vmid) != null) {
      terminal.err("mv: File exists\n");
      return 1;
    }
    if (path.endsWith(".fw")) {
      cluster.firewall().write(path, text(terminal));
    } else {
      cluster.addGuest(
          vmid,
          ConfigText.read(path.contains("/lxc/") ? Kind.LXC : Kind.QEMU, text(terminal)),
          node.name());
    }
    cluster.changed();
    return 0;
  }

  /** {@code COPY ORIGINAL}. */
  private static int download(Cluster cluster, List<String> words) {
    ContainerSystem system =
        Objects.requireNonNull(cluster.findGuest(Integer.parseInt(words.getFirst()))).system();
    boolean works =
        Objects.requireNonNull(cluster.findGuest(Integer.parseInt(words.get(1)))).isRunning()
            && system.manager().equals("apt")
            && system.trouble() != ContainerSystem.Trouble.NO_NETWORK;
    return works ? 0 : 1;
  }

  /** {@code open NAME} and {@code drop PREFIX}. */
  private static int bridge(Cluster cluster, Node node, List<String> words, Terminal terminal) {
    String name = words.get(1);
    if (words.getFirst().equals("drop")) {
      node.temporaryBridges()
          .removeIf(bridge ->
              bridge.matches(name + "[a-z]")
                  && cluster.guests().stream()
                      .noneMatch(guest ->
                          guest.isRunning() && guest.config().text().contains("bridge=" + bridge)));
    } else if (!node.temporaryBridges().add(name)) {
      terminal.err("RTNETLINK answers: File exists\n");
      return 2;
    }
    return 0;
  }

  /**
   * Stores standard input as an image. A simulated terminal only carries text, so the checksum
   * isn't compared.
   */
  private static int copy(Cluster cluster, Node node, String volume, Terminal terminal) {
    if (cluster.storages().find(node.name(), volume) != null) {
      terminal.err(volume + " was created in the meantime and was not changed; plan again\n");
      return 1;
    }
    String[] parts = volume.split("[:/]", 3);
    byte[] data = text(terminal).getBytes(StandardCharsets.UTF_8);
    cluster
        .storages()
        .putFile(
            cluster.storages().get(parts[0]),
            node.name(),
            parts[1],
            parts[2],
            volume.substring(volume.lastIndexOf('.') + 1),
            data.length)
        .data(data);
    return 0;
  }

  /** {@code put VOLUME VMID BYTES} and {@code drop VOLUME}. */
  private static int snippet(Cluster cluster, Node node, List<String> words, Terminal terminal) {
    String volume = words.get(1);
    String name = volume.substring(volume.indexOf('/') + 1);
    Storage storage = cluster.storages().get(volume.substring(0, volume.indexOf(':')));
    boolean put = words.getFirst().equals("put");
    String old = put ? "snippets/pivm-setup-" + words.get(2) + "-" : "snippets/" + name;
    for (Volume one : List.copyOf(storage.space(node.name()).volumes())) {
      if (one.name().startsWith(old)) {
        cluster.storages().free(storage, node.name(), one);
      }
    }
    if (put) {
      byte[] data = text(terminal).getBytes(StandardCharsets.UTF_8);
      cluster
          .storages()
          .putFile(storage, node.name(), "snippets", name, "raw", data.length)
          .data(data);
    }
    return 0;
  }

  static String text(Terminal terminal) {
    var text = new StringBuilder();
    for (String line = terminal.line(); line != null; line = terminal.line()) {
      text.append(line).append('\n');
    }
    return text.toString();
  }

  private static int network(Cluster cluster, Node node, List<String> words, Terminal terminal) {
    NodeNetwork network = node.network();
    NetworkRollbackTimer back = network.back();
    try {
      switch (words.getFirst()) {
        case "arm" -> back.arm(cluster.time(), node, Integer.parseInt(words.get(1)), words.get(2));
        case "confirm" -> back.confirm(words.get(1));
        case "now" -> back.now(node);
        case "earlier" -> {
          terminal.out(JsonOut.write(List.copyOf(back.earlier(network).interfaces().values())));
          return 0;
        }
        case "restage" -> back.restage(network);
        case "unstage" -> back.unstage(network);
        case "status" -> {}
        case "pending" -> {
          String changes = network.changes(cluster.time().millis());
          terminal.out(changes == null ? "" : changes);
          return 0;
        }
        // The router is reachable.
        case "outside" -> {
          return 0;
        }
        default -> {
          return 64;
        }
      }
    } catch (ApiError refused) {
      terminal.err(refused.text() + "\n");
      return 1;
    }
    terminal.out(back.status(cluster.time()));
    return 0;
  }

  private static int firewall(Cluster cluster, List<String> words, Terminal terminal) {
    try {
      terminal.out(cluster.firewall().back().run(cluster.time(), words));
      return 0;
    } catch (ApiError refused) {
      terminal.err(refused.text() + "\n");
      return 1;
    }
  }

  private static int host(Cluster cluster, Node node, List<String> words, Terminal terminal) {
    switch (words.getFirst()) {
      case "facts", "look" -> {
        state(cluster, node, terminal);
        facts(node, terminal);
      }
      case "state" -> state(cluster, node, terminal);
      case "archive" ->
          terminal.out("kept " + words.get(1) + "/" + words.get(2) + "/etc.tar.gz 12345\n");
      case "maintenance" -> HaApi.maintenance(cluster, words.get(2), words.get(1).equals("enable"));
      case "check" -> {
        terminal.out(node.system().isHealthy() ? "health 0 \n" : "health 1 not well\n");
        return node.system().isHealthy() ? 0 : 1;
      }
      case "refresh", "tidy", "onboot", "offboot" -> {}
      default -> {
        return 64;
      }
    }
    return 0;
  }

  private static void state(Cluster cluster, Node node, Terminal terminal) {
    terminal.out(
        "boot "
            + node.name()
            + "-"
            + node.boots()
            + "\nuptime "
            + node.uptime(cluster.time().millis())
            + "\nkernel 6.17.2-1-pve\n");
  }

  private static void facts(Node node, Terminal terminal) {
    ContainerSystem system = node.system();
    terminal.out("free-root 20000000\n");
    system.services().forEach(name -> terminal.out("service " + name + "\n"));
    for (Map.Entry<String, String> one : system.newer().entrySet()) {
      terminal.out(
          "upgrade "
              + one.getKey()
              + " "
              + system.packages().get(one.getKey())
              + " "
              + one.getValue()
              + (system.fixes().contains(one.getKey()) ? " security" : " other")
              + "\n");
    }
    if (node.host()
        .lines("/var/lib/pivm/system/record")
        .anyMatch(line -> line.matches("boot:\\S+ boot-" + node.boots() + " .*"))) {
      terminal.out("kernel-settings changed\n");
    }
    if (node.network().pending() != null) {
      terminal.out("pending network\n");
    }
    if (system.trouble() == ContainerSystem.Trouble.BROKEN) {
      terminal.out("unfinished dpkg\n");
    }
    if (system.trouble() == ContainerSystem.Trouble.REMOVES) {
      terminal.out("remove proxmox-ve\n");
    }
    terminal.out("end\n");
  }
}
