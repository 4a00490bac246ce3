package pivm.engine.store.observed;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.observed.LastSeen;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.Sighting;
import pivm.engine.memory.observed.SightingComparison;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.Store;

/** Writes the record of observed changes. Safe for several threads and processes. */
public final class ObservedStore {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** Closing any channel of a file would release the whole process's lock on it. */
  private static final Map<Path, Object> TURNS = new ConcurrentHashMap<>();

  private final Path folder;
  private final ChangeLog log;

  /**
   * The last reading of all kinds.
   *
   * @param basis a checksum of the cluster's files at that time; empty without them
   */
  public record FullReading(Instant at, String basis) {}

  private interface Writing {
    boolean write() throws IOException;
  }

  public ObservedStore(Store store) {
    this.folder = store.folder().resolve("observed");
    this.log = new ChangeLog(store);
  }

  /**
   * Records how a reading differs from the last one.
   *
   * @param times asked again once it is this caller's turn
   * @return false if another reading has overtaken it
   */
  public boolean add(
      Sighting sighting,
      Supplier<SightingComparison.Times> times,
      SightingComparison.Evidence evidence)
      throws IOException {
    var file = new LastSeenFile(folder.resolve("last"));
    var repeated = new RepeatedReadings(folder.resolve("same"));
    String salt = file.salt();
    if (salt != null
        && !times.get().afterRun()
        && repeated.repeat(sighting, salt, times.get().began())) {
      return true;
    }
    return inTurn(() -> {
      SightingComparison.Times now = times.get();
      LastSeen last = file.read();
      repeated.confirm(last, now.now());
      var result = SightingComparison.of(last, sighting, now, evidence);
      if (!result.changes().isEmpty()) {
        // With the same times, the next reading gives the changes the same ids after a kill.
        file.write(last);
      }
      if (result.differs() || last.lists().isEmpty()) {
        repeated.clear();
      }
      log.append(result.changes(), now.now());
      file.write(result.last());
      if (!result.outdated()) {
        repeated.add(sighting, last.salt());
      }
      return !result.outdated();
    });
  }

  /** Adds changes, or replaces those with the same ids, and deletes the expired ones. */
  public void put(List<ObservedChange> changes, Instant now) throws IOException {
    inTurn(() -> {
      log.append(changes, now);
      return true;
    });
  }

  /** Returns null if there was none. */
  public @Nullable FullReading fullReading() {
    try {
      Path file = folder.resolve("full");
      return new FullReading(Files.getLastModifiedTime(file).toInstant(), CheckedLine.text(file));
    } catch (IOException none) {
      return null;
    }
  }

  public void put(FullReading reading) throws IOException {
    inTurn(() -> {
      Path file = folder.resolve("full");
      if (!Files.exists(file) || !CheckedLine.text(file).equals(reading.basis())) {
        OwnerOnly.replace(file, reading.basis());
      }
      Files.setLastModifiedTime(file, FileTime.from(reading.at()));
      log.append(List.of(), reading.at());
      return true;
    });
  }

  /** Gives up after a while, so that a suspended command holds up no other. */
  private boolean inTurn(Writing writing) throws IOException {
    OwnerOnly.makeFolder(folder);
    Path real = folder.toRealPath();
    synchronized (TURNS.computeIfAbsent(real, _ -> new Object())) {
      try (FileChannel turn = OwnerOnly.open(real.resolve("lock"))) {
        for (long left = PATIENCE.dividedBy(POLL_INTERVAL); turn.tryLock() == null; left--) {
          if (left == 0) {
            throw new IOException("another process keeps " + folder + " locked");
          }
          LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return writing.write();
      }
    }
  }
}
