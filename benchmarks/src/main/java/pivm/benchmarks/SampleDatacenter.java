package pivm.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.simulator.PacedProxmox;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.state.HaResource;

/**
 * A simulated cluster of eight nodes, and manifests with the objects in {@code datacenter.txt}. A
 * collection without a line there gets its row's example.
 */
final class SampleDatacenter implements AutoCloseable {
  private static final int BEFORE_FIRST_VM = 5000;
  private final Simulation simulation;
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /**
   * @param isShare true if the number is a weight
   */
  private record Line(ClusterCollection row, int number, boolean isShare, String entry) {
    String entry(int n) {
      return entry
          .replace("#GUEST", Integer.toString(BEFORE_FIRST_VM + n))
          .replace("#NET", "10." + (100 + n / 256) + "." + n % 256)
          .replace("#N", Integer.toString(n));
    }
  }

  /**
   * @param replicable how many of the guests have HA and ZFS; a quarter of the objects need one
   */
  SampleDatacenter(int guests, int replicable) throws IOException {
    simulation =
        Simulation.start(
            Simulation.Options.standard()
                .withNodes(8)
                .withGuests(guests - replicable)
                .withSpeed(500));
    SimulatedCluster cluster = simulation.cluster();
    cluster.change(state -> {
      state.ceph().install(Duration.ZERO);
      state
          .storages()
          .define("tank", "zfspool", Map.of("pool", "tank", "content", "images"), 1L << 42);
    });
    for (int vmid = BEFORE_FIRST_VM + 1; vmid <= BEFORE_FIRST_VM + replicable; vmid++) {
      cluster.addGuest(
          Kind.QEMU,
          vmid,
          "pve-1",
          "memory: 128\nname: db-" + vmid + "\nscsi0: tank:vm-" + vmid + "-disk-0,size=4G\n",
          false);
      var resource = new HaResource("vm:" + vmid);
      resource.options().put("state", "stopped");
      resource.crmState("stopped");
      cluster.change(state -> state.haResources().put(resource.sid(), resource));
    }
    cluster.intercept((request, answer) -> {
      SimResponse response = answer.apply(request);
      calls.incrementAndGet();
      bytes.addAndGet(response.bodyText().length());
      return response;
    });
  }

  Map<String, String> environment() {
    return environment(simulation);
  }

  static Map<String, String> environment(Simulation simulation) {
    return Map.of(
        "PIVM_ENDPOINT",
        simulation.endpoint(),
        "PIVM_TOKEN",
        simulation.token(),
        "PIVM_FINGERPRINT",
        simulation.fingerprint(),
        "SAMPLE_SECRET",
        "KEY=sample");
  }

  /** Answers at a real node's pace from now on, and stops counting. */
  void pace() {
    simulation.cluster().intercept(new PacedProxmox());
  }

  /** Stops counting, and returns a list that gets each further call's path and parameters. */
  List<String> recordCalls() {
    List<String> sent = new CopyOnWriteArrayList<>();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          sent.add(request.path() + request.parameters());
          return answer.apply(request);
        });
    return sent;
  }

  long calls() {
    return calls.get();
  }

  /** The size of all answers so far. */
  long bytes() {
    return bytes.get();
  }

  /** Writes the families' manifests, with this number of objects in all. */
  static void declare(Path folder, List<Family> families, int objects) throws IOException {
    List<ClusterCollection> rows =
        families.stream()
            .flatMap(family -> family.rows().stream())
            .filter(row -> !row.shape().needsShell())
            .toList();
    List<Line> lines = lines(rows);
    List<ManifestChange> examples =
        rows.stream()
            .filter(row -> lines.stream().noneMatch(line -> line.row().equals(row)))
            .map(SampleDatacenter::example)
            .toList();
    int left =
        objects
            - examples.size()
            - lines.stream().filter(one -> !one.isShare()).mapToInt(Line::number).sum();
    int shares = lines.stream().filter(Line::isShare).mapToInt(Line::number).sum();
    var lists = new TreeMap<String, List<String>>();
    for (Line line : lines) {
      int count = line.number();
      if (line.isShare()) {
        // Rounding up gives each row an object, and each subnet a vnet.
        count = Math.ceilDiv(left * line.number(), shares);
        left -= count;
        shares -= line.number();
      }
      String entries =
          String.join(",\n", IntStream.rangeClosed(1, count).mapToObj(n -> line.entry(n)).toList());
      lists
          .computeIfAbsent(line.row().manifest(), _ -> new ArrayList<>())
          .add(
              "\""
                  + line.row().list()
                  + "\": "
                  + (line.row().isOnly() ? entries : "[" + entries + "]"));
    }
    for (var manifest : lists.entrySet()) {
      SafeFile.write(
          folder.resolve(manifest.getKey()), "{" + String.join(",\n", manifest.getValue()) + "}\n");
    }
    var environment = Map.of("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    ManifestTexts.write(
        new Workspace(folder, folder, folder, environment, Map.of(), _ -> {}), examples);
  }

  private static ManifestChange example(ClusterCollection row) {
    List<String> words = List.of(row.example().split(" "));
    return new ManifestChange.SetObject(
        row.word(), words.getFirst(), words.subList(1, words.size()));
  }

  private static List<Line> lines(List<ClusterCollection> rows) throws IOException {
    try (InputStream table =
        Objects.requireNonNull(SampleDatacenter.class.getResourceAsStream("datacenter.txt"))) {
      String text = new String(table.readAllBytes(), StandardCharsets.UTF_8);
      return rows.stream()
          .flatMap(row ->
              text.lines()
                  .filter(one -> one.startsWith(row.word() + " "))
                  .map(one -> line(row, one)))
          .toList();
    }
  }

  private static Line line(ClusterCollection row, String text) {
    String[] words = text.split(" ", 3);
    return new Line(
        row, Integer.parseInt(words[1].replace("%", "")), words[1].endsWith("%"), words[2]);
  }

  @Override
  public void close() {
    simulation.close();
  }
}
