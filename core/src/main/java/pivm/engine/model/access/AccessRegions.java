package pivm.engine.model.access;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Splits objects into regions in which a holder has the same access, for the same reason, in each
 * of some states. One evaluation then answers for a whole region, so the work grows with a holder's
 * entries instead of with the number of guests.
 */
final class AccessRegions {
  private final AccessObjects objects;
  private final List<AccessEvaluator> states;

  /** The objects that only entries below the top level can tell apart. */
  private final Map<List<Object>, BitSet> kinds = new LinkedHashMap<>();

  /**
   * The sets of objects with the same parent and pools, by the deeper paths that they inherit from.
   */
  private final Map<String, List<BitSet>> heirs = new HashMap<>();

  AccessRegions(AccessObjects objects, List<AccessEvaluator> states) {
    this.objects = objects;
    this.states = states;
    Map<List<Object>, BitSet> families = new HashMap<>();
    for (int number = 0; number < objects.paths().size(); number++) {
      String path = objects.paths().get(number);
      String parent = path.substring(0, path.lastIndexOf('/'));
      String kind = AccessPaths.kind(path);
      List<List<String>> pools = states.stream().map(state -> state.poolsOf(path)).toList();
      kinds
          .computeIfAbsent(
              List.of(kind, pools.stream().map(List::isEmpty).toList()), _ -> new BitSet())
          .set(number);
      families.computeIfAbsent(List.of(parent, pools), _ -> family(parent, pools)).set(number);
    }
  }

  private BitSet family(String parent, List<List<String>> pools) {
    var family = new BitSet();
    Stream.concat(Stream.of(parent), pools.stream().flatMap(List::stream))
        .flatMap(path -> AccessPaths.levels(path).stream().skip(2))
        .distinct()
        .forEach(level -> heirs.computeIfAbsent(level, _ -> new ArrayList<>()).add(family));
    return family;
  }

  List<BitSet> of(AccessHolder holder) {
    var paths = new TreeSet<String>();
    states.forEach(state -> paths.addAll(state.entryPaths(holder)));
    List<BitSet> regions = new ArrayList<>();
    var taken = new BitSet();
    Consumer<BitSet> take =
        set -> {
          BitSet rest = AccessObjects.without(set, taken);
          if (!rest.isEmpty()) {
            regions.add(rest);
            taken.or(rest);
          }
        };
    paths.forEach(path -> take.accept(objects.setOf(List.of(path))));
    paths.forEach(path -> heirs.getOrDefault(path, List.of()).forEach(take));
    kinds.values().forEach(take);
    regions.sort(Comparator.comparingInt(region -> region.nextSetBit(0)));
    return regions;
  }
}
