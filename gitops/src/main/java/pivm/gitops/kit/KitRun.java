package pivm.gitops.kit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.answers.RecordQuery;
import pivm.engine.model.settings.KitKeys;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Instruction;
import pivm.engine.orders.RecordChange;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitDestination;
import pivm.engine.procedures.kit.KitRecord;
import pivm.engine.procedures.kit.KitSummary;
import pivm.engine.procedures.kit.KitWriter;
import pivm.engine.store.Store;
import pivm.gitops.cluster.ManagedCluster;
import pivm.proxmox.TimeSource;

/**
 * A kit that was gathered and stored.
 *
 * @param verified true if a person has proven that their offline key opens it
 */
public record KitRun(Kit kit, KitWriter.Outcome outcome, boolean verified) {
  public static final RecordQuery<Optional<KitRecord>> LAST =
      (store, _) -> Optional.ofNullable(KitRecord.read(store));

  /** Records that a person has opened a kit; answers the key that the newest one needs instead. */
  public record Verified(KitSummary opened) implements RecordChange<Optional<String>> {
    @Override
    public Optional<String> write(Store store, ClusterBooks books) {
      KitRecord last = KitRecord.read(store);
      if (last == null) {
        return Optional.empty();
      }
      KitRecord.verified(store, opened, TimeSource.system().now());
      return Optional.of(last.summary().recipient()).filter(key -> !key.equals(opened.recipient()));
    }
  }

  /**
   * @param always false to write it only where it differs from the last one
   */
  public record Write(
      @Nullable ManagedCluster followed, List<KitDestination> destinations, boolean always)
      implements Instruction<KitRun> {
    @Override
    public KitRun carryOut(ClusterManager manager) throws IOException, InterruptedException {
      Kit kit = new KitSources(manager, followed).gather();
      Store store = manager.context().store();
      KitWriter.Outcome outcome =
          new KitWriter(
                  kit,
                  store,
                  manager.workspace().settings().integer(KitKeys.KEEP),
                  manager.connection().node() != null)
              .write(destinations, always);
      KitRecord last = KitRecord.read(store);
      return new KitRun(kit, outcome, last != null && last.verified() != null);
    }
  }

  public ExitCode exit() {
    return outcome.copies().isEmpty()
        ? ExitCode.FAILED
        : outcome.failures().isEmpty() && kit.summary().unread().isEmpty()
            ? ExitCode.DONE
            : ExitCode.PARTLY_DONE;
  }

  /** Returns what somebody has to look into. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>(outcome.failures());
    kit.summary().unread().forEach(what -> problems.add("The kit lacks " + what));
    if (outcome.copies().stream().allMatch(copy -> copy.risk() != null)) {
      problems.addAll(risks());
    }
    return problems;
  }

  public List<String> risks() {
    return outcome.copies().stream()
        .filter(copy -> copy.risk() != null)
        .map(copy -> copy.destination() + " would be lost with the cluster: " + copy.risk() + ".")
        .toList();
  }
}
