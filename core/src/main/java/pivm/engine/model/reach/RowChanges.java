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
      Pieces<Bounds<Senders>> after) {}

  private final NumberSet taken;
  private final Senders ignored;
  private final Senders added;
  private final Map<List<Rows>, List<Change>> known = new HashMap<>();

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
    return known.computeIfAbsent(
        rows, _ -> Stream.concat(find(rows, true).stream(), find(rows, false).stream()).toList());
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
        var kind = new ConnectionChange.Kind(opens, certain, rows.v6, rows.ports);
        found
            .map(one -> one.without(taken))
            .byValue()
            .forEach((senders, services) ->
                changes.add(new Change(kind, senders, services.and(rows.ports.services()))));
      }
    }
    changes.removeIf(one -> one.senders.isEmpty() || one.services.isEmpty());
    return changes;
  }

  private static Senders gained(Bounds<Senders> was, Bounds<Senders> will, boolean certain) {
    return certain
        ? will.certain().minus(was.possible())
        : will.possible().minus(was.possible()).or(will.certain().minus(was.certain()));
  }
}
