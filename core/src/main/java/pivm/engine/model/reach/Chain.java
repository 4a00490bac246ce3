package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Pieces;

/**
 * Rules in the order in which Proxmox tries them. The first match decides, and the last one matches
 * everything.
 */
public record Chain(List<Match> matches) {
  private record Part(PacketSet accepted, PacketSet refused) {
    Part before(Part later) {
      return new Part(
          accepted.or(later.accepted.minus(refused)), refused.or(later.refused.minus(accepted)));
    }
  }

  static Chain open(String reason) {
    return new Chain(List.of(Match.accept(Packets.ALL, reason)));
  }

  static Chain unknown(String reason) {
    return new Chain(
        List.of(Match.drop(Packets.ALL, reason).unless(true), Match.accept(Packets.ALL, reason)));
  }

  /** Returns a copy that tries another match first. */
  Chain after(Match first) {
    return new Chain(Stream.concat(Stream.of(first), matches.stream()).toList());
  }

  /** Leaves out the matches that don't concern any of some services. */
  Chain about(NumberSet services) {
    List<Match> kept = new ArrayList<>();
    for (Match match : matches) {
      if (match.packets().services().overlaps(services)) {
        kept.add(match);
      }
    }
    return new Chain(kept);
  }

  /**
   * Returns the services of the matches between the common start and the common end of two chains.
   */
  NumberSet differingServices(Chain other) {
    int shorter = Math.min(matches.size(), other.matches.size());
    int start = 0;
    while (start < shorter && matches.get(start).equals(other.matches.get(start))) {
      start++;
    }
    int end = 0;
    while (start + end < shorter && fromEnd(end).equals(other.fromEnd(end))) {
      end++;
    }
    List<NumberSet> services = new ArrayList<>();
    for (List<Match> all : List.of(matches, other.matches)) {
      all.subList(start, all.size() - end)
          .forEach(match -> services.add(match.packets().services()));
    }
    return NumberSet.union(services);
  }

  boolean dependsOnOwnAddress() {
    return !matches.stream().allMatch(match -> match.packets().own().equals(NumberSet.ALL));
  }

  private Match fromEnd(int distance) {
    return matches.get(matches.size() - 1 - distance);
  }

  /** Returns the packets that pass. */
  public Bounds<PacketSet> accepted() {
    PacketSet certain = accepted(false);
    return new Bounds<>(
        certain, matches.stream().allMatch(Match::certain) ? certain : accepted(true));
  }

  private PacketSet accepted(boolean inDoubt) {
    List<Part> parts = new ArrayList<>();
    for (Match match : matches) {
      if (match.certain() || match.accepts() == inDoubt) {
        PacketSet packets = PacketSet.of(match.packets());
        parts.add(
            match.accepts()
                ? new Part(packets, PacketSet.NONE)
                : new Part(PacketSet.NONE, packets));
      }
    }
    while (!parts.isEmpty() && parts.getLast().accepted().isEmpty()) {
      parts.removeLast();
    }
    return Pieces.merged(parts, new Part(PacketSet.NONE, PacketSet.NONE), Part::before).accepted();
  }

  /** Returns the matches that may decide about any of some packets. */
  public List<Match> deciding(Packets packets) {
    if (matches.size() == 1) {
      return matches;
    }
    List<Match> met = new ArrayList<>();
    for (Match match : matches) {
      if (match.packets().overlaps(packets)) {
        if (met.isEmpty() && match.certain() && match.packets().covers(packets)) {
          return List.of(match);
        }
        met.add(match);
      }
    }
    if (met.size() == 2 && !met.getFirst().packets().covers(packets)) {
      return List.copyOf(met);
    }
    List<Match> deciding = new ArrayList<>();
    PacketSet rest = PacketSet.of(packets.widened(met.stream().map(Match::packets).toList()));
    for (int i = 0; i < met.size() && !rest.isEmpty(); i++) {
      Match match = met.get(i);
      PacketSet unmatched =
          match.packets().covers(packets)
              ? PacketSet.NONE
              : rest.minus(PacketSet.of(match.packets()));
      if (!unmatched.equals(rest)) {
        deciding.add(match);
      }
      rest = match.certain() ? unmatched : rest;
    }
    return List.copyOf(deciding);
  }

  /** Shortens chains to the matches that each of some packets' services can meet. */
  static Pieces<List<Chain>> byService(List<Chain> chains, Packets packets) {
    return Pieces.merged(
        chains.stream()
            .map(chain -> chain.met(packets).map(met -> List.of(new Chain(met))))
            .toList(),
        Pieces.all(List.of()),
        (one, two) -> one.with(two, Chain::joined));
  }

  private Pieces<List<Match>> met(Packets packets) {
    Packets anyService = packets.withServices(NumberSet.NONE);
    List<Pieces<List<Match>>> all = new ArrayList<>();
    for (Match match : matches) {
      if (match.packets().overlaps(packets)) {
        all.add(match.packets().services().choose(List.of(match), List.of()));
      }
    }
    return Pieces.merged(
        all,
        Pieces.all(List.of()),
        (one, two) ->
            one.with(
                two,
                (first, later) ->
                    !first.isEmpty()
                            && first.getLast().certain()
                            && first.getLast().packets().covers(anyService)
                        ? first
                        : joined(first, later)));
  }

  static <T> List<T> joined(List<T> first, List<T> second) {
    return first.isEmpty()
        ? second
        : second.isEmpty() ? first : Stream.concat(first.stream(), second.stream()).toList();
  }
}
