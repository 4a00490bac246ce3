package pivm.engine.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.PivmException;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Described;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.World;
import pivm.engine.rails.review.Rails;
import pivm.engine.run.history.UnfinishedJournal;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.engine.store.UrgentStore;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

@Tag("user")
class MigratingStoreTest {
  private static final String ENTRY = "3b6c094bcfe0bf7c5cce54a7c726563f";

  @TempDir Path folder;

  private Store open() {
    return new MigratingStore(new FileStore(folder));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(folder.resolve(file).getParent());
    Files.writeString(folder.resolve(file), text.replace('\'', '"'));
  }

  private Map<Path, String> files() throws IOException {
    var all = new TreeMap<Path, String>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.put(file, Files.readString(file));
      }
    }
    return all;
  }

  private static String hold(int vmid, String more) {
    return "{'kind':'hold','value':{'vmid':%d,'since':'2026-12-01T00:00:00Z',%s}}"
        .formatted(vmid, more);
  }

  private static Hold held(Store store, int vmid) {
    return Objects.requireNonNull(ClusterBooks.offline(store).holds().get(vmid));
  }

  @Test
  void aHoldOfTheFirstFormatStandsUntilItsEntryChanges() throws IOException {
    String manifest =
        """
        [{"type": "vm", "vmid": 210, "hostname": "web", "template": "local:iso/debian.iso",
          "storage": "local-lvm:8", "memory": 1024, "node": "pve-01", "pool": "shop",
          "ha": {"state": "started", "failback": true, "max_restart": 2, "max_relocate": 1,
                 "rules": ["near"]}}]
        """;
    DesiredState same = ManifestReader.read("guests.json", manifest).value();
    DesiredState edited =
        ManifestReader.read("guests.json", manifest.replace("1024", "2048")).value();
    write(
        "consents.jsonl",
        hold(210, "'reason':'rolled back by anna','entry':'fce8364fa7b0'") + "\n");
    Instant now = Instant.parse("2027-01-01T00:00:00Z");
    Store store = open();
    assertThat(held(store, 210).isActive(edited.guests().getFirst(), now)).isTrue();

    FormerHolds.tie(store, same);

    assertThat(held(store, 210).isActive(same.guests().getFirst(), now)).isTrue();
    assertThat(held(store, 210).isActive(edited.guests().getFirst(), now)).isFalse();
  }

  @Test
  void readingWritesNothingAndTheFirstRunStoresAll() throws IOException {
    write(
        "consents.jsonl", hold(210, "'reason':'undone by anna','entry':'" + ENTRY + "'") + "\n\n");
    write("network/pve-1.json", "{'diff':'a'}");
    write("network/pve-2.json", "{'diff':'b'}");
    Map<Path, String> before = files();

    Hold hold = held(open(), 210);
    assertThat(open().read("network").asObject().members()).containsOnlyKeys("pve-1", "pve-2");
    assertThat(files()).isEqualTo(before);

    open().change("network", all -> all.asObject().without("pve-1"));
    assertThat(folder.resolve("consents.json")).doesNotExist();
    open().lock("apply").close();
    var stored = new FileStore(folder);
    assertThat(held(stored, 210)).isEqualTo(hold);
    assertThat(stored.read("network").asObject().members()).containsOnlyKeys("pve-2");
    assertThat(folder.resolve("format.json")).hasContent("{\"format\":4}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"format.json", "local/format.json"})
  void theDataOfANewerReleaseIsRefusedAndUntouched(String file) throws IOException {
    write(file, "{'format':5}");
    write("unfinished-runs.json", "[]");
    Map<Path, String> before = files();

    for (Consumer<Store> use :
        List.<Consumer<Store>>of(
            store -> store.read("consents"),
            store -> store.change("plans", _ -> Json.of(1)),
            store -> store.append("run").close(),
            store -> store.lock("apply").close(),
            Store::journals)) {
      assertThatThrownBy(() -> use.accept(open()))
          .isInstanceOf(PivmException.class)
          .hasMessageContaining("A newer PIVM", "format 5", folder.resolve(file).toString());
    }
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void aRunThatBeganBeforeTheUpgradeMayStillWriteInItsFormat() throws IOException {
    try (var _ = new FileStore(folder).lock("apply")) {
      open().change("plans", _ -> Json.array(List.of()));
      write("health.json", "{'plan':'b','since':'2026-12-01T00:00:00Z','guests':[]}");
    }

    assertThat(open().read("requests").objects()).map(one -> one.text("plan")).containsExactly("b");
  }

  @Test
  void aNodeWithoutQuorumConvertsInMemoryAndStoresLater() throws IOException {
    write(
        "pve/priv/pivm/consents.json",
        "[" + hold(210, "'reason':'shut down by anna','entry':'*'") + "]");
    // Like pmxcfs without quorum, this lets nobody take the lock for a write.
    write("pve/priv/lock", "");
    Supplier<Store> node =
        () ->
            new MigratingStore(
                UnfinishedJournal.onNode(
                    new FileStore(folder.resolve("own")), folder.resolve("pve")));

    var urgent = new UrgentStore(node.get());
    urgent.change("power", _ -> Json.of("stopped"));
    node.get().change("drift", _ -> Json.of("own"));
    assertThat(held(node.get(), 210).cause()).isEqualTo(Hold.Cause.SWITCHED);
    assertThat(files().keySet()).noneMatch(file -> file.endsWith("format.json"));

    Files.delete(folder.resolve("pve/priv/lock"));
    node.get().lock("apply").close();
    assertThat(node.get().read("power")).isEqualTo(Json.of("stopped"));
    assertThat(folder.resolve("pve/priv/pivm/consents.json")).content().contains("SWITCHED");
    assertThat(folder.resolve("pve/priv/pivm/format.json")).exists();
  }

  @Test
  void eachNodeConvertsItsOwnFiles() throws IOException {
    write("pve/priv/pivm/format.json", "{'format':4}");
    write("own/health.json", "{'plan':'b','since':'2026-12-01T00:00:00Z','guests':[]}");

    var node =
        UnfinishedJournal.onNode(new FileStore(folder.resolve("own")), folder.resolve("pve"));
    new MigratingStore(node).migrate();

    assertThat(folder.resolve("pve/priv/pivm/requests.json")).content().contains("\"b\"");
    assertThat(folder.resolve("own/local/format.json")).exists();
  }

  @ParameterizedTest
  @CsvSource({
    "held by human:root, HELD",
    "rolled back to pre_automation_backup by human:root, ROLLED_BACK",
    "'it didn''t work after run c3d4', UNHEALTHY",
    "shut down by mara@pam, SWITCHED",
    "powered off by mara@pam, SWITCHED",
    "started by human:root, SWITCHED",
    "moved to pve-2 by human:root, CHANGED",
    "undone by human:root, CHANGED"
  })
  void aHoldGetsItsCauseAndBindsAnyEntryUntilAPlanKnowsItsOwn(String reason, Hold.Cause cause)
      throws IOException {
    write("consents.json", "");
    Files.writeString(
        folder.resolve("consents.json"),
        ("[" + hold(210, "'reason':'R','entry':'9c829490a289'") + "]")
            .replace('\'', '"')
            .replace("\"R\"", '"' + reason + '"'));

    assertThat(held(open(), 210))
        .isEqualTo(new Hold(210, Instant.parse("2026-12-01T00:00:00Z"), cause, reason, "*"));
  }

  @Test
  void aHoldUntilTheYear9999HasNoEnd() throws IOException {
    write(
        "consents.json",
        "[" + hold(210, "'cause':'HELD','entry':'*','until':'9999-01-01T00:00:00Z'") + "]");

    assertThat(held(open(), 210)).extracting(Hold::until, Hold::entry).containsExactly(null, "*");
  }

  @Test
  void anAssistantsStoppedEditBecomesAHoldOnceEvenBesideAnEndedOne() throws IOException {
    String stopped = "{'by':'assistant:gemini','entry':'" + ENTRY + "','stopped':%s}";
    write(
        "assistant-edits.json",
        "{'210':%s,'211':%s,'212':%s}"
            .formatted(stopped.formatted(true), stopped.formatted(true), stopped.formatted(false)));
    write(
        "consents.json",
        "[" + hold(211, "'cause':'HELD','entry':'e','until':'2026-12-02T00:00:00Z'") + "]");

    assertThat(ClusterBooks.offline(open()).holds()).containsOnlyKeys(210, 211);
    assertThat(held(open(), 210))
        .extracting(Hold::cause, Hold::entry)
        .containsExactly(Hold.Cause.CHANGED, ENTRY);
    assertThat(held(open(), 211)).extracting(Hold::until, Hold::entry).containsExactly(null, "*");

    ClusterBooks.offline(open()).release(210);
    Files.delete(folder.resolve("format.json"));
    assertThat(ClusterBooks.offline(open()).holds()).containsOnlyKeys(211);
  }

  @Test
  void anApprovalThatStartedNothingByItselfIsAskedForAgain() throws IOException {
    String order = "{'task':'shut_down','targets':['107'],'start':'2027-01-09T22:00:00Z'}";
    write(
        "assistant-plans.json",
        ("[{'id':'a1b2c3d4e5f0','asked':%s,'wish':%s,'by':'assistant:gemini','user':'',"
                + "'at':'2027-01-02T10:00:00Z','state':'OPEN','person':'mara','run':''}]")
            .formatted(order, order));

    assertThat(new PlanRecords(open()).all()).singleElement().matches(plan -> !plan.approved());
  }

  @Test
  void aFinishedPlanKeepsItsRunAndItsSnapshot() throws IOException {
    String order =
        "{'task':'%s','targets':['107'],'name':'before'}".formatted(Action.ROLL_BACK.task());
    write(
        "assistant-plans.json",
        ("[{'id':'a1b2c3d4e5f0','asked':%s,'wish':%s,'by':'assistant:gemini','user':'',"
                + "'at':'2027-01-02T10:00:00Z','state':'DONE','person':'mara','run':'r1'}]")
            .formatted(order, order));

    PlanRecord plan = new PlanRecords(open()).all().getFirst();

    assertThat(plan.run()).isEqualTo("r1");
    assertThat(plan.approver()).isEqualTo("mara");
    assertThat(Objects.requireNonNull(plan.order().task()).values()).containsValue("before");
  }

  @Test
  void aDamagedDocumentOnlyBlocksWhatNeedsIt() throws IOException {
    write("unfinished-runs.json", "[{'plan':'a'}]");

    open().change("drift", _ -> Json.of("own"));

    assertThatThrownBy(() -> open().change("requests", _ -> Json.Null.NULL))
        .hasMessageContaining("unfinished-runs.json is damaged");
    assertThat(folder.resolve("format.json")).doesNotExist();
  }

  @Test
  void anApprovalOfTheFirstReleasesOnlyCoversWhatItsWordsSaid() {
    Question asked = Rails.review(destroyed(2).request()).openConfirmations().getFirst();
    String hash =
        new TextDigest()
            .add("210/configure")
            .add("Configure[type=LXC, vmid=210, set={cores=Value[text=2]}, delete=[], revert=[]]")
            .add("210/destroy")
            .add("Destroy[type=LXC, vmid=210]")
            .hex(8);
    Question reworded =
        Described.question(
            asked.id(),
            asked.subject(),
            "restart it",
            asked.steps(),
            asked.binding(),
            hash,
            asked.issued(),
            asked.loss());

    assertThat(approves(asked.withContent(hash), destroyed(2))).isTrue();
    assertThat(approves(asked.withContent(hash), destroyed(4))).isFalse();
    assertThat(approves(reworded, destroyed(2))).isFalse();
  }

  private boolean approves(Question stored, World now) {
    now.approvals.add(new Answer(stored, Answer.When.NEXT_RUN, "eva", World.NOW, false));
    ReviewRequest request = now.request();
    ReviewRequest renewed = FormerAnswers.renewed(open(), request, Rails.review(request));
    return renewed != null && Rails.review(renewed).openConfirmations().isEmpty();
  }

  private static World destroyed(int cores) {
    return new World()
        .node("pve-01", 100, 10)
        .storage("zfs", "zfspool", "images", "rootdir")
        .lxc(210, "web", "pve-01", true, "rootfs: zfs:subvol-210-disk-0")
        .on("pve-01", "configure", cores(210, cores), ChangeEffect.NONE, 0)
        .on(
            "pve-01",
            "destroy",
            new Operation.Destroy(GuestType.LXC, 210),
            ChangeEffect.NONE,
            0,
            "configure");
  }

  private static Operation cores(int vmid, int cores) {
    return new Operation.Configure(
        GuestType.LXC, vmid, World.settings("cores=" + cores), new TreeSet<>());
  }
}
