package pivm.engine.orders.records;

import java.util.List;
import pivm.engine.orders.RecordChange;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.books.Reach;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;

/** Stops all assistants, or lets them go on. The front end checks who may do the latter. */
public record EmergencyStop(boolean on) implements RecordChange<EmergencyStop.Result> {
  /** Answers whether the stop is on, and only brings this machine's copy up to date. */
  public static final RecordChange<Boolean> READ = (_, books) -> books.assistantsStopped();

  /** Brings the stop up to date everywhere, and returns the assistants' rules. */
  public static final RecordChange<AssistantPolicy> SHARE = AssistantPolicy::shared;

  /**
   * @param missed the plans that were ended, because their time came during the stop
   */
  public record Result(Reach reach, List<PlanRecord> missed) {}

  @Override
  public Result write(Store store, ClusterBooks books) {
    List<PlanRecord> missed =
        on ? List.of() : new ScheduledPlans(store).expireMissed(TimeSource.system().now());
    return new Result(books.stopAssistants(on), missed);
  }
}
