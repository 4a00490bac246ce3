package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.run.history.History;
import pivm.engine.store.FileStore;
import pivm.engine.store.StoreFiles;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.PostgresStore;
import pivm.engine.store.postgres.StoreCopy;

/** Measures the history of a cluster with a million journal lines in PostgreSQL. */
record StoreReport(Path work, int rounds) {
  private static final int RUNS = 10_000;
  private static final int COPIED = 200;
  private static final int LINES = 100;
  private static final int PAGE = 20;

  void measure() throws IOException {
    var files = new StoreFiles(new FileStore(work.resolve("store")), null);
    for (int run = 0; run < COPIED; run++) {
      files.putJournal(
          History.runName(Instant.EPOCH.plusSeconds(run), "run" + run), journal(100 + run));
    }
    try (var server = new TemporaryDatabase();
        var database = new Database(DatabaseAddress.parse(server.url()), TemporaryDatabase.KEY)) {
      var copy = new StoreCopy(database, files, StoreCopy.Side.DATABASE, null);
      try (var _ = copy.lock()) {
        Rows.row(
            "copying and verifying 200 runs with 20,000 journal lines",
            Math.round(seconds(() -> copy.run().journals().size() == COPIED)) + " s",
            "",
            "");
      }
      for (int shift = COPIED; shift < RUNS; shift += COPIED) {
        addOlderRuns(database, shift);
      }
      var history = new History(new PostgresStore(database, files));
      row(
          "the first page of a million journal lines: 20 runs, read and parsed",
          () ->
              history.before(null).limit(PAGE).mapToInt(run -> run.records().size()).sum()
                  == PAGE * LINES);
      row("its unfinished runs, which every plan asks for", () -> history.unfinished().isEmpty());
      row(
          "the latest run of one guest",
          () -> history.runsAffecting(150).iterator().next().ended() != null);
    }
  }

  /**
   * Duplicates the copied runs in the database. The duplicates fill its tables and indexes, but
   * can't be decrypted under their names.
   */
  private static void addOlderRuns(Database database, int shift) {
    database.transaction(sql ->
        sql.update(
            """
            insert into pivm_journals overriding system value
              select id - %1$d, store, '0-%1$d-' || name, ended from pivm_journals where id > 0;
            insert into pivm_lines (journal, writer, number, body)
              select journal - %1$d, writer, number, body from pivm_lines where journal between 1 and %2$d;
            insert into pivm_mentions select tag, journal - %1$d from pivm_mentions where journal > 0
            """
                .formatted(shift, COPIED)));
  }

  private static String journal(int vmid) {
    String start = "{\"at\":\"2026-01-02T03:04:05Z\",\"record\":";
    return (start
                + "\"remark\",\"step\":\""
                + vmid
                + "/start\",\"text\":\""
                + "word ".repeat(25)
                + "\"}\n")
            .repeat(LINES - 1)
        + start
        + "\"run-ended\",\"result\":\"done\",\"summary\":\"\"}\n";
  }

  private void row(String name, BooleanSupplier question) {
    Rows.row(
        name,
        Rows.milliseconds(
            Rows.median(Stream.generate(() -> seconds(question)).limit(rounds).toList())),
        "100 ms",
        "");
  }

  private static double seconds(BooleanSupplier question) {
    long began = System.nanoTime();
    if (!question.getAsBoolean()) {
      throw new IllegalStateException("the store gave a wrong answer");
    }
    return (System.nanoTime() - began) / 1e9;
  }
}
