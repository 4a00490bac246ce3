package pivm.engine.procedures.rehearsal;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inside.LogCause;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.inside.InsideProbe;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.engine.text.PackagedText;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;

/**
 * Runs a copy's health check inside the copy itself, because the copy can't be reached over a
 * network.
 */
record InsideCheck(NodeShell shell, WorkContext context, GuestLocation copy, GuestConfig config) {

  private static final String SCRIPT = script("inside.sh");
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration LONGEST = Duration.ofSeconds(60);
  private static final Duration VM_BOOT = Duration.ofMinutes(2);
  private static final int WEB = 80;
  private static final int MOST_TOLD = 3;

  /**
   * The result of checking a copy.
   *
   * @param output the guest's output if the check failed
   */
  record Result(HealthDiagnosis.State state, String reason, List<String> output) {
    static Result unknown(String reason) {
      return new Result(HealthDiagnosis.State.UNKNOWN, reason, List.of());
    }
  }

  static String script(String name) {
    return PackagedText.of(InsideCheck.class, name);
  }

  /** Retries until the copy is healthy, the time is up, or the user stops the run. */
  Result await(@Nullable GuestHealth health) throws InterruptedException {
    boolean vm = copy.type() == GuestType.QEMU;
    if (health == null || (vm && !GuestAgent.on(config))) {
      context.pause(PAUSE);
      return running()
          ? Result.unknown(health == null ? "no health check is declared" : "it has no guest agent")
          : stopped();
    }
    Result result =
        context.await(
            Wait.upTo(health.within().plus(vm ? VM_BOOT : Duration.ZERO)).unlessStopped(),
            () -> {
              Result now = checkOnce(health);
              return now.state() == HealthDiagnosis.State.WORKS || running() ? now : stopped();
            },
            now ->
                now.state() == HealthDiagnosis.State.WORKS || now.equals(stopped())
                    ? null
                    : now.reason());
    return result.state() == HealthDiagnosis.State.FAILS && !result.equals(stopped())
        ? explained(result)
        : result;
  }

  private static Result stopped() {
    return new Result(
        HealthDiagnosis.State.FAILS, "it stopped on its own after starting", List.of());
  }

  private boolean running() {
    return "running"
        .equals(
            context
                .proxmox()
                .call(ApiCall.get(copy.path() + "/status/current"))
                .asObject()
                .text("status"));
  }

  private Result checkOnce(GuestHealth health) throws InterruptedException {
    if (health.agent()) {
      try {
        context.proxmox().call(ApiCall.post(copy.path() + "/agent/ping"));
      } catch (ProxmoxException silent) {
        if (silent.concernsAllCalls() || silent instanceof ProxmoxException.Forbidden) {
          throw silent;
        }
        return new Result(
            HealthDiagnosis.State.FAILS, "its guest agent isn't responding", List.of());
      }
    }
    String page = health.http();
    if (health.tcp() == null && page == null && health.command() == null) {
      return new Result(HealthDiagnosis.State.WORKS, "", List.of());
    }
    int slash = page == null ? 0 : page.indexOf('/');
    try {
      return parsed(
          run(
              "check",
              Objects.toString(health.tcp(), ""),
              page == null ? "" : slash == 0 ? Integer.toString(WEB) : page.substring(1, slash),
              page == null ? "" : page.substring(slash),
              Objects.toString(health.command(), "")));
    } catch (IOException silent) {
      return Result.unknown("it can't be queried: " + silent.getMessage());
    }
  }

  private static Result parsed(List<String> lines) {
    String[] last = (lines.isEmpty() ? "" : lines.getLast()).split(" ", 2);
    String reason = last.length < 2 ? "its response can't be read" : last[1];
    return switch (last[0]) {
      case "ok" -> new Result(HealthDiagnosis.State.WORKS, "", List.of());
      case "fails" ->
          new Result(HealthDiagnosis.State.FAILS, reason, lines.subList(0, lines.size() - 1));
      default -> Result.unknown(reason);
    };
  }

  private Result explained(Result result) throws InterruptedException {
    var output = new ArrayList<>(result.output());
    try {
      InsideProbe.FAILURES
          .read(
              new GuestShell(context.proxmox(), shell, context.time()), copy, context.time().now())
          .services()
          .stream()
          .filter(one -> !one.isUsualInContainers() && !one.result().isEmpty())
          .limit(MOST_TOLD)
          .forEach(one -> {
            output.add(one.name() + " has failed:");
            output.addAll(LogCause.telling(one.lastLines(), MOST_TOLD));
          });
    } catch (IOException silent) {
      output.add(String.valueOf(silent.getMessage()));
    }
    return new Result(result.state(), result.reason(), output);
  }

  private List<String> run(String... words) throws IOException, InterruptedException {
    return new GuestShell(context.proxmox(), shell, context.time())
        .run(copy, GuestShell.Command.script("pivm-inside", SCRIPT, LONGEST, words))
        .orFail("the check")
        .output()
        .lines()
        .toList();
  }
}
