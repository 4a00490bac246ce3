package pivm.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.connect.SimulatedNodes;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.UnitFiles;
import pivm.engine.store.Folders;
import pivm.proxmox.https.TlsConnector;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.api.qemu.ShellWords;

/**
 * Runs typical commands during the build, to create AOT caches of the classes that those commands
 * load. {@code mcp} has its own cache, because it uses more libraries.
 */
final class AotTraining {
  private static final String FILES = "pve";
  private static final List<String> UNKNOWN = List.of("nonsense");

  public static void main(String[] args) throws Exception {
    Path folder = Files.createTempDirectory("pivm-training-");
    try {
      SafeFile.write(folder.resolve("variables.json"), SETTINGS);
      if (List.of(args).contains("mcp")) {
        assistant(folder);
      } else if (List.of(args).contains("quick")) {
        declare(folder, USUAL_GUESTS);
        run(folder, Map.of(), QUICK);
      } else {
        TlsConnector.warmUp();
        // The examples would contradict the imported guests.
        Path objects = folder.resolve("objects");
        declare(objects, "[]\n");
        SafeFile.write(objects.resolve("host/exporter.sh"), "#!/bin/sh\n");
        Path available = folder.resolve("ha");
        declare(available, HA_GUEST);
        run(folder, Map.of(), PLAIN);
        withCluster(
            folder,
            (environment, nodes) -> {
              run(folder, environment, CONNECTED);
              var withShell = new HashMap<>(environment);
              withShell.put(SimulatedNodes.VARIABLE, nodes);
              run(folder, withShell, INSIDE);
              var timer = new HashMap<>(environment);
              timer.put("PIVM_ACTOR", "timer:pivm-guests");
              // Unlike imported guests, those that are only declared have their parts recorded.
              timer.put("PIVM_SETUP_STATE_DIR", folder.resolve("timer-state").toString());
              run(folder, timer, onNode(folder.resolve(FILES).toString()));
              withTimers(folder, timer);
              run(
                  folder,
                  Map.of("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()),
                  List.of(List.of("plan", "--pmxcfs", folder.resolve(FILES).toString())));
              run(objects, environment, withObjects());
              run(available, environment, List.of(List.of("plan")));
              run(folder, environment, FILTERED);
            });
      }
    } finally {
      Folders.delete(folder);
    }
    // If a command leaves threads running, they must not delay the build.
    System.exit(0);
  }

  /** Sample settings that contain every type of value, as a user's settings file would. */
  private static final String SETTINGS =
      """
      {
        "//": "Settings of PIVM",
        "proxmox": {"//": "Where Proxmox VE is"},
        "rails": {"ramHeadroomPercent": 20, "requireBackupBeforeDestroy": "block"},
        "health": {}
      }
      """;

  /** Completion reads the whole manifest, so its cache needs the readers of the usual fields. */
  private static final String USUAL_GUESTS =
      """
      // Guests
      {"defaults": {"cores": 1},
       "guests": [
        {"type": "lxc", "vmid": 210, "hostname": "web-1", "template": "local:vztmpl/EXISTING",
         "memory": 512, "storage": "local-lvm:8", "state": "running", "node": "pve-1",
         "net0": "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:64:01,ip=192.0.2.10/24,gw=192.0.2.1",
         "needs": [211], "others": "report",
         "options": {"onboot": true, "unprivileged": 1, "features": "nesting=1",
                     "mp0": "local-lvm:4,mp=/srv", "tags": ["web"]}},
        {"type": "vm", "vmid": 211, "hostname": "db-1", "template": "local:iso/EXISTING",
         "memory": 2048, "storage": "local-lvm:32", "net0": "virtio,bridge=vmbr0",
         "cloud_init": {"user": "admin"},
         "options": {"boot": "order=scsi0;net0", "ostype": "l26", "agent": "1"}}]}
      """;

  private static final String HA_GUEST =
      """
      [{"type": "lxc", "vmid": 100, "hostname": "web-1", "template": "EXISTING",
        "ha": {"state": "started"}}]
      """;

  /** The messages that an MCP client sends at the start of a session. */
  private static final String CLIENT =
      """
      {"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2025-06-18",\
      "capabilities":{},"clientInfo":{"name":"training","version":"1"}}}
      {"jsonrpc":"2.0","method":"notifications/initialized"}
      {"jsonrpc":"2.0","id":1,"method":"tools/list","params":{}}
      {"jsonrpc":"2.0","id":2,"method":"prompts/list","params":{}}
      {"jsonrpc":"2.0","id":3,"method":"resources/list","params":{}}
      {"jsonrpc":"2.0","id":4,"method":"tools/call","params":{"name":"cluster_status",\
      "arguments":{}}}
      {"jsonrpc":"2.0","id":5,"method":"tools/call","params":{"name":"list_guests",\
      "arguments":{}}}
      {"jsonrpc":"2.0","id":6,"method":"tools/call","params":{"name":"plan_change","arguments":\
      {"changes":[{"action":"create","kind":"guest","set":["service=web"]}]}}}
      """;

  private static void declare(Path folder, String manifest) throws IOException {
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), manifest);
  }

  private static void assistant(Path folder) throws IOException {
    withCluster(
        folder, (environment, _) -> run(folder, environment, List.of(List.of("mcp")), CLIENT));
  }

  /**
   * Runs commands against a simulated cluster. The simulator runs in a separate process so that its
   * classes stay out of the cache, because the whole cache is loaded each time PIVM starts.
   *
   * @param commands gets the connection's variables, and the folder that gives root on the nodes
   */
  private static void withCluster(Path folder, BiConsumer<Map<String, String>, String> commands)
      throws IOException {
    declare(folder, "[]\n");
    Process cluster =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "sim",
                "--json",
                "--listen",
                "127.0.0.1:0",
                "--speed",
                "50",
                "--files",
                folder.resolve(FILES).toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var reader = cluster.inputReader(StandardCharsets.UTF_8)) {
      Json.Obj clusterInfo = JsonText.read(String.valueOf(reader.readLine())).asObject();
      commands.accept(
          Map.of(
              "PIVM_ENDPOINT", clusterInfo.text("endpoint", ""),
              "PIVM_TOKEN", clusterInfo.text("token", ""),
              "PIVM_FINGERPRINT", clusterInfo.text("fingerprint", ""),
              "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()),
          clusterInfo.text("simulator", ""));
    } finally {
      cluster.destroy();
      cluster.onExit().join();
    }
  }

  /** Commands that use only a small part of PIVM. */
  private static final List<List<String>> QUICK =
      List.of(
          List.of("version"),
          List.of("--help"),
          List.of("help", "plan"),
          List.of("completion", "words", "guest set 2"),
          List.of("completion", "words", "plan w"),
          List.of("completion", "words", "guest set 210 mem"));

  private static final List<List<String>> PLAIN =
      List.of(
          List.of("version"),
          List.of("--help"),
          List.of("config", "--json"),
          List.of("config"),
          List.of("plan", "--help"),
          List.of("schema", "guest"),
          UNKNOWN);

  private static final List<List<String>> CONNECTED =
      List.of(
          List.of("reach", "100", "101", "22"),
          List.of("reach", "100"),
          List.of("who-can", "delete", "100"),
          List.of("guest", "list"),
          List.of("import"),
          List.of("validate"),
          List.of("plan"),
          List.of("plan", "--json"),
          List.of("status"),
          List.of("guest", "set", "100", "memory=1024"),
          List.of("apply", "--yes"),
          List.of("history"),
          List.of("preflight", "100"));

  private static final List<List<String>> INSIDE =
      List.of(List.of("guest", "exec", "100", "--no-snapshot", "--yes", "--", "hostname"));

  private static final List<List<String>> FILTERED =
      List.of(
          List.of("firewall", "set", "cluster", "enable=1", "policy_in=ACCEPT"),
          List.of("firewall", "add", "group:admin", "IN SSH(ACCEPT) -source 10.0.9.0/24"),
          List.of("firewall", "add", "100", "GROUP admin"),
          List.of("plan"));

  /** Declares each collection's example, and compares them with the cluster. */
  private static List<List<String>> withObjects() {
    List<List<String>> lines = new ArrayList<>();
    for (ClusterCollection row : ClusterCollections.ALL) {
      List<String> line =
          new ArrayList<>(
              List.of(ResourceKinds.of(row).command(), row.isPermanent() ? "set" : "add"));
      ShellWords.of(row.example()).stream().skip(row.isOnly() ? 1 : 0).forEach(line::add);
      lines.add(line);
    }
    lines.add(List.of("apply", "sdn-zones", "sdn-vnets", "sdn-subnets", "backup-jobs", "--yes"));
    lines.add(List.of("plan"));
    return lines;
  }

  /**
   * Runs a timer's check where it has units to compare. They are written directly, which keeps the
   * rest of set-up out of the cache.
   */
  private static void withTimers(Path folder, Map<String, String> timer) {
    var layout =
        new InstallLayout(
            folder, "/", folder.resolve("timer-state").toString(), InstallLayout.USUAL_LOG);
    var job =
        new ScheduledJob(
            "pivm-drift", "", List.of("drift"), "", "", false, ScheduledJob.Confinement.READER);
    try {
      SafeFile.write(
          layout.at(layout.unit(job.service())), new UnitFiles(layout, "/lock").service(job));
      SafeFile.write(layout.at(InstallLayout.ENABLED).resolve(job.timer()), "");
      SafeFile.write(
          folder.resolve(ResourceKinds.HOST_UPDATES.path()), "{\"schedule\": \"Sun 04:00\"}");
      // Set-up also leaves these in its folder.
      SafeFile.write(folder.resolve(ResourceKinds.IMAGES.path()), "[]");
      SafeFile.write(folder.resolve(ResourceKinds.NETWORK.path()), "[]");
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
    var installed = new HashMap<>(timer);
    // These units differ, of which a timer would send a notification.
    installed.put("PIVM_ACTOR", "human");
    installed.put(InstallLayout.ROOT, folder.toString());
    run(folder, installed, onNode(folder.resolve(FILES).toString()).subList(0, 1));
  }

  /** The commands that the timers on a node run. */
  private static List<List<String>> onNode(String files) {
    return List.of(
        List.of("drift", "--detailed-exitcode", "--quiet", "--pmxcfs", files),
        List.of("apply", "guests", ClusterCollections.EVERY, "--yes", "--quiet", "--pmxcfs", files),
        List.of("plan", "--pmxcfs", files));
  }

  private static void run(Path folder, Map<String, String> environment, List<List<String>> lines) {
    run(folder, environment, lines, "");
  }

  private static void run(
      Path folder, Map<String, String> environment, List<List<String>> lines, String input) {
    var discard = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    var shell =
        new CommandEnvironment(
            folder,
            folder,
            folder,
            environment,
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            discard,
            discard,
            Terminal.none());
    for (List<String> line : lines) {
      ExitCode exit = new CommandLineInterface(shell).run(line.toArray(String[]::new));
      // A command that ends early leaves its classes out of the cache. LauncherIT looks for this.
      if (exit != ExitCode.DONE && exit != ExitCode.DIFFERENCES && !line.equals(UNKNOWN)) {
        System.err.println("Not trained: pivm " + String.join(" ", line) + " ended with " + exit);
      }
    }
  }

  private AotTraining() {}
}
