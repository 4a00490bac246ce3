package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.CommandLineInterface;
import pivm.cli.InProcess;
import pivm.cli.fixture.ConsolePage;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.state.SimulatedTime;

/** Runs a page's commands on a simulated cluster, as its reader would. */
abstract class WorkedExampleFixture {
  private static final String KEY =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGwzZFcE3vIT2ZVEXHWiHF1ZqxSGWpTV5uBx0rd2Kg0j ops";
  private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");

  /** What depends on the time of day or on the machine's speed, and isn't masked already. */
  private static final Pattern CLOCK =
      Pattern.compile(
          "(?:(?:TIME|MOMENT|yesterday|\\d\\d:\\d\\d|\\d+ (?:second|month)s?|less than (?:a minute|an hour)) ?)+");

  @TempDir Path folder;
  final Map<String, String> environment = new HashMap<>();

  /** What happens in the cluster just before a command. */
  final Map<String, Consumer<SimulatedCluster>> before = new HashMap<>();

  /** The commands that aren't meant to succeed. */
  final Map<String, ExitCode> exits = new HashMap<>();

  /** The commands that the reader has run before the page begins. */
  final List<String> earlier = new ArrayList<>();

  /** For pages on which PIVM waits, as it does for the nodes to load their firewall. */
  boolean skipsWaits;

  /** Whether PIVM uses Proxmox's commands instead of the API. */
  boolean onNode;

  static SimulatedCluster.Builder nodes(String... names) {
    return SimulatedCluster.builder().nodes(names).hardware(16, 64 * Sizes.GIB);
  }

  static SimulatedCluster.Builder container(
      SimulatedCluster.Builder cluster, int vmid, String name) {
    String config =
        """
        arch: amd64
        cores: 1
        hostname: %s
        memory: 1024
        net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:5A:%02X:01,ip=dhcp,type=veth
        ostype: debian
        rootfs: local-lvm:vm-%d-disk-0,size=8G
        swap: 512
        unprivileged: 1
        """
            .formatted(name, vmid % 256, vmid);
    return cluster.guest(Kind.LXC, vmid, "pve-1", config, true);
  }

  static SimulatedCluster.Builder vm(SimulatedCluster.Builder cluster, int vmid, String name) {
    String config =
        """
        agent: 1
        boot: order=scsi0
        cores: 2
        machine: q35
        memory: 4096
        meta: creation-qemu=9.2.0,ctime=1760000000
        name: %s
        net0: virtio=BC:24:11:00:00:02,bridge=vmbr0
        ostype: l26
        scsi0: local-lvm:vm-%d-disk-0,size=32G
        scsihw: virtio-scsi-single
        """
            .formatted(name, vmid);
    return cluster.guest(Kind.QEMU, vmid, "pve-1", config, true);
  }

  static void call(SimulatedCluster cluster, SimRequest request) {
    var response = cluster.handle(request.root());
    assertThat(response.isOk()).as("%s", response.reason()).isTrue();
  }

  /**
   * @param backedUp the guests that have a backup from seven hours ago
   */
  void check(String name, SimulatedCluster.Builder cluster, int... backedUp) throws IOException {
    try (Simulation simulation = start(cluster);
        var _ = skipsWaits ? SkippedWaits.on(simulation, Instant.now()) : null) {
      // A VM's agent only answers once it has booted.
      simulation.cluster().advance(Duration.ofMinutes(2));
      for (int vmid : backedUp) {
        simulation.cluster().addBackup(vmid, "local", Duration.ofHours(7));
      }
      prepare(simulation);
      check(
          name,
          command -> {
            before.getOrDefault(command, _ -> {}).accept(simulation.cluster());
            return run(command);
          });
    }
  }

  /**
   * @param shell returns a command's output
   */
  void check(String name, UnaryOperator<String> shell) throws IOException {
    ConsolePage.of(name).savingManifestsIn(() -> folder).check(shell, WorkedExampleFixture::words);
  }

  static Simulation start(SimulatedCluster.Builder cluster) throws IOException {
    return Simulation.start(
        Simulation.Options.standard(), cluster, SimulatedTime.following(Instant.now(), 300));
  }

  /** Connects, creates an empty manifest and runs the earlier commands. */
  void prepare(Simulation simulation) throws IOException {
    connect(simulation);
    SafeFile.write(folder.resolve(".ssh/id_ed25519.pub"), KEY + "\n");
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
    earlier.forEach(this::run);
  }

  void connect(Simulation simulation) throws IOException {
    environment.putAll(InProcess.over(simulation));
    environment.put(
        "PIVM_SIMULATOR",
        Objects.requireNonNull(simulation.offerRoot(folder.resolve("sim"))).toString());
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    if (onNode) {
      environment.putAll(InProcess.onNode(simulation, folder));
    }
    environment.put("PIVM_ACTOR", "human");
    environment.put("HOME", folder.toString());
  }

  /**
   * Runs a command in a terminal and agrees to its questions. As in a shell, it may begin with
   * variables.
   */
  String run(String command) {
    var variables = new HashMap<>(environment);
    var words =
        new ArrayList<>(
            WORD.matcher(command).results().map(word -> word.group().replace("'", "")).toList());
    for (String word = words.removeFirst(); !word.equals("pivm"); word = words.removeFirst()) {
      String[] assignment = word.split("=", 2);
      variables.put(assignment[0], assignment[1]);
    }
    Typist typist = Typist.agreeing();
    ByteArrayOutputStream screen = typist.screen();
    var shown = new PrintStream(screen, true, StandardCharsets.UTF_8);
    var terminal = new Terminal(true, true, true, 100, false, true, true);
    var shell =
        new CommandEnvironment(folder, folder, folder, variables, typist, shown, shown, terminal);
    ExitCode exit = new CommandLineInterface(shell).run(words.toArray(String[]::new));
    String text = new InProcess.Result(exit, "", screen.toString(StandardCharsets.UTF_8)).screen();
    assertThat(exit)
        .as("%s%n%s", command, text)
        .isEqualTo(exits.getOrDefault(command, ExitCode.DONE));
    return text.replace(folder.toString(), "~");
  }

  /** Ignores times, and line breaks, which depend on the lengths of dates and names. */
  private static List<String> words(List<String> page) {
    String text = String.join(" ", page).replaceAll("\\s+", " ");
    String masked = ConsolePage.withoutChance(List.of(text)).getFirst();
    return List.of(CLOCK.matcher(masked).replaceAll("TIME").split("\\$ ", -1));
  }
}
