package pivm.cli.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DisplayUnits;
import pivm.cli.terminal.ProxmoxFailure;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.AllStoreFiles;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.run.history.History;
import pivm.engine.run.notice.NoticeSender;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;
import pivm.engine.store.postgres.Database;
import pivm.proxmox.ProxmoxException;

/** {@code pivm doctor}: checks that everything needed for plans, runs and timers is in place. */
public final class DoctorCommand implements Command {
  private static final long LEAST_SPACE = 200L << 20;

  private final DoctorReport report = new DoctorReport();

  @Override
  public void declare(CommandOptions options) {
    options
        .flag(
            InstalledServices.HERE,
            "skip the checks of the cluster shutdown, the timers and their sandboxes")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    report.fine("pivm", CommandCall.version() + ", Java " + Runtime.version());
    manifests(call);
    // If the settings can't be read, this command fails in the same way as every other command.
    call.settings();
    try {
      state(call.workspace());
      NoticeSender.undelivered(call.workspace())
          .forEach(one -> report.bad("notices", one + "; try again with pivm notify"));
      NoticeSender.check(
              call.workspace(),
              channel -> report.fine("notices", channel + " is set up; to try it: pivm notify"))
          .forEach(problem -> report.bad("notices", problem));
      if (database(call)) {
        cluster(call);
      }
      if (!call.parsed().has(InstalledServices.HERE)) {
        new DoctorShutdown(call, report).check();
        new DoctorTimers(call, report).check();
        new DoctorServices(call, report).check();
      }
    } catch (PivmException distrusted) {
      // All other checks need the folder.
      report.bad("state folder", distrusted.lines().getFirst(), distrusted.exit());
    }
    call.output().table(report.table());
    return report.end();
  }

  private void manifests(CommandCall call) throws IOException {
    try {
      int guests = call.declared().guests().size();
      report.fine("manifests", CountedNouns.of(guests, "guest") + " declared");
    } catch (PivmException wrong) {
      report.bad("manifests", wrong.lines().getFirst(), wrong.exit());
    }
  }

  /** Returns false if the records are in a database that can't be used. */
  private boolean database(CommandCall call) {
    try {
      Database database = Stores.database(call.workspace());
      if (database != null) {
        database.requireWritable();
        report.fine("database", database.address() + " accepts the login and the key");
      }
      return true;
    } catch (PivmException | StoreUnavailable unusable) {
      report.bad("database", String.valueOf(unusable.getMessage()).replace('\n', ' '));
      return false;
    }
  }

  private void state(Workspace workspace) {
    Path folder = StateFolder.of(workspace);
    Path existingFolder = folder;
    while (existingFolder.getParent() != null && !Files.exists(existingFolder)) {
      existingFolder = existingFolder.getParent();
    }
    if (!Files.isDirectory(existingFolder) || !Files.isWritable(existingFolder)) {
      report.bad("state folder", folder + " is not writable; choose another with setup.STATE_DIR");
      return;
    }
    // Files.getFileStore searches for a mount point, which may not exist in a chroot.
    long free = existingFolder.toFile().getUsableSpace();
    List<String> unreadable =
        AllStoreFiles.of(workspace).stream().flatMap(one -> one.unreadable().stream()).toList();
    unreadable.forEach(problem -> report.bad("state folder", problem));
    if (free < LEAST_SPACE) {
      report.bad(
          "state folder",
          folder + " has only " + (free >> 20) + " MiB free; free some space for PIVM's records");
    } else if (unreadable.isEmpty()) {
      report.fine("state folder", folder + ", " + DisplayUnits.size(free) + " free");
    }
  }

  private void history(Store store) {
    int open = new History(store).unfinished().size();
    if (open > 0 && store.holder() == null) {
      report.bad("history", CountedNouns.of(open, "run") + " did not finish; run pivm resume");
    }
  }

  private void cluster(CommandCall call) throws InterruptedException {
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      Inventory seen = connection.observer().outline();
      DoctorVersions.check(connection, seen, report);
      quorum(seen.cluster().quorate());
      history(connection.store(call.workspace()));
      new DoctorAccess(call, connection, seen, report).check();
      if (connection.node() != null) {
        new DoctorShells(connection.node(), report).check(seen);
      } else if (connection.ssh() != null) {
        DoctorShells.check(connection.ssh(), seen, report);
      }
      seen.unknown().forEach(one -> report.bad(one.subject(), one.reason()));
    } catch (PivmException unconnected) {
      report.bad("Proxmox VE", unconnected.lines().getFirst(), unconnected.exit());
    } catch (UncheckedIOException unreadable) {
      report.bad("Proxmox VE", "not all was checked: " + unreadable.getMessage());
    } catch (ProxmoxException refused) {
      ExitCode end = ProxmoxFailure.exit(refused);
      ProxmoxFailure.lines(refused).forEach(line -> report.bad("Proxmox VE", line, end));
    }
  }

  private void quorum(@Nullable Boolean quorate) {
    if (Boolean.FALSE.equals(quorate)) {
      report.bad("quorum", "the cluster has no quorum; nothing can be changed");
    } else if (quorate == null) {
      report.note("quorum", "not known");
    } else {
      report.fine("quorum", "yes");
    }
  }
}
