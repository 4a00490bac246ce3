package pivm.engine.kinds.network;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/**
 * A node's {@code /etc/hosts}. Undeclared lines are kept unchanged.
 *
 * @param digest Proxmox's digest of the file; Proxmox rejects a write if the file has changed since
 */
public record HostsFile(String text, String digest) {

  /** Parses the response to {@code GET /nodes/N/hosts}. */
  public static HostsFile of(Json answer) {
    return new HostsFile(answer.asObject().text("data", ""), answer.asObject().text("digest", ""));
  }

  /** Returns the file's text with the declared entries updated. */
  String with(List<DesiredNetwork.Host> hosts) {
    var entries = new LinkedHashMap<String, List<String>>();
    hosts.forEach(host -> entries.put(host.address(), host.names()));
    return with(entries).tidied().text();
  }

  /**
   * @param entries names by address; an address without names is removed
   */
  public HostsFile with(Map<String, List<String>> entries) {
    List<String> lines = new ArrayList<>(text.lines().toList());
    Map<String, List<String>> present = byAddress();
    entries.forEach((address, names) -> {
      if (!names.equals(present.getOrDefault(normal(address), List.of()))) {
        write(lines, address, names, present.containsKey(normal(address)));
      }
    });
    return withLines(lines);
  }

  private HostsFile withLines(List<String> lines) {
    return new HostsFile(lines.isEmpty() ? "" : String.join("\n", lines) + "\n", digest);
  }

  private static void write(
      List<String> lines, String address, List<String> names, boolean present) {
    int first = -1;
    for (int i = 0; present && i < lines.size(); i++) {
      if (normal(address).equals(address(lines.get(i)))) {
        first = first < 0 ? i : first;
        lines.remove(i--);
      }
    }
    if (!names.isEmpty()) {
      lines.add(first < 0 ? lines.size() : first, address + " " + String.join(" ", names));
    }
  }

  /**
   * Proxmox refuses to write an entry that is indented or followed by a comment (pve-common, {@code
   * write_etc_hosts} in INotify.pm), so such a comment moves above its entry.
   */
  public HostsFile tidied() {
    List<String> lines = new ArrayList<>();
    for (String line : text.lines().toList()) {
      int comment = line.indexOf('#');
      if (words(line).isEmpty()) {
        lines.add(line);
      } else if (comment < 0) {
        lines.add(line.stripLeading());
      } else {
        lines.add(decoded(line.substring(comment)));
        lines.add(line.substring(0, comment).strip());
      }
    }
    return withLines(lines);
  }

  /**
   * Describes how writing an address changes the file's layout.
   *
   * @param stays false if the address is removed
   */
  public List<String> rewrites(String address, boolean stays) {
    List<String> notes = new ArrayList<>();
    String own = normal(address);
    if (stays && text.lines().filter(line -> own.equals(address(line))).count() > 1) {
      notes.add("its lines are merged into one");
    }
    if (text.lines().anyMatch(line -> line.contains("#") && !words(line).isEmpty())) {
      notes.add("comments at the end of a line move above it, because Proxmox refuses them there");
    }
    return notes;
  }

  /** Proxmox only reads whole lines of comments as UTF-8, and all others byte by byte. */
  private static String decoded(String comment) {
    String text = new String(comment.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
            .equals(comment)
        ? text
        : comment;
  }

  /** Returns the reason why Proxmox wouldn't write this file; null if it would. */
  public @Nullable String problem() {
    return byAddress().entrySet().stream()
        .filter(one ->
            Subnet.address(one.getKey()) == null
                || !one.getValue().stream().allMatch(DesiredNetwork.Host::isName))
        .map(one ->
            "Proxmox refuses to write /etc/hosts while it has the line '"
                + one.getKey()
                + " "
                + String.join(" ", one.getValue())
                + "'; correct or remove that line")
        .findFirst()
        .orElse(null);
  }

  /**
   * Checks the node's own name in the next file; null if it is fine. Proxmox resolves this name to
   * find the node's address, and its services don't start if that fails.
   */
  public @Nullable String ownNameProblem(
      HostsFile next, String node, Predicate<String> isOwnAddress) {
    List<String> now = addresses(node);
    List<String> then = next.addresses(node);
    return now.isEmpty() || now.equals(then) || then.stream().anyMatch(isOwnAddress)
        ? null
        : "the name "
            + node
            + " would no longer resolve to one of the node's own addresses, which Proxmox needs; keep "
            + String.join(", ", now);
  }

  /** Returns the differences for each entry. */
  List<FieldChange> fields(List<DesiredNetwork.Host> hosts) {
    List<FieldChange> fields = new ArrayList<>();
    for (DesiredNetwork.Host host : hosts) {
      List<String> now = names(host.address());
      if (!now.equals(host.names())) {
        fields.add(
            new FieldChange(
                "hosts." + host.address(),
                joined(now),
                joined(host.names()),
                ChangeEffect.LIVE,
                ""));
      }
    }
    return fields;
  }

  private static @Nullable String joined(List<String> names) {
    return names.isEmpty() ? null : String.join(" ", names);
  }

  /**
   * Returns the host names listed for an address, in the order in which they appear in the file.
   */
  List<String> names(String address) {
    return byAddress().getOrDefault(address, List.of());
  }

  /** The names of each address, in the file's order. */
  public Map<String, List<String>> byAddress() {
    var found = new LinkedHashMap<String, List<String>>();
    for (String line : text.lines().toList()) {
      String address = address(line);
      if (address != null) {
        words(line).stream()
            .skip(1)
            .forEach(name -> found.computeIfAbsent(address, _ -> new ArrayList<>()).add(name));
      }
    }
    return found;
  }

  public List<String> addresses(String name) {
    return byAddress().entrySet().stream()
        .filter(one -> one.getValue().stream().anyMatch(name::equalsIgnoreCase))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static List<String> words(String line) {
    int comment = line.indexOf('#');
    String plain = (comment < 0 ? line : line.substring(0, comment)).trim();
    return plain.isEmpty() ? List.of() : Arrays.asList(CachedPatterns.of("\\s+").split(plain));
  }

  private static @Nullable String address(String line) {
    List<String> words = words(line);
    return words.isEmpty() ? null : normal(words.getFirst());
  }

  /** Returns an address in the spelling that this class returns. */
  public static String normal(String address) {
    return Objects.requireNonNullElse(Subnet.address(address), address);
  }
}
