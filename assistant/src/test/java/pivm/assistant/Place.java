package pivm.assistant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.OwnLogin;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.PlanRun;
import pivm.engine.orders.RunObserver;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.OrderForm;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.store.Store;
import pivm.engine.testing.DirectApi;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.state.ExtraLoad;
import pivm.simulator.state.Guest;

/** A simulated cluster with manifests, an assistant that works on it, and a person beside it. */
final class Place implements AutoCloseable {
  private static final Pattern PLAN = Pattern.compile("Plan ([0-9a-f]{12})");

  final Simulation simulation;
  final Path folder;
  private final Workspace workspace;
  private final AssistantTools assistant;
  private @Nullable Store store;

  /**
   * @param onNode whether PIVM is root on a node, else it has a token
   */
  Place(Path folder, boolean onNode) throws IOException {
    this(folder, onNode, Simulation.Options.standard());
  }

  Place(Path folder, boolean onNode, Simulation.Options cluster) throws IOException {
    this.folder = folder;
    simulation = Simulation.start(cluster.withSpeed(200));
    // Otherwise answers name both zones, unless the tests run in UTC.
    setNodesZone(ZoneId.systemDefault().getId());
    SafeFile.write(manifest(), "[]\n");
    Map<String, String> environment =
        new HashMap<>(
            Map.of(
                "PIVM_ENDPOINT", DirectApi.endpoint(simulation),
                "PIVM_TOKEN", simulation.token(),
                "PIVM_FINGERPRINT", simulation.fingerprint(),
                "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()));
    if (onNode) {
      environment.put("PIVM_PROXMOX_VIA", "cli");
      environment.put(
          "PATH",
          DirectApi.nodeCommands(simulation, folder.resolve("bin")) + ":" + System.getenv("PATH"));
      environment.put(
          "PIVM_PROXMOX_PMXCFS", simulation.clusterFilesystem(folder.resolve("pve")).toString());
    }
    workspace = new Workspace(folder, folder, folder, environment, Map.of(), _ -> {});
    assistant = new AssistantTools(workspace, "test", TimeSource.system());
  }

  void setNodesZone(String zone) {
    simulation.cluster().change(cluster -> cluster.nodes().forEach(node -> node.timeZone(zone)));
  }

  /** What a process of its own reaches the cluster by. */
  Map<String, String> environment() {
    return workspace.environment();
  }

  Workspace workspace() {
    return workspace;
  }

  Path manifest() {
    return folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
  }

  String manifestText() throws IOException {
    return Files.readString(manifest());
  }

  void declare(String entries) throws IOException {
    SafeFile.write(manifest(), entries);
  }

  /**
   * @param arguments as JSON, with single quotes for double ones
   */
  ToolAnswer call(String tool, String arguments) throws InterruptedException {
    return call("test-client", tool, arguments);
  }

  ToolAnswer call(String client, String tool, String arguments) throws InterruptedException {
    Json.Obj said = JsonText.read(arguments.replace('\'', '"')).asObject();
    return assistant.call(client, tool, said);
  }

  ToolAnswer callJson(String tool, String arguments) throws InterruptedException {
    return assistant.call("test-client", tool, JsonText.read(arguments).asObject());
  }

  String state() {
    return facts().toString();
  }

  /** Each guest by its number, with whether it runs and its configuration, and each manifest. */
  SortedMap<String, String> facts() {
    var all = new TreeMap<String, String>();
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .guests()
                .forEach(guest ->
                    all.put(
                        String.valueOf(guest.vmid()),
                        guest.isRunning() + " " + guest.config().text())));
    try (Stream<Path> files = Files.walk(folder.resolve("compute"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.put(file.toString(), Files.readString(file));
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return all;
  }

  /** What others do while an assistant is at work. */
  void meanwhile(String what, String how) throws IOException {
    String[] words = how.split(" ", 2);
    if (what.equals("write")) {
      SafeFile.write(folder.resolve(words[0]), words[1]);
      return;
    }
    int vmid = Integer.parseInt(words[0]);
    simulation
        .cluster()
        .change(cluster -> {
          Guest guest = Objects.requireNonNull(cluster.findGuest(vmid));
          switch (what) {
            case "start" -> guest.started(System.currentTimeMillis(), 4000 + vmid);
            case "agent" -> {
              guest.config().put("agent", "1");
              guest.started(System.currentTimeMillis() - 60_000, 4000 + vmid);
              cluster.changed();
            }
            case "full" -> guest.full(true);
            case "busy" ->
                guest.extraLoad(
                    new ExtraLoad(ExtraLoad.Resource.DISK, System.currentTimeMillis() - 2_400_000));
            case "replace" -> guest.config().put("hostname", "another");
            default -> guest.config().put("description", words[1]);
          }
        });
    simulation.mirror();
  }

  void tag(int vmid, String tag) {
    simulation
        .cluster()
        .change(
            cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).config().put("tags", tag));
  }

  int plans() {
    var count = new AtomicInteger();
    person(store -> count.set(new PlanRecords(store).assistantPlans().size()));
    return count.get();
  }

  /** Begins anew, with the same cluster. */
  void forget() {
    simulation
        .cluster()
        .change(
            state -> state.pools().keySet().removeIf(pool -> pool.startsWith("pivm-lock-holds-")));
    person(store -> {
      store.change("assistant", _ -> Json.Null.NULL);
      store.change("assistant-plans", _ -> Json.Null.NULL);
      store.change("consents", _ -> Json.Null.NULL);
    });
    simulation
        .cluster()
        .change(cluster -> {
          for (Guest guest : cluster.guests()) {
            guest.extraLoad(null);
            guest.full(false);
          }
        });
  }

  /** The plan that an answer names. */
  static String plan(ToolAnswer answer) {
    Matcher id = PLAN.matcher(answer.text());
    if (!id.find()) {
      throw new AssertionError("no plan in: " + answer);
    }
    return id.group(1);
  }

  ToolAnswer apply(String plan) throws InterruptedException {
    return call("apply_plan", "{'plan': '" + plan + "'}");
  }

  /**
   * A person looks at a plan and approves it, as {@code pivm approve} does.
   *
   * @return whether there is such a plan, and it would still do the same
   */
  boolean approve(String plan) throws InterruptedException {
    return approve(plan, false);
  }

  boolean approve(String plan, boolean backup) throws InterruptedException {
    var person = new ManagerCaller(new Actor.Human("mara"), "test", NetworkConfirmation.NOBODY);
    var records = new PlanRecords(store());
    PlanRecord kept = records.findAssistantPlan(plan);
    if (kept == null || kept.state() != PlanRecord.State.OPEN) {
      return false;
    }
    try (ClusterManager manager = ClusterManager.open(workspace, person);
        PlanDraft draft = PlanDraft.toApprove(manager, kept)) {
      if (draft.whyChanged(kept) != null) {
        return false;
      }
      return draft.approve(kept, person.actor(), answers(draft, backup));
    } catch (PivmException impossible) {
      return false;
    }
  }

  /** Root approves a plan and applies it, as {@code pivm approve} does. */
  void runAsRoot(String plan) throws InterruptedException {
    var root = new ManagerCaller(new Actor.Human("root@pam"), "test", NetworkConfirmation.NOBODY);
    try (ClusterManager manager = ClusterManager.open(workspace, root)) {
      PlanRecord kept = Objects.requireNonNull(new PlanRecords(store()).findAssistantPlan(plan));
      try (PlanDraft draft = PlanDraft.toApprove(manager, kept)) {
        draft.approve(kept, root.actor(), answers(draft, false));
      }
      new PlanRun(manager, RunObserver.none())
          .runInPerson(
              new PlanRecords(store()).current(kept),
              Objects.requireNonNull(OwnLogin.ofRoot(manager.connection())));
    }
  }

  private static List<Answer> answers(PlanDraft draft, boolean backup) {
    return draft.prepared().stream()
        .flatMap(one -> one.planned().questions().stream())
        .map(one -> Answer.typed(one, Answer.When.NOW, one.word()).withBackup(backup))
        .toList();
  }

  /** Stores a plan for a complete request, and returns its id. */
  String keep(String request) throws InterruptedException {
    Json.Obj resolved = JsonText.read(request.replace('\'', '"')).asObject();
    var client = new Actor.Assistant("test-client");
    try (PlanDraft draft =
        PlanDraft.of(
            workspace,
            List.of(OrderForm.read(resolved)),
            new ManagerCaller(client, "test", NetworkConfirmation.NOBODY))) {
      return draft.keep(workspace, OrderForm.read(resolved), "").id();
    }
  }

  /** What a person may do with what is kept about the cluster. */
  interface Change {
    void of(Store store);
  }

  void person(Change change) {
    change.of(store());
  }

  /** Only the cluster tells which it is, and it is asked once. */
  private Store store() {
    Store known = store;
    if (known == null) {
      var person = new ManagerCaller(new Actor.Human("mara"), "test", NetworkConfirmation.NOBODY);
      try (ClusterManager manager = ClusterManager.open(workspace, person)) {
        known = manager.context().store();
        store = known;
      }
    }
    return known;
  }

  void allow(AssistantPolicy.Mode mode) {
    person(store -> AssistantPolicy.allow(store, mode));
  }

  /** A value of a guest's configuration; {@code gone} when there is no such guest. */
  String value(int vmid, String key) {
    return simulation
        .cluster()
        .with(cluster -> {
          Guest guest = cluster.findGuest(vmid);
          return guest == null ? "gone" : guest.config().get(key, "");
        });
  }

  /** Where a guest is; {@code gone} when there is no such guest. */
  String node(int vmid) {
    return simulation
        .cluster()
        .with(cluster -> {
          Guest guest = cluster.findGuest(vmid);
          return guest == null ? "gone" : guest.node();
        });
  }

  boolean runs(int vmid) {
    return simulation
        .cluster()
        .with(cluster -> {
          Guest guest = cluster.findGuest(vmid);
          return guest != null && guest.isRunning();
        });
  }

  @Override
  public void close() {
    assistant.close();
    simulation.close();
  }
}
