package pivm.engine.store.observed;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.observed.LastSeen;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObjectPart;
import pivm.engine.store.OwnerOnly;

/**
 * Stores {@link LastSeen}: a line for the whole, and one for each object. Commands wait for it, so
 * its cells are only separated by tabs, which is read several times faster than JSON.
 */
record LastSeenFile(Path file) {
  private static final String FORMAT = "1";

  /** Only reads the first line. Returns null if the file is missing or useless. */
  @Nullable String salt() throws IOException {
    try (var in =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
      Iterator<String> head = cells(Objects.toString(in.readLine(), ""));
      return head.hasNext() && head.next().equals(FORMAT) ? head.next() : null;
    } catch (NoSuchFileException none) {
      return null;
    }
  }

  /** An object whose line is damaged counts as never read. */
  LastSeen read() throws IOException {
    String[] lines = CheckedLine.text(file).split("\n", -1);
    Iterator<String> head = cells(lines[0]);
    if (!head.hasNext() || !head.next().equals(FORMAT)) {
      return LastSeen.nothing(UUID.randomUUID().toString());
    }
    var last = new LastSeen(head.next(), new TreeMap<>(), new TreeMap<>(), time(head.next()));
    for (int i = 1; i < lines.length; i++) {
      Iterator<String> cells = cells(lines[i]);
      if (cells.hasNext()) {
        last.objects().put(new ObjectKey(cells.next(), cells.next()), object(cells));
      }
    }
    boolean whole = Integer.parseInt(head.next()) == last.objects().size();
    while (whole && head.hasNext()) {
      last.lists().put(head.next(), time(head.next()));
    }
    return last;
  }

  private static LastSeen.Known object(Iterator<String> cells) {
    var known = new LastSeen.Known(cells.next(), new EnumMap<>(ObjectPart.class));
    while (cells.hasNext()) {
      ObjectPart part = ObjectPart.valueOf(cells.next());
      Instant at = time(cells.next());
      String runs = cells.next();
      var values = new HashMap<String, String>();
      for (int left = Integer.parseInt(cells.next()); left > 0; left--) {
        values.put(cells.next(), cells.next());
      }
      known
          .parts()
          .put(
              part,
              new LastSeen.Values(
                  values, at, runs.isEmpty() ? List.of() : List.of(runs.split(","))));
    }
    return known;
  }

  void write(LastSeen last) throws IOException {
    List<String> head =
        new ArrayList<>(
            List.of(
                FORMAT,
                last.salt(),
                cell(last.changed()),
                Integer.toString(last.objects().size())));
    last.lists().forEach((list, at) -> Collections.addAll(head, list, cell(at)));
    var text = new StringBuilder(line(head));
    last.objects()
        .forEach((key, known) -> {
          List<String> cells = new ArrayList<>(List.of(key.kind(), key.id(), known.name()));
          known
              .parts()
              .forEach((part, one) -> {
                Collections.addAll(
                    cells,
                    part.name(),
                    cell(one.at()),
                    String.join(",", one.runs()),
                    Integer.toString(one.values().size()));
                one.values().forEach((field, value) -> Collections.addAll(cells, field, value));
              });
          text.append(line(cells));
        });
    OwnerOnly.replace(file, text.toString());
  }

  static String line(List<String> cells) {
    var text = new StringJoiner("\t");
    cells.forEach(
        cell -> text.add(cell.replace("%", "%p").replace("\t", "%t").replace("\n", "%n")));
    return CheckedLine.of(text.toString());
  }

  /** Returns nothing for a damaged line. */
  static Iterator<String> cells(String line) {
    String text = CheckedLine.read(line);
    if (text == null) {
      return Collections.emptyIterator();
    }
    List<String> cells = Arrays.asList(text.split("\t", -1));
    if (text.contains("%")) {
      cells.replaceAll(cell -> cell.replace("%n", "\n").replace("%t", "\t").replace("%p", "%"));
    }
    return cells.iterator();
  }

  private static Instant time(String cell) {
    return Instant.ofEpochMilli(Long.parseLong(cell));
  }

  private static String cell(Instant time) {
    return Long.toString(time.toEpochMilli());
  }
}
