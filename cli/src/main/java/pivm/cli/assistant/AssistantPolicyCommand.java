package pivm.cli.assistant;

import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.cli.plan.ReadOnlyStore;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.orders.assistant.AssistantLimits;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.assistant.AssistantPolicy.Mode;
import pivm.engine.orders.records.EmergencyStop;
import pivm.engine.orders.records.PolicyChange;
import pivm.engine.plan.books.Reach;

/**
 * {@code pivm assistant allow}, {@code stop} and {@code resume}: control the permissions of AI
 * assistants. Any caller may stop them, but only a person may extend their permissions.
 */
public record AssistantPolicyCommand(Verb verb) implements Command {

  /** The command. */
  public enum Verb {
    ALLOW,
    STOP,
    RESUME
  }

  private static final List<String> LIMITS =
      List.of("--pool", "--tag", "--node", "--kind", "--per-hour", "--everywhere");

  @Override
  public void declare(CommandOptions options) {
    if (verb == Verb.ALLOW) {
      options.parameters(
          "MODE",
          0,
          1,
          "observe: read-only; propose: a person approves each plan (default); operate: assistants apply changes that need no approval. Omit it to show the current mode");
      options
          .values("--pool", "NAME", "limit assistants to guests in this pool")
          .values("--tag", "NAME", "limit assistants to guests with this tag")
          .values("--node", "NAME", "limit assistants to this node")
          .values(
              "--kind",
              "KIND",
              "limit assistants to these kinds of resources: "
                  + String.join(", ", AssistantLimits.KINDS))
          .value(
              "--per-hour",
              "N",
              "how many plans assistants may apply per hour without approval (default 20)")
          .flag("--everywhere", "remove all these limits")
          .flag("--guest-logs", "let assistants read the logs in guests, with secrets masked")
          .flag("--no-guest-logs", "take that back (default)");
    }
    options.dryRun().connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    List<String> words = call.parsed().parameters();
    call.stopIfDryRun(
        switch (verb) {
          case STOP -> "stop all assistants";
          case RESUME -> "let assistants resume";
          case ALLOW ->
              "set the assistants' " + (words.isEmpty() ? "limits" : "mode to " + words.getFirst());
        });
    if (verb == Verb.RESUME) {
      Actors.needPerson(call, "let assistants resume");
    }
    if (verb == Verb.ALLOW) {
      allow(call, words);
    }
    ClusterRecords records = ReadOnlyStore.of(call).shared(call);

    if (verb == Verb.STOP) {
      Reach reach = records.carryOut(new EmergencyStop(true)).reach();
      call.output()
          .line(
              "Stopped: assistants can't start plans, and any active runs will end once their current steps have finished. To allow them again: pivm assistant resume");
      reach.warning("the stop").ifPresent(text -> call.printReason("warning: " + text));
      return ExitCode.DONE;
    }
    AssistantPolicy policy = records.carryOut(EmergencyStop.SHARE);
    if (verb == Verb.RESUME) {
      EmergencyStop.Result ended = records.carryOut(new EmergencyStop(false));
      ended
          .missed()
          .forEach(plan ->
              call.output()
                  .line(
                      "Not started, because assistants were stopped at its time: " + plan.words()));
      ended
          .reach()
          .warning("the end of the stop")
          .ifPresent(text -> call.printReason("warning: " + text));
      policy = records.carryOut(EmergencyStop.SHARE);
    }
    printPolicy(call, policy);
    return verb == Verb.RESUME && policy.stopped() ? ExitCode.NOT_PERMITTED : ExitCode.DONE;
  }

  private static void allow(CommandCall call, List<String> words) {
    Mode mode = words.isEmpty() ? null : mode(call, words.getFirst());
    boolean limits = LIMITS.stream().anyMatch(call.parsed()::has);
    boolean logs = call.parsed().has("--guest-logs");
    boolean noLogs = call.parsed().has("--no-guest-logs");
    if (logs && noLogs) {
      throw call.parsed().usage("use either --guest-logs or --no-guest-logs");
    }
    if (mode == null && !limits && !logs && !noLogs) {
      return;
    }
    Actors.needPerson(call, "change what assistants may do");
    ClusterRecords records = ReadOnlyStore.of(call).records();
    AssistantLimits changed =
        limits ? limits(call, records.ask(AssistantPolicy.STORED).limits()) : null;
    records.carryOut(
        new PolicyChange(
            mode, changed, mode == null ? null : false, (logs || noLogs) ? logs : null));
  }

  /**
   * Returns the new limits. A limit that isn't given on the command line keeps its current value.
   */
  private static AssistantLimits limits(CommandCall call, AssistantLimits known) {
    AssistantLimits before = call.parsed().has("--everywhere") ? AssistantLimits.none() : known;
    List<String> kinds = call.parsed().texts("--kind");
    for (String kind : kinds) {
      if (!AssistantLimits.KINDS.contains(kind)) {
        throw call.parsed()
            .usage(kind + " is unknown; use one of " + String.join(", ", AssistantLimits.KINDS));
      }
    }
    int perHour = call.parsed().number("--per-hour", before.perHour(), 0, 1000);
    return new AssistantLimits(
        named(call, "--pool", before.pools()),
        named(call, "--tag", before.tags()),
        named(call, "--node", before.nodes()),
        kinds.isEmpty() ? before.kinds() : new TreeSet<>(kinds),
        perHour);
  }

  private static SortedSet<String> named(
      CommandCall call, String option, SortedSet<String> before) {
    List<String> names = call.parsed().texts(option);
    return names.isEmpty() ? before : new TreeSet<>(names);
  }

  private static Mode mode(CommandCall call, String word) {
    return Arrays.stream(Mode.values())
        .filter(one -> one.word().equals(word))
        .findFirst()
        .orElseThrow(
            () -> call.parsed().usage(word + " is not a mode; use observe, propose or operate"));
  }

  private static void printPolicy(CommandCall call, AssistantPolicy policy) {
    call.output()
        .line(
            switch (policy.mode()) {
              case OBSERVE -> "Assistants have read-only access.";
              case PROPOSE -> "Assistants may plan; a person approves each plan.";
              case OPERATE -> "Assistants may apply changes that need no approval.";
            });
    AssistantLimits limits = policy.limits();
    if (!limits.words().isEmpty()) {
      call.output().line("They are limited to " + limits.words() + ".");
    }
    if (policy.mode() == Mode.OPERATE) {
      call.output()
          .line("At most " + limits.perHour() + " plans an hour are applied without approval.");
    }
    if (policy.guestLogs()) {
      call.output().line("They may read the logs in guests, with secrets masked.");
    }
    if (policy.hasRead()) {
      call.output()
          .line(
              "An assistant has read untrusted text, so each plan needs approval until you set the mode again: pivm assistant allow "
                  + policy.mode().word());
    }
    if (policy.stopped()) {
      call.output().line("All assistants are stopped. To allow them again: pivm assistant resume");
    }
  }
}
