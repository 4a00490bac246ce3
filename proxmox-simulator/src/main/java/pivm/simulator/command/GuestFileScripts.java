package pivm.simulator.command;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.simulator.config.Digests;
import pivm.simulator.config.LxcLines;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.HostSystem;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Volume;

/** The scripts that read and write snippets and raw lines. Every snippet counts as executable. */
record GuestFileScripts(Cluster cluster, String node, Terminal terminal) {
  private static final String FOLDER = "snippets/";

  /** {@code sums STORAGE}, {@code show STORAGE NAME} and {@code store STORAGE NAME SHA256}. */
  int file(List<String> words) {
    Storage storage;
    try {
      storage = cluster.storages().active(words.get(1), node);
    } catch (ApiError refused) {
      return failed(refused.text());
    }
    if (words.getFirst().equals("sums")) {
      for (Volume one : storage.space(node).volumes()) {
        if (one.name().startsWith(FOLDER + "pivm-")) {
          terminal.out(sha256(data(one)) + " x " + one.name().substring(FOLDER.length()) + "\n");
        }
      }
      return 0;
    }
    Volume present = cluster.storages().find(node, words.get(1) + ":" + FOLDER + words.get(2));
    if (words.getFirst().equals("show")) {
      if (present == null) {
        return failed("cannot open " + words.get(2) + ": No such file");
      }
      terminal.out(Base64.getEncoder().encodeToString(data(present)) + "\n");
      return 0;
    }
    byte[] data = Base64.getMimeDecoder().decode(NodeScripts.text(terminal));
    if (!sha256(data).equals(words.get(3))) {
      return failed("the file is incomplete");
    }
    if (present != null) {
      cluster.storages().free(storage, node, present);
    }
    cluster
        .storages()
        .putFile(storage, node, "snippets", words.get(2), "snippet", data.length)
        .data(data);
    return 0;
  }

  /** {@code VMID DIGEST COUNT}. */
  int rawLines(List<String> words) {
    String text = NodeScripts.text(terminal);
    Guest guest = cluster.findGuest(Integer.parseInt(words.getFirst()));
    if (text.lines().count() != Long.parseLong(words.get(2))) {
      return failed("the lines are incomplete");
    }
    if (guest == null || !guest.node().equals(node)) {
      return failed(
          "Configuration file 'nodes/"
              + node
              + "/lxc/"
              + words.getFirst()
              + ".conf' does not exist");
    }
    if (guest.config().has("lock")) {
      return failed("CT is locked (" + guest.config().get("lock") + ")");
    }
    if (!guest.config().digest().equals(words.get(1))) {
      return failed("its configuration was changed meanwhile");
    }
    LxcLines.replace(guest.config(), text);
    cluster.changed();
    return 0;
  }

  /** Lets root map the ranges that follow the VMID, each as {@code u:1000:1000:1}. */
  int idMap(List<String> words) {
    HostSystem host = cluster.node(node).host();
    for (String range : words.subList(1, words.size())) {
      String[] parts = range.split(":", 3);
      String file = "/etc/sub" + parts[0] + "id";
      if (!parts[2].matches("1\\d{5}:.*")) {
        host.write(
            file,
            Stream.concat(host.lines(file), Stream.of("root:" + parts[2]))
                .distinct()
                .collect(Collectors.joining("\n", "", "\n")));
      }
    }
    return 0;
  }

  private static byte[] data(Volume volume) {
    return Objects.requireNonNullElse(volume.data(), new byte[0]);
  }

  private static String sha256(byte[] data) {
    return Digests.sha256(new String(data, StandardCharsets.UTF_8));
  }

  private int failed(String message) {
    terminal.err(message + "\n");
    return 1;
  }
}
