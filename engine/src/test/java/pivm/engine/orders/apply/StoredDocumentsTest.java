package pivm.engine.orders.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.image.ImageRecord;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.migration.MigratingStore;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.books.GitSource;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.run.history.DriftLog;
import pivm.engine.run.workers.firstboot.DueSetups;
import pivm.engine.run.workers.image.ImageRecords;
import pivm.engine.run.workers.network.StagedStore;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.engine.store.secret.ClusterKey;
import pivm.proxmox.json.JsonText;

/** The text of stored documents, which earlier and later versions read as well. */
class StoredDocumentsTest {
  private static final Instant AT = Instant.parse("2026-12-24T12:00:00Z");

  @TempDir Path folder;
  private Store store;

  @BeforeEach
  void open() {
    store = new FileStore(folder);
  }

  private String text(String document) {
    return JsonText.write(store.read(document));
  }

  private void put(String document, String text) {
    store.change(document, _ -> JsonText.read(text));
  }

  @Test
  void differencesFromGit() {
    var drift = new DriftLog(store);
    var memory = new DriftLog.Field(210, "memory");
    var whole = new DriftLog.Field(211, "");
    put(
        "drift",
        "{\"210 memory\":{\"since\":\"2026-12-24T12:00:00Z\",\"by\":\"root@pam\",\"good\":\"2026-12-24T11:59:00Z\"}}");
    drift.correct(new TreeSet<>(List.of(whole)), AT);
    assertThat(drift.authors()).containsExactly(java.util.Map.entry(memory, "root@pam"));
    assertThat(text("drift"))
        .isEqualTo(
            "{\"210 memory\":{\"since\":\"2026-12-24T12:00:00Z\",\"by\":\"root@pam\"},"
                + "\"211 \":{\"corrected\":\"2026-12-24T12:00:00Z\"}}");
    assertThat(drift.wasCorrected(whole, AT)).isTrue();
  }

  @Test
  void imagesThatWereStored() {
    put(
        "images/records",
        "[{\"cluster\":\"c\",\"node\":\"pve-1\",\"volume\":\"local:iso/a.iso\",\"os\":\"debian\","
            + "\"version\":\"13\",\"size\":7,\"since\":9,\"source\":\"sha256:"
            + "ab".repeat(32)
            + "\",\"mark\":\"etag\"},{\"volume\":\"local:iso/b.iso\"}]");
    var first =
        new ImageRecord(
            "c",
            "pve-1",
            "local:iso/a.iso",
            "debian",
            "13",
            Checksum.parse("sha256:" + "ab".repeat(32)),
            "etag",
            7,
            9);
    var second = new ImageRecord("", "", "local:iso/b.iso", "", "", null, null, -1, 0);
    var records = new ImageRecords(store);
    assertThat(records.all()).containsExactly(first, second);
    records.remove("", "", "local:iso/b.iso");
    assertThat(text("images/records"))
        .isEqualTo(
            "[{\"cluster\":\"c\",\"node\":\"pve-1\",\"volume\":\"local:iso/a.iso\","
                + "\"os\":\"debian\",\"version\":\"13\",\"source\":\"sha256:"
                + "ab".repeat(32)
                + "\",\"mark\":\"etag\",\"size\":7,\"since\":9}]");
  }

  @Test
  void pendingNetworkChanges() {
    String interfaces = "[{\"iface\":\"vmbr0\",\"type\":\"bridge\"}]";
    var before = NodeNetwork.of(JsonText.read(interfaces), null);
    var staged = new StagedStore(store);
    staged.keep("pve-1", null, before);
    assertThat(text("network"))
        .isEqualTo("{\"pve-1\":{\"diff\":\"\",\"before\":" + interfaces + "}}");
    assertThat(staged.of("pve-1")).isEqualTo(new StagedStore.Staged("", before));
    assertThat(staged.of("pve-2")).isNull();
  }

  @Test
  void theRepositoryThatAClusterFollows() {
    var source = new GitSource("infra/proxmox", "main", "human:root", AT, null);
    ClusterBooks.offline(store).source().change(source);
    assertThat(text("source"))
        .isEqualTo(
            "{\"repository\":\"infra/proxmox\",\"branch\":\"main\",\"by\":\"human:root\","
                + "\"since\":\"2026-12-24T12:00:00Z\"}");
    assertThat(GitSource.of(store)).isEqualTo(source);
    var paused = source.paused(new GitSource.Pause("human:root", AT, Instant.MAX));
    ClusterBooks.offline(store).source().change(paused);
    assertThat(GitSource.of(store)).isEqualTo(paused);
  }

  @Test
  void guestsWhoseSetupIsDue() {
    put("setups", "[210,1000]");
    assertThat(new DueSetups(store).read()).containsExactly(210, 1000);
  }

  @Test
  void scheduledMaintenance() {
    String waiting =
        "{\"pve-2\":{\"request\":{\"request\":\"maintenance\",\"node\":\"pve-2\",\"end\":false,"
            + "\"reason\":\"new memory\",\"staying\":{\"shutDown\":[210],\"running\":[]},\"window\":true},"
            + "\"by\":\"human:root\",\"opens\":\"2026-12-24T12:00:00Z\",\"problem\":\"\"}}";
    put("maintenance", waiting);
    new MigratingStore(store).migrate();
    List<PlanRecord> due = new ScheduledPlans(store).due(AT);
    assertThat(due)
        .extracting(PlanRecord::words)
        .singleElement()
        .asString()
        .startsWith("empty node pve-2 on ");
    assertThat(new PlanRecords(store).all()).isEqualTo(due);
    assertThat(text("maintenance")).isEqualTo("null");

    put("maintenance", "{\"pve-2\":{\"request\":{\"request\":\"start-cluster\"}}}");
    new MigratingStore(store).migrate();
    assertThat(new PlanRecords(store).all()).isEqualTo(due);
  }

  @Test
  void theKeyForSecrets() {
    put("secret-key", "{\"key\":\"damaged\",\"recipients\":[]}");
    assertThat(ClusterKey.read(store)).isNull();
    ClusterKey made = ClusterKey.make(store, "age1offline");
    assertThat(text("secret-key"))
        .isEqualTo(
            "{\"key\":\"%s\",\"recipients\":[\"%s\",\"age1offline\"]}"
                .formatted(made.key().secret(), made.key().recipient()));
  }

  @Test
  void thePoolCommentThatNamesTheRepository() {
    var source = new GitSource("infra/proxmox", "main", "human:root", AT, null);
    String comment =
        "PIVM: this cluster follows git, infra/proxmox, branch main,"
            + " since 2026-12-24T12:00:00Z by human:root";
    assertThat(source.comment()).isEqualTo(comment);
    assertThat(GitSource.ofComment(comment)).isEqualTo(source);

    var paused = source.paused(new GitSource.Pause("human:ann", AT, AT.plusSeconds(3600)));
    comment += "; suspended since 2026-12-24T12:00:00Z until 2026-12-24T13:00:00Z by human:ann";
    assertThat(paused.comment()).isEqualTo(comment);
    assertThat(GitSource.ofComment(comment)).isEqualTo(paused);
  }
}
