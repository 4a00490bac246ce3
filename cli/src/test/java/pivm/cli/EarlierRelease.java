package pivm.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;

/**
 * The data of a user who has worked with an earlier release for weeks, and the matching cluster.
 * See {@code README.md} next to the stored files.
 *
 * @param folder contains the state folder {@code state} and the manifests in {@code infra}
 */
record EarlierRelease(Path folder, Simulation simulation) implements AutoCloseable {
  private static final Path STORED = Path.of("src/test/resources/pivm/released");

  private static final String REPOSITORY = "infra.bundle";

  /** The time of the last stored change. */
  private static final Instant WRITTEN = Instant.parse("2026-12-24T13:35:00Z");

  private static final Pattern MOMENT =
      Pattern.compile("2026-12-(?:24|31)T\\d\\d:\\d\\d:\\d\\d(?:[.]\\d+)?Z|\\b17981\\d{5}\\b");

  /** The identity of each release's cluster. */
  private static final List<String> CLUSTERS =
      List.of(
          "8A:6A:6C:BF:76:EA:DA:FD:B0:9F:A0:1E:1F:9A:35:A2:AB:38:8C:7E:6F:BD:D5:A5:AE:EF:2F:A5:2A:F6:07:4C",
          "98:DB:D8:0E:57:C7:2E:D2:F2:43:F3:05:72:34:CF:BA:B1:A2:57:60:FC:F3:64:CF:4F:33:97:7B:96:9B:C4:E6");

  private static final Set<Integer> RUNNING = Set.of(100, 101, 103, 104, 106, 107, 210);

  /**
   * Opens the data of a release, with all times adjusted so that the last run was just now.
   *
   * @param name for example {@code format-1}
   */
  static EarlierRelease open(String name, Path folder) throws IOException, InterruptedException {
    var simulation = Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(50));
    var release = new EarlierRelease(folder, simulation);
    Path stored = STORED.resolve(name);
    try (Stream<Path> files = Files.walk(stored)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        release.take(stored.relativize(file), file);
      }
    }
    if (Files.exists(folder.resolve(REPOSITORY))) {
      release.follow();
    }
    return release;
  }

  /** Creates the repository that the cluster follows, and a user's clone of it. */
  private void follow() throws IOException, InterruptedException {
    var git = new GitFolder(folder);
    git.run("clone", "-q", "--bare", "-b", "main", REPOSITORY, "infra.git");
    git.run("clone", "-q", "infra.git", "infra");
    Files.writeString(folder.resolve("state/gitops/proxmox-token"), simulation.token());
  }

  private void take(Path name, Path file) throws IOException {
    if (name.startsWith("cluster")) {
      // cluster/NODE/lxc/100.conf
      int vmid = Integer.parseInt(name.getFileName().toString().replace(".conf", ""));
      Kind kind = name.getName(2).toString().equals("lxc") ? Kind.LXC : Kind.QEMU;
      String config = now(Files.readString(file));
      simulation
          .cluster()
          .addGuest(kind, vmid, name.getName(1).toString(), config, RUNNING.contains(vmid));
      return;
    }
    Path copy = folder.resolve(here(name.toString()));
    Files.createDirectories(copy.resolveSibling(""));
    if (name.toString().endsWith(".bundle")) {
      Files.copy(file, copy);
    } else {
      Files.writeString(copy, here(now(Files.readString(file))));
    }
  }

  /** Adjusts the times so that their distance from now is the same as originally. */
  private static String now(String text) {
    Duration since = Duration.between(WRITTEN, Instant.now());
    return MOMENT
        .matcher(text)
        .replaceAll(found ->
            found.group().endsWith("Z")
                ? Instant.parse(found.group()).plus(since).toString()
                : String.valueOf(Long.parseLong(found.group()) + since.toSeconds()));
  }

  private String here(String text) {
    String identity = simulation.cluster().with(cluster -> cluster.authority().fingerprint());
    // The node's certificate comes first, because the cluster's new identity may also start with
    // ED.
    String said = text.replaceAll("ED(:[0-9A-F]{2}){31}", simulation.fingerprint());
    for (String cluster : CLUSTERS) {
      said = said.replace(cluster, identity).replace(digits(cluster), digits(identity));
    }
    return said.replace("/home/mara/infra", folder.resolve("infra").toString())
        .replace("/var/lib/pivm", folder.resolve("state").toString())
        .replaceAll("https://127[.]0[.]0[.]1:\\d+", simulation.endpoint());
  }

  private static String digits(String identity) {
    return identity.replace(":", "").toLowerCase(java.util.Locale.ROOT).substring(0, 16);
  }

  /** Runs the current version's commands in the manifests' folder. */
  InProcess pivm(String... more) {
    Map<String, String> environment = new HashMap<>(InProcess.over(simulation, more));
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.putIfAbsent("PIVM_ACTOR", "human");
    environment.put("PATH", System.getenv("PATH"));
    return InProcess.in(folder.resolve("infra")).with(environment);
  }

  @Override
  public void close() {
    simulation.close();
  }
}
