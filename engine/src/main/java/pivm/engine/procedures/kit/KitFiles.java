package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The files in a kit, by their relative paths. They are only ever held in memory. */
public final class KitFiles {
  /** The largest kit, in bytes. */
  static final int MOST_BYTES = 128 << 20;

  static final String SUMMARY = "kit.json";
  static final String UNDECLARED = "undeclared.json";

  static final String PVE = "pve/";
  static final String API = "api";
  static final String NODES = "nodes/";
  static final String SNIPPETS = "var/lib/vz/snippets/";
  static final String STORE = "store/";
  static final String HOLDS = "store/holds.json";
  static final String RUNS = "runs/";
  static final String MANIFESTS = "manifests/";
  static final String BUNDLE = "repository.bundle";
  static final String AGENT = "agent/";
  static final String MACHINE = "machine/";

  private final SortedMap<String, byte[]> contents = new TreeMap<>();
  private final Set<String> executable = new HashSet<>();

  KitFiles() {}

  /** True if a path can't leave the folder that it is unpacked into, or set up git there. */
  static boolean isSafe(String name) {
    return name.indexOf(0) < 0
        && Stream.of(name.split("/", -1))
            .noneMatch(
                part -> Set.of("", ".", "..", ".git").contains(part.toLowerCase(Locale.ROOT)));
  }

  void put(String name, byte[] content, boolean runs) {
    if (!isSafe(name)) {
      throw new IllegalArgumentException("it has a file with the invalid name " + name);
    }
    contents.put(name, content);
    if (runs) {
      executable.add(name);
    }
  }

  void put(String name, String text) {
    put(name, text.getBytes(StandardCharsets.UTF_8), false);
  }

  void put(String name, Json json) {
    put(name, JsonText.write(json) + "\n");
  }

  /** Returns the sorted paths that start with a prefix, without that prefix. */
  public List<String> below(String prefix) {
    return contents.tailMap(prefix).keySet().stream()
        .takeWhile(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .toList();
  }

  /** Returns the snippets on a node's storage {@code local}, by name. */
  SortedMap<String, byte[]> snippets(String node) {
    var all = new TreeMap<String, byte[]>();
    String folder = NODES + node + "/" + SNIPPETS;
    below(folder).forEach(name -> all.put(name, bytes(folder + name)));
    return all;
  }

  boolean has(String name) {
    return contents.containsKey(name);
  }

  boolean isExecutable(String name) {
    return executable.contains(name);
  }

  /** Returns no bytes if there is no such file. */
  byte[] bytes(String name) {
    return contents.getOrDefault(name, new byte[0]);
  }

  /** Returns an empty text if there is no such file. */
  public String text(String name) {
    return new String(bytes(name), StandardCharsets.UTF_8);
  }

  Json json(String name) {
    return has(name) ? JsonText.read(text(name)) : Json.Null.NULL;
  }

  /**
   * Writes the files below a prefix that a folder doesn't have, for their owner only, and returns
   * them.
   */
  List<Path> writeMissing(String prefix, Path folder) throws IOException {
    List<Path> written = new ArrayList<>();
    for (String name : below(prefix)) {
      Path file = folder.resolve(name);
      if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        OwnerOnly.replace(file, bytes(prefix + name));
        if (isExecutable(prefix + name)) {
          Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        }
        written.add(file);
      }
    }
    return written;
  }
}
