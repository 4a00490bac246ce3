package pivm.engine.procedures.guestupdate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.PrintableText;
import pivm.engine.store.Expiry;
import pivm.engine.store.Folders;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/**
 * Stores patching results outside the run's journal: the latest result of each guest, and a daily
 * log next to the manifests. Both are written as soon as a guest is finished, so that an
 * interrupted run loses nothing.
 */
final class PatchRecords {
  private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss");

  private final Store store;
  private final @Nullable Path logs;

  /** Loading the time zones takes long, and most commands write no log. */
  private final Supplier<ZoneId> zone;

  /**
   * @param logs folder for the logs; null for no logs
   */
  PatchRecords(Store store, @Nullable Path logs, Supplier<ZoneId> zone) {
    this.store = store;
    this.logs = logs;
    this.zone = zone;
  }

  /**
   * The result of a guest.
   *
   * @param at time of completion
   */
  record Entry(
      GuestType type,
      int vmid,
      String name,
      String node,
      Instant at,
      Duration took,
      PatchResult result) {
    String subject() {
      return type.manifestName() + " " + vmid;
    }
  }

  /**
   * The stored form of an entry.
   *
   * @param result stays JSON, because it may contain an outcome that only a later version knows
   */
  private record Stored(
      Instant at,
      String subject,
      String name,
      String node,
      long seconds,
      boolean good,
      String summary,
      Json.Obj result) {
    static final Stored DEFAULTS =
        new Stored(Instant.EPOCH, "", "", "", 0, false, "", Json.object().build());

    static Stored of(Json.Obj form) {
      return RecordCodec.COMMON.read(DEFAULTS, form);
    }
  }

  private static String document(GuestType type) {
    return type == GuestType.LXC ? "updates/containers" : "updates/vms";
  }

  /** The latest result of every guest of a type. */
  SortedMap<Integer, Json.Obj> last(GuestType type) {
    var last = new TreeMap<Integer, Json.Obj>();
    store
        .read(document(type))
        .asObject()
        .members()
        .forEach((vmid, form) -> last.put(Integer.parseInt(vmid), form.asObject()));
    return last;
  }

  /** Returns the time of a result from {@link #last}. */
  static Instant at(Json.Obj entry) {
    return Stored.of(entry).at();
  }

  /**
   * Stores a result.
   *
   * @param lines output of the package manager
   * @return why it could not be stored; null on success
   */
  synchronized @Nullable String add(Entry entry, List<String> lines) {
    try {
      keep(entry);
      log(entry, lines);
      return null;
    } catch (IOException | UncheckedIOException failed) {
      return "the result of " + entry.subject() + " could not be written: " + failed.getMessage();
    }
  }

  /** The duration of each guest's last upgrade in seconds. */
  SortedMap<Integer, Long> took() {
    var took = new TreeMap<Integer, Long>();
    for (GuestType type : GuestType.values()) {
      last(type).forEach((vmid, form) -> took.put(vmid, Stored.of(form).seconds()));
    }
    return took;
  }

  private void keep(Entry entry) {
    PatchResult result = entry.result();
    Json.Obj form =
        RecordCodec.COMMON.write(
            new Stored(
                entry.at(),
                entry.subject(),
                entry.name(),
                entry.node(),
                entry.took().toSeconds(),
                result.good(),
                result.summary(),
                result.form()));
    store.change(
        document(entry.type()), all -> all.asObject().with(Integer.toString(entry.vmid()), form));
  }

  private void log(Entry entry, List<String> lines) throws IOException {
    if (logs == null) {
      return;
    }
    var time = entry.at().atZone(zone.get());
    var text = new StringBuilder();
    text.append("== ")
        .append(time.toLocalDate())
        .append(' ')
        .append(CLOCK.format(time))
        .append(' ')
        .append(entry.subject())
        .append(" on ")
        .append(entry.node())
        .append(" (")
        .append(entry.took().toSeconds())
        .append(" s)\n");
    lines.forEach(line -> text.append("   ").append(plain(line)).append('\n'));
    for (PatchResult.Changed one : entry.result().packages()) {
      text.append(" * ")
          .append(plain(one.name()))
          .append(' ')
          .append(one.from() == null ? "(new)" : plain(one.from()))
          .append(" -> ")
          .append(one.to() == null ? "(removed)" : plain(one.to()))
          .append('\n');
    }
    text.append("-> ").append(plain(entry.result().summary())).append("\n\n");
    Files.createDirectories(logs);
    Files.writeString(
        logs.resolve(time.toLocalDate() + ".log"),
        text,
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /**
   * Removes control characters from a guest's output, since they could affect the terminal of
   * whoever reads the log.
   */
  private static String plain(String line) {
    return PrintableText.line(line.replace('\t', ' '));
  }

  /**
   * Deletes logs older than the given number of days; other files are kept.
   *
   * @throws IOException if the folder can't be read
   */
  void expire(int days, Instant now) throws IOException {
    Path folder = logs;
    if (folder == null || !Files.isDirectory(folder)) {
      return;
    }
    List<Path> all = Folders.list(folder);
    Stream<Instant> written =
        all.stream()
            .flatMap(log -> Stream.ofNullable(day(log)))
            .map(day -> day.atStartOfDay(zone.get()).toInstant());
    LocalDate oldest =
        LocalDate.ofInstant(Expiry.reached(written, now), zone.get()).minusDays(days);
    for (Path log : all) {
      LocalDate day = day(log);
      if (day != null && day.isBefore(oldest)) {
        Files.delete(log);
      }
    }
  }

  private static @Nullable LocalDate day(Path log) {
    String name = String.valueOf(log.getFileName());
    if (!name.endsWith(".log")) {
      return null;
    }
    try {
      return LocalDate.parse(name.substring(0, name.length() - ".log".length()));
    } catch (DateTimeParseException another) {
      return null;
    }
  }
}
