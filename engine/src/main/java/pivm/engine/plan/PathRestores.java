package pivm.engine.plan;

import java.io.IOException;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.files.FileTree;
import pivm.engine.observe.files.PastFiles;
import pivm.engine.observe.files.PastState;
import pivm.engine.observe.files.PastStates;
import pivm.engine.observe.files.PresentFiles;
import pivm.engine.observe.files.Replacement;
import pivm.engine.report.PrintableText;
import pivm.proxmox.TimeSource;

/**
 * Provides what a restore in place writes. It is read before the run. The last one is kept, since
 * an archive is slow.
 */
public final class PathRestores implements AutoCloseable {
  private record Kept(PastState source, String path, Replacement replacement) {}

  private final ClusterConnection connection;
  private final TimeSource time;
  private @Nullable Kept kept;

  PathRestores(ClusterConnection connection, TimeSource time) {
    this.connection = connection;
    this.time = time;
  }

  public PastFiles files() {
    return new PastFiles(connection.proxmox(), connection.shell(), time);
  }

  public PastStates states(int vmid, AccessRights viewer) {
    return PastStates.read(connection.observer(), files(), vmid, viewer);
  }

  /** Returns null if the source lacks the path. */
  public synchronized @Nullable Replacement compare(
      ObservedGuest guest, PastState source, String path) throws IOException, InterruptedException {
    FileTree tree =
        kept != null && kept.source().equals(source) && kept.path().equals(path)
            ? kept.replacement().tree()
            : files().fetch(source, path);
    if (tree.summary() == null) {
      tree.close();
      return null;
    }
    var present = new PresentFiles(connection.guests(time), GuestLocation.of(guest), path);
    // A run may still be using the former one, whose file the garbage collector closes.
    kept = new Kept(source, path, Replacement.of(tree, present));
    return kept.replacement();
  }

  /**
   * @throws PivmException if it is no longer what the request was made for
   */
  synchronized Replacement of(int vmid, GuestActionPlanner.RestorePath action) {
    List<String> words = action.command().words();
    if (kept != null && kept.source().vmid() == vmid && kept.replacement().words().equals(words)) {
      return kept.replacement();
    }
    String reason = "it, or its source, has changed since they were compared";
    try {
      PastStates states = states(vmid, AccessRights.all());
      ObservedGuest guest = states.guest();
      for (PastState source : states.selected(action.source(), time.now().atZone(ZoneOffset.UTC))) {
        Replacement again = guest == null ? null : compare(guest, source, action.path());
        if (again != null && again.words().equals(words)) {
          return again;
        }
      }
    } catch (IOException failed) {
      reason = String.valueOf(failed.getMessage());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      reason = "interrupted";
    }
    throw new PivmException(
        ExitCode.FAILED,
        PrintableText.line(action.path() + " isn't restored: " + reason + "."),
        "Nothing was changed.");
  }

  @Override
  public synchronized void close() {
    if (kept != null) {
      kept.replacement().tree().close();
      kept = null;
    }
  }
}
