package pivm.engine.store;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The note in a store's folder that its records are in a database now. Without it, a missing or
 * changed setting would drop all holds unnoticed.
 *
 * @param database the database's id
 */
record MovedNote(String database, String address) {
  static final String DOCUMENT = "in-database";

  static Path file(FileStore store) {
    return store.folder().resolve(DOCUMENT + ".json");
  }

  static @Nullable MovedNote in(FileStore store) {
    return Files.exists(file(store))
        ? RecordCodec.COMMON.read(MovedNote.class, store.read(DOCUMENT).asObject())
        : null;
  }

  static void requireNone(FileStore store) {
    MovedNote note = in(store);
    if (note != null) {
      throw new StoreUnavailable(
          "the holds, approvals and history of "
              + store.folder()
              + " are in the database "
              + note.address()
              + ". Set store.url, and restart PIVM's services. To return to files, run with that setting: pivm store copy --to files");
    }
  }
}
