package pivm.engine.observe.trouble;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.GrantCommands;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.json.Json;

/**
 * Reads the end of a node's system log, with secrets masked.
 *
 * <p>Proxmox runs {@code journalctl -o short} for a period in the node's time, and returns its
 * first lines (pve-common, src/PVE/Tools.pm {@code dump_journal}). So this asks for ever longer
 * periods, until it has enough lines or a period has too many.
 *
 * @param user the connected user or token; null if unknown
 */
public record NodeLog(Proxmox proxmox, Inventory seen, @Nullable String user) {
  private static final String PRIVILEGE = "Sys.Syslog";

  /** Not a unit of systemd, but people ask for it like one. */
  private static final String KERNEL = "kernel";

  private static final int MOST_READ = 20_000;
  private static final Duration LONGEST_SEARCH = Duration.ofDays(30);
  private static final List<Duration> PERIODS =
      Stream.of("PT6M", "PT1H", "PT8H", "P2D", "P8D", "P30D").map(Duration::parse).toList();

  /** Clocks are often set during a boot, so its first lines are found by journalctl's mark. */
  private static final Duration BOOTING = Duration.ofMinutes(5);

  private static final Pattern BOOT = Pattern.compile("-- (Boot \\w+|Reboot) --");
  private static final Pattern SHUTDOWN =
      Pattern.compile("systemd-shutdown\\[1]|Reached target .*(Shutdown|Reboot|Power ?Off)");
  private static final int LAST_WORDS = 50;
  private static final DateTimeFormatter LOCAL =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  /**
   * What to read. An empty text doesn't narrow it down.
   *
   * @param find lines must contain one of these words, which {@code |} separates
   * @param since as {@link DateText#parse} takes it, in the node's time
   * @param previousBoot true to end where the node last went down
   */
  public record Query(
      String node,
      String unit,
      String find,
      String since,
      String until,
      boolean previousBoot,
      int limit) {}

  /**
   * @param lines the oldest first
   * @param notes PIVM's own sentences: what was searched, and how the previous boot ended
   */
  public record Excerpt(List<String> lines, List<String> notes) {}

  /**
   * @throws PivmException if the query is wrong, or the log can't be read
   */
  public Excerpt read(Query query) {
    String node = readable(query.node());
    if (!query.unit().matches("(\\w[\\w@.:*\\\\-]{0,127})?")) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, "A unit is a name such as pveproxy, pve-container@105 or kernel.");
    }
    DateText clock = clock(node);
    Instant booted = clock.now().minusSeconds(get(node, "status").integer("uptime", 0));
    Instant until = query.until().isEmpty() ? clock.now() : moment(query.until(), clock);
    boolean toBoot = query.previousBoot() && !until.isBefore(booted);
    until = toBoot ? booted : until;
    Instant since =
        query.since().isEmpty() ? until.minus(LONGEST_SEARCH) : moment(query.since(), clock);
    if (!since.isBefore(until)) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "The period is empty: it begins at %s, and ends at %s."
              .formatted(local(since, clock), local(until, clock)));
    }
    String unit = query.unit().equals(KERNEL) ? "" : query.unit();
    // A unit's log only has a mark between boots in which the unit has written something.
    boolean byMark = toBoot && unit.isEmpty();
    Instant end = byMark ? until.plus(BOOTING) : until.plusSeconds(toBoot ? 0 : 1);

    List<String> all = List.of();
    List<String> found = List.of();
    Instant reached = until;
    boolean tooMany = false;
    for (int i = 0; reached.isAfter(since) && entries(found) <= query.limit() && !tooMany; i++) {
      Instant from =
          i < PERIODS.size() && until.minus(PERIODS.get(i)).isAfter(since)
              ? until.minus(PERIODS.get(i))
              : since;
      List<String> lines = lines(node, unit, local(from, clock), local(end, clock));
      tooMany = lines == null;
      if (lines != null) {
        all = byMark ? beforeLastBoot(lines) : lines;
        found = matching(all, query);
        reached = from;
      }
    }

    List<String> notes = new ArrayList<>();
    String period = " from " + local(reached, clock) + " to " + local(until, clock);
    if (entries(found) > query.limit()) {
      notes.add(
          "The last "
              + CountedNouns.of(query.limit(), "line")
              + " up to "
              + local(until, clock)
              + "; there are more.");
    } else {
      notes.add(CountedNouns.of(entries(found), "line") + period + ".");
    }
    if (tooMany) {
      notes.add(
          "Older lines weren't searched, because there are too many; name a unit, or an earlier end.");
    }
    notes.add(
        node + " last booted at " + local(booted, clock) + ". Times are in " + clock.zone() + ".");
    if (byMark && !all.isEmpty()) {
      notes.add(
          last(all, LAST_WORDS).stream().anyMatch(SHUTDOWN.asPredicate())
              ? "Before that, it shut down in order."
              : "Before that, its log ends without a shutdown, as after a power cut, a reset, a crash or HA's watchdog.");
    }
    return new Excerpt(last(found, query.limit()), notes);
  }

  /** Returns the node's name as Proxmox spells it. */
  private String readable(String name) {
    String node =
        seen.nodes().keySet().stream()
            .filter(name::equalsIgnoreCase)
            .findFirst()
            .orElseThrow(() ->
                new PivmException(
                    ExitCode.FAILED,
                    "There is no node %s; the nodes are %s."
                        .formatted(
                            PrintableText.line(name), String.join(", ", seen.nodes().keySet()))));
    requireRights(user, seen.rights(), node);
    if (!seen.online(node)) {
      throw new PivmException(
          ExitCode.UNREACHABLE,
          node
              + " is offline, so its log can't be read. The other nodes log its loss in the unit corosync.");
    }
    return node;
  }

  /**
   * @throws PivmException with the command that grants what is missing
   */
  public static void requireRights(@Nullable String user, AccessRights rights, String node) {
    String path = "/nodes/" + node;
    List<String> missing =
        Stream.of("Sys.Audit", PRIVILEGE).filter(one -> !rights.has(path, one)).toList();
    if (!missing.isEmpty()) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "Reading the log requires " + String.join(" and ", missing) + " on " + path + ".",
          "A person grants that as root on a node: "
              + new GrantCommands(user, rights, null).command(path, missing));
    }
  }

  private Json.Obj get(String node, String part) {
    return proxmox.call(ApiCall.get("/nodes/" + node + "/" + part)).asObject();
  }

  private DateText clock(String node) {
    Json.Obj time = get(node, "time");
    long now = time.integer("time", 0);
    ZoneId zone;
    try {
      zone = ZoneId.of(time.text("timezone", ""));
    } catch (DateTimeException unknown) {
      zone = ZoneOffset.ofTotalSeconds((int) (time.integer("localtime", now) - now));
    }
    return new DateText(zone, Instant.ofEpochSecond(now), true);
  }

  private static Instant moment(String words, DateText clock) {
    Instant moment = clock.parse(words);
    if (moment == null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          PrintableText.line(words) + " is no time such as 2h, 7d, 03:15 or 2026-12-17 03:15.");
    }
    return moment;
  }

  private static String local(Instant moment, DateText clock) {
    return LOCAL.format(moment.atZone(clock.zone()));
  }

  /** Returns null if the period has too many lines. */
  private @Nullable List<String> lines(String node, String unit, String since, String until) {
    ApiCall call =
        ApiCall.get("/nodes/" + node + "/syslog")
            .with("since", since)
            .with("until", until)
            .with("limit", MOST_READ);
    List<Json.Obj> rows =
        proxmox.call(unit.isEmpty() ? call : call.with("service", unit)).objects();
    return rows.size() >= MOST_READ
        ? null
        : rows.stream()
            .map(row -> row.text("t", ""))
            .filter(line -> !line.equals("no content") && (isBoot(line) || !line.startsWith("-- ")))
            .toList();
  }

  private static boolean isBoot(String line) {
    return line.startsWith("-- ") && BOOT.matcher(line).matches();
  }

  private static List<String> beforeLastBoot(List<String> lines) {
    int end = lines.size() - 1;
    while (end > 0 && !isBoot(lines.get(end))) {
      end--;
    }
    return lines.subList(0, Math.max(0, end));
  }

  /** Searches the masked lines, so that a search tells nothing about a secret. */
  private static List<String> matching(List<String> lines, Query query) {
    List<String> words =
        Stream.of(query.find().toLowerCase(Locale.ROOT).split("\\|", -1))
            .map(String::strip)
            .filter(word -> !word.isEmpty())
            .toList();
    Predicate<String> wanted =
        line ->
            (!query.unit().equals(KERNEL) || line.contains(" kernel: "))
                && (words.isEmpty()
                    || words.stream().anyMatch(line.toLowerCase(Locale.ROOT)::contains));
    List<String> found = new ArrayList<>();
    int entries = 0;
    for (int i = lines.size() - 1; i >= 0 && entries <= query.limit(); i--) {
      String line = lines.get(i);
      if (isBoot(line)) {
        found.add(line);
      } else if (wanted.test(line) && wanted.test(SecretText.masked(line))) {
        found.add(SecretText.masked(line));
        entries++;
      }
    }
    return entries == 0 ? List.of() : found.reversed();
  }

  private static long entries(List<String> lines) {
    return lines.stream().filter(line -> !isBoot(line)).count();
  }

  /** Returns the last entries, with the marks between them. */
  private static List<String> last(List<String> lines, int entries) {
    int start = lines.size();
    for (int left = entries; start > 0 && left > 0; start--) {
      left -= isBoot(lines.get(start - 1)) ? 0 : 1;
    }
    return List.copyOf(lines.subList(start, lines.size()));
  }
}
