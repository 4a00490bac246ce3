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
  private static final int LINES = 100;
  private static final int PAGE = 20;

  void measure() throws IOException {
    var files = new StoreFiles(new FileStore(work.resolve("store")), null);
    for (int run = 0; run < RUNS; run++) {
      files.putJournal(
          History.runName(Instant.EPOCH.plusSeconds(run), "run" + run), journal(100 + run % 200));
    }
    try (var server = new TemporaryDatabase();
        var database = new Database(DatabaseAddress.parse(server.url()), TemporaryDatabase.KEY)) {
      var copy = new StoreCopy(database, files, StoreCopy.Side.DATABASE, null);
      try (var _ = copy.lock()) {
        Rows.row(
            "copying and verifying 10,000 runs with a million journal lines",
            Math.round(seconds(() -> copy.run().journals().size() == RUNS)) + " s",
            "",
            "");
      }
      var history = new History(new PostgresStore(database, files));
      row(
          "the first page of that history: 20 runs, read and parsed",
          () ->
              history.before(null).limit(PAGE).mapToInt(run -> run.records().size()).sum()
                  == PAGE * LINES);
      row("its unfinished runs, which every plan asks for", () -> history.unfinished().isEmpty());
      row(
          "the latest run of one guest",
          () -> history.runsAffecting(150).iterator().next().ended() != null);
    }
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
