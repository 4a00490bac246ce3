package pivm.engine.kinds.network;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;

/**
 * Proxmox's diff of pending network changes ({@code changes} in the response that lists the
 * interfaces).
 */
public final class PendingDiff {

  private PendingDiff() {}

  /**
   * A hash of the changes. The first two lines of the diff are ignored because they contain the
   * files' timestamps.
   */
  public static String fingerprint(@Nullable String diff) {
    String body =
        diff == null
            ? ""
            : diff.lines()
                .filter(line -> !line.startsWith("--- /") && !line.startsWith("+++ /"))
                .collect(Collectors.joining("\n"));
    return TextDigest.of(body, 12);
  }

  /** The lines of the diff, without the files' timestamps. */
  public static List<String> lines(String diff) {
    return diff.lines()
        .map(line ->
            line.startsWith("--- /") || line.startsWith("+++ /") ? line.split("\t", 2)[0] : line)
        .toList();
  }
}
