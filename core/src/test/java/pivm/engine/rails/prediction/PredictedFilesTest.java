package pivm.engine.rails.prediction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.inventory.ClusterVotes;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.PathFacts;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.World;

class PredictedFilesTest {
  private static final String OLD = "isos:iso/old.iso";
  private static final HostingFacts.Listing HERE = new HostingFacts.Listing("isos", "a", "iso");
  private static final HostingFacts.Listing THERE = new HostingFacts.Listing("isos", "b", "iso");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFetchedImageReachesOtherNodesOnlyOnSharedStorage(boolean shared) {
    var origin =
        new ImageOperation.Origin("debian", "", "https://example.org/new.iso", null, "", null, -1);
    var fetch = new ImageOperation.Download("isos", "iso", "new.iso", origin);
    Set<String> both = Set.of(OLD, fetch.volume());
    assertThat(after(fetch, shared))
        .isEqualTo(Map.of(HERE, both, THERE, shared ? both : Set.of(OLD)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeletedImageLeavesOtherNodesOnlyOnSharedStorage(boolean shared) {
    assertThat(after(new ImageOperation.Delete("isos", OLD, true), shared))
        .isEqualTo(Map.of(HERE, Set.of(), THERE, shared ? Set.of() : Set.of(OLD)));
  }

  private static Map<HostingFacts.Listing, Set<String>> after(
      ImageOperation image, boolean shared) {
    var listed =
        new HostingFacts(
            ClusterVotes.UNKNOWN,
            null,
            Map.of(HERE, Set.of(OLD), THERE, Set.of(OLD)),
            Map.of(),
            HostingFacts.UNREAD.machines(),
            Map.of(),
            Map.of(),
            List.of(),
            Map.of(),
            Set.of(),
            Map.of(),
            Map.of(),
            PathFacts.NONE,
            Map.of());
    var world = new World().node("a", 8, 1).node("b", 8, 1).storage("isos", "dir", shared, "iso");
    var step = new Step("image", World.set(), image, "a", ChangeEffect.NONE, 0, World.set());
    return PredictedState.after(world.inventory().withHosting(listed), List.of(step), World.NOW)
        .hosting()
        .files();
  }
}
