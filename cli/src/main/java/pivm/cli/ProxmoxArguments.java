package pivm.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.VolumeName;

/**
 * Rewrites the arguments of qm, pct, pvesm, pveum and vzdump into PIVM's. An option is only dropped
 * if PIVM does the same without it; {@code synonyms.txt} answers the others.
 */
final class ProxmoxArguments {
  private final List<String> words;

  private ProxmoxArguments(List<String> typed) {
    words = new ArrayList<>(typed);
  }

  /** Arguments that are valid for the command keep their meaning. */
  static List<String> translate(String command, List<String> typed) {
    var line = new ProxmoxArguments(typed);
    line.rewrite(command);
    return line.words;
  }

  private void rewrite(String command) {
    switch (command) {
      case "guest add" -> create();
      case "guest set" -> deleted("=null");
      case "storage set", "backup-job set" -> deleted("=");
      case "guest clone" -> flag("full", List.of("clone=full"), List.of("clone=linked"));
      case "guest remove" -> implied("purge");
      case "guest migrate" ->
          List.of("online", "live", "restart", "with-local-disks").forEach(this::implied);
      case "guest move-disk" -> flag("delete", List.of("--delete"), List.of());
      case "rollback" -> flag("start", List.of("--start"), null);
      case "snapshot" -> flag("vmstate", null, List.of());
      case "guest backup" -> {
        take("mode", "snapshot");
        take("compress", "zstd");
        flag("all", List.of("*"), List.of());
      }
      case "guest restore" -> restore();
      case "storage add" -> {
        if (startsWith("[a-z]+", "[A-Za-z][\\w.-]*") && !has("-*type(=.*)?")) {
          words.add("type=" + words.removeFirst());
        }
      }
      case "backup-job add" -> {
        if (!startsWith("[^=]+")) {
          Stream.ofNullable(take("id", ".+")).forEach(words::addFirst);
        }
      }
      case "permission add" -> permission();
      default -> {}
    }
  }

  /** {@code pct create VMID TEMPLATE}. */
  private void create() {
    if (startsWith("[\\w-]+", "[\\w.-]+:vztmpl/[^=]+")) {
      words.add(1, "--image");
    }
    flag("start", List.of("state=running"), List.of("state=stopped"));
    if (find("storage", "[\\w.-]+") >= 0 && find("rootfs", "[\\d.]+") >= 0) {
      words.add("storage=" + take("storage", ".*") + ":" + take("rootfs", ".*"));
    }
    int root = find("rootfs", "[\\w.-]+:.*");
    if (root >= 0) {
      take("storage", Pattern.quote(whole(root).split("[=:]", 3)[1]));
    }
  }

  private void deleted(String assignment) {
    String keys = take("delete", "\\w[\\w,-]*");
    if (keys != null) {
      Stream.of(keys.split(",")).forEach(key -> words.add(key + assignment));
    }
  }

  /** {@code pct restore VMID BACKUP} and {@code qmrestore BACKUP VMID}. */
  private void restore() {
    String backup = "[\\w.-]+:backup/.+";
    if (startsWith(backup, "\\d+")) {
      Collections.swap(words, 0, 1);
    }
    int owner = startsWith("\\d+", backup) ? new VolumeName(words.get(1), "").owner() : 0;
    if (startsWith("\\w[\\w.-]*", backup)) {
      words.add(1, "--backup");
    }
    if (owner != 0 && !words.getFirst().equals(Integer.toString(owner))) {
      words.addAll(List.of("--as", words.set(0, Integer.toString(owner))));
    }
    // Overwriting a guest takes its name all the same.
    implied("force");
    flag("start", List.of("--start"), null);
  }

  /** {@code pveum acl modify PATH --users USER --roles ROLE}. */
  private void permission() {
    String user = startsWith("/.*") ? take("users?", "[^,]+") : null;
    if (user != null) {
      words.set(0, user + ":" + words.getFirst());
      words.replaceAll(word -> word.matches("--?role") ? "--roles" : word);
    }
  }

  private boolean has(String pattern) {
    return words.stream().anyMatch(word -> word.matches(pattern));
  }

  private boolean startsWith(String... patterns) {
    for (int at = 0; at < patterns.length; at++) {
      if (at == words.size()
          || words.get(at).startsWith("-")
          || !words.get(at).matches(patterns[at])) {
        return false;
      }
    }
    return true;
  }

  private void implied(String name) {
    flag(name, List.of(), null);
  }

  /**
   * Replaces a switch, which Proxmox takes with or without a value.
   *
   * @param on null if PIVM has no equivalent, as for {@code off}
   */
  private void flag(String name, @Nullable List<String> on, @Nullable List<String> off) {
    if (find(name, "0|false") >= 0) {
      if (off != null) {
        take(name, "0|false");
        words.addAll(off);
      }
    } else if (on != null
        && (take(name, "1|true") != null || words.removeIf(word -> word.matches("--?" + name)))) {
      words.addAll(on);
    }
  }

  /** Returns the position of an option whose value matches a pattern; -1 if there is none. */
  private int find(String name, String value) {
    for (int at = 0; at < words.size(); at++) {
      if (whole(at).matches("--?" + name + "=(" + value + ")")) {
        return at;
      }
    }
    return -1;
  }

  /** Returns an option as {@code --name=value}. */
  private String whole(int at) {
    String word = words.get(at);
    return word.contains("=") || at + 1 == words.size() ? word : word + "=" + words.get(at + 1);
  }

  /** Removes such an option, and returns its value; null if there is none. */
  private @Nullable String take(String name, String value) {
    int at = find(name, value);
    if (at < 0) {
      return null;
    }
    String word = words.remove(at);
    return word.contains("=") ? word.substring(word.indexOf('=') + 1) : words.remove(at);
  }
}
