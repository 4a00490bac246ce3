package pivm.engine.store.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.FileLines;
import pivm.engine.store.Folders;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;

/**
 * Keeps journal lines on this machine until the database has them. Each writer has a file, {@code
 * JOURNAL@WRITER@PROCESS}, and a line's number in it makes its delivery idempotent.
 */
record Outbox(Path folder, Receiver receiver) {
  private static final Pattern NAME = Pattern.compile("(.+)@(-?\\d+)@(\\d+)");
  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final Set<Long> WRITING = ConcurrentHashMap.newKeySet();

  /** See {@link JournalRows#add}. */
  @FunctionalInterface
  interface Receiver {
    void add(String journal, long writer, int earlier, List<String> lines);
  }

  /**
   * @param obstacle tells why no further step may start, even if all lines are delivered; null if
   *     the run must never be held up
   */
  Store.Lines append(String journal, @Nullable Supplier<@Nullable String> obstacle) {
    try {
      return new KeptLines(journal, obstacle);
    } catch (IOException unwritable) {
      throw new UncheckedIOException("cannot write the journal in " + folder, unwritable);
    }
  }

  /** Delivers what former writers have left behind. */
  void deliver() {
    try {
      for (Path file : Folders.list(folder)) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          deliver(
              file, name.group(1), Long.parseLong(name.group(2)), Long.parseLong(name.group(3)));
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read the journals in " + folder, unreadable);
    }
  }

  private void deliver(Path file, String journal, long writer, long process) throws IOException {
    if (WRITING.contains(writer)) {
      return;
    }
    boolean complete =
        process == ProcessHandle.current().pid() || ProcessHandle.of(process).isEmpty();
    try {
      String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      receiver.add(
          journal, writer, 0, text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
      if (complete) {
        Files.delete(file);
      }
    } catch (NoSuchFileException delivered) {
      // Another thread or process was faster.
    }
  }

  /** Like {@link #deliver()}, but leaves the lines for later if the database doesn't take them. */
  boolean offer() {
    try {
      deliver();
      return true;
    } catch (StoreUnavailable refused) {
      return false;
    }
  }

  private void deliverLater() {
    try {
      do {
        Thread.sleep(RETRY);
      } while (!offer());
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private final class KeptLines implements Store.Lines {
    private final long writer = UUID.randomUUID().getLeastSignificantBits();
    private final String journal;
    private final @Nullable Supplier<@Nullable String> obstacle;
    private final Path path;
    private final FileLines file;
    private final List<String> waiting = new ArrayList<>();
    private int delivered;
    private @Nullable String failure;

    KeptLines(String journal, @Nullable Supplier<@Nullable String> obstacle) throws IOException {
      this.journal = journal;
      this.obstacle = obstacle;
      path = folder.resolve(journal + "@" + writer + "@" + ProcessHandle.current().pid());
      WRITING.add(writer);
      file = FileLines.append(path);
    }

    /** After a failure, running steps don't wait for the database with each line. */
    @Override
    public synchronized void write(String line, boolean lasting) {
      file.write(line, lasting);
      waiting.addAll((line + "\n").lines().toList());
      if (failure == null) {
        send();
      }
    }

    private void send() {
      try {
        if (!waiting.isEmpty()) {
          receiver.add(journal, writer, delivered, waiting);
        }
        delivered += waiting.size();
        waiting.clear();
        failure = null;
      } catch (StoreUnavailable away) {
        failure = away.getMessage();
      }
    }

    @Override
    public synchronized @Nullable String obstacle() {
      if (obstacle == null) {
        return null;
      }
      send();
      return failure != null ? failure : obstacle.get();
    }

    @Override
    public synchronized void close() {
      try {
        send();
        file.close();
        if (waiting.isEmpty()) {
          Files.deleteIfExists(path);
        } else {
          Thread.ofPlatform().daemon().name("journal-delivery").start(Outbox.this::deliverLater);
        }
      } catch (IOException undeletable) {
        throw new UncheckedIOException("cannot delete " + path, undeletable);
      } finally {
        WRITING.remove(writer);
      }
    }
  }
}
