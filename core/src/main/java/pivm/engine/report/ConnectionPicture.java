package pivm.engine.report;

import java.util.Comparator;
import java.util.List;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ConnectionMap.Entrance;
import pivm.engine.model.reach.ConnectionMap.Filtering;
import pivm.engine.model.reach.ConnectionMap.Group;
import pivm.engine.model.reach.ConnectionMap.Mark;

/**
 * As many groups of a {@link pivm.engine.model.reach.ConnectionMap} as fit in one picture, in
 * words.
 *
 * @param page counted from 1
 * @param groups the number of groups on all pages
 */
public record ConnectionPicture(List<Receiver> receivers, int page, int groups) {
  public static final ConnectionPicture NONE = new ConnectionPicture(List.of(), 1, 0);
  public static final int PAGE_SIZE = 12;
  private static final int MOST_PORTS = 8;

  /**
   * @param party names it in a question; one of its members if it has no such name
   */
  public record Label(Kind kind, String name, String detail, String party) {
    /** What is named. */
    public enum Kind {
      INTERNET,
      NETWORK,
      HOSTS
    }
  }

  /**
   * @param more the number of further entries in {@code ports}, which are left out
   */
  public record Receiver(Label label, Filtering filtering, List<Ports> ports, int more) {}

  /** An {@link Entrance} in words. */
  public record Ports(Mark mark, String text, List<Label> from, List<Label> maybe) {}

  /** Changes come first, then what is open to the internet, then the largest groups. */
  public static ConnectionPicture of(List<Group> groups, ClusterNetwork network, int page) {
    var names = new GroupNames(network);
    int shown = Math.clamp(page, 1, Math.max(1, Math.ceilDiv(groups.size(), PAGE_SIZE)));
    return new ConnectionPicture(
        groups.stream()
            .sorted(
                Comparator.comparing((Group one) ->
                        one.entrances().stream()
                            .map(Entrance::mark)
                            .min(Comparator.naturalOrder())
                            .orElse(Mark.STAYS))
                    .thenComparing(one -> !one.isOpenToInternet())
                    .thenComparing(one ->
                        one.members().hosts().stream().noneMatch(host -> host.address().isGuest()))
                    .thenComparing(one -> one.filtering() != Filtering.OFF)
                    .thenComparingInt(one -> -one.members().hosts().size()))
            .skip((shown - 1L) * PAGE_SIZE)
            .limit(PAGE_SIZE)
            .map(one -> receiver(one, names))
            .toList(),
        shown,
        groups.size());
  }

  private static Receiver receiver(Group group, GroupNames names) {
    boolean inPlan = group.entrances().stream().anyMatch(one -> one.mark() != Mark.STAYS);
    List<Ports> ports =
        group.entrances().stream()
            .sorted(
                Comparator.comparing(Entrance::mark)
                    .thenComparing(one -> !one.from().hasInternet())
                    .thenComparing(one -> !one.from().outside().isEmpty()))
            .limit(MOST_PORTS)
            .map(one ->
                new Ports(
                    one.mark(),
                    Services.text(one.services()) + one.limit(),
                    names.senders(one.from(), inPlan),
                    names.senders(one.maybe(), inPlan)))
            .toList();
    return new Receiver(
        names.receivers(group.members()),
        group.filtering(),
        ports,
        group.entrances().size() - ports.size());
  }

  public boolean hasMore() {
    return page * PAGE_SIZE < groups;
  }
}
