package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.image.ImageRecord;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ClusterIdentity;
import pivm.engine.observe.Observer;
import pivm.engine.rails.Actor;
import pivm.engine.rails.review.Reviews;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.workers.image.ImageCache;
import pivm.engine.run.workers.image.ImageFetcher;
import pivm.engine.run.workers.image.ImageRecords;
import pivm.engine.run.workers.image.ImageTransfer;
import pivm.engine.run.workers.image.ImageWorker;
import pivm.engine.run.workers.image.RealAddresses;
import pivm.engine.run.workers.image.WebClient;
import pivm.engine.store.FileStore;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.mirror.Mirror;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.Volume;

/** Kills transfers of images at every journal entry, on the simulated cluster. */
class ImageKillTest {
  private static final String TOKEN = "root@pam!pivm";
  private static final String NAME = "a.iso";
  private static final String VOLUME = "local:iso/" + NAME;
  private static final byte[] CONTENT = new byte[400_000];

  /** Size of the previous file in bytes. */
  private static final long OLD = 300_000;

  static {
    new Random(3).nextBytes(CONTENT);
  }

  @TempDir Path folder;
  private final Mirror mirror = Mirror.start(Mirror.ListingStyle.NGINX).put("/" + NAME, CONTENT);

  @AfterEach
  void close() {
    mirror.close();
  }

  private ImageOperation.Origin origin() {
    return new ImageOperation.Origin(
        "a", "1", mirror.url("/" + NAME), "sha256:" + Mirror.sha256(CONTENT), "", null, 400_000);
  }

  private static ImageOperation.Origin origin(String address) {
    return new ImageOperation.Origin("a", "1", address, null, "", null, -1);
  }

  /** The initial content of the storage. */
  private enum Start {
    EMPTY,
    BROUGHT
  }

  /** The connection to Proxmox. */
  enum Way {
    API,
    /** Another node receives the file and copies it to the target. */
    OTHER_NODE,
    COMMANDS
  }

  /** Tests if the expected state is reached. */
  private interface Goal {
    boolean reached(@Nullable Volume volume);
  }

  private static final class World {
    final SimulatedCluster cluster;
    final TickingProxmox proxmox;
    final Path state;
    final OperationWorkers workers;
    final Proxmox way;
    final String volume;

    World(Path state, String volume, Start start, Way kind) {
      this.state = state;
      this.volume = volume;
      SimulatedCluster.Builder builder =
          SimulatedCluster.builder()
              .name("test")
              .seed(7)
              .time(SimulatedTime.manual(Instant.parse("2026-01-01T00:00:00Z")))
              .nodes(
                  kind == Way.OTHER_NODE ? new String[] {"pve-0", "pve-1"} : new String[] {"pve-1"})
              .token(TOKEN, "secret");
      boolean there = start == Start.BROUGHT;
      cluster = (there ? builder.file("local", "iso", NAME, "iso", OLD) : builder).build();
      proxmox = new TickingProxmox(cluster, TOKEN, "secret");
      way = kind == Way.COMMANDS ? new WithoutFiles(proxmox) : proxmox;
      var fetcher =
          new ImageFetcher(
              new WebClient(Map.of(), "test"),
              new ImageCache(new FileStore(state).downloads()),
              proxmox,
              null);
      var transfers =
          new ImageTransfer(
              fetcher,
              new RealAddresses(),
              kind == Way.COMMANDS ? new FileNodes(cluster, state) : NodeShell.none());
      if (there) {
        String known = Objects.requireNonNullElse(ClusterIdentity.of(proxmox), "");
        new ImageRecords(new FileStore(state))
            .add(new ImageRecord(known, "pve-1", volume, "a", "1", null, null, OLD, 1));
      }
      workers =
          new OperationWorkers(
              Map.of(
                  ImageOperation.KIND,
                  new ImageWorker(new ImageRecords(new FileStore(state)), transfers)));
    }

    void run(ImageOperation operation, MortalJournal journal) {
      var step =
          new Step(
              "images/a",
              new TreeSet<>(),
              operation,
              "pve-1",
              ChangeEffect.NONE,
              0,
              new TreeSet<>());
      RunContext context =
          RunContexts.of(
              new Actor.Human("root"),
              TOKEN,
              way,
              journal,
              proxmox,
              RunServices.none().withWorkers(workers));
      try {
        new Executor(RunCause.NONE, null)
            .run(
                Reviews.allowed(ToyPlanner.of(List.of(step), new TreeMap<>())),
                context,
                RunEventListener.none());
      } catch (Killed killed) {
        // Completes interrupted operations before the next run.
      }
    }

    String settle(MortalJournal journal) {
      var run = new Run("run-1", journal.records, 0);
      if (run.ended() != null) {
        return "";
      }
      var resumer =
          new RunResumer(
              way,
              Observer.over(proxmox),
              proxmox,
              WaitLimits.defaults(),
              new StopSignal(),
              GuestUnlocker.none(),
              workers);
      RunResumer.Report report = resumer.settle(run, journal.records::add, Map.of());
      assertThat(report.settled()).isTrue();
      return report.toString();
    }

    @Nullable Volume volume() {
      cluster.advance(Duration.ofHours(1));
      return cluster
          .with(all -> Optional.ofNullable(all.storages().find("pve-1", volume)))
          .orElse(null);
    }

    byte @Nullable [] data() {
      Volume there = volume();
      return there == null ? null : there.data();
    }

    List<ImageRecord> records() {
      return new ImageRecords(new FileStore(state)).all();
    }
  }

  /** Kills the run, settles the operation, and repeats it if a plan would still contain it. */
  private void killEverywhere(ImageOperation operation, Start start, Way way, Goal goal)
      throws IOException {
    MortalJournal calm = MortalJournal.immortal();
    var whole = new World(folder.resolve("calm"), operation.volume(), start, way);
    whole.run(operation, calm);
    assertThat(goal.reached(whole.volume())).as("it works unharmed: " + calm.records).isTrue();
    for (int point = 1; point <= calm.records.size(); point++) {
      for (boolean recorded : new boolean[] {false, true}) {
        String name = "killed at " + point + (recorded ? "+" : "-");
        var world = new World(folder.resolve(name), operation.volume(), start, way);
        var journal = new MortalJournal(point, recorded);
        world.run(operation, journal);
        world.settle(journal);
        if (!goal.reached(world.volume())) {
          world.run(operation, MortalJournal.immortal());
        }
        assertThat(goal.reached(world.volume())).as(name).isTrue();
        check(world, name, operation instanceof ImageOperation.Delete);
      }
    }
  }

  private static void check(World world, String name, boolean gone) throws IOException {
    if (gone) {
      assertThat(world.records()).as(name).isEmpty();
    } else {
      assertThat(world.records())
          .as(name)
          .singleElement()
          .satisfies(one -> assertThat(one.volume()).isEqualTo(world.volume));
    }
    Path cache = world.state.resolve("images/cache");
    if (Files.exists(cache)) {
      try (var files = Files.list(cache)) {
        assertThat(files.map(Path::toString))
            .as(name)
            .noneMatch(file -> file.endsWith(".part") || file.endsWith(".unpacking"));
      }
    }
    assertThat(FileNodes.parts(world.state)).as(name).isEmpty();
  }

  private static boolean isWhole(@Nullable Volume volume) {
    return volume != null
        && volume.size() == CONTENT.length
        && Arrays.equals(volume.data(), CONTENT);
  }

  @Test
  void whatTheNodeFetchesIsThereOnceAndWhole() throws IOException {
    killEverywhere(
        new ImageOperation.Download("local", "iso", NAME, origin()),
        Start.EMPTY,
        Way.API,
        ImageKillTest::isWhole);
  }

  @ParameterizedTest
  @EnumSource
  void whatIsFetchedAndBroughtIsThereOnceAndWhole(Way way) throws IOException {
    killEverywhere(
        new ImageOperation.Transfer("local", "iso", NAME, origin(), false, false),
        Start.EMPTY,
        way,
        ImageKillTest::isWhole);
  }

  @ParameterizedTest
  @EnumSource
  void whatIsReplacedIsTheNewFileInTheEnd(Way way) throws IOException {
    killEverywhere(
        new ImageOperation.Transfer("local", "iso", NAME, origin(), true, true),
        Start.BROUGHT,
        way,
        ImageKillTest::isWhole);
  }

  @Test
  void aTemplateOfProxmoxsListIsThereOnce() throws IOException {
    String name = "debian-13-standard_13.0-1_amd64.tar.zst";
    killEverywhere(
        new ImageOperation.Template("local", name, origin(name)),
        Start.EMPTY,
        Way.API,
        Objects::nonNull);
  }

  @Test
  void anImageOfARegistryIsThereOnce() throws IOException {
    killEverywhere(
        new ImageOperation.Pull(
            "local", "alpine_3.22.tar", origin("docker.io/library/alpine:3.22")),
        Start.EMPTY,
        Way.API,
        Objects::nonNull);
  }

  @Test
  void whatIsDeletedIsGone() throws IOException {
    killEverywhere(
        new ImageOperation.Delete("local", VOLUME, false), Start.BROUGHT, Way.API, Objects::isNull);
  }

  /**
   * The run is killed before sending the file, then another user creates one with the same name.
   */
  @ParameterizedTest
  @ValueSource(longs = {100_000, 400_000, 500_000})
  void whatSomebodyElsePutsThereAfterAKillIsLeftAlone(long size) throws IOException {
    for (ImageOperation.Fetch operation :
        List.of(
            new ImageOperation.Transfer("local", "iso", NAME, origin(), false, false),
            new ImageOperation.Download("local", "iso", NAME, origin()))) {
      var calm = MortalJournal.immortal();
      new World(folder.resolve("calm" + size + operation.getClass()), VOLUME, Start.EMPTY, Way.API)
          .run(operation, calm);
      int last =
          (int)
              calm.records.stream()
                  .takeWhile(one -> !(one instanceof JournalRecord.TaskKnown))
                  .count();
      var world =
          new World(folder.resolve(size + "" + operation.getClass()), VOLUME, Start.EMPTY, Way.API);
      var journal = new MortalJournal(last, true);
      world.run(operation, journal);
      assertThat(world.volume()).isNull();
      byte[] theirs = new byte[(int) size];
      world.cluster.with(all -> {
        var local = all.storages().enabled("local", "pve-1");
        all.storages().putFile(local, "pve-1", "iso", NAME, "iso", size).data(theirs);
        return true;
      });
      String report = world.settle(journal);
      assertThat(world.data()).as(report).isEqualTo(theirs);
      world.run(operation, MortalJournal.immortal());
      assertThat(world.data()).isEqualTo(theirs);
      boolean alike = operation instanceof ImageOperation.Transfer && size == CONTENT.length;
      assertThat(world.records()).hasSize(alike ? 1 : 0);
    }
  }
}
