package pivm.engine.store.postgres;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import pivm.engine.store.StoreFiles;
import pivm.proxmox.json.Json;

/**
 * The source or target of a copy. Unlike a {@link Store}, it can be used while the records are
 * closed to everybody else.
 */
sealed interface CopySide {
  Collection<String> documents();

  Json read(String document);

  void put(String document, Json value);

  /** Oldest first. */
  List<String> journals();

  List<String> lines(String journal);

  void putLines(String journal, List<String> lines);

  record InFiles(StoreFiles files) implements CopySide {
    @Override
    public Collection<String> documents() {
      return files.documents();
    }

    @Override
    public Json read(String document) {
      return files.contents().read(document);
    }

    @Override
    public void put(String document, Json value) {
      files.put(document, value);
    }

    @Override
    public List<String> journals() {
      return files.own().journalPage(null, Integer.MAX_VALUE).reversed();
    }

    @Override
    public List<String> lines(String journal) {
      return files.contents().journal(journal).lines().toList();
    }

    @Override
    public void putLines(String journal, List<String> lines) {
      files.putJournal(
          journal, lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
    }
  }

  record InDatabase(Database database, DocumentRows documentRows, JournalRows journalRows)
      implements CopySide {
    @Override
    public Collection<String> documents() {
      return database.repeatable(documentRows::names);
    }

    @Override
    public Json read(String document) {
      return database.repeatable(sql -> documentRows.read(sql, document));
    }

    @Override
    public void put(String document, Json value) {
      database.repeatable(documentRows.change(document, _ -> value));
    }

    @Override
    public List<String> journals() {
      return database.repeatable(sql -> journalRows.page(sql, null, Integer.MAX_VALUE)).reversed();
    }

    @Override
    public List<String> lines(String journal) {
      return database
          .repeatable(sql -> journalRows.reader(sql, List.of(journal)))
          .apply(journal)
          .lines()
          .toList();
    }

    @Override
    public void putLines(String journal, List<String> lines) {
      database.repeatable(sql -> journalRows.replace(sql, journal, lines));
    }
  }
}
