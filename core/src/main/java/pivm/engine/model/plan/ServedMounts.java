package pivm.engine.model.plan;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.SystemChange;

/**
 * Takes the mounts that a guest serves out of their node's transaction, with what lies in their
 * folders. The guest can then start in between.
 */
final class ServedMounts {
  private ServedMounts() {}

  /**
   * @param servers for the step of each such mount, a step of its server
   */
  static List<Step> apart(List<Step> steps, Map<Step, Step> servers) {
    Map<String, Step> all = new LinkedHashMap<>();
    steps.forEach(step -> all.put(step.id(), step));
    // The nodes still take turns, and stop at the first that fails.
    Map<String, String> previous = new HashMap<>();
    for (Step commit : steps) {
      if (commit.operation() instanceof SystemChange change) {
        Map<String, List<CommitOperation.Write>> parts =
            change.writes().stream()
                .collect(
                    Collectors.groupingBy(
                        write -> part(write.operation(), commit, servers),
                        TreeMap::new,
                        Collectors.toList()));
        Set<String> first =
            parts.containsKey(commit.id())
                ? Set.of(commit.id())
                : Objects.requireNonNull(all.remove(commit.id())).after();
        all.replaceAll((_, step) -> {
          if (step.unit().equals(commit.unit())
              && step.operation() instanceof ObjectOperation write) {
            String part = part(write, commit, servers);
            return redirected(step, commit, Set.of(part)).inTransaction(part);
          }
          return redirected(step, commit, first);
        });
        parts.forEach((id, writes) -> {
          Step part =
              all.getOrDefault(
                  id,
                  new Step(id, first, change, commit.node())
                      .withEffect(commit.effect())
                      .withLanes(commit.lanes()));
          String turn =
              id.equals(commit.id()) ? null : previous.put(id.substring(commit.id().length()), id);
          all.put(
              id,
              part.requiring(turn == null ? List.of() : List.of(turn))
                  .with(new SystemChange(change.node(), writes))
                  .inTransaction(id));
        });
      }
    }
    return List.copyOf(all.values());
  }

  /**
   * Returns the id of the step that makes a write: one for each server, and the commit for the
   * rest. An object's id is its node and its path.
   */
  private static String part(ObjectOperation write, Step commit, Map<Step, Step> servers) {
    return servers.entrySet().stream()
        .filter(one -> NodePath.isWithin(write.id(), folder(one.getKey())))
        .min(Comparator.comparing(one -> folder(one.getKey())))
        .map(one -> commit.id() + "-after-" + one.getValue().vmid())
        .orElse(commit.id());
  }

  private static String folder(Step mount) {
    return ((ObjectOperation) mount.operation()).id();
  }

  /** Lets a step that waits for the commit wait for others instead. */
  private static Step redirected(Step step, Step commit, Set<String> others) {
    var after = new TreeSet<>(step.after());
    return after.remove(commit.id()) ? step.withAfter(after).requiring(others) : step;
  }
}
