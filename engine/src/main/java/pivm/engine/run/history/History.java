package pivm.engine.run.history;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The past runs of a cluster, read from their journals. */
public final class History {

  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final int LATEST = 5;

  private final Store store;

  public History(Store store) {
    this.store = store;
  }

  /**
   * Returns the name of a run.
   *
   * @param id distinguishes runs that started in the same second
   */
  public static String runName(Instant start, String id) {
    return TIMESTAMP.format(start) + "-" + id;
  }

  /**
   * Returns the name for a new run. The name must have a unique suffix, because users refer to a
   * run by the last characters of its name, and the same plan may be run twice.
   *
   * @param plan the id of the plan
   */
  public String newRun(Instant start, String plan) {
    boolean known = store.journals().stream().anyMatch(name -> name.endsWith(plan));
    return runName(start, known ? TextDigest.of(plan + start, plan.length() / 2) : plan);
  }

  /** Opens a run's journal for appending. */
  public RunJournal open(String run) {
    return new RunJournal(store.append(run));
  }

  /** Returns all runs, newest first. */
  public List<Run> runs() {
    return newestFirst().stream().map(this::read).toList();
  }

  /** Returns all runs, newest first. Each run's journal is only read when it is needed. */
  public Iterable<Run> latestFirst() {
    return () -> newestFirst().stream().map(this::read).iterator();
  }

  /** Returns the names of all runs, newest first. */
  public List<String> names() {
    return newestFirst();
  }

  /** Returns the run with exactly that name. */
  public Run named(String name) {
    return read(name);
  }

  /**
   * Returns the runs whose steps affected the given guest, newest first. Each run's journal is only
   * read when it is needed.
   */
  public Iterable<Run> runsAffecting(int vmid) {
    return () ->
        newestFirst().stream()
            .filter(name -> store.journal(name).contains("\"" + vmid + "/"))
            .map(this::read)
            .iterator();
  }

  /** Finds a run by its name or an unambiguous suffix. */
  public Optional<Run> run(String id) {
    List<String> names = store.journals();
    List<String> matches = names.stream().filter(name -> name.endsWith(id)).toList();
    if (names.contains(id)) {
      return Optional.of(read(id));
    }
    return matches.size() == 1 ? Optional.of(read(matches.getFirst())) : Optional.empty();
  }

  /**
   * Returns the runs that have no recorded end, oldest first. They were killed, or are still
   * running.
   */
  public List<Run> unfinished() {
    return store.journals().stream().flatMap(this::ifUnfinished).toList();
  }

  /** Every plan asks this, so a journal whose last line ends the run isn't parsed any further. */
  private Stream<Run> ifUnfinished(String name) {
    String text = store.journal(name);
    String last = text.substring(text.lastIndexOf('\n', text.length() - 2) + 1);
    return parse(name, last).ended() != null
        ? Stream.empty()
        : Stream.of(parse(name, text)).filter(run -> run.ended() == null);
  }

  /**
   * Returns a sentence for each container that a run has shut down for a restart and not started
   * again. Containers that the current run has shut down are included. Only the latest runs are
   * checked, because each run finishes what earlier runs left open.
   */
  public List<String> openRestarts() {
    return newestFirst().stream()
        .limit(LATEST)
        .flatMap(this::ifUnfinished)
        .flatMap(run -> run.openRestarts().stream())
        .map(one ->
            "container "
                + one.operation().vmid()
                + " was shut down for a restart, but the run ended before the container was started again: pivm resume starts it")
        .toList();
  }

  /**
   * A run's name contains its start time, accurate to one second. For runs that started in the same
   * second, the journals determine the order.
   */
  private List<String> newestFirst() {
    return store.journals().stream()
        .sorted((one, other) -> {
          int order = second(other).compareTo(second(one));
          return order != 0 ? order : began(other).compareTo(began(one));
        })
        .toList();
  }

  private static String second(String name) {
    return name.substring(0, Math.max(0, name.indexOf('-')));
  }

  private Instant began(String name) {
    JournalRecord.RunStarted start = read(name).started();
    return start == null ? Instant.EPOCH : start.at();
  }

  private Run read(String name) {
    return parse(name, store.journal(name));
  }

  /** Parses a journal. Incomplete lines, and lines written by later versions, are skipped. */
  static Run parse(String name, String text) {
    List<JournalRecord> records = new ArrayList<>();
    int damaged = 0;
    for (String line : text.lines().toList()) {
      if (line.isBlank()) {
        continue;
      }
      Parsed parsed = parseLine(line);
      damaged += parsed.damaged() ? 1 : 0;
      if (parsed.found() != null) {
        records.add(parsed.found());
      }
    }
    return new Run(name, records, damaged);
  }

  private record Parsed(@Nullable JournalRecord found, boolean damaged) {}

  private static Parsed parseLine(String line) {
    try {
      return JsonText.read(line) instanceof Json.Obj form
          ? new Parsed(RecordForm.read(form), false)
          : new Parsed(null, true);
    } catch (RuntimeException torn) {
      return new Parsed(null, true);
    }
  }
}
