package pivm.engine.model.backup;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which of a guest's backups a retention keeps. Each rule keeps the newest backup of as
 * many periods as it says, and skips the periods that an earlier rule has covered (pve-storage,
 * src/PVE/Storage.pm {@code prune_mark_backup_group}).
 */
public final class Pruning {

  /**
   * One of a retention's rules.
   *
   * @param period returns the start of the period that contains a time
   */
  record Rule(int count, UnaryOperator<LocalDateTime> period) {}

  private Pruning() {}

  /**
   * Returns the rules in the order in which Proxmox applies them, without those that keep nothing.
   */
  static List<Rule> rules(Retention retention) {
    UnaryOperator<LocalDateTime> day = time -> time.truncatedTo(ChronoUnit.DAYS);
    return Stream.of(
            new Rule(retention.last(), time -> time),
            new Rule(retention.hourly(), time -> time.truncatedTo(ChronoUnit.HOURS)),
            new Rule(retention.daily(), day),
            new Rule(retention.weekly(), time -> day.apply(time).with(DayOfWeek.MONDAY)),
            new Rule(retention.monthly(), time -> day.apply(time).withDayOfMonth(1)),
            new Rule(retention.yearly(), time -> day.apply(time).withDayOfYear(1)))
        .filter(rule -> rule.count() > 0)
        .toList();
  }

  /** Returns the times of the backups that every one of the retentions keeps. */
  public static NavigableSet<Instant> kept(
      Collection<Retention> retentions, Collection<Instant> backups, ZoneId zone) {
    var all = new TreeSet<>(backups);
    var kept = new TreeSet<>(all);
    for (Retention retention : retentions) {
      if (!retention.keepsAll()) {
        kept.retainAll(kept(retention, all.descendingSet(), zone));
      }
    }
    return kept;
  }

  private static Set<Instant> kept(Retention retention, Set<Instant> newestFirst, ZoneId zone) {
    var kept = new HashSet<Instant>();
    var open = new LinkedHashSet<>(newestFirst);
    for (Rule rule : rules(retention)) {
      Function<Instant, LocalDateTime> period =
          time -> rule.period().apply(LocalDateTime.ofInstant(time, zone));
      Set<LocalDateTime> covered = kept.stream().map(period).collect(Collectors.toSet());
      var chosen = new HashSet<LocalDateTime>();
      for (Iterator<Instant> backups = open.iterator(); backups.hasNext(); ) {
        Instant backup = backups.next();
        LocalDateTime own = period.apply(backup);
        if (covered.contains(own)) {
          continue;
        }
        if (!chosen.contains(own) && chosen.size() >= rule.count()) {
          break;
        }
        if (chosen.add(own)) {
          kept.add(backup);
        }
        backups.remove();
      }
    }
    return kept;
  }
}
