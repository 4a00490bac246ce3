package pivm.engine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Place;
import pivm.proxmox.json.Json;

/**
 * The store that PIVM uses when it runs on a node. The cluster file system holds the data that a
 * manager on another node would need in order to take over. Everything else, including the full
 * journals, is stored on the node itself.
 *
 * <p>The cluster file system supports files of up to 1 MiB. It sends every write to all nodes, and
 * each node writes the whole file to its disk (pve-cluster, {@code src/pmxcfs/memdb.c
 * memdb_pwrite}). PIVM therefore stores only an extract of each journal in the cluster file system,
 * and only until the run has ended.
 */
public final class NodeStore implements Store {
  private static final Set<String> SHARED =
      Set.of(
          "assistant",
          "assistant-edits",
          "backup-server-tokens",
          "consents",
          "declared",
          StoreFormat.DOCUMENT,
          "former-memory",
          "gitops",
          "given-ids",
          "given-addresses",
          "identity",
          "lost-guests",
          "images/failed",
          "images/previous-roots",
          "images/pulled",
          "images/unconfirmed",
          "kit",
          "maintenance",
          "network",
          "plans",
          "power",
          "rehearsals",
          "requests",
          "restores",
          "secret-key",
          "secret-marks",
          "setups",
          "source",
          "unfinished-runs",
          "updates/hosts");

  private final FileStore local;
  private final Path pmxcfs;
  private final FileStore shared;
  private final UnaryOperator<String> extractor;

  /**
   * @param pmxcfs the cluster file system
   * @param extractor returns the journal lines that are needed to settle the run; empty after its
   *     end. Adding lines to an extract and extracting again must give the same result as
   *     extracting from the whole journal.
   */
  public NodeStore(FileStore local, Path pmxcfs, UnaryOperator<String> extractor) {
    this.local = local;
    this.pmxcfs = pmxcfs;
    this.shared = sharedIn(pmxcfs);
    this.extractor = extractor;
  }

  static FileStore sharedIn(Path pmxcfs) {
    return new FileStore(pmxcfs.resolve("priv/pivm"));
  }

  static boolean shares(String document) {
    return SHARED.contains(document);
  }

  @Override
  public Json read(String document) {
    Json own = local.read(document);
    return SHARED.contains(document) ? DocumentMerge.of(shared.read(document), own) : own;
  }

  /**
   * If the document isn't in the cluster file system yet, it is created there from the node's local
   * copy.
   */
  @Override
  public void change(String document, UnaryOperator<Json> change) {
    if (!SHARED.contains(document)) {
      local.change(document, change);
      return;
    }
    Json own = local.read(document);
    try (var _ = ClusterFileLock.take(pmxcfs)) {
      shared.rewrite(document, all -> change.apply(DocumentMerge.of(all, own)));
    } catch (IOException unwritable) {
      throw unwritable(document, unwritable);
    }
    if (!own.isNull()) {
      local.change(document, _ -> Json.Null.NULL);
    }
  }

  @Override
  public String place(String document) {
    return (shares(document) ? shared : local).place(document);
  }

  @Override
  public List<String> journals() {
    var all = new TreeSet<>(local.journals());
    all.addAll(shared.journals());
    return List.copyOf(all);
  }

  /**
   * For a run that was started on another node, returns the extract of its journal. If the run was
   * finished on this node, the extract includes the run's closing entry.
   */
  @Override
  public String journal(String name) {
    if (!Files.exists(local.runFile(name))) {
      return shared.journal(name);
    }
    String own = local.journal(name);
    try {
      Path end = endMarker(name);
      String ended = Files.exists(end) ? OwnerOnly.text(end) : "";
      return own.contains(ended) ? own : own + "\n" + ended;
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read the result of run " + name, unreadable);
    }
  }

  private Path endMarker(String run) {
    return shared.runFile(run).resolveSibling(run + ".ended");
  }

  private Path takenOver(String run) {
    return shared.runFile(run).resolveSibling(run + ".taken");
  }

  @Override
  public Lines append(String journal) {
    MovedNote.requireNone(shared);
    String known = Files.exists(shared.runFile(journal)) ? shared.journal(journal) : "";
    boolean another = !known.isEmpty() && !Files.exists(local.runFile(journal));
    Lines lines = local.append(journal);
    try {
      if (another) {
        OwnerOnly.replace(takenOver(journal), "");
        known.lines().forEach(line -> lines.write(line, true));
      }
      return new SharedLines(journal, lines, known);
    } catch (IOException unwritable) {
      lines.close();
      throw unwritable(journal, unwritable);
    }
  }

  private static UncheckedIOException unwritable(String name, IOException why) {
    return new UncheckedIOException(
        "cannot write "
            + name
            + " to the cluster file system: "
            + (why instanceof AccessDeniedException
                ? "it can't be written without quorum; to check, run pvecm status"
                : why.getMessage()),
        // A FileSystemException as the cause would be reported as a fault of the state folder.
        new IOException(why));
  }

  /**
   * Writes every line to the local journal, and also writes the journal's extract to the cluster
   * file system.
   */
  private final class SharedLines implements Lines {
    private final String journal;
    private final Lines lines;

    /**
     * The extract as last written to the cluster file system. {@code extract} is the current
     * extract.
     */
    private String known;

    private String extract;

    SharedLines(String journal, Lines lines, String known) {
      this.journal = journal;
      this.lines = lines;
      this.known = known;
      this.extract = extractor.apply(local.journal(journal));
    }

    @Override
    public synchronized void write(String line, boolean lasting) {
      lines.write(line, lasting);
      extract = extractor.apply(extract + line + "\n");
      if (lasting && !extract.equals(known)) {
        try {
          publish(line);
          known = extract;
        } catch (IOException unwritable) {
          // It is harmless if finished calls remain in the extract for a while, because a manager
          // that settles the run will find that they have finished.
          if (!known.lines().toList().containsAll(extract.lines().toList())) {
            throw unwritable(journal, unwritable);
          }
        }
      }
    }

    private void publish(String line) throws IOException {
      if (!extract.isEmpty()) {
        OwnerOnly.replace(shared.runFile(journal), extract);
        return;
      }
      // Other managers that started the run or tried to settle it still have a journal in which the
      // run hasn't ended.
      if (Files.deleteIfExists(takenOver(journal))) {
        OwnerOnly.replace(endMarker(journal), line + "\n");
      }
      Files.deleteIfExists(shared.runFile(journal));
    }

    @Override
    public synchronized void close() {
      lines.close();
    }
  }

  @Override
  public Held lock(String purpose) {
    return local.lock(purpose);
  }

  @Override
  public Place enqueue(boolean first) {
    return local.enqueue(first);
  }

  @Override
  public @Nullable String holder() {
    return local.holder();
  }

  @Override
  public Store local() {
    return local;
  }

  @Override
  public Path folder() {
    return local.folder();
  }
}
