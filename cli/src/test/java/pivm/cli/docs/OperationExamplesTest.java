package pivm.cli.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.store.postgres.TestDatabase;
import pivm.simulator.LocalRegistry;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.shape.Shape;

/**
 * Verifies the worked examples that need more than a cluster, such as a registry, a database or a
 * second machine; {@code -Dpivm.docs.write=true} updates them.
 */
@Tag("user")
class OperationExamplesTest extends WorkedExampleFixture {
  private static final Pattern OFFLINE_KEY = Pattern.compile("AGE-SECRET-KEY-1\\w+");

  /** Stands for the reader's {@code /mnt}. */
  @TempDir Path mounts;

  @Test
  void aKitIsWrittenAndOpened() throws IOException {
    earlier.add("pivm import");
    try (Simulation simulation = start(oneContainer())) {
      prepare(simulation);
      check("guides/disaster.md#kit", this::runWithMounts);
    }
  }

  @Test
  void aLostNodeComesBackFromItsKit(@TempDir Path newMachine) throws IOException {
    earlier.addAll(
        List.of(
            "pivm import --all",
            "pivm storage add nas type=nfs server=10.0.0.5 export=/backups content=backup",
            "pivm backup-job add nightly schedule=02:00 all=true storage=nas",
            "pivm apply --yes"));
    var node =
        oneContainer()
            .with(cluster -> List.of("ceph", "shared").forEach(cluster.storages()::remove));
    try (Simulation lost = start(node)) {
      prepare(lost);
      lost.cluster().addBackup(210, "nas", Duration.ofHours(7));
      runWithMounts("pivm secret init");
      runWithMounts("pivm kit --to /mnt/nas/kits");
      try (Simulation fresh =
          lost.reinstalled(
              Simulation.Options.standard().withSpeed(300), List.of("pve-1"), Set.of("nas"))) {
        folder = newMachine;
        connect(fresh);
        check("guides/disaster.md#rebuild", this::runWithMounts);
      }
    }
  }

  @Test
  void anApplyStopsOnAReinstalledNode() throws IOException {
    earlier.add("pivm import");
    exits.put("pivm apply", ExitCode.BLOCKED);
    try (Simulation lost = start(oneContainer());
        Simulation fresh =
            lost.reinstalled(Simulation.Options.standard(), List.of("pve-1"), Set.of())) {
      prepare(lost);
      check(
          "guides/disaster.md#new-cluster",
          command -> {
            if (command.equals("pivm apply")) {
              environment.putAll(InProcess.over(fresh));
            }
            return runWithMounts(command);
          });
    }
  }

  @Test
  void aNetworkIsAppliedAndRolledBack() throws IOException {
    onNode = true;
    // The node reverts an unconfirmed network by its own clock, which therefore can't be fast.
    try (Simulation simulation =
        Simulation.start(Simulation.Options.standard().withGuests(6).withSpeed(4).withSeed(7))) {
      prepare(simulation);
      check("guides/network.md", this::run);
    }
  }

  @Test
  void aContainerFollowsItsImage() throws IOException {
    String host = "registry.example.org";
    try (var registry = new LocalRegistry();
        Simulation simulation = start(nodes("pve-1"));
        var _ = SkippedWaits.on(simulation, Instant.now())) {
      for (String tag : List.of("1", "2")) {
        registry.push(simulation.cluster(), tag, tag, "/usr/bin/web", "");
      }
      prepare(simulation);
      Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
      check(
          "guides/images.md#oci",
          command -> {
            try {
              Files.writeString(
                  manifest, Files.readString(manifest).replace(host, registry.host()));
            } catch (IOException failed) {
              throw new UncheckedIOException(failed);
            }
            return run(command.replace(host, registry.host())).replace(registry.host(), host);
          });
    }
  }

  @Test
  void theMetricsCountAGuestThatDiffers() throws IOException {
    earlier.add("pivm import");
    try (Simulation simulation = start(vm(oneContainer(), 310, "db-1"))) {
      prepare(simulation);
      call(
          simulation.cluster(),
          SimRequest.of("PUT", "/nodes/pve-1/lxc/210/config").with("memory", "512"));
      check(
          "guides/monitoring.md#monitoring",
          command -> {
            String[] pipe = command.split(" \\| grep ", 2);
            return run(pipe[0])
                .lines()
                .filter(Pattern.compile(pipe[1].replace("'", "")).asPredicate())
                .collect(Collectors.joining("\n"));
          });
    }
  }

  @Test
  void theRecordsMoveToADatabase() throws IOException {
    earlier.addAll(
        List.of(
            "pivm import",
            "pivm guest set web-1 memory=2G",
            "pivm apply --yes",
            "pivm guest hold web-1"));
    try (var database = new TestDatabase();
        Simulation simulation = start(oneContainer())) {
      prepare(simulation);
      environment.putAll(database.environment());
      check(
          "guides/clusters.md#postgresql",
          command ->
              run(command)
                  .replaceAll("127\\.0\\.0\\.1:\\d+/test\\d+", "db-1:5432/pivm")
                  .replaceAll("\\p{XDigit}{16}", "5be17673a2d6fa23"));
    }
  }

  @Test
  void aSimulatedNodeFailsAndReturns() throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard(), Shape.ZFS)) {
      connect(simulation);
      check("getting-started/first-hour.md#simulator", this::run);
    }
  }

  @Test
  void anAssistantWaitsForItsPerson() throws IOException {
    earlier.add("pivm import");
    String assistant = "PIVM_ACTOR=assistant:gemini pivm guest shutdown web-1 --yes";
    Iterator<ExitCode> ends = List.of(ExitCode.UNCONFIRMED, ExitCode.DONE).iterator();
    before.put(assistant, _ -> exits.put(assistant, ends.next()));
    check("guides/assistant.md", oneContainer());
  }

  private static SimulatedCluster.Builder oneContainer() {
    return container(nodes("pve-1"), 210, "web-1");
  }

  /** Saves a printed offline key as the reader is told to, and shortens what is random. */
  private String runWithMounts(String command) {
    try {
      Files.createDirectories(mounts.resolve("nas/kits"));
      String printed = run(command.replace("/mnt", mounts.toString()));
      var key = OFFLINE_KEY.matcher(printed);
      if (key.find()) {
        SafeFile.write(mounts.resolve("usb/offline.key"), key.group());
      }
      return key.replaceAll("AGE-SECRET-KEY-1…")
          .replaceAll("\\p{XDigit}{12}-\\d{8}T\\d{6}Z", "…")
          .replaceAll("(?:\\p{XDigit}{2}:){31}\\p{XDigit}{2}", "A7:97:…:D8:2E")
          .replaceAll("127\\.0\\.0\\.1:\\d+", "localhost:8006")
          .replace(mounts.toString(), "/mnt");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
