package pivm.server.page;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.SpelledNumbers;
import pivm.server.service.DatacenterView.ObjectList;
import pivm.server.service.DatacenterView.ObjectState;
import pivm.server.service.DatacenterView.Space;
import pivm.server.service.Overview.Fact;

/** The worst that can be said of some datacenter objects, or else their numbers. */
final class DatacenterHeadline {
  private static final Set<ObjectState> DIFFERING =
      EnumSet.of(ObjectState.DIFFERS, ObjectState.TO_CREATE, ObjectState.TO_REMOVE);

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
        .orElseGet(
            () -> SpelledNumbers.list(lists.stream().map(DatacenterHeadline::count).toList()));
  }

  private static Stream<String> differing(ObjectList list) {
    long number = list.objects().stream().filter(one -> DIFFERING.contains(one.state())).count();
    return number == 0
        ? Stream.of()
        : Stream.of(
            CountedNouns.of(number, list.noun() + " differs", list.noun() + "s differ")
                + " from git");
  }

  private static String count(ObjectList list) {
    return CountedNouns.of(
        list.objects().size(), (list.problem().isEmpty() ? "" : "visible ") + list.noun());
  }

  private DatacenterHeadline() {}
}
