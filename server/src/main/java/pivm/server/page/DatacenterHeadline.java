package pivm.server.page;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.ObjectState;
import pivm.engine.text.SpelledNumbers;
import pivm.server.service.DatacenterView.ObjectList;
import pivm.server.service.DatacenterView.Space;
import pivm.server.service.Overview.Fact;

/** The worst that can be said of some datacenter objects, or else their numbers. */
final class DatacenterHeadline {
  private static final Set<ObjectState> DIFFERING =
      EnumSet.of(ObjectState.DIFFERS, ObjectState.TO_CREATE, ObjectState.TO_REMOVE);

  private static final int MOST_COUNTS = 3;

  private record Usage(String storage, Space space) {
    long percent() {
      return SpelledNumbers.percent(space.used(), space.total());
    }

    String sentence() {
      return "Storage "
          + storage
          + (space.total() == 0 ? " reports no size" : " is " + percent() + " % full")
          + (space.node().isEmpty() ? "" : " on " + space.node());
    }
  }

  static String of(List<ObjectList> lists, List<Fact> concerns) {
    List<Usage> usages =
        lists.stream()
            .flatMap(list -> list.objects().stream())
            .flatMap(one -> one.space().stream().map(space -> new Usage(one.id(), space)))
            .toList();
    return usages.stream()
        .filter(one -> one.space().full())
        .max(Comparator.comparingLong(Usage::percent))
        .or(() -> usages.stream().filter(one -> one.space().total() == 0).findFirst())
        .map(Usage::sentence)
        .or(() -> lists.stream().flatMap(DatacenterHeadline::differing).findFirst())
        .or(() -> concerns.stream().map(Fact::sentence).findFirst())
        .orElseGet(() -> counts(lists));
  }

  private static boolean isSingle(ObjectList list) {
    return ClusterCollections.get(list.word()).isSingle();
  }

  private static String counts(List<ObjectList> lists) {
    if (lists.stream().allMatch(DatacenterHeadline::isSingle)) {
      return DatacenterPage.heading(lists.getFirst().noun());
    }
    List<ObjectList> countable = lists.stream().filter(list -> !isSingle(list)).toList();
    List<String> counts =
        countable.stream()
            .filter(list -> !list.objects().isEmpty())
            .map(DatacenterHeadline::count)
            .toList();
    return counts.size() > MOST_COUNTS
        ? String.join(", ", counts.subList(0, MOST_COUNTS)) + " and more"
        : SpelledNumbers.list(
            counts.isEmpty()
                ? countable.stream().limit(MOST_COUNTS).map(DatacenterHeadline::count).toList()
                : counts);
  }

  private static Stream<String> differing(ObjectList list) {
    long number = list.objects().stream().filter(one -> DIFFERING.contains(one.state())).count();
    return number == 0
        ? Stream.of()
        : Stream.of(
            (isSingle(list)
                    ? "The " + list.noun() + (list.noun().endsWith("s") ? " differ" : " differs")
                    : CountedNouns.of(number, list.noun()) + (number == 1 ? " differs" : " differ"))
                + " from the manifests");
  }

  private static String count(ObjectList list) {
    return CountedNouns.of(
        list.objects().size(), (list.problem().isEmpty() ? "" : "visible ") + list.noun());
  }

  private DatacenterHeadline() {}
}
