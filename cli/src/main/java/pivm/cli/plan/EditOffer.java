package pivm.cli.plan;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandLineInterface;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.ClusterConnection;
import pivm.engine.manager.order.DraftedEdit;
import pivm.engine.manager.order.Edit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.workspace.FileEdits;
import pivm.proxmox.ProxmoxException;

/**
 * Offers a person to apply the edit that they have just made. The edit is written first, as in a
 * script, and stays if they decline.
 *
 * @param request applies the edit, and no other difference
 */
public record EditOffer(CommandCall call, Request.Reconcile request) {
  static final String NO_APPLY = "--no-apply";

  private static final String ALWAYS = "always";

  /** True if a person reads the output, and no option suggests a script. */
  public static boolean isAttended(CommandCall call) {
    return new Prompt(call).present()
        && call.output().terminal()
        && !call.quiet()
        && !call.parsed().has("--yes")
        && Actors.of(call.shell()) instanceof Actor.Human;
  }

  /** Prepares the offer, before the edit is written; null if there is none to make. */
  static @Nullable EditOffer of(CommandCall call, List<ManifestChange> changes, List<Edit> named) {
    if (!isAttended(call) || !call.parsed().accepts(NO_APPLY) || call.parsed().has(NO_APPLY)) {
      return null;
    }
    try (var draft = new DraftedEdit(call.workspace().silent())) {
      Request.Reconcile request = draft.edit(changes, named, SelectedResources.network(call));
      return request == null
              || isOnlyPlanned(call, request)
              || !ClusterConnection.isConfigured(call.workspace())
          ? null
          : new EditOffer(call, request);
    } catch (PivmException | UncheckedIOException unusable) {
      // Writing the edit reports what is wrong with it, or with the manifests.
      return null;
    }
  }

  /** True if the settings forbid applying a request. */
  static boolean isOnlyPlanned(CommandCall call, Request.Reconcile request) {
    return call.settings().flag(SettingKeys.DRY_RUN)
        || (request.resources().contains(ResourceKinds.IMAGES)
            && call.settings().flag(SettingKeys.IMAGE_DRY_RUN));
  }

  /**
   * @param next how to apply the edit later
   */
  ExitCode make(FileEdits written, String next) throws InterruptedException {
    ApplyFlow flow = null;
    try (ClusterManager manager = call.manager()) {
      flow = new ApplyFlow(call, manager, request.in(RunOptionFlags.of(call))).offered();
      ExitCode exit = flow.apply();
      if (PlanPrinter.report(flow.outcome().prepared().planned()).isEmpty()) {
        return ExitCode.DONE;
      }
      if (flow.hasBegun()) {
        return exit;
      }
      if (exit == ExitCode.BLOCKED && takesBack(written)) {
        return exit;
      }
      call.printProgress(
          "The edit stays in the manifest." + (exit == ExitCode.UNCONFIRMED ? " " + next : ""));
    } catch (PivmException | ProxmoxException | UncheckedIOException failed) {
      if (flow != null && flow.hasBegun()) {
        throw failed;
      }
      call.printProgress("The edit can't be applied now: " + failed.getMessage() + "\n" + next);
    }
    return ExitCode.DONE;
  }

  /** A blocked edit is usually a mistake, but may be the first of two. */
  private boolean takesBack(FileEdits written) {
    String typed =
        written.files().isEmpty() ? null : new Prompt(call).answer("Take the edit back? [Y/n] ");
    return typed != null && (typed.isEmpty() || Prompt.isYes(typed)) && written.undo().isEmpty();
  }

  /** Asks about a plan that does what was typed, and nothing more. */
  static boolean isAccepted(CommandCall call) {
    if (call.settings().flag(FolderKeys.APPLY_EDITS)) {
      return true;
    }
    String typed =
        new Prompt(call)
            .answer(
                "Answer \""
                    + ALWAYS
                    + "\" to apply such edits at once from now on.\nApply this? [y/N] ");
    if (!ALWAYS.equalsIgnoreCase(typed)) {
      return Prompt.isYes(typed);
    }
    var line = new ArrayList<>(List.of("config", "set", FolderKeys.APPLY_EDITS.path(), "true"));
    Stream.ofNullable(call.parsed().given("--variables"))
        .forEach(file -> line.add("--variables=" + file));
    new CommandLineInterface(call.shell()).run(line.toArray(String[]::new));
    return true;
  }
}
