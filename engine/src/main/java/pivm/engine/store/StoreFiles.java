package pivm.engine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The files of a store, whether they are in use or have been replaced by a database.
 *
 * @param pmxcfs the cluster file system; null unless this machine is one of the cluster's nodes
 */
public record StoreFiles(FileStore own, @Nullable Path pmxcfs) {
  /** The subfolder for {@link Store#local} while a database is used. */
  public static final String LOCAL = "local";

  /** What only makes sense on this machine: its locks and caches. */
  private static final Pattern STAYS =
      Pattern.compile(
          "(local|runs|queue|images/cache|backup-servers|troubles|observed)(/.*)?|in-database|cluster-locks|synced-values|images/tags|forecast/(backups|servers)");

  private static final Pattern NO_DOCUMENT =
      Pattern.compile("(local/)?(runs|queue|images/cache|observed)");

  private List<FileStore> parts() {
    return pmxcfs == null ? List.of(own) : List.of(own, NodeStore.sharedIn(pmxcfs));
  }

  /** Returns the store for reading, and for changing documents. */
  public Store contents() {
    return pmxcfs == null ? own : new NodeStore(own, pmxcfs, _ -> "");
  }

  /** Returns the names of the documents that managers have to share. */
  public SortedSet<String> documents() {
    var names = new TreeSet<String>();
    parts().forEach(part -> collect(part.folder(), "", STAYS, names));
    Store contents = contents();
    names.removeIf(name -> contents.read(name).isNull());
    return names;
  }

  /** True if these files are in use, and have more than their format. */
  public boolean hasRecords() {
    return MovedNote.in(own) == null
        && !(contents().journals().isEmpty()
            && Set.of(StoreFormat.DOCUMENT).containsAll(documents()));
  }

  /** Reads each document, and returns a sentence for those that can't be read. */
  public List<String> unreadable() {
    List<String> problems = new ArrayList<>();
    for (FileStore part : parts()) {
      var names = new TreeSet<String>();
      collect(part.folder(), "", NO_DOCUMENT, names);
      for (String name : names) {
        try {
          var _ = part.read(name);
        } catch (UncheckedIOException damaged) {
          problems.add(String.valueOf(damaged.getMessage()));
        }
      }
    }
    return problems;
  }

  private static void collect(Path folder, String prefix, Pattern skipped, Set<String> names) {
    try {
      for (Path file : Folders.list(folder)) {
        String path = prefix + file.getFileName();
        String name = path.replaceFirst("\\.json$", "");
        if (skipped.matcher(name).matches()) {
          continue;
        }
        if (!name.equals(path)) {
          names.add(name);
        } else {
          collect(file, path + "/", skipped, names);
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read " + folder, unreadable);
    }
  }

  /**
   * @throws StoreUnavailable if the records are in a database
   */
  public void requireCurrent() {
    for (FileStore part : parts()) {
      MovedNote.requireNone(part);
    }
  }

  /**
   * Omits the cluster file system if another node has copied its records to the database already.
   */
  public StoreFiles withoutMoved() {
    return MovedNote.in(parts().getLast()) == null ? this : new StoreFiles(own, null);
  }

  /** Returns the runs that another node has begun and not ended. */
  public List<String> runsOfOtherNodes() {
    return parts().getLast().journals().stream()
        .filter(run -> !Files.exists(own.runFile(run)))
        .toList();
  }

  /** True if all of these files have been replaced by that database. */
  public boolean movedTo(String database) {
    return parts().stream()
        .map(MovedNote::in)
        .allMatch(note -> note != null && note.database().equals(database));
  }

  /**
   * @throws StoreUnavailable if the records are in a database with another id
   */
  public void requireNoOther(String database, String address) {
    for (FileStore part : parts()) {
      MovedNote note = MovedNote.in(part);
      if (note != null && !note.database().equals(database)) {
        throw new StoreUnavailable(
            "the database "
                + address
                + " doesn't have the holds, approvals and history that this machine has stored in "
                + note.address()
                + ". Correct store.url, or restore the database from a backup. If those records are lost for good, delete "
                + MovedNote.file(part));
      }
    }
  }

  /**
   * Lets a database replace these files.
   *
   * @throws StoreUnavailable if records would be left behind
   */
  public void yieldTo(String database, String address) {
    requireNoOther(database, address);
    for (FileStore part : parts()) {
      if (new StoreFiles(part, null).hasRecords()) {
        throw new StoreUnavailable(
            "store.url is set, but "
                + part.folder()
                + " has records that weren't copied to the database, so holds would be lost. Copy them: pivm store copy --to database");
      }
    }
    retire(database, address);
  }

  /** From now on, these files can't be opened as a store, and open stores can't write to them. */
  public void retire(String database, String address) {
    for (FileStore part : parts()) {
      if (MovedNote.in(part) == null) {
        write(
            MovedNote.file(part),
            JsonText.write(RecordCodec.COMMON.write(new MovedNote(database, address))) + "\n");
      }
    }
  }

  /** Undoes {@link #retire}. */
  public void reopen() {
    parts().forEach(part -> delete(MovedNote.file(part)));
  }

  /** Replaces a document in retired files. */
  public void put(String document, Json value) {
    boolean shared = pmxcfs != null && NodeStore.shares(document);
    write(
        (shared ? parts().getLast() : own).folder().resolve(document + ".json"),
        JsonText.write(value) + "\n");
    if (shared) {
      write(own.folder().resolve(document + ".json"), "null\n");
    }
  }

  /** Replaces a journal in retired files. */
  public void putJournal(String name, String text) {
    write(own.runFile(name), text);
    if (pmxcfs != null && text.lines().anyMatch(JournalLines::endsRun)) {
      delete(parts().getLast().runFile(name));
    }
  }

  private static void write(Path file, String text) {
    try {
      OwnerOnly.replace(file, text);
    } catch (IOException unwritable) {
      throw new UncheckedIOException("cannot write " + file, unwritable);
    }
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException unwritable) {
      throw new UncheckedIOException("cannot delete " + file, unwritable);
    }
  }
}
