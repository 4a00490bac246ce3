package pivm.cli.actions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import pivm.cli.nodes.StayingOptions;
import pivm.cli.plan.ActionFlow;
import pivm.cli.plan.RunOptionFlags;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.orders.Manager;
import pivm.engine.plan.ActionRequests;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.request.Request;

/**
 * The command of a declared action: its targets, then its required parameters. Other parameters are
 * options.
 */
public record ActionCommand(Action action) implements Command {
  private static final String TIMEOUT = "--timeout";

  /** Returns the commands of the actions that declare one. */
  public static List<CommandEntry> entries(Predicate<Action> which) {
    List<CommandEntry> entries = new ArrayList<>();
    for (Action action : Action.values()) {
      Action.Usage usage = action.usage();
      if (usage != null && which.test(action)) {
        entries.add(
            CommandEntry.of(
                usage.command(),
                usage.summary(),
                usage.help(),
                () -> new ActionCommand(action),
                usage.examples().toArray(String[]::new)));
      }
    }
    return entries;
  }

  private List<Parameter> required() {
    return action.parameters().stream().filter(Parameter::isRequired).toList();
  }

  private List<Parameter> optional() {
    return action.parameters().stream()
        .filter(one -> !one.isRequired() && !one.label().isEmpty())
        .toList();
  }

  @Override
  public void declare(CommandOptions options) {
    Action.Target target = action.target();
    int least = 1 + required().size();
    options.parameters(
        target.placeholder()
            + required().stream().map(one -> " " + one.placeholder()).collect(Collectors.joining()),
        least,
        target.isSingle() ? least : Integer.MAX_VALUE,
        target.meaning()
            + required().stream()
                .map(one -> "; then " + one.meaning())
                .collect(Collectors.joining()));
    optional().forEach(one -> options.value(one.option(), one.placeholder(), one.help()));
    if (action.is(Action.Trait.TIMED)) {
      options.value(
          TIMEOUT,
          "SECONDS",
          "how long the guest may take to shut down (default "
              + GuestActionPlanner.SHUTDOWN_SECONDS
              + ")");
    } else if (action.is(Action.Trait.SWITCHES_POWER)) {
      options.ignored(TIMEOUT, 1);
    }
    if (action.is(Action.Trait.ONE_BY_ONE)) {
      RunOptionFlags.declare(options);
    }
    if (action.is(Action.Trait.MOVES_ALL_GUESTS)) {
      StayingOptions.declare(options);
    }
    if (action.is(Action.Trait.CONTINUES)) {
      options.flag("--continue", "only finish an interrupted run");
    }
    if (action == Action.MOVE_DISK) {
      options.flag(
          DiskOriginal.OPTION, "then delete the old volume, which you approve at the terminal");
    }
    ActionFlow.declare(action, options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    List<String> targets = words.subList(0, words.size() - required().size());
    Map<Parameter, String> values = values(call, words.subList(targets.size(), words.size()));
    try (Manager manager = call.followed().acting()) {
      Request request =
          request(
              call,
              action,
              new ActionRequests.Details(
                  action.isOnGuests() ? manager.guests(targets) : new TreeSet<>(),
                  action.isOnGuests() ? List.of() : targets,
                  values,
                  "",
                  NetworkOptions.DEFAULT,
                  action.is(Action.Trait.MOVES_ALL_GUESTS)
                      ? StayingOptions.choose(
                          call, manager, targets.getFirst(), action == Action.REBOOT_NODE)
                      : StayingGuests.NONE));
      var flow = new ActionFlow(call, manager);
      if (call.parsed().has(DiskOriginal.OPTION)) {
        return new DiskOriginal(flow, manager.guests(targets), words.get(targets.size()))
            .deleteAfter(request);
      }
      return flow.run(
          call.parsed().has("--continue")
              ? request.continuing()
              : request.in(RunOptionFlags.of(call)));
    }
  }

  /** Translates an action; a wrong detail is a wrong use of the command. */
  public static Request request(CommandCall call, Action action, ActionRequests.Details details) {
    try {
      return ActionRequests.of(action, details);
    } catch (IllegalArgumentException wrong) {
      throw call.parsed().usage("This can't be done: " + wrong.getMessage());
    }
  }

  private Map<Parameter, String> values(CommandCall call, List<String> words) {
    var values = new EnumMap<Parameter, String>(Parameter.class);
    for (int i = 0; i < words.size(); i++) {
      values.put(required().get(i), words.get(i));
    }
    optional().forEach(one -> values.computeIfAbsent(one, _ -> call.parsed().given(one.option())));
    values.computeIfAbsent(Parameter.TIMEOUT, _ -> call.parsed().given(TIMEOUT));
    return values;
  }
}
