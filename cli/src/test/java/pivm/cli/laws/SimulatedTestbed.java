package pivm.cli.laws;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.cli.InProcess;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;
import pivm.proxmox.Proxmox.Response;
import pivm.proxmox.TimeSource;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.json.Json;
import pivm.proxmox.tasklog.TaskFailure;
import pivm.simulator.LocalSshd;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.command.Terminal;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Hardware;
import pivm.simulator.state.HostSystem;
import pivm.simulator.state.Inside;
import pivm.simulator.state.SimulatedTime;
import pivm.simulator.state.User;

/** A simulated cluster, whose clock is also PIVM's in the thread that creates it. */
final class SimulatedTestbed implements Testbed, TimeSource {
  private static final Instant START = Instant.parse("2026-11-24T10:00:00Z");
  private static final long MIB = 1L << 20;

  private final Simulation simulation;
  private final Path socket;
  private @Nullable LocalSshd sshd;
  private final AtomicInteger plantedFailures = new AtomicInteger();
  private final Map<String, String> connection;
  private final Map<String, String> names = new HashMap<>();

  /**
   * @param shape a ready-made cluster, a number of empty nodes, or null for three of them
   */
  SimulatedTestbed(@Nullable String shape, Path folder) throws IOException {
    Shape made = shape == null ? null : Shape.named(shape);
    SimulatedCluster.Builder builder = made == null ? SimulatedCluster.builder() : made.builder();
    if (made == null && shape != null) {
      for (int node = 1; node <= Integer.parseInt(shape); node++) {
        builder.nodes("pve-" + node);
      }
    }
    simulation =
        Simulation.start(Simulation.Options.standard(), builder, SimulatedTime.manual(START));
    TimeSource.simulateSystem(this);
    socket = folder.resolve("bin/.socket");

    connection =
        InProcess.over(
            simulation,
            "PIVM_SIMULATOR",
            String.valueOf(simulation.offerRoot(folder.resolve("bin"))));
    // Without DirectApi's second try, so that each failed call reaches PIVM.
    ConfiguredEndpoints.simulate(
        URI.create(simulation.endpoint()),
        settings -> {
          return settings.credentials() instanceof Credentials.ApiToken token
              ? withUploads(
                  new SimulatedProxmox(cluster(), token.owner() + "=" + token.secret()), settings)
              : new SimulatedProxmox(cluster(), null);
        });
    String disks = made == null ? "local-lvm" : made.diskStorage();
    names.put("ct-disks", disks);
    names.put("vm-disks", disks);
    names.put("backups", made == null ? "local" : made.backupStorage());
    names.put("template", "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst");
    names.put("image", "local:import/debian-13-cloud.qcow2");
    names.put("first-node", "pve-1");
    names.put("subnet", "10.213.8");
    names.put("kvm", "");
    names.put("place", "");
    names.put("agent", "1");
  }

  SimulatedCluster cluster() {
    return simulation.cluster();
  }

  /** Lets no further command of PIVM reach a node, until {@link #openShells}. */
  void closeShells() {
    move(socket, socket.resolveSibling(".closed"));
  }

  void openShells() {
    move(socket.resolveSibling(".closed"), socket);
  }

  private static void move(Path from, Path to) {
    try {
      Files.move(from, to);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public Map<String, String> names() {
    return names;
  }

  @Override
  public int firstVmid() {
    return Shape.VM;
  }

  @Override
  public boolean includes(int vmid) {
    return true;
  }

  @Override
  public Map<String, String> connection() {
    return connection;
  }

  @Override
  public Map<String, String> overSsh(Path folder) {
    if (!LocalSshd.isInstalled()) {
      return Map.of();
    }
    try {
      sshd = LocalSshd.of(simulation, folder);
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
    var variables = new HashMap<>(sshd.variables());
    variables.put("PIVM_SIMULATOR", "");
    return Collections.unmodifiableMap(variables);
  }

  @Override
  public Json get(String path, String... parameters) {
    SimResponse answer =
        cluster()
            .handle(SimRequest.of("GET", path).with(SimulatedCluster.options(parameters)).root());
    return SimulatedProxmox.json(answer.data());
  }

  @Override
  public List<String> pendingNetworks() {
    return simulation.nodeNames().stream()
        .filter(node ->
            cluster()
                .handle(SimRequest.of("GET", "/nodes/" + node + "/network").root())
                .bodyText()
                .contains("\"changes\":"))
        .toList();
  }

  @Override
  public String shell(String node, List<String> words) {
    if (words.getFirst().equals("rm")) {
      cluster().loadFirewall(words.getLast().replace("/etc/pve/", ""), "");
      return "";
    }
    var terminal = new Terminal.Buffered();
    int exit = cluster().shell(node).run(words, terminal);
    return exit == 0
        ? ""
        : "exit "
            + exit
            + ": "
            + TaskFailure.of(terminal.errors(), terminal.output().lines().toList()).message();
  }

  @Override
  public boolean alter(List<String> words) {
    String what = words.get(1);
    String last = words.getLast();
    try {
      switch (words.getFirst()) {
        case "raw-line" -> cluster().addRawLine(Integer.parseInt(what), last);
        case "snippet" ->
            simulation.nodeNames().forEach(node -> cluster().putSnippet(node, what, "#\n"));
        case "remove" -> simulation.nodeNames().forEach(node -> cluster().removeVolume(node, what));
        case "wait" -> pass(Duration.ofHours(Long.parseLong(what)));
        default ->
            cluster()
                .change(cluster -> {
                  alter(cluster, words.getFirst(), what, last);
                  cluster.changed();
                });
      }
      return true;
    } catch (ApiError impossible) {
      return false;
    }
  }

  private void alter(Cluster cluster, String verb, String what, String value) {
    switch (verb) {
      case "lock" -> guest(cluster, what).config().put("lock", "backup");
      case "crash" -> guest(cluster, what).stopped();
      case "version" -> cluster.node(what).version(value);
      case "sectors" ->
          cluster.node(what).disks().all().getFirst().pendingSectors = Long.parseLong(value);
      case "outdated" -> guest(cluster, what).system().restart("libc6");
      case "no-start" -> guest(cluster, what).failsToStartIf(having(guest(cluster, what), value));
      case "unhealthy" -> guest(cluster, what).unhealthyIf(having(guest(cluster, what), value));
      case "cure" -> {
        guest(cluster, what).failsToStart(false);
        guest(cluster, what).unhealthyIf(_ -> false);
      }
      case "publish" -> {
        guest(cluster, what).system().packages().put(value, "old");
        guest(cluster, what).system().publish(value, "new");
      }
      case "backups" ->
          cluster.storages().get(what).space("pve-1").volumes().stream()
              .filter(volume -> volume.id().contains(":backup/"))
              .forEach(backup -> backup.damaged(value.equals("damaged")));
      case "idle" -> guest(cluster, what).memoryPercent(5);
      case "power" -> cluster.node(what).online(value.equals("on"));
      case "fill" ->
          cluster.nodes().stream()
              .map(node -> cluster.storages().get(what).space(node.name()))
              .distinct()
              .forEach(space ->
                  space.occupy(Math.max(0, space.available() - Long.parseLong(value) * MIB)));
      case "unmount" ->
          cluster
              .nodes()
              .forEach(node -> cluster.storages().get(what).inactiveOn().add(node.name()));
      case "mount" -> cluster.storages().get(what).inactiveOn().clear();
      case "share-down" -> cluster.nodes().forEach(node -> node.host().mounts().down().add(what));
      case "share-up" -> cluster.nodes().forEach(node -> node.host().mounts().down().remove(what));
      case "umount" -> cluster.nodes().forEach(node -> node.host().mounts().shares().remove(what));
      case "devices" -> {
        cluster.node(what).hardware().usb().add(new Hardware.Usb("1a86:7523", "3-1", "Serial"));
        cluster
            .node(what)
            .hardware()
            .pci()
            .add(new Hardware.Pci("0000:07:00.0", "8086:56a5", "Arc"));
      }
      case "interfaces" -> {
        var network = cluster.node(what).network();
        network.cards().add("eth1");
        network.file(network.file() + "\n" + value.replace("|", "\n") + "\n");
        cluster.node(what).reloadNetwork();
      }
      case "token" ->
          Objects.requireNonNull(cluster.access().users().get(what))
              .tokens()
              .put("pivm", new User.Token(value, false, 0, null));
      default -> throw new IllegalArgumentException("no such alteration: " + verb);
    }
  }

  /** Returns the condition that a guest has a line in its config, or is on a node. */
  private Predicate<Guest> having(Guest now, String text) {
    Predicate<Guest> has =
        guest ->
            guest.node().equals(text) || guest.config().text().split("\n\\[", 2)[0].contains(text);
    if (has.test(now)) {
      throw ApiError.die("going back wouldn't cure it");
    }
    return has.and(_ -> plantedFailures.incrementAndGet() > 0);
  }

  @Override
  public int plantedFailures() {
    return plantedFailures.get();
  }

  @Override
  public Map<String, String> packages(String vmid) {
    return cluster().with(cluster -> Map.copyOf(guest(cluster, vmid).system().packages()));
  }

  @Override
  public Optional<Inside> inside(String vmid) {
    return Optional.of(cluster().inside(Integer.parseInt(vmid)));
  }

  /** Brings the files in the nodes' /etc/pve up to date. */
  void mirror() {
    simulation.mirror();
  }

  /** The variables of an installation on the first node, which has a token and the node's files. */
  Map<String, String> onNode(Path folder) {
    try {
      var variables = new HashMap<>(connection);
      variables.putAll(InProcess.onNode(simulation, Files.createDirectories(folder)));
      variables.remove("PIVM_SIMULATOR");
      variables.remove("PIVM_PROXMOX_VIA");
      variables.merge("PATH", ":" + System.getenv("PATH"), String::concat);
      return variables;
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  private static Guest guest(Cluster cluster, String vmid) {
    Guest guest = cluster.findGuest(Integer.parseInt(vmid));
    if (guest == null) {
      throw ApiError.parameter("vmid", "no such guest");
    }
    return guest;
  }

  @Override
  public void pass(Duration time) {
    cluster().advance(time);
  }

  @Override
  public Instant now() {
    return cluster().now();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    if (Thread.currentThread().getName().equals("emergency-stop")) {
      // This thread only watches a run. Its waits would let hours pass on a busy machine.
      Thread.sleep(1);
      return;
    }
    // Parallel steps wait side by side, so their waits don't add up.
    Instant end = now().plus(duration);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    cluster()
        .change(cluster -> {
          Duration left = Duration.between(cluster.time().now(), end);
          cluster.time().advance(left.isNegative() ? Duration.ZERO : left);
        });
  }

  @Override
  public void close() {
    TimeSource.simulateSystem(null);
    ConfiguredEndpoints.simulate(URI.create(simulation.endpoint()), _ -> null);
    if (sshd != null) {
      sshd.close();
    }
    simulation.close();
  }

  @Override
  public Optional<HostSystem> host(String node) {
    return Optional.of(cluster().with(cluster -> cluster.node(node).host()));
  }

  /** Files only travel by HTTPS. */
  private static Proxmox withUploads(Proxmox direct, HttpsSettings settings) {
    return new Proxmox() {
      @Override
      public Response answer(ApiCall call) {
        return direct.answer(call);
      }

      @Override
      public Response upload(ApiCall call, FileUpload file) {
        try (var https = new HttpsProxmox(settings)) {
          return https.upload(call, file);
        }
      }

      @Override
      public void close() {
        direct.close();
      }
    };
  }
}
