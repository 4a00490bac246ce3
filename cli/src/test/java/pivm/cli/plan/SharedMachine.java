package pivm.cli.plan;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.plan.Referee.Caller;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.engine.store.FileStores;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Task;
import pivm.simulator.state.TaskHook;
import pivm.simulator.state.User;

/**
 * Runs commands and tools at the same time on one state folder, as if each were a process that can
 * be killed.
 *
 * <p>Each has its own API token, and its own link to the state folder. A kill revokes the token and
 * points the link at a copy, so nothing that the dying code does reaches the cluster or the state.
 */
final class SharedMachine implements AutoCloseable {
  /** The tools' clock is slow, so that they can schedule a plan for a time that has come. */
  private static final Duration TOOLS_BEHIND = Duration.ofMinutes(30);

  static final List<Integer> GUESTS = List.of(100, 102, 104);
  private static final Pattern TIME = Pattern.compile("(?<=\"at\":\")[^\"]+");
  private static final String SECRET = "5157a000-0000-4000-8000-000000000001";

  /** The moments at which a process can be killed. */
  enum Moment {
    NEVER,
    AT_CALL,
    BEFORE_WRITE,
    AFTER_WRITE,
    AFTER_WRITES,
    IN_QUEUE
  }

  /**
   * @param call the number of the call, for {@link Moment#AT_CALL}; the number of different writes,
   *     for {@link Moment#AFTER_WRITES}
   */
  record Kill(Moment moment, int call) {
    static final Kill NEVER = new Kill(Moment.NEVER, 0);
  }

  /**
   * The end of a process.
   *
   * @param needless the power actions that would have changed nothing at one of its calls
   */
  record Ended(Caller caller, ExitCode exit, String text, Set<String> needless) {
    boolean done() {
      return !caller.killed && exit == ExitCode.DONE;
    }

    boolean says(String words) {
      return !caller.killed && text.contains(words);
    }
  }

  private final Path folder;
  private final Path state;
  private final Referee referee;
  private final Simulation simulation;
  private final Map<String, Running> byToken = new ConcurrentHashMap<>();

  SharedMachine(Path folder, Referee referee) throws IOException {
    this(folder, referee, 1, 1);
  }

  SharedMachine(Path folder, Referee referee, int nodes, int speed) throws IOException {
    this.folder = folder;
    this.referee = referee;
    state = Files.createDirectories(folder.resolve("state"));
    Files.createDirectories(manifests());
    simulation = Simulation.start(Simulation.Options.standard().withNodes(nodes).withSpeed(speed));
    cluster().change(all -> all.tasks().hook(new ShortTasks()));
    cluster().intercept(this::answer);
  }

  /** Returns a start time that lies ahead for the tools, and has come for everybody else. */
  static String due() {
    return Instant.now()
        .minus(TOOLS_BEHIND.dividedBy(2))
        .toString()
        .replaceFirst("T(.{5}).*", " $1 UTC");
  }

  Path manifests() {
    return folder.resolve("manifests");
  }

  SimulatedCluster cluster() {
    return simulation.cluster();
  }

  Guest guest(int vmid) {
    return cluster().with(all -> Objects.requireNonNull(all.findGuest(vmid)));
  }

  /** Makes the commands on a cluster that follows git use their own tokens too. */
  void forgetAgentsToken() throws IOException {
    Path file = state.resolve("gitops/variables.json");
    Json.Obj all = JsonText.read(Files.readString(file)).asObject();
    Files.writeString(
        file, JsonText.write(all.with("proxmox", all.get("proxmox").asObject().without("token"))));
  }

  private SimResponse answer(SimRequest request, Function<SimRequest, SimResponse> api) {
    if (request.asRoot()) {
      return api.apply(request);
    }
    String token =
        request.headers().getOrDefault("authorization", "").replaceAll(".*!|=[^!]*$", "");
    return Objects.requireNonNull(byToken.get(token), token).answer(request, api);
  }

  /** Runs a command, at a terminal if somebody types. */
  Ended command(String actor, String line, Kill kill, Typist.Line... typed) throws IOException {
    var process = new Running(actor, line, kill);
    var person = new Typist(typed);
    if (kill.moment() == Moment.IN_QUEUE) {
      person.whenShown("for another run", 1, () -> cluster().change(_ -> process.kill()));
    }
    Terminal terminal =
        typed.length == 0 ? Terminal.none() : new Terminal(true, true, true, 200, false);
    InProcess.Result result =
        new InProcess(manifests(), process.environment(), terminal, "")
            .run(person, line.split(" "));
    return process.end(result.exit(), result.out() + result.err());
  }

  /** Calls a tool in a server of its own, and waits for the run that it starts. */
  Ended tool(String name, String arguments, Kill kill) throws IOException, InterruptedException {
    var process = new Running("assistant:tools", name + " " + arguments, kill);
    var workspace =
        new Workspace(
            manifests(), manifests(), manifests(), process.environment(), Map.of(), _ -> {});
    String text;
    try (var tools = new AssistantTools(workspace, "test", new SlowClock())) {
      text =
          tools.call("tools", name, JsonText.read(arguments.replace('\'', '"')).asObject()).text();
    }
    return process.end(ExitCode.DONE, text);
  }

  /** A fast clock would do the same, but PIVM finds a killed run's tasks by their start times. */
  private static final class ShortTasks implements TaskHook {
    @Override
    public Duration stretch(Task task, Duration duration) {
      return duration.dividedBy(500);
    }

    @Override
    public @Nullable String failure(Task task) {
      return null;
    }
  }

  private static final class SlowClock implements TimeSource {
    @Override
    public Instant now() {
      return Instant.now().minus(TOOLS_BEHIND);
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      TimeSource.system().sleep(duration);
    }
  }

  /** A process. Its fields are guarded by the simulated cluster's lock. */
  private final class Running {
    private final Caller caller;
    private final Kill kill;
    private final String token;
    private final Path link;
    private final Set<String> needless = new HashSet<>();
    private int calls;
    private boolean ended;

    Running(String actor, String line, Kill kill) throws IOException {
      this.caller = referee.starts(actor, line);
      this.kill = kill;
      token = "p" + caller.number;
      link = Files.createSymbolicLink(folder.resolve(token), state);
      byToken.put(token, this);
      var secret = new User.Token(SECRET, false, 0, null);
      cluster()
          .change(all ->
              Objects.requireNonNull(all.access().users().get("root@pam"))
                  .tokens()
                  .put(token, secret));
    }

    Map<String, String> environment() {
      return InProcess.over(
          simulation,
          "PIVM_TOKEN",
          "root@pam!" + token + "=" + SECRET,
          "PIVM_ACTOR",
          caller.actor,
          "PIVM_SETUP_STATE_DIR",
          link.toString(),
          "PATH",
          System.getenv("PATH"));
    }

    SimResponse answer(SimRequest request, Function<SimRequest, SimResponse> api) {
      boolean toGuest = request.isWrite() && request.path().contains("/lxc/");
      calls++;
      if ((kill.moment() == Moment.AT_CALL && calls == kill.call())
          || (kill.moment() == Moment.BEFORE_WRITE && toGuest)) {
        kill();
      }
      if (caller.killed) {
        return SimResponse.empty(401, "killed");
      }
      GUESTS.forEach(
          vmid -> needless.add((guest(vmid).isRunning() ? "start " : "shutdown ") + vmid));
      SimResponse response = api.apply(request);
      if (request.isWrite() && response.isOk()) {
        referee.accepted(caller, request);
      }
      if ((kill.moment() == Moment.AFTER_WRITE && toGuest)
          || (kill.moment() == Moment.AFTER_WRITES && caller.wrote.size() == kill.call())) {
        kill();
      }
      return response;
    }

    void kill() {
      if (ended || caller.killed) {
        return;
      }
      referee.killed(caller, kill.moment().name());
      try {
        Path copy = folder.resolve(token + "-killed");
        copy(state, copy);
        pointAt(copy);
        // It may have a journal open, which then has to become another file.
        for (Path journal : referee.holdsLock(caller) ? inStore("runs") : List.<Path>of()) {
          Path other =
              Files.writeString(folder.resolve("journal"), aged(Files.readString(journal)));
          Files.move(other, journal, StandardCopyOption.ATOMIC_MOVE);
        }
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }

    /** Saves the half minute for which the next run would wait for a call that may be under way. */
    private String aged(String journal) {
      int steps = journal.indexOf('\n') + 1;
      return !journal.contains("!" + token + '"')
          ? journal
          : journal.substring(0, steps)
              + TIME.matcher(journal.substring(steps))
                  .replaceAll(time -> Instant.parse(time.group()).minusSeconds(30).toString());
    }

    private void pointAt(Path target) throws IOException {
      Path fresh = Files.createSymbolicLink(folder.resolve(token + "-new"), target);
      Files.move(fresh, link, StandardCopyOption.ATOMIC_MOVE);
    }

    Ended end(ExitCode exit, String text) throws IOException {
      cluster().change(_ -> ended = true);
      if (caller.killed) {
        // Stored plans may name a folder by way of this link.
        pointAt(state);
        // Saves the seconds until its place in the queue counts as abandoned.
        inStore("queue").forEach(place -> place.toFile().setLastModified(0));
      } else {
        referee.note(
            caller + " ends " + exit + ": " + text.strip().replaceAll("\\s*\n\\s*", " | "));
      }
      return new Ended(caller, exit, text, needless);
    }
  }

  private List<Path> inStore(String name) {
    return FileStores.all(state).stream()
        .flatMap(store -> children(store.folder().resolve(name)))
        .toList();
  }

  private static Stream<Path> children(Path folder) {
    String[] names = folder.toFile().list();
    return names == null ? Stream.of() : Stream.of(names).map(folder::resolve);
  }

  private static void copy(Path from, Path to) throws IOException {
    if (from.endsWith("queue") || from.toString().endsWith(".lock")) {
      return;
    }
    try {
      Files.copy(from, to);
    } catch (NoSuchFileException temporary) {
      return;
    }
    for (Path child : children(from).toList()) {
      copy(child, to.resolve(from.relativize(child)));
    }
  }

  @Override
  public void close() {
    simulation.close();
  }
}
