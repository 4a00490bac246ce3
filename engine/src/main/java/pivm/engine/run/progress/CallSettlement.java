package pivm.engine.run.progress;

import java.util.List;

/** The result that PIVM determined for a call whose answer was lost. */
public sealed interface CallSettlement {

  /** The evidence, as a sentence. */
  String evidence();

  /** The call succeeded. */
  record Done(String evidence, List<String> log) implements CallSettlement {}

  /** Proxmox reported an error. */
  record Failed(String evidence, String exitStatus, List<String> log) implements CallSettlement {}

  /** The call was never executed and can be repeated. */
  record NotDone(String evidence) implements CallSettlement {}

  /** The result can't be determined; the call must not be repeated. */
  record Unclear(String evidence) implements CallSettlement {}

  /** A required node is unreachable; the caller should try again later. */
  record OutOfReach(String evidence) implements CallSettlement {}

  /** The name in journals. */
  default String decision() {
    return switch (this) {
      case Done _ -> "done";
      case Failed _ -> "failed";
      case NotDone _ -> "not-done";
      case Unclear _, OutOfReach _ -> "unclear";
    };
  }
}
