package pivm.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.answers.kind.ObjectAdoption;
import pivm.engine.kinds.FieldValues;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Question;
import pivm.engine.request.Request;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Takes an object of each collection through its life, with an empty plan after each stage.
 *
 * <p>A collection's sample is the resource {@code WORD.json}. It has the {@code id}, the {@code
 * first} and the {@code changed} fields, and in {@code needs} the collections whose samples must
 * exist first. {@code NODE} stands for a node's name and {@code PEER} for another's. With {@code
 * guest}, a container with these fields and the VMID {@code GUEST} is created first, on a storage
 * of the type {@code guest_storage} if that is given. {@code SDN_SERVER} stands for that setting,
 * and {@code skipped_if} quotes the obstacle on a cluster that lacks something. {@code stays} lists
 * what an undo leaves: {@code change}, {@code removal}. {@code -Dpivm.collections=PATTERN} selects
 * collections.
 */
abstract class CollectionContract {
  static final List<ClusterCollection> ALL =
      ClusterCollections.ALL.stream()
          .filter(row -> row.word().matches(System.getProperty("pivm.collections", ".*")))
          .toList();

  /** What returns the cluster to its first state, last step first. */
  private final Deque<Executable> cleanups = new ArrayDeque<>();

  private @Nullable Map<String, String> root;

  @TempDir Path folder;

  /** The variables that connect to the cluster. */
  abstract Map<String, String> connection();

  /**
   * Returns a {@code PIVM_E2E_} setting for the samples' containers, such as {@code CT_STORAGE}.
   */
  abstract String setting(String name);

  /** A sample with {@code "only_simulated": true} names a server that a real cluster lacks. */
  boolean isSimulated() {
    return false;
  }

  /** The variables that connect as root on a node, for a sample with {@code "root": true}. */
  Map<String, String> asRoot() throws IOException {
    return abort("only root@pam may use this collection");
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void anObjectIsCreatedChangedImportedRemovedAndBroughtBack(ClusterCollection row)
      throws Exception {
    SafeFile.write(folder.resolve(ResourceKinds.GUESTS.path()), "[]");
    Json.Obj sample = sample(row);
    root = sample.flag("root") ? asRoot() : null;
    create(row);
    Map<String, String> first = values(row);
    if (isUndone(row, "change")) {
      undo(apply(row, sample.get("changed"), ChangeAction.CHANGE));
      assertThat(values(row)).isEqualTo(first);
    }
    String change = apply(row, sample.get("changed"), ChangeAction.CHANGE);
    if (row.isPermanent()) {
      cleanups.push(() -> undo(change));
    }

    Files.delete(folder.resolve(row.manifest()));
    try (ClusterManager manager = manager()) {
      ObjectAdoption found = ObjectAdoption.of(manager, List.of(row));
      assertThat(found.leftOut()).isEmpty();
      ManifestTexts.write(manager.workspace(), found.changes());
    }
    assertThat(folder.resolve(row.manifest()))
        .content()
        .containsAnyOf(
            row.isOnly()
                ? row.list()
                : row.compositeId() == null
                    ? sample.text("id", "")
                    : row.compositeId().split(sample.text("id", "")).text("path", ""),
            row.forEveryNode(sample.text("id", "")));
    assertThat(changes(row)).isEmpty();

    if (!row.isPermanent()) {
      Map<String, String> changed = values(row);
      String removal = remove(row);
      assertThat(values(row)).isNull();
      if (isUndone(row, "removal")) {
        undo(removal);
        assertThat(values(row)).isEqualTo(changed);
      }
    }
  }

  /**
   * Gives each field of the sample random values. Whatever is valid and isn't blocked must be in
   * sync after one run, and be undone again.
   */
  final void varyEachField(ClusterCollection row) throws IOException, InterruptedException {
    SafeFile.write(folder.resolve(ResourceKinds.GUESTS.path()), "[]");
    root = sample(row).flag("root") ? asRoot() : null;
    create(row);
    Map<String, String> first = values(row);
    Json.Obj base = sample(row).get("first").asObject().with("id", sample(row).get("id"));
    var values = new FieldValues();
    Request request = Request.Reconcile.of(ResourceKinds.of(row));
    List<Executable> trials = new ArrayList<>();
    for (CollectionField field : row.fields().values()) {
      Json.Obj entry =
          field.fixed()
                  || !isUndone(row, "change")
                  || field.name().equals(DeclaredContent.SOURCE)
                  || !row.isEditable(field)
              ? base
              : values.vary(row, base, field, 200);
      if (!entry.equals(base)) {
        trials.add(() ->
            assertThatCode(
                    () -> {
                      declare(row, entry.without("id"));
                      if (hasSteps(request)) {
                        String run = run(request);
                        assertThat(changes(row)).isEmpty();
                        undo(run);
                        assertThat(values(row)).isEqualTo(first);
                      }
                    })
                .as(
                    "seed %d: %s %s=%s",
                    FieldValues.SEED, row, field.name(), entry.get(field.name()))
                .doesNotThrowAnyException());
      }
    }
    assertAll(trials);
  }

  private boolean isUndone(ClusterCollection row, String stage) throws IOException {
    return !sample(row).list("stays").contains(Json.of(stage));
  }

  /** Leaves out what only waits for a reboot. */
  private List<Change> changes(ClusterCollection row) throws InterruptedException {
    return plan(row).changes().stream()
        .filter(one -> one.action() != ChangeAction.PENDING)
        .toList();
  }

  private boolean hasSteps(Request request) throws InterruptedException {
    try (ClusterManager manager = manager()) {
      Plan plan = manager.plan(request).planned().plan();
      return plan.obstacles().isEmpty() && !plan.steps().isEmpty();
    }
  }

  @AfterEach
  void cleanUp() {
    assertAll(cleanups);
  }

  private Json.Obj sample(ClusterCollection row) throws IOException {
    try (InputStream sample = CollectionContract.class.getResourceAsStream(row.word() + ".json")) {
      String text =
          new String(
              Objects.requireNonNull(sample, "add a sample for " + row).readAllBytes(),
              StandardCharsets.UTF_8);
      text = text.contains("GUEST") ? text.replace("GUEST", vmid()) : text;
      text = text.contains("SDN_SERVER") ? text.replace("SDN_SERVER", setting("SDN_SERVER")) : text;
      if (text.contains("NODE")) {
        try (ClusterManager manager = manager()) {
          var nodes = reader(manager).inventory().nodes();
          assumeTrue(nodes.size() > 1 || !text.contains("PEER"), "the sample needs two nodes");
          text = text.replace("NODE", nodes.firstKey()).replace("PEER", nodes.lastKey());
        }
      }
      return JsonText.read(text).asObject();
    }
  }

  private void create(ClusterCollection row) throws IOException, InterruptedException {
    assumeTrue(!sample(row).flag("only_simulated") || isSimulated(), "the sample needs a server");
    String lack = sample(row).text("skipped_if");
    if (lack != null) {
      declare(row, sample(row).get("first"));
      try (ClusterManager manager = manager()) {
        Plan plan = manager.plan(Request.Reconcile.of(ResourceKinds.of(row))).planned().plan();
        assumeTrue(!plan.obstacles().toString().contains(lack), lack);
      }
    }
    if (sample(row).has("guest")) {
      createGuest(sample(row));
    }
    for (Json needed : sample(row).list("needs")) {
      create(ClusterCollections.get(String.valueOf(needed.asText())));
    }
    if (row.isPermanent()) {
      declare(row, sample(row).get("first"));
      // A cluster may be like that already.
      if (!changes(row).isEmpty()) {
        String run = run(Request.Reconcile.of(ResourceKinds.of(row)));
        cleanups.push(() -> undo(run));
      }
      assertThat(changes(row)).isEmpty();
    } else {
      cleanups.push(() -> {
        if (values(row) != null) {
          remove(row);
        }
      });
      apply(row, sample(row).get("first"), ChangeAction.CREATE);
    }
  }

  private String vmid() {
    return setting("VMIDS").split("-", 2)[1];
  }

  private void createGuest(Json.Obj sample) throws IOException, InterruptedException {
    int vmid = Integer.parseInt(vmid());
    try (ClusterManager manager = manager()) {
      Inventory inventory = reader(manager).inventory();
      assertThat(inventory.guest(vmid)).as("the VMID must be unused").isNull();
      String type = Objects.requireNonNull(inventory.storage(setting("CT_STORAGE"))).type();
      assumeTrue(
          sample.text("guest_storage", type).equals(type),
          "the sample needs another type of storage");
    }
    Json.Obj entry =
        sample
            .get("guest")
            .asObject()
            .with("type", Json.of("lxc"))
            .with("vmid", Json.of(vmid))
            .with("hostname", Json.of("pivm-contract"))
            .with("template", Json.of(setting("CT_TEMPLATE")))
            .with("storage", Json.of(setting("CT_STORAGE") + ":1"));
    cleanups.push(() -> applyGuest(entry, "absent"));
    applyGuest(entry, "stopped");
  }

  private void applyGuest(Json.Obj entry, String state) throws IOException, InterruptedException {
    SafeFile.write(
        folder.resolve(ResourceKinds.GUESTS.path()),
        JsonText.write(Json.array(List.of(entry.with("state", Json.of(state))))));
    run(Request.Reconcile.of(ResourceKinds.GUESTS));
  }

  private String remove(ClusterCollection row) throws IOException, InterruptedException {
    Json.Builder entry = Json.object().put("state", "absent");
    for (String stage : List.of("first", "changed")) {
      sample(row)
          .get(stage)
          .asObject()
          .only(List.copyOf(row.secrets().keySet()))
          .members()
          .forEach(entry::put);
    }
    return apply(row, entry.build(), ChangeAction.DESTROY);
  }

  private void undo(String run) throws IOException, InterruptedException {
    run(new Request.Undo(run, new TreeSet<>()));
  }

  private static ObjectReader reader(ClusterManager manager) {
    return new CollectionReading(manager.connection().proxmox(), manager.connection().observer())
        .with(manager.declared().systems(manager.connection().shell()));
  }

  /** Returns the sample's fields in Proxmox, except those that have their default value. */
  private @Nullable Map<String, String> values(ClusterCollection row) throws IOException {
    try (ClusterManager manager = manager()) {
      Json.Obj object = reader(manager).object(row, sample(row).text("id", ""));
      if (object == null) {
        return null;
      }
      Map<String, String> values = row.values(object);
      values.entrySet().removeIf(one -> one.getValue().equals(row.field(one.getKey()).unset()));
      return values;
    }
  }

  private ClusterManager manager() {
    var environment = new HashMap<>(root == null ? connection() : root);
    environment.put("SAMPLE_SECRET", "KEY=sample");
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    return ClusterManager.open(
        new Workspace(folder, folder, folder, environment, Map.of(), _ -> {}),
        new ManagerCaller(new Actor.Human("test"), "test", NetworkConfirmation.NOBODY));
  }

  private Plan plan(ClusterCollection row) throws InterruptedException {
    try (ClusterManager manager = manager()) {
      Plan plan = manager.plan(Request.Reconcile.of(ResourceKinds.of(row))).planned().plan();
      assertThat(plan.obstacles()).isEmpty();
      assertThat(plan.coverage().unseen()).isEmpty();
      return plan;
    }
  }

  private void declare(ClusterCollection row, Json fields) throws IOException {
    Json entries =
        row.isOnly()
            ? fields
            : Json.array(List.of(fields.asObject().with("id", sample(row).get("id"))));
    SafeFile.write(
        folder.resolve(row.manifest()),
        JsonText.write(Json.object().put(row.list(), entries).build()));
  }

  private String apply(ClusterCollection row, Json fields, ChangeAction expected)
      throws IOException, InterruptedException {
    declare(row, fields);
    assertThat(changes(row))
        .filteredOn(change -> change.kind().equals(row.kind()))
        .extracting(Change::action)
        .containsExactly(expected);
    String run = run(Request.Reconcile.of(ResourceKinds.of(row)));
    assertThat(changes(row)).isEmpty();
    return run;
  }

  /** Returns the run's id. */
  private String run(Request request) throws IOException, InterruptedException {
    try (ClusterManager manager = manager()) {
      PreparedPlan prepared = manager.plan(request);
      assertThat(prepared.planned().plan().obstacles()).isEmpty();
      manager.approvals().keep(prepared);
      List<String> answers =
          prepared.planned().reviewed().openConfirmations().stream().map(Question::id).toList();
      RunResult run =
          Objects.requireNonNull(
              manager.apply(request, answers, new Silent()).run(), "nothing ran");
      assertThat(run.steps()).allMatch(step -> step.status() == StepStatus.DONE);
      return run.run();
    }
  }

  private record Silent() implements ApplyClient {
    @Override
    public void settled(List<RunResumer.Report> reports) {}

    @Override
    public PlanDecision decide(PreparedPlan prepared) {
      return new PlanDecision.Run();
    }

    @Override
    public ApplyClient.ProgressListener follow(StopSignal stop) {
      return new ProgressListener(_ -> {}, () -> {});
    }
  }
}
