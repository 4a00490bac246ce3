package pivm.engine.answers;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inventory.Reading;
import pivm.engine.plan.ClusterSession;
import pivm.engine.run.workers.system.SystemReading;
import pivm.engine.text.UserText;

/**
 * Compares a file of the folder with its copies on some nodes. Answers those that differ, by id.
 */
public record FileCopies(String path, String text, Set<String> nodes)
    implements Query<SortedMap<String, FileCopies.State>> {
  public enum State {
    UNREAD,
    MISSING,
    OTHER
  }

  @Override
  public SortedMap<String, State> answer(ClusterSession cluster, Visibility viewer) {
    viewer.requireEverything();
    ClusterCollection row = SystemRows.FILES;
    SystemReading systems = cluster.declared().systems(cluster.connection().shell());
    String version =
        DeclaredContent.version(UserText.forUnix(text).getBytes(StandardCharsets.UTF_8));
    var differing = new TreeMap<String, State>();
    cluster
        .declared()
        .of(ResourceKinds.of(row))
        .onNodes(row, nodes)
        .objects()
        .forEach((id, entry) -> {
          if (path.equals(entry.value(DeclaredContent.SOURCE)) && !entry.absent()) {
            String sum =
                Reading.attempt(() -> systems.of(row.owner(id)).fact("sum", "/" + row.key(id)))
                    .orElse("?");
            if (!sum.startsWith(version)) {
              differing.put(
                  id, sum.equals("?") ? State.UNREAD : sum.isEmpty() ? State.MISSING : State.OTHER);
            }
          }
        });
    return differing;
  }
}
