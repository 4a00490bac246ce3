package pivm.engine.run.workers.command;

import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/** Receives the results of a run's commands. Without one, the journal keeps their output. */
public interface CommandClient {
  /**
   * @param in null for no input
   */
  record Streams(@Nullable InputStream in, OutputStream out, OutputStream err) {}

  /**
   * Returns the streams of a command that runs in one guest; null to get the output with the
   * result. An assistant's command gets none: nobody has approved its input, and its output must be
   * masked.
   */
  default @Nullable Streams streams(GuestType type) {
    return null;
  }

  /** Called for each guest whose step has begun, from that step's thread. */
  void ended(CommandResult result);
}
