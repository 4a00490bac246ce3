package pivm.engine.kinds.datacenter.mapping;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.proxmox.config.CachedPatterns;

/** The entries of a mapping's {@code map}. */
final class MapEntries {
  private MapEntries() {}

  /** The order of one node's entries is kept, because a VM gets the first free device. */
  static FieldFormat format(String type) {
    return new FieldFormat(
            "a list such as [{\"node\": \"pve-1\", …}]",
            line ->
                type.equals("dir")
                    ? directoryProblem(line)
                    : type.equals("usb") ? portProblem(line) : null)
        .normalized(text ->
            text.lines()
                .map(line -> type.equals("dir") ? line : device(line))
                .sorted(
                    Comparator.comparing(
                        line -> CollectionField.parts(line).getOrDefault("node", "")))
                .collect(Collectors.joining("\n")));
  }

  private static @Nullable String directoryProblem(String line) {
    String path = CollectionField.parts(line).get("path");
    return path == null || CachedPatterns.matches("/[^;=()].*", path)
        ? null
        : "has the path '" + path + "'; write an absolute path below /";
  }

  private static @Nullable String portProblem(String line) {
    String path = CollectionField.parts(line).get("path");
    return path == null || CachedPatterns.matches("\\d+-\\d+(\\.\\d+)*", path)
        ? null
        : "has the path '" + path + "'; write BUS-PORT, with a dot for each hub: 3-2.4";
  }

  /** When a VM starts, Proxmox compares these parts with the kernel's spelling. */
  private static String device(String line) {
    return Stream.of(line.split(",", -1))
        .map(part ->
            CachedPatterns.matches("(id|subsystem-id|path)=.*", part)
                ? CachedPatterns.of("(?<=[=;])(?=\\p{XDigit}{2}:\\p{XDigit}{2}\\b)")
                    .matcher(part.toLowerCase(Locale.ROOT).replace("0x", ""))
                    .replaceAll("0000:")
                : part)
        .collect(Collectors.joining(","));
  }

  /** Returns the parts of a mapping's entries by node, without their descriptions. */
  static SortedMap<String, List<Map<String, String>>> byNode(Map<String, String> mapping) {
    var entries = new TreeMap<String, List<Map<String, String>>>();
    mapping
        .getOrDefault("map", "")
        .lines()
        .map(CollectionField::parts)
        .forEach(parts -> {
          parts.remove("description");
          entries
              .computeIfAbsent(parts.getOrDefault("node", ""), _ -> new ArrayList<>())
              .add(parts);
        });
    return entries;
  }
}
