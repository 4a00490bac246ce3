package pivm.gitops.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.row.VmidRange;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/**
 * Counts the declared guests before their entries are expanded, since a short entry can declare
 * millions of guests.
 */
final class GuestCountLimit {
  private static final int MOST = 20_000;

  /**
   * @param folder the folder with a commit's files
   * @throws PivmException if the commit declares more guests than any cluster can have
   */
  static void check(Path folder) {
    long guests = 0;
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".json")).toList()) {
        guests += guests(SafeFile.read(file));
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException("its manifests can't be read", unreadable);
    }
    if (guests > MOST) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST, "It declares " + guests + " guests, more than PIVM supports.");
    }
  }

  private static long guests(String text) {
    try {
      return guests(JsonTreeReader.read(text));
    } catch (JsonTreeReader.Malformed unreadable) {
      // The manifest reader reports the error.
      return 0;
    }
  }

  private static long guests(JsonTree tree) {
    return switch (tree) {
      case JsonTree.Arr list -> list.elements().stream().mapToLong(GuestCountLimit::guests).sum();
      case JsonTree.Obj object -> {
        long guests = 0;
        for (JsonTree.Member member : object.members()) {
          VmidRange vmids = member.name().equals("vmid") ? VmidRange.of(member.value()) : null;
          guests +=
              vmids == null
                  ? guests(member.value())
                  : Math.max(0L, (long) vmids.last() - vmids.first() + 1);
        }
        yield guests;
      }
      default -> 0;
    };
  }

  private GuestCountLimit() {}
}
