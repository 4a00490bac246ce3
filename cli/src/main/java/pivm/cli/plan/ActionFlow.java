package pivm.cli.plan;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.model.action.Action;
import pivm.engine.orders.Manager;
import pivm.engine.orders.WaitingEdits;
import pivm.engine.request.Request;

/** Shows, schedules or runs an action's request. */
public record ActionFlow(CommandCall call, Manager manager) {
  static final String AT = "--at";
  private static final String FOR = "--for";

  /** Declares the options that all actions share. */
  public static void declare(Action action, CommandOptions options) {
    if (action.is(Action.Trait.SCHEDULABLE)) {
      options.value(AT, "TIME", "approve it now, and start it at this time: 22:00, \"Sat 22:00\"");
    }
    if (action.is(Action.Trait.SWITCHES_POWER)) {
      options.value(
          FOR, "TIME", "hold the guest for this time, such as 4h, instead of editing its entry");
    }
    ApplyFlow.declare(options).manifest();
  }

  /** Adds the time for which a start or stop is meant to last. */
  static Request.Act lasting(CommandCall call, Request.Act act, Instant start) {
    Duration time = call.parsed().accepts(FOR) ? call.parsed().time(FOR) : null;
    return time == null ? act : act.lasting(start.plus(time));
  }

  public ExitCode run(Request asked) throws IOException, InterruptedException {
    String at = call.parsed().given(AT);
    if (at != null) {
      return new ScheduleFlow(call, manager, call.followed().proposals() != null).run(asked, at);
    }
    Request request =
        asked instanceof Request.Act act
            ? manager.ask(
                WaitingEdits.with(
                    lasting(call, act, manager.time().now()),
                    new Prompt(call).present() && !call.parsed().has("--yes")))
            : asked;
    return new ApplyFlow(call, manager, request).apply();
  }

  /** Runs a further request of a command, whose first one has used up {@code --confirm}. */
  public ExitCode runNext(Request request) throws InterruptedException {
    manager.declared().forget();
    return new ApplyFlow(call, manager, request).withoutConfirmations().apply();
  }
}
