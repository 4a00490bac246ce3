package pivm.engine.procedures.maintenance;

import java.time.Instant;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/**
 * A node that is out of service.
 *
 * @param since null if unknown
 * @param by empty if unknown
 * @param reason the reason that the user gave; may be empty
 * @param emptied false while the node is being emptied or brought back, or if that was interrupted
 * @param away guests that have left it
 * @param off guests that were shut down
 */
public record OutOfService(
    String node,
    @Nullable Instant since,
    String by,
    String reason,
    boolean emptied,
    SortedSet<Integer> away,
    SortedSet<Integer> off) {

  /**
   * Describes the node's state, worded for the end of a sentence: {@code out of service since
   * 09:41, by mara@pam}.
   */
  public String words(DateText dates) {
    return "out of service"
        + (since == null ? "" : " since " + dates.since(since))
        + (by.isEmpty() ? "" : ", by " + PrintableText.line(by))
        + (reason.isEmpty() ? "" : ": “" + PrintableText.line(reason) + "”");
  }

  public Json.Obj form() {
    return RecordCodec.COMMON.write(this);
  }
}
