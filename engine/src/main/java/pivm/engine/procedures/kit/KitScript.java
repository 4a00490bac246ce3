package pivm.engine.procedures.kit;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.PackagedText;
import pivm.proxmox.command.NodeShell;

/** Reads and writes files on a node with {@code kit.sh}. Contents never appear in arguments. */
record KitScript(NodeShell shell, String node) {
  /**
   * Runs a subcommand that prints files.
   *
   * @param verb {@code cluster} for {@code /etc/pve}, {@code node} for the node's own files
   */
  KitFiles read(String verb) throws IOException, InterruptedException {
    var files = new KitFiles();
    var content = new StringBuilder();
    List<String> lines = run(null, verb);
    if (!lines.contains("= end")) {
      throw new IOException("the answer of " + node + " was cut off");
    }
    for (String line : lines) {
      // Warnings of ssh arrive between the lines, and have none of these marks.
      if (line.startsWith("+ ")) {
        content.append(line, 2, line.length());
      } else if (line.startsWith("= file ")) {
        files.put(
            line.substring("= file ".length()),
            Base64.getDecoder().decode(content.toString()),
            false);
        content.setLength(0);
      }
    }
    return files;
  }

  /**
   * Replaces a file of {@code /etc/pve}, unless it has changed since it was read.
   *
   * @param before empty if it didn't exist
   */
  void replace(String name, byte[] before, byte[] content)
      throws IOException, InterruptedException {
    run(
        Base64.getEncoder().encodeToString(before)
            + "\n"
            + Base64.getEncoder().encodeToString(content)
            + "\n",
        "put",
        name);
  }

  /** Adds a file, unless it exists. The path has no leading slash, and the mode is octal. */
  void add(String path, String mode, byte[] content) throws IOException, InterruptedException {
    run(Base64.getEncoder().encodeToString(content) + "\n", "add", path, mode);
  }

  /**
   * Lets root map a range of ids, unless it may already.
   *
   * @param file {@code subuid} or {@code subgid}
   */
  void allowIds(String file, long first, long count) throws IOException, InterruptedException {
    run(null, "range", file, first + "-" + (first + count - 1));
  }

  private List<String> run(@Nullable String input, String... words)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("sh", "-c", PackagedText.of(KitScript.class, "kit.sh"), "pivm-kit"));
    command.addAll(List.of(words));
    List<String> lines = new ArrayList<>();
    shell
        .run(node, new NodeShell.Task(command, input, Duration.ofMinutes(3)), lines::add)
        .orFail(node + " did not respond");
    return lines;
  }
}
