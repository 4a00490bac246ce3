package pivm.engine.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Place;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Stores documents as {@code NAME.json} and journals as {@code runs/NAME.jsonl}, in a folder that
 * only its owner can read. The folder is created with the first write.
 */
public record FileStore(Path folder) implements Store {
  private static final String RUNS = "runs";
  private static final String LINES = ".jsonl";

  /** Threads of one process can't share a file lock, so they synchronise on this object. */
  private static final Object TURN = new Object();

  /** Returns the name of the folder, which is the same on every machine. */
  public String name() {
    return String.valueOf(folder.getFileName());
  }

  @Override
  public Json read(String document) {
    Path file = folder.resolve(document + ".json");
    try {
      if (!Files.exists(file)) {
        return Json.Null.NULL;
      }
      String text = Files.readString(file);
      if (text.isBlank()) {
        throw new EOFException();
      }
      return JsonText.read(text);
    } catch (EOFException | CharacterCodingException | JsonText.Malformed damaged) {
      throw new DamagedDocument(file, document, damaged);
    } catch (IOException unreadable) {
      throw failed("cannot read " + file, unreadable);
    }
  }

  @Override
  public void change(String document, UnaryOperator<Json> change) {
    Path file = folder.resolve(document + ".json");
    synchronized (TURN) {
      try (FileChannel turn = OwnerOnly.open(folder.resolve(document + ".lock"));
          var _ = turn.lock()) {
        rewrite(document, change);
      } catch (IOException unwritable) {
        throw failed("cannot write " + file, unwritable);
      }
    }
  }

  /** Changes a document. The caller must hold the lock. */
  void rewrite(String document, UnaryOperator<Json> change) throws IOException {
    Json before = read(document);
    Json after = change.apply(before);
    if (!Objects.equals(after, before)) {
      MovedNote.requireNone(this);
      OwnerOnly.replace(folder.resolve(document + ".json"), JsonText.write(after) + "\n");
    }
  }

  @Override
  public String place(String document) {
    return folder.resolve(document + ".json").toString();
  }

  @Override
  public List<String> journals() {
    Path runs = folder.resolve(RUNS);
    try {
      return Folders.names(runs).stream()
          .filter(name -> name.endsWith(LINES))
          .map(name -> name.substring(0, name.length() - LINES.length()))
          .sorted()
          .toList();
    } catch (IOException unreadable) {
      throw failed("cannot read the history in " + runs, unreadable);
    }
  }

  Path runFile(String journal) {
    return folder.resolve(RUNS).resolve(journal + LINES);
  }

  @Override
  public String journal(String name) {
    try {
      return OwnerOnly.text(runFile(name));
    } catch (IOException unreadable) {
      throw failed("cannot read the journal " + runFile(name), unreadable);
    }
  }

  @Override
  public Lines append(String journal) {
    MovedNote.requireNone(this);
    try {
      return FileLines.append(runFile(journal));
    } catch (IOException unwritable) {
      throw failed("cannot write the journal " + runFile(journal), unwritable);
    }
  }

  @Override
  public Held lock(String purpose) {
    try {
      return RunLock.take(folder, purpose);
    } catch (IOException unusable) {
      throw failed("cannot use the state folder " + folder, unusable);
    }
  }

  @Override
  public Place enqueue(boolean first) {
    return new RunQueue(folder, first);
  }

  @Override
  public @Nullable String holder() {
    return RunLock.holder(folder);
  }

  private static UncheckedIOException failed(String message, IOException why) {
    return new UncheckedIOException(message + ": " + FileFailure.reason(why), why);
  }
}
