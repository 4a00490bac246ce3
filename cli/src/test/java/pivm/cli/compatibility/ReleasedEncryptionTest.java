package pivm.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.EarlierRelease;
import pivm.engine.ExitCode;
import pivm.engine.store.postgres.TestDatabase;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** The database and the recovery kit that release c8b6b7b86 has encrypted can still be used. */
class ReleasedEncryptionTest {
  private static final Path RELEASE = EarlierRelease.STORED.resolve("c8b6b7b86");
  private static final Path KIT = EarlierRelease.STORED.resolve("c8b6b7b86-kit").toAbsolutePath();

  private static final Set<String> LOCAL = Set.of("cluster-locks.json", "synced-values.json");

  @TempDir Path folder;

  private static String done(InProcess pivm, String... words) {
    InProcess.Result result = pivm.run(words);
    assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.DONE);
    return result.out();
  }

  /** {@link LastReleaseTest} goes on from these records. */
  @Test
  void theDatabaseHasTheSameRecordsAsTheFiles() throws IOException {
    try (var database = new TestDatabase();
        Stream<Path> files = Files.walk(RELEASE.resolve("state"))) {
      database.execute(Files.readString(RELEASE.resolve("database.sql")));
      var environment = new HashMap<>(database.environment());
      environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
      InProcess pivm = InProcess.in(folder).with(environment);
      assertThat(done(pivm, "history")).contains("not ended", "ct100", "vm109");

      done(pivm, "store", "copy", "--to", "files");
      assertThat(
              files
                  .filter(Files::isRegularFile)
                  .filter(file -> !LOCAL.contains(file.getFileName().toString())))
          .isNotEmpty()
          .allSatisfy(file ->
              assertThat(folder.resolve(RELEASE.relativize(file))).hasSameTextualContentAs(file));
    }
  }

  @Test
  void theKitRebuildsItsCluster() throws IOException {
    var options = Simulation.Options.standard();
    try (var lost = Simulation.start(options.withSeed(7), Shape.CEPH);
        var fresh = lost.reinstalled(options.withSpeed(1000), lost.nodeNames(), Set.of("pbs"))) {
      var environment = new HashMap<>(InProcess.asPerson(folder, fresh).environment());
      environment.put("PIVM_SIMULATOR", String.valueOf(fresh.offerRoot(folder.resolve("bin"))));
      InProcess pivm = InProcess.in(Files.createDirectory(folder.resolve("new"))).with(environment);
      String key = KIT.resolve("offline.key").toString();
      done(pivm, "kit", "verify", KIT.toString(), "--key", key);

      String identity = fresh.cluster().with(cluster -> cluster.authority().fingerprint());
      InProcess.Result rebuilt =
          pivm.run("rebuild", "--kit", KIT.toString(), "--key", key, "--identity", identity);
      assertThat(done(pivm, "guest", "list")).as("%s", rebuilt).contains("wiki", "dns-2", "erp");
      assertThat(done(pivm, "ha-rule", "list")).contains("dns-apart");
      assertThat(done(pivm, "history")).contains("snapshot");
    }
  }
}
