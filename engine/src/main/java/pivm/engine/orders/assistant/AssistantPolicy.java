package pivm.engine.orders.assistant;

import pivm.engine.answers.GuestLog;
import pivm.engine.answers.RecordQuery;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.Store;
import pivm.engine.text.Worded;
import pivm.proxmox.json.Json;

/**
 * The permissions of AI assistants on a cluster. They are stored with the cluster's approvals,
 * where an assistant's tools can't change them.
 *
 * @param stopped true if no plan of an assistant may start, as of the last reading of the cluster's
 *     books
 * @param hasRead true if an assistant has read untrusted text, which may contain instructions
 * @param guestLogs true if assistants may read the logs in guests
 */
public record AssistantPolicy(
    Mode mode, boolean stopped, boolean hasRead, AssistantLimits limits, boolean guestLogs) {
  private static final String DOCUMENT = GuestLog.RULES;
  private static final AssistantPolicy USUAL =
      new AssistantPolicy(Mode.PROPOSE, false, false, AssistantLimits.none(), false);
  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          new Adapter<>(Mode.class, mode -> Json.of(mode.word()), AssistantPolicy::mode),
          new Adapter<>(
              AssistantLimits.class,
              AssistantLimits::form,
              json -> AssistantLimits.of(json.asObject())));

  /** The modes, ordered from the fewest permissions to the most. */
  public enum Mode implements Worded {
    /** Reads only, without planning. */
    OBSERVE,
    /** Each plan needs a person's approval. */
    PROPOSE,
    /** Plans that need no approval are applied directly. */
    OPERATE
  }

  /** Asks for the rules as they are stored. */
  public static final RecordQuery<AssistantPolicy> STORED = (store, _) -> of(store);

  public static AssistantPolicy of(Store store) {
    return CODEC.read(USUAL, store.read(DOCUMENT).asObject());
  }

  /** First reads the emergency stop from the cluster, and passes on what only a copy has. */
  public static AssistantPolicy shared(Store store, ClusterBooks books) {
    boolean stopped = books.shareEmergencyStop();
    AssistantPolicy stored = of(store);
    return new AssistantPolicy(
        stored.mode, stopped, stored.hasRead, stored.limits, stored.guestLogs);
  }

  /** An unknown mode, written by a later version, is treated as the most restrictive mode. */
  private static Mode mode(Json word) {
    for (Mode one : Mode.values()) {
      if (one.word().equals(word.asText())) {
        return one;
      }
    }
    return Mode.OBSERVE;
  }

  /** Sets the limits. */
  public static void limit(Store store, AssistantLimits limits) {
    change(store, "limits", limits.form());
  }

  /** Sets the mode and keeps the other settings. */
  public static void allow(Store store, Mode mode) {
    change(store, "mode", Json.of(mode.word()));
  }

  public static void allowGuestLogs(Store store, boolean allowed) {
    change(store, GuestLog.CONSENT, Json.of(allowed));
  }

  /** Records that an assistant has read untrusted text, or that a person has cleared that flag. */
  public static void read(Store store, boolean hasRead) {
    change(store, "hasRead", Json.of(hasRead));
  }

  private static void change(Store store, String name, Json value) {
    store.change(DOCUMENT, before -> before.asObject().with(name, value));
  }
}
