package pivm.cli.laws;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** An entry in one of the search's tables: a name, and the indented lines below it. */
record Block(String name, List<String> lines) {

  static List<Block> read(String table) {
    List<Block> blocks = new ArrayList<>();
    for (String line : resource("/pivm/laws/" + table).lines().toList()) {
      if (line.isBlank() || line.strip().startsWith("#")) {
        continue;
      }
      if (line.startsWith(" ")) {
        blocks.getLast().lines().add(line.strip());
      } else {
        blocks.add(new Block(line, new ArrayList<>()));
      }
    }
    return blocks;
  }

  static String resource(String path) {
    try (InputStream text = Block.class.getResourceAsStream(path)) {
      return new String(Objects.requireNonNull(text, path).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Returns the rest of each line that begins with the word. */
  List<String> all(String word) {
    return lines.stream()
        .filter(line -> line.startsWith(word + " "))
        .map(line -> line.substring(word.length() + 1))
        .toList();
  }

  boolean suits(Target target) {
    return !all("only").contains(target.other().word());
  }

  boolean needsSimulator() {
    return all("only").contains("simulator");
  }

  /** Returns the lines for the target, without their {@code ct:} or {@code vm:}. */
  List<String> linesFor(Target target) {
    return lines.stream()
        .filter(line -> !line.startsWith(target.other().word() + ": "))
        .map(line -> line.replaceFirst("^(ct|vm): ", ""))
        .filter(line -> !line.matches("(only|group|covers|shape) .*"))
        .toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
