package pivm.engine.plan;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Leftover;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.Step;
import pivm.engine.report.LeftoverReport;
import pivm.engine.store.CachedDocument;
import pivm.engine.store.Store;

/** This machine's last search for leftovers, so that overviews need no call. */
public record LastLeftovers(Store store) {
  private CachedDocument<LeftoverReport> document() {
    return new CachedDocument<>(store, "leftovers", LeftoverReport.class);
  }

  /** Returns null if the cluster hasn't been searched from here. */
  public @Nullable LeftoverReport read() {
    return document().read();
  }

  void keep(LeftoverReport report) {
    document().write(report);
  }

  /** Takes out what a run has deleted, whichever command it came from. */
  public void after(List<Step> steps, Set<String> done) {
    LeftoverReport known = read();
    if (known != null) {
      List<Step> ran = steps.stream().filter(step -> done.contains(step.id())).toList();
      LeftoverReport rest = known.without(item -> ran.stream().anyMatch(one -> deletes(one, item)));
      if (!rest.equals(known)) {
        keep(rest);
      }
    }
  }

  private static boolean deletes(Step step, Leftover item) {
    boolean own = step.vmid() == item.vmid();
    return switch (step.operation()) {
      case VolumeDeletion deletion ->
          deletion.volume().equals(item.name())
              && (deletion.shared() || step.node().equals(item.node()));
      case Operation.DeleteSnapshot delete -> own && delete.name().equals(item.name());
      case Operation.RemoveBackup remove ->
          !remove.release() && remove.volume().equals(item.name());
      case Operation.Destroy _ ->
          own
              && item.kind() != Leftover.Kind.ORPHANED_DISK
              && item.kind() != Leftover.Kind.SAFETY_BACKUP;
      default -> false;
    };
  }
}
