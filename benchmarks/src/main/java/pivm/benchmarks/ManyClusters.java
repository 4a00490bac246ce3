package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import pivm.simulator.Simulation;
import pivm.simulator.state.Access;

/**
 * Measures a single manager that serves many clusters. The clusters share one repository, with a
 * separate folder for each cluster.
 */
final class ManyClusters implements AutoCloseable {

  /** One login as this user covers all clusters. */
  static final String USER = "mara@corp";

  private static final int GUESTS = 200;
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";

  private final Processes processes;
  private final Path folder;
  private final List<Simulation> clusters = new ArrayList<>();

  /**
   * Creates the clusters, along with manifests that declare all of their guests.
   *
   * @param folder an empty folder
   */
  ManyClusters(Processes processes, Path folder, int count)
      throws IOException, InterruptedException {
    this.processes = processes;
    this.folder = folder;
    Path repository = Files.createDirectories(folder.resolve("repository"));
    String declared = "";
    for (int i = 0; i < count; i++) {
      Simulation one =
          Simulation.start(
              Simulation.Options.standard().withNodes(4).withGuests(GUESTS).withSeed(i + 1));
      clusters.add(one);
      one.cluster()
          .change(cluster -> {
            cluster.access().addUser(USER).password(Simulation.PASSWORD);
            cluster.access().grant(new Access.Entry("/", "user", USER, "PVEAuditor", true));
          });
      if (declared.isEmpty()) {
        declared = processes.run(folder, around(one), "import", "--print").output();
      }
      String name = "c" + i;
      Path manifest = repository.resolve("clusters").resolve(name).resolve(MANIFEST);
      Files.createDirectories(manifest.resolveSibling(""));
      Files.writeString(manifest, declared);
      follow(name, one, repository);
    }
    git(repository, "init", "-q", "-b", "main");
    git(repository, "add", "-A");
    git(repository, "commit", "-q", "-m", "All that is there");
  }

  private static Map<String, String> around(Simulation cluster) {
    return Map.of(
        "PIVM_ENDPOINT", cluster.endpoint(),
        "PIVM_TOKEN", cluster.token(),
        "PIVM_FINGERPRINT", cluster.fingerprint());
  }

  /** Writes the same settings as {@code pivm gitops enable}. */
  private void follow(String name, Simulation cluster, Path repository) throws IOException {
    Path settings =
        Files.createDirectories(state().resolve("gitops").resolve("clusters").resolve(name));
    Path token = Files.writeString(settings.resolve("token"), cluster.token());
    Files.writeString(
        settings.resolve("variables.json"),
        """
        {
          "proxmox": {
            "realms": "corp", "endpoint": "%s", "fingerprint": "%s", "token": {"secret": "file:%s"}
          },
          "gitops": {"url": "%s", "folder": "clusters/%s"}
        }
        """
            .formatted(cluster.endpoint(), cluster.fingerprint(), token, repository, name));
  }

  Path state() {
    return folder.resolve("state");
  }

  private static void git(Path repository, String... words)
      throws IOException, InterruptedException {
    var line = new ArrayList<>(List.of("git", "-C", repository.toString()));
    line.addAll(List.of("-c", "user.name=PIVM", "-c", "user.email=pivm@localhost"));
    line.addAll(List.of(words));
    if (new ProcessBuilder(line).inheritIO().start().waitFor() != 0) {
      throw new IOException(String.join(" ", line) + " failed");
    }
  }

  /** Checks all clusters while they are in sync with their manifests. */
  Processes.Run look() throws IOException, InterruptedException {
    return processes.run(
        folder,
        Map.of("PIVM_SETUP_STATE_DIR", state().toString()),
        "gitops",
        "run",
        "--once",
        "--quiet");
  }

  @Override
  public void close() {
    clusters.forEach(Simulation::close);
  }
}
