package pivm.engine.orders.records;

import org.jspecify.annotations.Nullable;
import pivm.engine.orders.RecordChange;
import pivm.engine.orders.assistant.AssistantLimits;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.store.Store;

/**
 * Changes the assistants' rules, and returns them. Null keeps a setting. The front end checks that
 * only a person widens them.
 */
public record PolicyChange(
    AssistantPolicy.@Nullable Mode mode,
    @Nullable AssistantLimits limits,
    @Nullable Boolean hasRead,
    @Nullable Boolean guestLogs)
    implements RecordChange<AssistantPolicy> {
  /** From then on, each plan needs approval. */
  public static final PolicyChange READ_UNTRUSTED = new PolicyChange(null, null, true, null);

  @Override
  public AssistantPolicy write(Store store, ClusterBooks books) {
    if (limits != null) {
      AssistantPolicy.limit(store, limits);
    }
    if (mode != null) {
      AssistantPolicy.allow(store, mode);
    }
    if (hasRead != null) {
      AssistantPolicy.read(store, hasRead);
    }
    if (guestLogs != null) {
      AssistantPolicy.allowGuestLogs(store, guestLogs);
    }
    return AssistantPolicy.of(store);
  }
}
