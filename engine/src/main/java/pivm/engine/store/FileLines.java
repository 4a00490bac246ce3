package pivm.engine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import pivm.proxmox.files.AtomicFile;

/** Appends lines to a file that only its owner can read, such as a journal. */
public final class FileLines implements Store.Lines {
  private final FileChannel file;

  private FileLines(FileChannel file) {
    this.file = file;
  }

  /**
   * Opens a file to append to it, and creates it if necessary. If the process was killed while
   * writing the last line, that line is terminated first, so that the next entry starts on a new
   * line.
   */
  public static FileLines append(Path path) throws IOException {
    boolean fresh = !Files.exists(path);
    FileChannel file = OwnerOnly.open(path);
    long size = file.size();
    file.position(size);
    ByteBuffer last = ByteBuffer.allocate(1);
    if (fresh) {
      AtomicFile.sync(path.resolveSibling(""));
    } else if (size > 0 && file.read(last, size - 1) == 1 && last.get(0) != '\n') {
      OwnerOnly.write(file, "\n");
    }
    return new FileLines(file);
  }

  @Override
  public synchronized void write(String line, boolean lasting) {
    try {
      OwnerOnly.write(file, line + "\n");
      if (lasting) {
        file.force(false);
      }
    } catch (IOException unwritable) {
      throw new UncheckedIOException(
          "the journal cannot be written: "
              + unwritable.getMessage()
              + "; free some space in the state folder, then run pivm resume",
          unwritable);
    }
  }

  @Override
  public synchronized void close() {
    try {
      file.close();
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }
}
