package pivm.proxmox.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.proxmox.files.AtomicFile;

/** Stores the host keys and addresses that a cluster's nodes have named over ssh. */
record KnownNodes(Path folder, String authority) {
  /** A second name for each node's key, which no node can have. */
  static final String ANY_NODE = "_any";

  Path hostKeys() {
    return file("known_hosts");
  }

  void learnKeys(SshConnection.Identity from) throws IOException {
    write(hostKeys(), from.hostKeys().replaceAll("(?m)^(?=\\w)", ANY_NODE + ","));
  }

  /** Returns the addresses of a machine's fellow nodes, by node. */
  SortedMap<String, String> peers(SshHost host) {
    var peers = new TreeMap<String, String>();
    try {
      Files.readAllLines(peersFile(host)).stream()
          .filter(line -> line.matches("\\w[\\w.-]* [\\p{XDigit}:.]+"))
          .map(line -> line.split(" ", 2))
          .forEach(words -> peers.put(words[0], words[1]));
    } catch (IOException unknown) {
      // The next login to that machine names them.
    }
    return peers;
  }

  void learnPeers(SshHost host, SshConnection.Identity from) {
    var peers = new TreeMap<>(from.addresses());
    peers.remove(from.node());
    var text = new StringBuilder();
    peers.forEach((node, address) -> text.append(node).append(' ').append(address).append('\n'));
    try {
      write(peersFile(host), text.toString());
    } catch (IOException unwritable) {
      // This login works without them.
    }
  }

  private Path peersFile(SshHost host) {
    return file("peers-" + host.toString().replaceAll("[^\\w.-]", "_"));
  }

  private Path file(String name) {
    return folder.resolve(name + "-" + authority.replace(":", "").toLowerCase(Locale.ROOT));
  }

  private void write(Path file, String text) throws IOException {
    if (!Files.exists(file) || !Files.readString(file).equals(text)) {
      Files.createDirectories(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      AtomicFile.replace(file, text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
