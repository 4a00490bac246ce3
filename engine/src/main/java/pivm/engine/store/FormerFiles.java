package pivm.engine.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Reads documents in the formats of earlier versions: {@code NAME.jsonl} with one element per line,
 * or a folder with a file for each member. These files are used until the next time the document is
 * written.
 */
final class FormerFiles {
  /** The documents that used to be folders. */
  static final Set<String> FOLDERS = Set.of("network");

  private static final String EXTENSION = ".json";

  /**
   * @param document the document's path without its suffix
   */
  static Json read(Path document) throws IOException {
    Path lines = document.resolveSibling(document.getFileName() + ".jsonl");
    if (Files.exists(lines)) {
      List<Json> elements = new ArrayList<>();
      for (String line : Files.readAllLines(lines)) {
        if (!line.isBlank()) {
          elements.add(JsonText.read(line));
        }
      }
      return Json.array(elements);
    }
    return Files.isDirectory(document) ? members(document) : Json.Null.NULL;
  }

  private static Json members(Path folder) throws IOException {
    var members = Json.object();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        String name = String.valueOf(file.getFileName());
        if (name.endsWith(EXTENSION)) {
          members.put(
              name.substring(0, name.length() - EXTENSION.length()),
              JsonText.read(Files.readString(file)));
        }
      }
    }
    return members.build();
  }

  private FormerFiles() {}
}
