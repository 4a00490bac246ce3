package pivm.engine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A place among the runs on this machine that wait for the {@link RunLock}. Each place is a file,
 * whose name gives the order. A waiting run keeps touching its file, so one that was killed or
 * suspended doesn't hold up the others. The queue only decides the order; the lock alone keeps runs
 * apart.
 */
final class RunQueue implements Store.Place {

  private static final Duration ABANDONED = Duration.ofSeconds(10);

  private final Path folder;
  private final Path own;

  RunQueue(Path state, boolean first) {
    this.folder = state.resolve("queue");
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    this.own = folder.resolve((first ? "a" : "b") + micros + "-" + UUID.randomUUID());
  }

  @Override
  public int ahead() {
    try {
      OwnerOnly.open(own).close();
      Files.setLastModifiedTime(own, FileTime.from(Instant.now()));
      return (int) waiting(folder).stream().filter(one -> one.compareTo(own) < 0).count();
    } catch (NoSuchFileException takenForAbandoned) {
      return ahead();
    } catch (IOException unusable) {
      throw new UncheckedIOException(
          "cannot use " + folder + ": " + unusable.getMessage(), unusable);
    }
  }

  private static List<Path> waiting(Path folder) throws IOException {
    List<Path> waiting = new ArrayList<>();
    try (DirectoryStream<Path> places = Files.newDirectoryStream(folder)) {
      for (Path place : places) {
        Instant touched = Instant.ofEpochMilli(place.toFile().lastModified());
        if (Duration.between(touched, Instant.now()).abs().compareTo(ABANDONED) < 0) {
          waiting.add(place);
        } else {
          Files.deleteIfExists(place);
        }
      }
    }
    return waiting;
  }

  @Override
  public void close() {
    try {
      Files.deleteIfExists(own);
    } catch (IOException left) {
      // The others remove it once it counts as abandoned.
    }
  }
}
