package pivm.engine.run.workers.image;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/**
 * Copies files to a node by running shell commands on it. This is used if the connection to Proxmox
 * doesn't support uploads. The file is written under a hidden name, verified by checksum and then
 * renamed, so that the final name always refers to a complete file.
 */
final class NodeCopies {
  private static final Duration LONGEST = Duration.ofHours(2);

  /**
   * Arguments: the volume, the checksum's algorithm and its value. Also deletes temporary files of
   * interrupted copies once they are a day old, since no copy can run for that long.
   */
  private static final String SCRIPT =
      """
      set -e
      target=$(pvesm path "$1")
      folder=$(dirname -- "$target")
      mkdir -p -- "$folder"
      find "$folder" -maxdepth 1 -name '.pivm-part-*' -mmin +1440 -delete
      part=$(mktemp -- "$folder/.pivm-part-XXXXXX")
      trap 'rm -f -- "$part"' EXIT
      trap 'exit 1' HUP INT TERM
      dd of="$part" bs=1M iflag=fullblock conv=sparse status=none
      if ! printf '%s  %s\\n' "$3" "$part" | "${2}sum" -c --status; then
        echo "the copy has a wrong checksum" >&2
        exit 1
      fi
      chmod 0644 -- "$part"
      sync -- "$part"
      mv -n -- "$part" "$target" || true
      if [ -e "$part" ]; then
        echo "$target was created in the meantime and was not changed; plan again" >&2
        exit 1
      fi
      """;

  private final NodeShell shell;

  NodeCopies(NodeShell shell) {
    this.shell = shell;
  }

  /** Copies a file; returns null on success. */
  @Nullable WorkEnd copy(ImageOperation.Transfer transfer, String node, FetchedFile fetched)
      throws InterruptedException {
    List<String> command =
        List.of(
            "sh",
            "-c",
            SCRIPT,
            "pivm-copy",
            transfer.volume(),
            fetched.stored().algorithm(),
            fetched.stored().hex());
    try {
      NodeShell.Result result =
          shell.run(
              node,
              NodeShell.Task.reading(fetched.file(), command)
                  .within(LONGEST)
                  .needing(WriteAccess.STORAGES));
      return result.ok() ? null : failed(transfer, node, why(result));
    } catch (IOException noShell) {
      return failed(transfer, node, noShell.getMessage() + "; use the API instead: --via api");
    }
  }

  private static String why(NodeShell.Result result) {
    if (result.exitCode() == NodeShell.Result.TIMED_OUT) {
      return "the copy took longer than " + LONGEST.toHours() + " h";
    }
    String errorOutput = result.errors().strip();
    return errorOutput.isEmpty() ? "the copy failed with " + result.exitCode() : errorOutput;
  }

  private static WorkEnd failed(ImageOperation.Transfer transfer, String node, String why) {
    return WorkEnd.failed(transfer.volume() + " could not be stored on " + node + ": " + why);
  }
}
