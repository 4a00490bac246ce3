package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.FileLines;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.proxmox.json.JsonText;

/**
 * An append-only log of the objects that set-up created. One JSON line is written before each
 * object is created, and another afterwards. If only the first line exists for an object, set-up
 * was interrupted, and the object may or may not exist.
 */
public final class SetupRecord {
  /** The file's name in the state folder. */
  public static final String FILE = "setup.jsonl";

  /** The state of an object. */
  public enum Progress {
    MAKING,
    MADE,
    REMOVED
  }

  /**
   * The latest entry for an object.
   *
   * @param detail the value of {@link InstallPart#detail}
   * @param kept the value of {@link InstallPart#kept}
   */
  public record Entry(String what, String name, Progress progress, String detail, boolean kept) {}

  /** A line of the file. The time is only written for people who read the file. */
  private record Line(Instant at, Entry entry) {}

  private static final RecordCodec CODEC =
      RecordCodec.COMMON
          .withFlat(Entry.class)
          .with(Adapter.word(Progress.class, one -> one.name().toLowerCase(Locale.ROOT)));
  private static final Entry EMPTY = new Entry("", "", Progress.MAKING, "", false);

  private final @Nullable Path file;
  private final Map<String, Entry> entries = new LinkedHashMap<>();

  private SetupRecord(@Nullable Path file) {
    this.file = file;
  }

  /** Reads the record in a state folder; returns an empty one if there is no file. */
  public static SetupRecord in(Path state) throws IOException {
    Path file = state.resolve(FILE);
    var read = new SetupRecord(file);
    if (Files.exists(file)) {
      Files.readAllLines(file).forEach(read::take);
    }
    return read;
  }

  /**
   * Returns a record that is never written to disk. It is used for objects that must be kept when
   * PIVM is uninstalled from this machine.
   */
  public static SetupRecord unwritten() {
    return new SetupRecord(null);
  }

  /**
   * An incomplete last line means that the process was killed while writing that line, so it never
   * got as far as the next action.
   */
  private void take(String line) {
    try {
      note(CODEC.read(EMPTY, JsonText.read(line).asObject()));
    } catch (JsonText.Malformed | IllegalArgumentException torn) {
      return;
    }
  }

  private void note(Entry entry) {
    String key = key(entry.what(), entry.name());
    if (entry.progress() == Progress.REMOVED) {
      entries.remove(key);
    } else {
      entries.put(key, entry);
    }
  }

  private static String key(String type, String name) {
    return type + " " + name;
  }

  /** Returns the existing objects in the order in which they were created. */
  public List<Entry> entries() {
    return new ArrayList<>(entries.values());
  }

  /** Returns the entry for an object; null if set-up didn't create it. */
  @Nullable Entry find(InstallPart part) {
    return entries.get(key(part.type(), part.name()));
  }

  void write(InstallPart part, Progress progress) throws IOException {
    write(new Entry(part.type(), part.name(), progress, part.detail(), part.kept()));
  }

  void write(Entry entry) throws IOException {
    if (file != null) {
      append(file, entry);
    }
    note(entry);
  }

  private static void append(Path file, Entry entry) throws IOException {
    try (FileLines lines = FileLines.append(file)) {
      lines.write(JsonText.write(CODEC.write(new Line(Instant.now(), entry))), true);
    }
  }
}
