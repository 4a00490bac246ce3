package pivm.engine.migration;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.store.DocumentMerge;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Format 1 kept a list as {@code NAME.jsonl}, with one element per line, and an object as a folder
 * with a file for each member. They count until {@code NAME.json} exists.
 */
final class FormerFiles {
  private static final String JSON = ".json";

  private FormerFiles() {}

  static Conversion of(String document) {
    return new Conversion(
        document,
        List.of(),
        store -> {
          Json former = read(store.folder(), document);
          return present -> DocumentMerge.of(present, former);
        },
        store -> retire(store.folder(), document));
  }

  private static Json read(Path folder, String document) {
    Path lines = folder.resolve(document + ".jsonl");
    Path members = folder.resolve(document);
    if (Files.exists(folder.resolve(document + JSON))
        || Files.exists(folder.resolve("in-database.json"))) {
      return Json.Null.NULL;
    }
    try {
      return Files.exists(lines)
          ? Json.array(
              Files.readAllLines(lines).stream()
                  .filter(line -> !line.isBlank())
                  .map(JsonText::read)
                  .toList())
          : Files.isDirectory(members) ? members(members) : Json.Null.NULL;
    } catch (IOException | JsonText.Malformed damaged) {
      throw new UncheckedIOException(
          "cannot read " + (Files.exists(lines) ? lines : members) + ": " + damaged.getMessage(),
          new IOException(damaged));
    }
  }

  private static Json members(Path folder) throws IOException {
    var members = Json.object();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        String name = String.valueOf(file.getFileName());
        if (name.endsWith(JSON)) {
          members.put(name.replace(JSON, ""), JsonText.read(Files.readString(file)));
        }
      }
    }
    return members.build();
  }

  /** A node has stored the document in the cluster file system, and not beside its former file. */
  private static void retire(Path folder, String document) {
    try {
      if (!read(folder, document).isNull()) {
        OwnerOnly.replace(folder.resolve(document + JSON), "null\n");
      }
    } catch (IOException unwritable) {
      throw new UncheckedIOException("cannot write in " + folder, unwritable);
    }
  }
}
