package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Pieces;

/** Compares who reaches one card before and after. Nothing is reported twice. Not thread-safe. */
final class RowChanges {
  /** The senders for whom some services change in the same way. */
  record Change(ConnectionChange.Kind kind, Senders senders, NumberSet services) {}

  /** Who reaches the card with one address family and choice of source ports, by service. */
  record Rows(
      boolean v6,
      SourcePorts ports,
      Pieces<Bounds<Senders>> before,
      Pieces<Bounds<Senders>> after) {
    /**
     * Cards with different rules often change in the same way. IPv6's rows also tell what stays
     * open.
     */
    Rows narrowed() {
      return v6
          ? this
          : new Rows(
              false,
              ports,
              before.with(after, Rows::ifDifferent),
              after.with(before, Rows::ifDifferent));
    }

    private static Bounds<Senders> ifDifferent(Bounds<Senders> own, Bounds<Senders> other) {
      return own.equals(other) ? SenderTable.NOBODY : own;
    }
  }

  /** Regrouping takes quadratic time, and hardly shortens a long list. */
  private static final int MOST_REGROUPED = 32;

  private final NumberSet taken;
  private final Senders ignored;
  private final Senders added;
  private final Map<List<Rows>, List<Change>> known = new HashMap<>();
  private List<Rows> latest = List.of();
  private List<Change> latestChanges = List.of();

  /**
   * @param taken the addresses of hosts, which aren't listed as addresses too
   * @param ignored the senders that aren't compared
   * @param added the new senders, for whom nothing closes
   */
  RowChanges(NumberSet taken, Senders ignored, Senders added) {
    this.taken = taken;
    this.ignored = ignored;
    this.added = added;
  }

  /**
   * @param rows the most usual first; the others only add what differs from those before
   */
  List<Change> of(List<Rows> rows) {
    if (!rows.equals(latest)) {
      latest = rows;
      latestChanges = lookUp(rows);
    }
    return latestChanges;
  }

  private List<Change> lookUp(List<Rows> rows) {
    return known.computeIfAbsent(
        rows.stream().map(Rows::narrowed).toList(),
        _ -> Stream.concat(find(rows, true).stream(), find(rows, false).stream()).toList());
  }

  private List<Change> find(List<Rows> all, boolean opens) {
    List<Change> changes = new ArrayList<>();
    Pieces<Senders> shown = Pieces.all(opens ? ignored : ignored.or(added));
    for (Rows rows : all) {
      for (boolean certain :
          rows.before.equals(rows.after) ? List.<Boolean>of() : List.of(true, false)) {
        Pieces<Senders> found =
            rows.before
                .with(
                    rows.after,
                    (was, will) -> opens ? gained(was, will, certain) : gained(will, was, certain))
                .with(shown, Senders::minus);
        shown =
            shown.with(
                found,
                (old, more) ->
                    old.or(more)
                        .or(
                            Addresses.isInternet(more.outside())
                                ? Senders.at(Addresses.V6)
                                : Senders.NONE));
        Pieces<Senders> overV6 =
            opens || rows.v6
                ? Pieces.all(Senders.NONE)
                : found.with(afterOverV6(all, rows.ports), RowChanges::stillOpen);
        changes.addAll(
            lines(
                new ConnectionChange.Kind(opens, certain, rows.v6, false, rows.ports),
                found.with(overV6, Senders::minus)));
        changes.addAll(
            lines(new ConnectionChange.Kind(opens, certain, false, true, rows.ports), overV6));
      }
    }
    return changes;
  }

  private static Pieces<Bounds<Senders>> afterOverV6(List<Rows> all, SourcePorts ports) {
    return all.stream().filter(one -> one.v6 && one.ports == ports).findFirst().orElseThrow().after;
  }

  private static Senders stillOpen(Senders closed, Bounds<Senders> v6) {
    boolean internet =
        Addresses.isInternet(closed.outside()) && Addresses.isInternet(v6.possible().outside());
    return closed.and(
        new Senders(v6.possible().hosts(), internet ? NumberSet.ALL : NumberSet.NONE));
  }

  private List<Change> lines(ConnectionChange.Kind kind, Pieces<Senders> found) {
    List<Change> byService = new ArrayList<>();
    found
        .byValue()
        .forEach((senders, services) ->
            byService.add(new Change(kind, senders, services.and(kind.ports().services()))));
    byService.removeIf(one -> one.senders.isEmpty() || one.services.isEmpty());
    return (byService.size() > MOST_REGROUPED ? byService : bySender(byService))
        .stream()
            .map(one -> new Change(kind, one.senders.without(taken), one.services))
            .filter(one -> !one.senders.isEmpty())
            .toList();
  }

  /** Gives each sender a single line, so that no line seems to take back what another says. */
  private static List<Change> bySender(List<Change> byService) {
    List<Change> lines = List.of();
    for (Change next : byService) {
      List<Change> split = new ArrayList<>();
      Senders rest = next.senders;
      for (Change line : lines) {
        split.add(
            new Change(line.kind, line.senders.and(next.senders), line.services.or(next.services)));
        split.add(new Change(line.kind, line.senders.minus(next.senders), line.services));
        rest = rest.minus(line.senders);
      }
      split.add(new Change(next.kind, rest, next.services));
      lines = split.stream().filter(one -> !one.senders.isEmpty()).toList();
    }
    return lines;
  }

  private static Senders gained(Bounds<Senders> was, Bounds<Senders> will, boolean certain) {
    return certain
        ? will.certain().minus(was.possible())
        : will.possible().minus(was.possible()).or(will.certain().minus(was.certain()));
  }
}
