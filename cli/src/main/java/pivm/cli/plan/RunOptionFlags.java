package pivm.cli.plan;

import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.model.plan.RunOptions;

/** The options that select a {@link RunOptions}. */
public final class RunOptionFlags {
  private static final String ONE_BY_ONE = "--one-by-one";
  private static final String GROW = "--grow-filesystems";

  /** Declares the options for an action on guests. */
  public static void declare(CommandOptions options) {
    options.flag(
        ONE_BY_ONE, "change one guest at a time; stop if a guest isn't healthy after its change");
  }

  /** Declares the options for applying manifests. */
  static void declareAll(CommandOptions options) {
    declare(options);
    declareGrowth(options);
  }

  public static void declareGrowth(CommandOptions options) {
    options.flag(
        GROW, "after a VM's disk has grown, enlarge its file system through the guest agent");
  }

  public static RunOptions of(CommandCall call) {
    return new RunOptions(call.parsed().has(ONE_BY_ONE), call.parsed().has(GROW));
  }

  private RunOptionFlags() {}
}
