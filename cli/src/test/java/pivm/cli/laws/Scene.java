package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.InProcess;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.GitFolder;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.simulator.Simulation;

/** A cluster, a folder of manifests, and an administrator who types the tables' lines. */
final class Scene {
  private static final Pattern NAME = Pattern.compile("\\{([a-z-]+)}");
  private static final Duration BETWEEN_COMMANDS = Duration.ofSeconds(20);

  final Testbed testbed;
  final NothingLost lost = new NothingLost();

  /** The lines that clear up the manual changes, once a request has met them. */
  final List<String> cleanUp = new ArrayList<>();

  /** The first dump after each guest's last start. */
  final Map<String, Dump> started = new HashMap<>();

  private final Path folder;
  private final Map<String, String> environment;
  private final List<String> transcript = new ArrayList<>();
  private @Nullable GitFolder git;
  private @Nullable Installation node;
  private boolean keeps;

  /** The folder in which the administrator works. */
  Path manifests;

  /** What {@code {number}} stands for. */
  int number = 260;

  /** The guest that {@code {guest}} stands for. */
  Target target = Target.CT;

  /** True while nothing has been edited or changed by hand since a plan was empty. */
  boolean inSync;

  /** True if the folder has the settings that PIVM gives a new one. */
  boolean hasNewFolder;

  /** True if the latest run has failed. A resume would finish that one too. */
  boolean failed;

  /** True once a resume has left work, which each later resume would take up again. */
  boolean stuck;

  /** The id of the latest run; empty before the first. */
  String lastRun = "";

  /** How many commands were killed. */
  int kills;

  Scene(Testbed testbed, Path folder) throws IOException {
    this.testbed = testbed;
    this.folder = folder;
    manifests = Files.createDirectories(folder.resolve("manifests"));
    environment = new HashMap<>(testbed.connection());
    environment.put("PIVM_ACTOR", "human");
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put("PIVM_TRUST", folder.toString());
    environment.put("SAMPLE_SECRET", "KEY=value");
    environment.put("PATH", String.valueOf(System.getenv("PATH")));
    write("compute/guest/proxmox_dsc_state.json", "[]");
  }

  String vmid() {
    return fill("{guest}");
  }

  String fill(String line) {
    return NAME.matcher(line).replaceAll(name -> Matcher.quoteReplacement(value(name.group(1))));
  }

  private String value(String name) {
    int first = testbed.firstVmid();
    return switch (name) {
      case "guest" -> value(target.word());
      case "vm" -> Integer.toString(first);
      case "ct" -> Integer.toString(first + 1);
      case "other" -> Integer.toString(first + 20);
      case "twin" -> Integer.toString(first + (target == Target.VM ? 21 : 22));
      case "base" -> Integer.toString(first + (target == Target.VM ? 23 : 24));
      case "new" -> Integer.toString(first + 30);
      case "extra" -> Integer.toString(first + 31);
      case "number" -> Integer.toString(number);
      case "card" -> config("net0").replaceFirst(",rate=\\d+", "");
      case "backup" -> newestBackup();
      case "owner" -> Integer.toString(first + 39);
      case "guests" ->
          guests().stream()
              .map(one -> one.text("vmid", ""))
              .sorted()
              .collect(Collectors.joining(" "));
      case "tool" -> target.tool;
      case "type" -> target.type;
      case "sid" -> target.word() + ":" + vmid();
      case "disk" -> target.systemDisk;
      case "data" -> target.dataDisk;
      case "disks" -> value(target.word() + "-disks");
      case "name" -> config(target == Target.VM ? "name" : "hostname");
      case "node" -> nodeOf(vmid());
      case "peer" -> peer();
      case "node-address" -> nodeAddress();
      case "unused" -> config("unused0");
      case "system-volume" -> config(target.systemDisk).replaceFirst(",.*", "");
      case "data-volume" -> config(target.dataDisk).replaceFirst(",.*", "");
      default -> Objects.requireNonNull(testbed.names().get(name), name);
    };
  }

  private List<Json.Obj> guests() {
    return testbed.get("/cluster/resources", "type", "vm").objects().stream()
        .filter(one -> testbed.includes((int) one.integer("vmid", 0)))
        .toList();
  }

  boolean exists(String vmid) {
    return guests().stream().anyMatch(one -> vmid.equals(one.text("vmid")));
  }

  String nodeOf(String vmid) {
    return guests().stream()
        .filter(one -> vmid.equals(one.text("vmid")))
        .map(one -> one.text("node", ""))
        .findAny()
        .orElseGet(() -> value("first-node"));
  }

  String config(String key) {
    return testbed.get(fill("/nodes/{node}/{type}/{guest}/config")).asObject().text(key, "none");
  }

  private String newestBackup() {
    return testbed
        .get(fill("/nodes/{node}/storage/{backups}/content"), "content", "backup", "vmid", vmid())
        .objects()
        .stream()
        .max(Comparator.comparingLong(one -> one.integer("ctime", 0)))
        .map(one -> one.text("volid", ""))
        .orElse("none");
  }

  private String peer() {
    String own = value("node");
    return testbed.get("/nodes").objects().stream()
        .map(one -> one.text("node", ""))
        .filter(node -> !node.equals(own))
        .sorted()
        .findFirst()
        .orElse("no-peer");
  }

  private String nodeAddress() {
    return testbed.get("/cluster/status").objects().stream()
        .filter(one -> value("node").equals(one.text("name")) && one.has("ip"))
        .map(one -> one.text("ip", ""))
        .findAny()
        .orElse("");
  }

  /**
   * Carries out a line that isn't judged.
   *
   * @return why it failed; empty if it didn't
   */
  String type(String line) {
    if (line.startsWith("maybe ")) {
      type(line.substring("maybe ".length()));
      return "";
    }
    List<String> words = Words.split(fill(line));
    List<String> rest = words.subList(1, words.size());
    inSync = false;
    return switch (words.getFirst()) {
      case "pivm" -> {
        lost.requested(Words.join(rest));
        Result result = confirmed(rest);
        yield result.exit() == ExitCode.DONE ? "" : result.exit() + ": " + result.err().strip();
      }
      case "write" -> {
        note("echo " + Words.join(List.of(rest.getLast())) + " > " + rest.getFirst());
        write(rest.getFirst(), rest.getLast());
        yield "";
      }
      case "export" -> {
        note(Words.join(words));
        environment.put(rest.getFirst().split("=", 2)[0], rest.getFirst().split("=", 2)[1]);
        yield "";
      }
      case "ssh" -> {
        note("# root over ssh");
        environment.putAll(testbed.overSsh(folder.resolve("sshd")));
        yield "";
      }
      case "login" -> login();
      case "init" -> init();
      case "setup" -> setup();
      case "on-node" -> installation().type(rest);
      case "keep" -> keep();
      case "follow" -> follow();
      case "push" -> {
        push();
        yield "";
      }
      case "alter" -> {
        note("# " + Words.join(rest));
        yield testbed.alter(rest) ? "" : "not possible on this cluster";
      }
      default ->
          asRoot(
              words.stream()
                  .skip(1)
                  .filter(word -> word.matches("\\d+"))
                  .findFirst()
                  .filter(_ -> !words.getFirst().startsWith("pve"))
                  .map(this::nodeOf)
                  .orElseGet(() -> value("first-node")),
              words);
    };
  }

  /** Runs one of Proxmox's commands. */
  String asRoot(String node, List<String> words) {
    note(node + "# " + Words.join(words));
    String error = testbed.shell(node, words.getFirst().equals("pveum") ? pveum(words) : words);
    if (!error.isEmpty()) {
      note("  " + error);
    }
    return error;
  }

  /** The simulator has no pveum. Its verbs map to the API as in src/PVE/CLI/pveum.pm. */
  private static List<String> pveum(List<String> words) {
    String name = words.get(3);
    var call =
        new ArrayList<>(
            switch (words.get(1) + " " + words.get(2)) {
              case "role add" -> List.of("pvesh", "create", "/access/roles", "--roleid", name);
              case "role modify" -> List.of("pvesh", "set", "/access/roles/" + name);
              case "user add" -> List.of("pvesh", "create", "/access/users", "--userid", name);
              case "acl modify" -> List.of("pvesh", "set", "/access/acl", "--path", name);
              default -> words.subList(0, 4);
            });
    call.addAll(words.subList(4, words.size()));
    return call;
  }

  private void write(String file, String text) {
    try {
      Path path = manifests.resolve(file);
      Files.createDirectories(Objects.requireNonNull(path.getParent()));
      Files.writeString(path, text + "\n");
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  /** Timers and the git agent don't use a login, so all front ends get its limited token. */
  private String login() {
    Path home = folder.resolve("home");
    environment.put("HOME", home.toString());
    environment.remove("PIVM_TOKEN");
    try {
      removeFolder();
      Result result =
          run(
              folder,
              environment("PASSWORD", Simulation.PASSWORD),
              Words.split(
                  "login %s --fingerprint %s --password env:PASSWORD --folder manifests"
                      .formatted(
                          environment.get("PIVM_ENDPOINT"), environment.get("PIVM_FINGERPRINT"))));
      environment.put("PIVM_TOKEN", Files.readString(home.resolve(".config/pivm/token")).strip());
      return result.exit() == ExitCode.DONE ? "" : result.err();
    } catch (IOException unusable) {
      throw new UncheckedIOException(unusable);
    }
  }

  private String init() {
    try {
      removeFolder();
      Files.createDirectory(manifests);
    } catch (IOException unusable) {
      throw new UncheckedIOException(unusable);
    }
    return made(atTerminal(List.of("init", "--import"), new Person(_ -> "")));
  }

  private String setup() {
    try {
      removeFolder();
      Path machine = Files.createDirectories(folder.resolve("machine/etc")).getParent();
      Result result =
          run(folder, environment(), Words.split("setup --yes --no-proxmox --root " + machine));
      Files.move(folder.resolve("machine/etc/pivm"), manifests);
      return made(result);
    } catch (IOException unusable) {
      throw new UncheckedIOException(unusable);
    }
  }

  private String made(Result result) {
    if (result.exit() != ExitCode.DONE) {
      return result.err();
    }
    keeps = true;
    nameAuthor();
    return "";
  }

  /** Only a new folder gets the defaults. */
  private void removeFolder() throws IOException {
    hasNewFolder = true;
    try (Stream<Path> files = Files.walk(manifests)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }

  Installation installation() {
    if (node == null) {
      node = new Installation(this, folder.resolve("node"));
    }
    return node;
  }

  /** True if PIVM can't read everything: the manifests, a node, or what its token may not see. */
  boolean seesLess() {
    return (environment.getOrDefault("PIVM_TOKEN", "").startsWith("ops@pve")
            && testbed.get("/access/acl").objects().stream()
                .noneMatch(one ->
                    "ops@pve".equals(one.text("ugid"))
                        && "/".equals(one.text("path"))
                        && "PVEAuditor".equals(one.text("roleid"))))
        || testbed.get("/nodes").objects().stream()
            .anyMatch(one -> !"online".equals(one.text("status")))
        || !isValid();
  }

  private String keep() {
    git("init", "-q", "-b", "main");
    nameAuthor();
    String error = type("pivm config set folder.manual_changes keep");
    git("add", "-A");
    git("commit", "-q", "--allow-empty", "-m", "Import");
    keeps = true;
    hasNewFolder = true;
    return error;
  }

  private void nameAuthor() {
    git("config", "user.name", "Anna");
    git("config", "user.email", "anna@example.org");
  }

  /** True if an apply writes manual changes into the manifests, and commits. */
  boolean keeps() {
    return keeps && !followsGit();
  }

  /** Runs git in the folder, and returns its output. */
  String git(String... words) {
    try {
      return new GitFolder(manifests).run(words).strip();
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
  }

  /**
   * Goes on in another checkout, which is cloned if it is new.
   *
   * @param elsewhere true if it is on another machine
   */
  void enter(String name, boolean elsewhere) {
    note("cd ../" + name);
    Path other = folder.resolve(name);
    if (!Files.exists(other)) {
      git("clone", "-q", ".", other.toString());
    }
    manifests = other;
    nameAuthor();
    environment.put(
        "PIVM_SETUP_STATE_DIR", folder.resolve(elsewhere ? "desk" : "state").toString());
  }

  private String follow() {
    try {
      git = GitFolder.in(manifests);
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
    commit();
    // The agent takes its settings from the folder in which it is enabled.
    Result enabled = besideAgent(List.of("gitops", "enable", manifests.toString(), "--yes"));
    if (enabled.exit() != ExitCode.DONE) {
      git = null;
      return enabled.err();
    }
    pivm(List.of("gitops", "run", "--once"));
    return "";
  }

  boolean followsGit() {
    return git != null;
  }

  void commit() {
    note("git commit -a");
    try {
      Objects.requireNonNull(git).commit("Edit");
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** With git, lets the agent know of the edits so far. */
  void push() {
    if (git != null) {
      commit();
      pivm(List.of("gitops", "run", "--once"));
    }
  }

  private Result confirmed(List<String> words) {
    Result asked = atDesk(words);
    List<String> again = Words.confirming(words, asked.err());
    return again.equals(words) ? asked : atDesk(again);
  }

  /** Runs PIVM where the cluster is managed: in the folder, or on the git agent's machine. */
  Result pivm(List<String> words, String... variables) {
    return run(home(), environment(variables), words);
  }

  /** Runs PIVM in the folder of manifests. With git, that is on another machine than the agent. */
  Result atDesk(List<String> words) {
    return git == null
        ? pivm(words)
        : run(
            manifests,
            environment("PIVM_SETUP_STATE_DIR", folder.resolve("desk").toString()),
            words);
  }

  /** Runs PIVM in the folder of manifests, with all that the git agent's machine has recorded. */
  Result besideAgent(List<String> words) {
    return run(manifests, environment(), words);
  }

  Path home() {
    return git == null ? manifests : folder;
  }

  Map<String, String> environment(String... more) {
    var all = new HashMap<>(environment);
    for (int i = 0; i < more.length; i += 2) {
      all.put(more[i], more[i + 1]);
    }
    return Map.copyOf(all);
  }

  Result atTerminal(List<String> words, Person person) {
    testbed.pass(BETWEEN_COMMANDS);
    return noted(
        "terminal",
        words,
        new InProcess(home(), environment(), Person.TERMINAL, "")
            .run(person, person.screen, words.toArray(String[]::new)));
  }

  Result run(Path directory, Map<String, String> variables, List<String> words) {
    testbed.pass(BETWEEN_COMMANDS);
    String actor = variables.getOrDefault("PIVM_ACTOR", "");
    Result result =
        new InProcess(directory, variables, Terminal.none(), "").run(words.toArray(String[]::new));
    return noted(actor.equals("human") ? "" : actor, words, result);
  }

  private Result noted(String prompt, List<String> words, Result result) {
    Words.all("(?m)^Run (\\S+): ", result.err()).forEach(id -> lastRun = id);
    note(prompt + "$ pivm " + Words.join(words));
    transcript.add(
        (result.out() + result.err() + "exit " + result.exit()).indent(4).stripTrailing());
    return result;
  }

  /** True if the manifests have no error. Asking takes no time, and isn't in the transcript. */
  boolean isValid() {
    return new InProcess(manifests, environment(), Terminal.none(), "").run("validate").exit()
        != ExitCode.BAD_MANIFEST;
  }

  /** Runs a judge's query, which takes no time and leaves no trace in PIVM's stored data. */
  Result aside(List<String> words) {
    return new InProcess(
            manifests,
            environment("PIVM_SETUP_STATE_DIR", folder.resolve("judge").toString()),
            Terminal.none(),
            "")
        .run(words.toArray(String[]::new));
  }

  /** The manifests, PIVM's stored data, and its commits. */
  SavedFiles save() {
    var places =
        new ArrayList<>(List.of(manifests, folder.resolve("state"), folder.resolve("desk")));
    if (keeps()) {
      places.addAll(List.of(manifests.resolve(".git/refs"), manifests.resolve(".git/index")));
    }
    return SavedFiles.of(places.toArray(Path[]::new));
  }

  /** Returns the text of each manifest. */
  Map<String, String> manifestTexts() {
    return SavedFiles.of(manifests).files().entrySet().stream()
        .filter(file ->
            manifests
                .relativize(file.getKey())
                .toString()
                .matches("(compute|cluster|network|storage)/.*\\.json"))
        .collect(
            Collectors.toMap(
                file -> manifests.relativize(file.getKey()).toString(),
                file -> new String(file.getValue(), StandardCharsets.UTF_8)));
  }

  Dump dump() {
    Dump now = DumpReader.read(testbed);
    now.processes()
        .forEach((vmid, process) ->
            started.merge(
                vmid,
                now,
                (known, _) -> process.equals(known.processes().get(vmid)) ? known : now));
    return now;
  }

  /** What PIVM printed last, and earlier warnings that a repeated edit doesn't repeat. */
  String lastOutput() {
    return transcript.stream().filter(one -> one.contains(" is ignored ")).findAny().orElse("")
        + transcript.getLast();
  }

  /** The present place in the transcript. */
  int mark() {
    return transcript.size();
  }

  String printedSince(int mark) {
    return String.join("\n", transcript.subList(mark, transcript.size())).indent(-4);
  }

  void note(String line) {
    transcript.add(line);
  }

  /** Returns all commands so far, with PIVM's output for the last ones. */
  String transcript(int withOutput) {
    List<String> lines = new ArrayList<>();
    int outputs = 0;
    for (String line : transcript.reversed()) {
      if (!line.startsWith("    ") || outputs++ < withOutput) {
        lines.add(line.replaceAll("(?m)^(\\s*\\{\"format.{200}).*", "$1…"));
      }
    }
    return String.join("\n", lines.reversed());
  }

  /**
   * Returns the only proposal's difference, whose branch is then called {@code proposed}; or what
   * was said instead.
   */
  String proposed(String said) throws IOException, InterruptedException {
    var repository = new GitFolder(manifests);
    String branch =
        repository.run("for-each-ref", "--format=%(refname:short)", "refs/heads/pivm").strip();
    if (branch.isEmpty()) {
      return said;
    }
    String difference = repository.run("diff", "HEAD", branch);
    repository.run("branch", "-q", "-M", branch, "proposed");
    return difference;
  }

  /** Carries out lines that have to succeed. */
  void prepare(String... lines) {
    for (String line : lines) {
      String failure = type(line);
      // What only waits for a node's reboot is applied.
      assertThat(
              failure.matches("(?s)PARTLY_DONE.*Next:(\\s+pivm node reboot \\S+)+") ? "" : failure)
          .as("%s%n%s", line, transcript(2))
          .isEmpty();
    }
  }
}
