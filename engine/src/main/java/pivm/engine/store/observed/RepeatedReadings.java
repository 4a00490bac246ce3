package pivm.engine.store.observed;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.zip.CRC32;
import pivm.engine.memory.observed.LastSeen;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObjectPart;
import pivm.engine.memory.observed.Sighting;
import pivm.engine.store.Folders;
import pivm.engine.store.OwnerOnly;

/**
 * The readings that agree with the last one. Each is a file that is named after its checksum, and
 * lists what was read. Repeating a reading only sets that file's time, so an unchanged cluster
 * costs neither a comparison nor a written byte.
 */
record RepeatedReadings(Path folder) {
  private static final int MOST = 8;

  /** Returns false if this reading isn't known. */
  boolean repeat(Sighting sighting, String salt, Instant at) throws IOException {
    try {
      Files.setLastModifiedTime(file(sighting, salt), FileTime.from(at));
      return true;
    } catch (NoSuchFileException other) {
      return false;
    }
  }

  /** The new file's time is long ago, which says that it hasn't been repeated yet. */
  void add(Sighting sighting, String salt) throws IOException {
    var text =
        new StringBuilder(
            LastSeenFile.line(
                sighting.lists().entrySet().stream()
                    .filter(Map.Entry::getValue)
                    .map(Map.Entry::getKey)
                    .toList()));
    for (Sighting.Seen seen : sighting.objects()) {
      List<String> cells = new ArrayList<>(List.of(seen.key().kind(), seen.key().id()));
      seen.parts().keySet().forEach(part -> cells.add(part.name()));
      text.append(LastSeenFile.line(cells));
    }
    if (Folders.list(folder).size() >= MOST) {
      clear();
    }
    Path file = file(sighting, salt);
    try (FileChannel channel = OwnerOnly.open(file)) {
      OwnerOnly.write(channel, text.toString());
    }
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
  }

  /** Notes when each part was last seen unchanged. */
  void confirm(LastSeen last, Instant now) throws IOException {
    for (Path file : Folders.list(folder)) {
      Instant at = Files.getLastModifiedTime(file).toInstant();
      // A time with more than milliseconds is that of a copy of the folder.
      if (at.toEpochMilli() == 0
          || at.isAfter(now)
          || !at.equals(at.truncatedTo(ChronoUnit.MILLIS))) {
        continue;
      }
      String[] lines = CheckedLine.text(file).split("\n", -1);
      LastSeenFile.cells(lines[0]).forEachRemaining(list -> last.confirm(list, at));
      for (int i = 1; i < lines.length; i++) {
        Iterator<String> cells = LastSeenFile.cells(lines[i]);
        if (cells.hasNext()) {
          var key = new ObjectKey(cells.next(), cells.next());
          cells.forEachRemaining(part -> last.confirm(key, ObjectPart.valueOf(part), at));
        }
      }
    }
  }

  void clear() throws IOException {
    for (Path file : Folders.list(folder)) {
      Files.delete(file);
    }
  }

  private Path file(Sighting sighting, String salt) {
    var sum = new CRC32();
    var text = new StringBuilder(salt).append(sighting.lists());
    BiConsumer<String, String> value =
        (field, one) -> text.append(field).append('=').append(one).append('\n');
    for (Sighting.Seen seen : sighting.objects()) {
      text.append(seen.key().kind()).append(seen.key().id());
      seen.parts()
          .forEach((part, values) -> {
            text.append(part.name());
            values.forEach(value);
          });
      sum.update(text.toString().getBytes(StandardCharsets.UTF_8));
      text.setLength(0);
    }
    sum.update(text.toString().getBytes(StandardCharsets.UTF_8));
    return folder.resolve(Long.toHexString(sum.getValue()));
  }
}
