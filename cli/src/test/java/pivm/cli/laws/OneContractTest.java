package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.testing.Longest;
import pivm.proxmox.json.Json;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.ObjectView;
import pivm.server.service.Overview;
import pivm.server.socket.Asker;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.state.HostSystem;

/**
 * Every kind can be imported, explained and undone. A manual change shows everywhere, and each
 * front end can reset, keep or ignore it.
 */
@Tag("long")
class OneContractTest {
  private static final String APPLY = "pivm apply --yes";

  /**
   * An object, and a change to it.
   *
   * @param first the lines that create it
   * @param second the lines that change it
   */
  record Sample(ObjectName name, List<String> first, List<String> second) {
    @Override
    public String toString() {
      return name.kind().word();
    }
  }

  @TempDir Path folder;

  // Each test begins with its own shape of cluster.
  @SuppressWarnings("NullAway.Init")
  private SimulatedTestbed testbed;

  @SuppressWarnings("NullAway.Init")
  private Scene scene;

  private void begin(@Nullable String shape) throws IOException {
    testbed = new SimulatedTestbed(shape, folder);
    scene = new Scene(testbed, folder);

    new Walk(List.of(), List.of()).prepare(scene, new Tally());
    Files.writeString(folder.resolve("variables.json"), "{}");
    scene.prepare("export PIVM_GITOPS_SECRETS=env:SAMPLE_SECRET");
  }

  @AfterEach
  void end() {
    testbed.close();
  }

  /**
   * The laws' search does this for guests, and the other kinds have their tests below. What a
   * script did isn't compared.
   */
  static Stream<Sample> samples() {
    return ResourceKinds.planned().stream()
        .filter(kind ->
            !List.of("guests", "images", "acme-accounts", "node-scripts").contains(kind.word()))
        .filter(kind -> Tables.isSelected(kind.word()))
        .map(OneContractTest::sample);
  }

  private static Sample sample(ResourceKind<?> kind) {
    String network = "pivm network apply --yes --confirm-when-reachable";
    return switch (kind.word()) {
      case "network" ->
          new Sample(
              new ObjectName(kind, "pve-1/vmbr8"),
              List.of("pivm network add pve-1/vmbr8 type=bridge mtu=1400", network),
              List.of("pivm network set pve-1/vmbr8 mtu=1300", network));
      case "firewall" ->
          new Sample(
              new ObjectName(kind, "cluster"),
              List.of("pivm firewall set cluster aliases.office=192.0.2.1", APPLY),
              List.of("pivm firewall set cluster aliases.office=192.0.2.2", APPLY));
      default -> {
        ClusterCollection row = ClusterCollections.get(kind.word());
        List<String> life =
            Tables.life(row).lines().stream()
                .map(line ->
                    line.replace("run apply", APPLY)
                        .replaceFirst(
                            ".*/ha/resources.*", "pivm guest set {guest} ha.state=started"))
                .filter(line -> line.matches("(maybe )?p.*"))
                .toList();
        int made = life.indexOf(APPLY) + 1;
        yield new Sample(
            new ObjectName(kind, Tables.sample(row).text("id", ObjectKind.ONLY)),
            life.subList(0, made),
            life.subList(made, made + 2));
      }
    };
  }

  @ParameterizedTest
  @Longest
  @MethodSource("samples")
  void forEveryKind(Sample sample) throws Exception {
    begin(Map.of("ceph-pools", "ceph", "replication-jobs", "zfs").get(sample.toString()));
    if (sample.toString().equals("replication-jobs")) {
      scene.prepare("pivm replication-job remove 101-0", APPLY);
    }
    var name = new ObjectName(sample.name().kind(), scene.fill(sample.name().id()));
    sample.first().forEach(scene::prepare);
    imported(name.kind());
    declareUnset(sample);
    Dump before = scene.dump();
    Runnable byHand =
        SystemRows.ALL.stream().anyMatch(row -> row.word().equals(sample.toString()))
            ? systemAfter(sample.second())
            : writesOf(sample.second());
    assertThat(scene.pivm(List.of("why", name.toString())).out())
        .as(scene.transcript(1))
        .contains("Last set by run", "Declared in " + name.kind().path());
    scene.prepare("pivm undo --yes");
    assertThat(before.until(scene.dump()))
        .as(scene.transcript(1))
        .filteredOn(one -> !scene.lastOutput().contains(one.field()))
        .isEmpty();
    inSync();
    byHand.run();
    scene.prepare("alter wait 1");
    assertThat(OtherFrontEnds.change(scene, "reset_to_git", name.kind(), name.id(), List.of()))
        .containsPattern("Plan \\w+ needs: person");
    scene.prepare(sample.second().getLast(), "follow");
    byHand.run();
    shownEverywhere(name);
    String field =
        Words.all(
                "\"field\":\\s*\"([^\"]+)",
                scene.pivm(List.of("why", name.toString(), "--json")).out())
            .stream()
            .collect(Collectors.joining(" "));
    answered(name, "ignore " + name + " " + field, "ignore", EntryEditRequest.Kind.IGNORE_OBJECT);
    keptOrReset(name);
  }

  @Test
  void forAnImage() throws Exception {
    begin(null);
    var name = new ObjectName(ResourceKinds.IMAGES, "alpine");
    scene.prepare("pivm images add alpine", APPLY);
    imported(name.kind());
    scene.prepare("follow");
    scene.prepare(
        "alter remove local:vztmpl/"
            + Words.all(
                    "pveam:([^\"]+)", Files.readString(scene.manifests.resolve(name.kind().path())))
                .getFirst());
    shownEverywhere(name);
    assertThat(scene.pivm(Words.split("gitops ignore image/alpine url")).err())
        .contains("no field to ignore");
    keptOrReset(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"why", "import", "gitops reset", "gitops update"})
  void settingsSayThatTheyHaveNoObjects(String command) throws IOException {
    begin(null);
    scene.prepare("follow");
    ResourceKinds.ALL.stream()
        .filter(kind -> !kind.planned())
        .forEach(kind ->
            assertThat(scene.pivm(Words.split(command + " " + kind.command())).err())
                .contains("only exist in their manifest"));
  }

  /**
   * An undo leaves a field undeclared if it was before, and setting that by hand is then no drift.
   */
  private void declareUnset(Sample sample) throws IOException {
    String manifest = Files.readString(scene.manifests.resolve(sample.name().kind().path()));
    String set = sample.second().getFirst();
    List<String> fields = Words.all(" ['\"]?([\\w-]+)=", set);
    if (!fields.isEmpty()
        && fields.stream().noneMatch(field -> manifest.contains("\"" + field + "\""))) {
      scene.prepare(
          set.replaceFirst(" ['\"]?[\\w-]+=.*", "")
              + " "
              + String.join("=null ", fields)
              + "=null");
      inSync();
    }
  }

  private void imported(ResourceKind<?> kind) throws IOException {
    SavedFiles declared = scene.save();
    Files.delete(scene.manifests.resolve(kind.path()));
    scene.prepare("pivm import " + kind.word());
    assertThat(scene.manifests.resolve(kind.path())).as(scene.transcript(1)).exists();
    inSync();
    declared.restore();
  }

  /** Returns the calls with which somebody else could make the same change. */
  private Runnable writesOf(List<String> lines) {
    List<SimRequest> writes = new CopyOnWriteArrayList<>();
    testbed
        .cluster()
        .intercept((request, answer) -> {
          var parameters = new HashMap<>(request.parameters());
          parameters.keySet().removeAll(Set.of("digest", "lock-token", "release-lock"));
          if (request.isWrite()
              && !request.path().endsWith("/lock")
              && !(request.path() + parameters).contains(Cluster.LOCK_POOLS)) {
            writes.add(SimRequest.of(request.method(), request.path()).with(parameters).root());
          }
          return answer.apply(request);
        });
    lines.forEach(scene::prepare);
    testbed.cluster().intercept((request, answer) -> answer.apply(request));
    if (writes.getLast().path().contains("/network/")) {
      writes.add(SimRequest.of("PUT", "/nodes/pve-1/network").root());
    }
    return () -> writes.forEach(testbed.cluster()::handle);
  }

  private Runnable systemAfter(List<String> lines) {
    lines.forEach(scene::prepare);
    HostSystem host = testbed.host("pve-1").orElseThrow();
    var files = new TreeMap<>(host.files());
    var packages = new TreeMap<>(host.packages());
    var datasets = new TreeMap<>(host.mounts().datasets());
    var owners = new TreeMap<>(host.mounts().owners());
    var services = new TreeSet<>(host.services());
    return () -> {
      host.services().clear();
      host.services().addAll(services);
      host.mounts().datasets().putAll(datasets);
      host.mounts().owners().putAll(owners);
      host.files().putAll(files);
      host.packages().putAll(packages);
      host.boot();
    };
  }

  private void shownEverywhere(ObjectName name) {
    scene.prepare("alter wait 1", "push");
    assertThat(scene.pivm(List.of("drift", "--detailed-exitcode")).exit())
        .as(scene.transcript(2))
        .isEqualTo(ExitCode.DIFFERENCES);
    assertThat(scene.pivm(List.of("gitops", "status")).out())
        .contains("pivm gitops reset " + name.kind().word() + "/");
    assertThat(
            OtherFrontEnds.tool(
                scene,
                "list_changes",
                Json.object()
                    .put("find", name.toString())
                    .put("field", name.kind().format().fields().names().getFirst())
                    .build()))
        .contains("differs from its entry");
    assertThat(
            OtherFrontEnds.<String>followed(
                scene,
                (page, root) ->
                    new Asker(page, root)
                            .ask(ObjectView.class, name.toString())
                            .differences()
                            .isEmpty()
                        ? ""
                        : new Asker(page, root).ask(Overview.class).facts().toString()))
        .contains(name.words(), "differs from its entry");
  }

  private void keptOrReset(ObjectName name) throws Exception {
    answered(name, "update " + name, "update_git", EntryEditRequest.Kind.KEEP_OBJECT);
    assertThat(OtherFrontEnds.change(scene, "reset_to_git", name.kind(), name.id(), List.of()))
        .contains("pivm gitops reset ", name.id());
    List<String> reset = new ArrayList<>(List.of("gitops", "reset", name.toString(), "--yes"));
    Words.all("--confirm (\\w+)", scene.pivm(reset).err())
        .forEach(id -> reset.add("--confirm=" + id));
    if (scene.pivm(reset).err().contains("a person's own login")) {
      InProcess.Result result =
          InProcess.in(scene.home())
              .with(scene.environment())
              .on(new Terminal(true, true, true, 120, false, true, true))
              .run(
                  new Typist(
                      new Typist.Line("", () -> "root@pam"),
                      new Typist.Line("", () -> Simulation.PASSWORD)),
                  reset.toArray(String[]::new));
      assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.DONE);
    }
    inSync();
  }

  /** All front ends propose the same, and nothing differs once that is merged. */
  private void answered(ObjectName name, String command, String action, EntryEditRequest.Kind form)
      throws Exception {
    String expected = scene.proposed(scene.pivm(Words.split("gitops " + command)).err());
    assertThat(expected).startsWith("diff");
    assertThat(
            scene.proposed(OtherFrontEnds.change(scene, action, name.kind(), name.id(), List.of())))
        .isEqualTo(expected);
    assertThat(
            scene.proposed(
                OtherFrontEnds.propose(
                    scene, new EntryEditRequest(form, 0, List.of(), "", name.toString()))))
        .isEqualTo(expected);
    var git = new GitFolder(scene.manifests);
    git.run("checkout", "-q", "proposed");
    inSync();
    git.run("checkout", "-q", "-");
  }

  private void inSync() {
    // A kernel argument waits for this.
    testbed.host("pve-1").orElseThrow().boot();
    assertThat(scene.atDesk(List.of("plan", "--detailed-exitcode")).exit())
        .as(scene.transcript(2))
        .isEqualTo(ExitCode.DONE);
  }
}
