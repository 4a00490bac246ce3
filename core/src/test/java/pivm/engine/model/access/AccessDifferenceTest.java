package pivm.engine.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pivm.engine.rails.World;

class AccessDifferenceTest {
  @Test
  void regionsGiveTheSameDifferenceAsComparingEveryHolderOnEveryPath() {
    long seed = Long.getLong("pivm.seed", 1);
    var random =
        new RandomPermissions(new Random(seed), IntStream.range(100, 108).boxed().toList(), "nas");
    var objects = new AccessObjects(random.paths(), new World().inventory());
    int differences = 0;
    for (int round = 0; round < 300; round++) {
      var draft = new AccessDraft(RandomPermissions.empty());
      random.creations().forEach(draft::apply);
      AccessEvaluator before = changed(draft, random, round % 60);
      AccessEvaluator after = changed(draft, random, 6);
      Set<String> found = new TreeSet<>();
      new AccessDifference(before, after, objects, Instant.EPOCH)
          .changes()
          .forEach((change, holders) -> {
            assertThat(change.reason()).as("seed %d: %s", seed, change).isNotEmpty();
            holders.stream()
                .filter(one -> !one.isGroup())
                .forEach(holder ->
                    change
                        .privileges()
                        .forEach((privileges, set) ->
                            objects
                                .paths(set)
                                .forEach(path ->
                                    found.add(change.wider() + holder.id() + path + privileges))));
          });
      Set<String> expected = surplus(true, after, before, objects);
      expected.addAll(surplus(false, before, after, objects));
      assertThat(found).as("seed %d, round %d", seed, round).isEqualTo(expected);
      differences += found.size();
    }
    assertThat(differences).isGreaterThan(1000);
  }

  private static AccessEvaluator changed(AccessDraft draft, RandomPermissions random, int calls) {
    IntStream.range(0, calls).forEach(_ -> draft.apply(random.change(draft.state())));
    return new AccessEvaluator(draft.state());
  }

  private static Set<String> surplus(
      boolean wider, AccessEvaluator more, AccessEvaluator less, AccessObjects objects) {
    Set<String> found = new TreeSet<>();
    for (AccessHolder holder : more.state().accounts()) {
      for (String path : objects.paths()) {
        List<String> extra =
            AccessPaths.usable(more.on(holder, path).privileges(), path).stream()
                .filter(one -> !less.has(holder, path, one))
                .toList();
        if (!extra.isEmpty()) {
          found.add(wider + holder.id() + path + extra);
        }
      }
    }
    return found;
  }
}
