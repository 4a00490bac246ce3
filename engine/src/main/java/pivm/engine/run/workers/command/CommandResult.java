package pivm.engine.run.workers.command;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.Worded;

/**
 * What came of a command in one guest.
 *
 * @param exitCode null unless the command has ended
 * @param reason why there is no exit code; otherwise empty
 * @param output as the guest has written it, so it isn't safe to print; empty if it was streamed
 * @param cut true if there was more output
 * @param broken what worked before the command: {@code nginx no longer runs}
 * @param unchecked what should have been checked and couldn't be, with the reason
 */
public record CommandResult(
    int vmid,
    State state,
    @Nullable Integer exitCode,
    String reason,
    String output,
    String errors,
    boolean cut,
    List<String> broken,
    List<String> unchecked) {
  /** Begins the words for a command that may or may not have run. */
  public static final String RESULT_UNKNOWN = "result unknown: ";

  /** How far the command got. */
  public enum State implements Worded {
    ENDED,
    /** It has certainly not run. */
    SKIPPED,
    /** It has exceeded its limit. The reason says whether it still runs. */
    TIMED_OUT,
    /** It was ended because its run was stopped. */
    STOPPED,
    /** It may have run, or may still be running. */
    UNKNOWN
  }

  public CommandResult {
    broken = List.copyOf(broken);
    unchecked = List.copyOf(unchecked);
  }

  public static CommandResult without(int vmid, State state, String reason) {
    return new CommandResult(vmid, state, null, reason, "", "", false, List.of(), List.of());
  }

  CommandResult with(List<String> nowBroken, List<String> notChecked) {
    return new CommandResult(
        vmid, state, exitCode, reason, output, errors, cut, nowBroken, notChecked);
  }

  /** True if the command has succeeded, and isn't known to have broken anything. */
  public boolean isGood() {
    return exitCode != null && exitCode == 0 && broken.isEmpty();
  }

  /** Says how the command itself has ended. */
  public String end() {
    return switch (state) {
      case ENDED -> "exit code " + exitCode;
      case SKIPPED -> "not run: " + reason;
      case TIMED_OUT, STOPPED -> reason;
      case UNKNOWN -> RESULT_UNKNOWN + reason;
    };
  }

  /** Says everything but the output: {@code exit code 0; nginx no longer runs}. */
  public String sentence() {
    return String.join(
        "; ", Stream.of(List.of(end()), broken, unchecked).flatMap(List::stream).toList());
  }
}
