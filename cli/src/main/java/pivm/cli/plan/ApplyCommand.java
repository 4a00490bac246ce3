package pivm.cli.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.cli.terminal.Schedulers;
import pivm.engine.ExitCode;
import pivm.engine.answers.CatchUp;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.orders.Keeping;
import pivm.engine.orders.Manager;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** {@code pivm apply}. */
public final class ApplyCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST|KIND|FILE",
            0,
            Integer.MAX_VALUE,
            SelectedResources.EXAMPLES + "; or a saved plan")
        .flag("--dry-run", "only show the plan and the results of the safety rails");
    ApplyFlow.declare(options, CommandOptions.CONFIRM, "--skip-blocked", "--atomic").manifest();
    KeepFlow.declare(options)
        .flag(
            "--ask-restarts",
            "ask to restart guests whose entries don't allow it, instead of leaving new values pending");
    RunOptionFlags.declareAll(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    SavedPlan plan = saved(call);
    try (Manager manager = call.manager()) {
      if (new Prompt(call).present()) {
        manager.ask(CatchUp.IF_CHEAP);
      }
      Request.Reconcile request =
          plan == null
              ? SelectedResources.toApply(call, manager)
              : SelectedResources.of(call, plan.resources());
      if (call.parsed().has("--ask-restarts")) {
        request = request.askingRestarts();
      }
      request = KeepFlow.chosen(call, request);
      if (!KeepFlow.keeps(call)
          && (manager.caller().actor() instanceof Actor.Timer
              || Schedulers.started(call.shell()))) {
        request = request.byTimer();
      }
      // A saved plan doesn't cover changes to the manifests.
      KeepFlow keep =
          plan == null && KeepFlow.keeps(call) && manager.ask(Keeping.POSSIBLE)
              ? new KeepFlow(call, manager, (Request.Reconcile) request.in(RunOptionFlags.of(call)))
              : null;
      var flow =
          new ApplyFlow(call, manager, request.in(RunOptionFlags.of(call)))
              .of(plan == null ? null : plan.id())
              .keeping(keep);
      String skipped =
          call.parsed().parameters().isEmpty()
                  && !request.resources().contains(ResourceKinds.NETWORK)
              ? SkippedNetwork.of(call, manager)
              : "";
      boolean dry = flow.isDryRun();
      if (dry) {
        flow.show();
      }
      ExitCode exit =
          dry
              ? flow.shown()
              : keep != null
                  ? keep.apply(!skipped.isEmpty())
                  : flow.partial(!skipped.isEmpty()).apply();
      if (!dry
          && request.choice().unattended() != null
          && !flow.outcome().plan().comparison().kept().isEmpty()) {
        call.printProgress(
            "Changes that PIVM has made from another folder stay. To declare or revert them, see: pivm drift");
      }
      if (skipped.isEmpty()) {
        if (exit == ExitCode.DONE && !dry && request.resources().contains(ResourceKinds.GUESTS)) {
          new CopyExpiry(call, manager).offer();
        }
        return exit;
      }
      call.printReason(skipped);
      return exit == ExitCode.DONE && !dry ? ExitCode.PARTLY_DONE : exit;
    }
  }

  /**
   * A saved plan.
   *
   * @param resources the kinds that it changes
   */
  private record SavedPlan(String id, SortedSet<ResourceKind<?>> resources) {}

  /** Returns the saved plan named on the command line; null if resource kinds are named instead. */
  private static @Nullable SavedPlan saved(CommandCall call) throws IOException {
    List<String> words = call.parsed().parameters();
    if (words.size() == 1) {
      Path file = call.shell().directory().resolve(words.getFirst());
      if (Files.isRegularFile(file)) {
        SavedPlan savedPlan = read(SafeFile.readWithoutMark(file));
        if (savedPlan == null) {
          throw call.parsed().usage(words.getFirst() + " is not a saved plan");
        }
        return savedPlan;
      }
    }
    return null;
  }

  private static @Nullable SavedPlan read(String text) {
    try {
      Json.Obj plan = JsonText.read(text).asObject();
      String id = plan.text("id");
      var kinds = new TreeSet<String>();
      plan.get("changes").objects().forEach(change -> kinds.add(change.text("kind", "guests")));
      return id == null ? null : new SavedPlan(id, ResourceKinds.planned(kinds));
    } catch (JsonText.Malformed | IllegalArgumentException noPlan) {
      return null;
    }
  }
}
