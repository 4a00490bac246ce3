package pivm.engine.manifests;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.store.OwnerOnly;

/**
 * Ensures that manifests are edited one after the other. Text editors don't use this lock, so PIVM
 * checks whether a file has changed since it was read, and if so reads it again.
 */
public final class ManifestEditLock {
  private static final int TRIES = 5;

  /** Threads of one process can't share a file lock, so they synchronise on this object. */
  private static final Object TURN = new Object();

  /**
   * An action that reads and edits manifests, and then saves them with {@link SafeFile#replace}.
   * The action may be run more than once.
   */
  @FunctionalInterface
  public interface Edit<T extends @Nullable Object> {
    T run() throws IOException;
  }

  public static <T extends @Nullable Object> T withLock(Workspace workspace, Edit<T> edit)
      throws IOException {
    synchronized (TURN) {
      try (FileChannel file = open(StateFolder.of(workspace))) {
        if (file != null) {
          // Closing the file releases the lock.
          file.lock();
        }
        return withoutOverwriting(edit);
      }
    }
  }

  /**
   * Returns null if the lock file can't be created. In that case, the only protection against
   * conflicts is the check of whether a file has changed.
   */
  private static @Nullable FileChannel open(Path state) {
    try {
      return OwnerOnly.open(state.resolve("manifests.lock"));
    } catch (IOException readOnly) {
      return null;
    }
  }

  /** Repeats an edit if another process has saved the file since it was read. */
  public static <T extends @Nullable Object> T withoutOverwriting(Edit<T> edit) throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        return edit.run();
      } catch (SafeFile.Changed changed) {
        if (tries == TRIES) {
          throw new PivmException(
              ExitCode.FAILED,
              changed,
              "Another user or program keeps changing " + changed.file() + ".",
              "Nothing was written; try again once the file has been saved.");
        }
      }
    }
  }

  private ManifestEditLock() {}
}
