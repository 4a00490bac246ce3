package pivm.cli.plan;

import java.io.IOException;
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
import pivm.engine.connect.DeclaredResources;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.orders.edit.ManifestCopy;
import pivm.engine.plan.DryRuns;
import pivm.engine.plan.edit.ManifestEdits;
import pivm.engine.plan.stored.Edit;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;

/**
 * Offers a person to apply the edit that they have just typed. The edit stays if they decline, as
 * in a script. But it is only written after their answer, so that no timer applies it meanwhile,
 * and a process that ends at the question leaves nothing behind.
 *
 * @param next how to apply the edit later
 */
public record EditOffer(CommandCall call, ManifestHome home, String next) {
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

  /** Writes the edit to the manifests, and says so. */
  interface Writer {
    void write() throws IOException;
  }

  /** Returns null if there is no offer to make; nothing is written then. */
  @Nullable ExitCode make(List<ManifestChange> changes, List<Edit> named, Writer writer)
      throws IOException, InterruptedException {
    if (!isAttended(call)
        || !call.parsed().accepts(NO_APPLY)
        || call.parsed().has(NO_APPLY)
        || !home.hasCluster()) {
      return null;
    }
    ManifestCopy draft;
    try {
      draft = home.draft(changes);
    } catch (PivmException | UncheckedIOException unusable) {
      // Writing the edit reports what is wrong with it, or with the manifests.
      return null;
    }
    try (draft) {
      Request request = request(draft, named);
      return request == null ? null : make(draft, request, writer);
    }
  }

  private @Nullable Request request(ManifestCopy draft, List<Edit> named) {
    try {
      Request.Reconcile request = draft.request(named, SelectedResources.network(call));
      return request == null
              || DryRuns.areRequired(
                  request, call.workspace(), new DeclaredResources(draft.workspace()))
              || !ManifestEdits.errors(draft.workspace()).isEmpty()
          ? null
          : request.in(RunOptionFlags.of(call));
    } catch (PivmException | UncheckedIOException unusable) {
      return null;
    }
  }

  private ExitCode make(ManifestCopy draft, Request request, Writer writer)
      throws IOException, InterruptedException {
    Manager manager;
    try {
      manager = call.manager();
    } catch (PivmException | ProxmoxException | UncheckedIOException failed) {
      writer.write();
      return later(failed);
    }
    try (manager) {
      ApplyFlow flow = new ApplyFlow(call, manager, request).offered();
      boolean agreed;
      try {
        agreed = flow.agreesTo(draft);
      } catch (PivmException | ProxmoxException | UncheckedIOException failed) {
        writer.write();
        return later(failed);
      }
      if (!agreed && flow.shown() == ExitCode.BLOCKED && drops(draft)) {
        return ExitCode.BLOCKED;
      }
      flow.keepRefusal();
      writer.write();
      manager.declared().forget();
      return agreed ? apply(flow) : stays(flow.shown());
    }
  }

  private ExitCode apply(ApplyFlow flow) throws InterruptedException {
    try {
      ExitCode exit = flow.apply();
      if (flow.outcome().prepared().planned().report().isEmpty()) {
        return ExitCode.DONE;
      }
      return flow.hasBegun() ? exit : stays(exit);
    } catch (PivmException | ProxmoxException | UncheckedIOException failed) {
      if (flow.hasBegun()) {
        throw failed;
      }
      return later(failed);
    }
  }

  private ExitCode stays(ExitCode why) {
    call.printProgress(
        "The edit stays in the manifest." + (why == ExitCode.UNCONFIRMED ? " " + next : ""));
    return ExitCode.DONE;
  }

  private ExitCode later(RuntimeException failed) {
    call.printProgress("The edit can't be applied now: " + failed.getMessage() + "\n" + next);
    return ExitCode.DONE;
  }

  /** A blocked edit is usually a mistake, but may be the first of two. */
  private boolean drops(ManifestCopy draft) {
    String typed =
        draft.lines().isEmpty() ? null : new Prompt(call).answer("Drop the edit? [Y/n] ");
    return typed != null && (typed.isEmpty() || Prompt.isYes(typed));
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
