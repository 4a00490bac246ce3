package pivm.engine.answers.cluster;

import java.util.List;
import java.util.Set;
import pivm.engine.answers.Query;
import pivm.engine.answers.StoredFiles;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.image.ImageState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.plan.ClusterSession;

/**
 * The state of each declared image.
 *
 * @param withUses true to find the guests that use them, which reads every configuration
 */
public record ImageQuery(Inventory seen, boolean withUses) implements Query<List<ImageState>> {
  @Override
  public List<ImageState> answer(ClusterSession cluster, Visibility viewer)
      throws InterruptedException {
    var images = cluster.images();
    var read = withUses ? images.withUses(seen) : images.observe(seen);
    return seenBy(read.states(cluster.declared().guests(), seen), viewer);
  }

  /** The images on all storages, whether they are declared or not. */
  public record Stored(Inventory seen) implements Query<StoredFiles> {
    @Override
    public StoredFiles answer(ClusterSession cluster, Visibility viewer) {
      viewer.requireEverything();
      return StoredFiles.read(
          cluster.connection().observer(), seen, Set.of("iso", "vztmpl", "import"));
    }
  }

  /** Filters a listing that several viewers share. */
  public static List<ImageState> seenBy(List<ImageState> all, Visibility viewer) {
    return all.stream()
        .filter(one ->
            one.at() == null
                || viewer.rights().has("/storage/" + one.at().storage(), "Datastore.Audit"))
        .map(one -> viewer.seesAllGuests() ? one : one.withoutUsers())
        .toList();
  }
}
