package pivm.simulator.api.cluster;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Node;
import pivm.simulator.state.Task;

/** The cluster log and the node logs, which record when tasks start and end. */
public final class LogApi {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("MMM dd HH:mm:ss", Locale.ROOT);

  /** A log line of a node. */
  private record LogLine(long time, Node node, String tag, int pid, String user, String text) {}

  private LogApi() {}

  public static void register(Router router) {
    router.get("/cluster/log", LogApi::cluster);
    router.get("/nodes/{node}/syslog", LogApi::syslog);
    router.get("/nodes/{node}/journal", LogApi::journal);
    router.get("/nodes/{node}/report", LogApi::report);
  }

  private static List<LogLine> notes(Call call) {
    List<LogLine> notes = new ArrayList<>();
    for (var node : call.cluster().nodes()) {
      long start = node.bootedMillis() / 1000;
      notes.add(new LogLine(start, node, "cluster", 900, "root", "starting cluster log"));
    }
    for (var task : call.cluster().tasks().all()) {
      var node = call.cluster().findNode(task.node());
      if (node != null) {
        notes.add(note(task, node, task.startSeconds(), "starting task " + task.upid()));
        if (!task.isRunning()) {
          String end = "end task " + task.upid() + " " + task.exitStatus();
          notes.add(note(task, node, task.endSeconds(), end));
        }
      }
    }
    for (var note : call.cluster().notes()) {
      var node = call.cluster().findNode(note.node());
      if (node != null) {
        notes.add(new LogLine(note.seconds(), node, "pvedaemon", 1000, note.user(), note.text()));
      }
    }
    notes.sort(Comparator.comparingLong(LogLine::time));
    return notes;
  }

  private static LogLine note(Task task, Node node, long time, String text) {
    return new LogLine(time, node, "pvedaemon", task.pid(), task.user(), text);
  }

  /** Returns the entries, newest first (pve-cluster, src/logger.c). */
  private static List<Doc> cluster(Call call) {
    List<Doc> entries = new ArrayList<>();
    int number = 0;
    for (var note : notes(call)) {
      number++;
      entries.addFirst(
          new Doc()
              .put("uid", Integer.toString(number))
              .put("id", number + ":" + note.node().name())
              .put("time", note.time())
              .put("node", note.node().name())
              .put("pri", 6)
              .put("tag", note.tag())
              .put("pid", note.pid())
              .put("user", note.user())
              .put("msg", note.text()));
    }
    long most = call.number("max", 50);
    return entries.subList(0, (int) Math.min(most, entries.size()));
  }

  /** Returns what {@code journalctl -o short} prints, with its mark between two boots. */
  private static List<String> lines(Call call, Predicate<Node.JournalLine> wanted) {
    var node = call.cluster().node(call.node());
    List<Node.JournalLine> own = node.journal();
    List<Node.JournalLine> all = new ArrayList<>(own);
    for (LogLine note : notes(call)) {
      if (note.node().equals(node)) {
        int boot =
            own.stream()
                .filter(line -> line.seconds() <= note.time())
                .mapToInt(Node.JournalLine::boot)
                .max()
                .orElse(1);
        String text = note.tag() + "[" + note.pid() + "]: <" + note.user() + "> " + note.text();
        all.add(new Node.JournalLine(note.time(), boot, note.tag(), text));
      }
    }
    all.removeIf(wanted.negate());
    all.sort(
        Comparator.comparingInt(Node.JournalLine::boot)
            .thenComparingLong(Node.JournalLine::seconds));
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      Node.JournalLine line = all.get(i);
      if (i > 0 && all.get(i - 1).boot() != line.boot()) {
        lines.add("-- Boot %032x --".formatted(line.boot()));
      }
      var time = Instant.ofEpochSecond(line.seconds()).atZone(ZoneId.of(node.timeZone()));
      lines.add(STAMP.format(time) + " " + node.name() + " " + line.text());
    }
    return lines;
  }

  /** Reads a parameter that is in the node's time. */
  private static long seconds(Call call, String name, long otherwise) {
    if (!call.has(name)) {
      return otherwise;
    }
    String text = call.need(name);
    return LocalDateTime.parse(text.contains(" ") ? text.replace(' ', 'T') : text + "T00:00")
        .atZone(ZoneId.of(call.cluster().node(call.node()).timeZone()))
        .toEpochSecond();
  }

  /** Filters like {@code dump_journal} (pve-common, src/PVE/Tools.pm). */
  private static List<Doc> syslog(Call call) {
    long since = seconds(call, "since", 0);
    long until = seconds(call, "until", Long.MAX_VALUE);
    String unit = call.has("service") ? call.need("service").replaceFirst("\\.service$", "") : "";
    var lines =
        lines(
            call,
            line ->
                line.seconds() >= since
                    && line.seconds() <= until
                    && (unit.isEmpty() || unit.equals(line.unit())));
    if (lines.isEmpty()) {
      lines = List.of("-- No entries --");
    }
    int start = (int) Math.min(call.number("start", 0), lines.size());
    int end = (int) Math.min(start + call.number("limit", 50), lines.size());
    call.extraFields("total", lines.size());
    List<Doc> found = new ArrayList<>();
    for (int i = start; i < end; i++) {
      found.add(new Doc().put("n", i + 1).put("t", lines.get(i)));
    }
    return found;
  }

  private static List<String> journal(Call call) {
    var lines = lines(call, _ -> true);
    int most = (int) Math.min(call.number("lastentries", lines.size()), lines.size());
    return lines.subList(lines.size() - most, lines.size());
  }

  /** Returns the first sections of {@code pvereport}. */
  private static String report(Call call) {
    var node = call.cluster().node(call.node());
    return "==== general system info ====\n\n# hostname\n"
        + node.name()
        + "\n\n# pveversion --verbose\npve-manager: 9.2.11 (running version: 9.2.11)\n\n"
        + "# cat /etc/hosts\n"
        + node.network().hosts()
        + "\n==== info about storage ====\n\n==== info about virtual guests ====\n";
  }
}
