package pivm.gitops.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import pivm.engine.manifests.Workspace;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.TimeSource;

/**
 * Wakes the agent, whichever process on this machine it runs in. The signal carries no data, so
 * anyone may send one.
 */
public final class WakeUpSignal {
  private final Path file;

  WakeUpSignal(RepositorySettings repository) {
    this.file = repository.state().resolve("hint");
  }

  /**
   * @param settings the agent's settings
   */
  public static WakeUpSignal of(Workspace settings) {
    return new WakeUpSignal(RepositorySettings.of(settings));
  }

  public void give() throws IOException {
    if (Files.exists(file)) {
      Files.setLastModifiedTime(file, FileTime.from(TimeSource.system().now()));
    } else {
      OwnerOnly.replace(file, "");
    }
  }

  /** Returns the time of the last signal. */
  public FileTime given() {
    try {
      return Files.getLastModifiedTime(file);
    } catch (IOException none) {
      return FileTime.fromMillis(0);
    }
  }
}
