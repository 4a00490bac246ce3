package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.model.inventory.TextDigest;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;

/**
 * The data of a user who has worked with an earlier release for weeks, and the matching cluster.
 * See {@code README.md} next to the stored files.
 *
 * @param folder contains the state folder {@code state} and the manifests in {@code infra}
 * @param origin the content of the release's {@code release.json}
 * @param shift the time that is added to all stored times
 */
record EarlierRelease(Path folder, Simulation simulation, Json.Obj origin, Duration shift)
    implements AutoCloseable {
  static final Path STORED = Path.of("src/test/resources/pivm/released");

  private static final String REPOSITORY = "infra.bundle";

  private static final String ORIGIN = "release.json";

  private static final Pattern MOMENT =
      Pattern.compile("202[67]-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(?:[.]\\d+)?Z|\\b1798\\d{6}\\b");

  /**
   * Opens the data of a release, with all times adjusted so that the last run was a minute ago.
   *
   * @param name for example {@code def09b44}
   */
  static EarlierRelease open(String name, Path folder) throws IOException, InterruptedException {
    // For half a minute, PIVM would wait for the calls of a killed run to take effect.
    return open(name, folder, Duration.ofMinutes(1));
  }

  /**
   * @param age the time that has passed since the last run
   */
  static EarlierRelease open(String name, Path folder, Duration age)
      throws IOException, InterruptedException {
    Path stored = STORED.resolve(name);
    Json.Obj origin = JsonText.read(Files.readString(stored.resolve(ORIGIN))).asObject();
    Duration shift =
        Duration.between(Instant.parse(origin.text("written", "")), Instant.now()).minus(age);
    var simulation = Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(200));
    var release =
        new EarlierRelease(folder, simulation, origin, Duration.ofSeconds(shift.toSeconds()));
    release.addPools();
    try (Stream<Path> files = Files.walk(stored)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        release.take(stored.relativize(file), file);
      }
    }
    origin.list("calls").forEach(call -> release.send(String.valueOf(call.asText())));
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
          .addGuest(
              kind,
              vmid,
              name.getName(1).toString(),
              config,
              origin.list("running").contains(Json.of(vmid)));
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

  /** Sends a call such as {@code POST /cluster/sdn/zones zone=lab&type=simple}. */
  private void send(String call) {
    String[] words = call.strip().split("[ &=]", -1);
    SimRequest request = SimRequest.of(words[0], words[1]);
    for (int i = 2; i < words.length; i += 2) {
      request = request.with(words[i], words[i + 1]);
    }
    assertThat(simulation.cluster().handle(request.root()).isOk()).as(call).isTrue();
  }

  /** Returns the id of a stored plan, by its name in {@code release.json}. */
  String plan(String name) {
    return here(origin.get("plans").asObject().text(name, ""));
  }

  private void addPools() {
    origin
        .get("pools")
        .asObject()
        .members()
        .forEach((pool, comment) ->
            simulation
                .cluster()
                .handle(
                    SimRequest.of("POST", "/pools")
                        .with("poolid", pool)
                        .with("comment", now(String.valueOf(comment.asText())))
                        .root()));
  }

  private String now(String text) {
    return MOMENT
        .matcher(text)
        .replaceAll(found ->
            found.group().endsWith("Z")
                ? Instant.parse(found.group()).plus(shift).toString()
                : String.valueOf(Long.parseLong(found.group()) + shift.toSeconds()));
  }

  /** Replaces the paths, addresses and ids that differ from those of the release's user. */
  String here(String stored) {
    String text = stored;
    // The id of a scheduled plan is a hash that includes its start time.
    for (var plan : origin.get("scheduled").asObject().members().entrySet()) {
      text =
          text.replace(
              plan.getKey(), TextDigest.of(now(String.valueOf(plan.getValue().asText())), 6));
    }
    String identity = simulation.cluster().with(cluster -> cluster.authority().fingerprint());
    String cluster = origin.text("cluster", "");
    return text.replace(origin.text("certificate", ""), simulation.fingerprint())
        .replace(cluster, identity)
        .replace(digits(cluster), digits(identity))
        .replace("/home/mara/infra", folder.resolve("infra").toString())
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
