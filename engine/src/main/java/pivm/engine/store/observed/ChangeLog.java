package pivm.engine.store.observed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.store.Expiry;
import pivm.engine.store.Folders;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.JsonText;
import pivm.proxmox.json.ReadValues;

/**
 * The observed changes of a cluster, in files that are only appended to. A later line replaces one
 * with the same id. Each file is named after the time at which it was begun, so a question about
 * recent changes only reads the last ones.
 */
public final class ChangeLog {
  public static final Duration KEPT = Duration.ofDays(365);
  private static final long MOST_BYTES = 64 << 20;
  private static final long FILE_BYTES = 256 << 10;
  private static final Duration FILE_AGE = Duration.ofDays(7);

  private final Path folder;

  /**
   * @param changes newest first
   * @param damaged the files with lines that can't be read
   */
  public record Found(List<ObservedChange> changes, SortedSet<Path> damaged) {}

  public ChangeLog(Store store) {
    this.folder = store.folder().resolve("observed").resolve("changes");
  }

  /**
   * Returns null if there is no such change.
   *
   * @throws PivmException if its line is damaged
   */
  public @Nullable ObservedChange find(String id) {
    Found found = read(Instant.EPOCH, "\"id\":\"" + id + "\",\"object\"");
    if (!found.damaged().isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          "The record of change "
              + id
              + " in "
              + found.damaged().first()
              + " is damaged. Nothing was changed.");
    }
    return found.changes().isEmpty() ? null : found.changes().getFirst();
  }

  /** Returns the changes that were seen since a time. */
  public Found since(Instant since) {
    return read(since, "");
  }

  /** Returns an object's changes since it was last added, newest first. */
  public List<ObservedChange> of(ObjectKey object) {
    List<ObservedChange> own = new ArrayList<>();
    for (ObservedChange one : of(List.of(object), Instant.EPOCH)) {
      if (one.action() == ObservedChange.Action.REMOVED && !own.isEmpty()) {
        break;
      }
      own.add(one);
      if (one.action() == ObservedChange.Action.ADDED) {
        break;
      }
    }
    return own;
  }

  /** Returns the changes to some objects, newest first. */
  public List<ObservedChange> of(Collection<ObjectKey> objects, Instant since) {
    Set<String> keys =
        objects.stream()
            .map(one -> JsonText.write(RecordCodec.COMMON.write(one)))
            .collect(Collectors.toSet());
    return read(
            since,
            line -> {
              int start = line.indexOf("{\"kind\"");
              return start >= 0
                  && keys.contains(
                      line.substring(start, Math.max(start, line.indexOf("\"},", start) + 2)));
            })
        .changes();
  }

  /** Returns a value that changes with each write. */
  public String version() {
    try {
      List<Long> files = files();
      return files.isEmpty() ? "" : files.getLast() + " " + Files.size(file(files.getLast()));
    } catch (IOException unreadable) {
      return "";
    }
  }

  private Found read(Instant since, String text) {
    return read(since, line -> line.contains(text));
  }

  private Found read(Instant since, Predicate<String> wanted) {
    Map<String, ObservedChange> byId = new LinkedHashMap<>();
    var damaged = new TreeSet<Path>();
    try {
      for (long begun : files().reversed()) {
        String text = CheckedLine.text(file(begun));
        // A line without an end is being written, or will be written again.
        String whole = text.substring(0, text.lastIndexOf('\n') + 1);
        for (String line : whole.lines().filter(wanted).toList().reversed()) {
          ObservedChange change = parse(line);
          if (change == null) {
            damaged.add(file(begun));
          } else if (!change.seen().isBefore(since)) {
            byId.putIfAbsent(change.id(), change);
            report(change);
          }
        }
        if (begun < since.toEpochMilli()) {
          break;
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read the recorded changes in " + folder, unreadable);
    }
    return new Found(
        byId.values().stream()
            .sorted(
                Comparator.comparing(ObservedChange::seen)
                    .reversed()
                    .thenComparing(ObservedChange::action))
            .toList(),
        damaged);
  }

  /** An old value may be somebody's words, which an assistant's shell has to mark. */
  private static void report(ObservedChange change) {
    for (ObservedChange.Field field : change.fields()) {
      Stream.of(field.from(), field.to())
          .filter(Objects::nonNull)
          .forEach(value -> ReadValues.report(field.name(), value));
    }
  }

  private static @Nullable ObservedChange parse(String line) {
    String form = CheckedLine.read(line);
    try {
      return form == null
          ? null
          : RecordCodec.COMMON.read(ObservedChange.class, JsonText.read(form).asObject());
    } catch (IllegalArgumentException ofLaterRelease) {
      return null;
    }
  }

  /**
   * Adds or replaces changes, and deletes the oldest files. Only one caller may write at a time.
   */
  void append(List<ObservedChange> changes, Instant now) throws IOException {
    if (!changes.isEmpty()) {
      Path file = current(now);
      var text = new StringBuilder();
      changes.forEach(
          one -> text.append(CheckedLine.of(JsonText.write(RecordCodec.COMMON.write(one)))));
      try (FileChannel channel = OwnerOnly.open(file)) {
        int end = Files.readString(file, StandardCharsets.ISO_8859_1).lastIndexOf('\n') + 1;
        OwnerOnly.write(channel.truncate(end).position(end), text.toString());
        channel.force(false);
      }
    }
    List<Long> files = files();
    Instant reached = Expiry.reached(files.stream().map(Instant::ofEpochMilli), now);
    long bytes = 0;
    for (long begun : files.reversed()) {
      bytes += Files.size(file(begun));
      if (bytes > MOST_BYTES || begun < reached.minus(KEPT).minus(FILE_AGE).toEpochMilli()) {
        Files.delete(file(begun));
      }
    }
  }

  private Path current(Instant now) throws IOException {
    List<Long> files = files();
    long last = files.isEmpty() ? 0 : files.getLast();
    boolean full =
        files.isEmpty()
            || last < now.minus(FILE_AGE).toEpochMilli()
            || Files.size(file(last)) > FILE_BYTES;
    return file(full ? Math.max(last + 1, now.toEpochMilli()) : last);
  }

  private Path file(long begun) {
    return folder.resolve(begun + ".log");
  }

  private List<Long> files() throws IOException {
    return Folders.names(folder).stream()
        .filter(name -> name.matches("[1-9]\\d{0,17}\\.log"))
        .map(name -> Long.valueOf(name.replace(".log", "")))
        .sorted()
        .toList();
  }
}
