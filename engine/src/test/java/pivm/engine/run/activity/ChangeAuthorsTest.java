package pivm.engine.run.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.run.history.DriftLog;
import pivm.engine.run.history.DriftLog.Field;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.SimulatedTime;

/** Changes that differ from git are attributed to a user only if Proxmox recorded the author. */
class ChangeAuthorsTest {
  private static final Instant NOW = Instant.parse("2026-11-24T12:00:00Z");
  private static final String EDIT =
      "::ffff:10.0.0.9 - %s [24/11/2026:%s +0000]"
          + " \"PUT /api2/json/nodes/pve-01/lxc/102/config HTTP/1.1\" 200 12\n";

  @TempDir Path folder;

  private final SimulatedCluster cluster =
      SimulatedCluster.builder()
          .seed(1)
          .time(SimulatedTime.manual(NOW))
          .nodes("pve-01")
          .hardware(16, 64L << 30)
          .token("root@pam!pivm", "secret")
          .token("root@pam!mara", "other")
          .guest(Kind.QEMU, 101, "pve-01", "name: db\nmemory: 1024\n", false)
          .guest(Kind.LXC, 102, "pve-01", "hostname: web\nmemory: 512\n", false)
          .build();

  private final SimulatedProxmox pivm = new SimulatedProxmox(cluster, "root@pam!pivm=secret");
  private final SimulatedProxmox mara = new SimulatedProxmox(cluster, "root@pam!mara=other");

  private static NodeShell log(String lines) {
    return new NodeShell() {
      @Override
      public boolean reaches(String node) {
        return true;
      }

      @Override
      public Result run(String node, Task task, Consumer<String> heard) throws IOException {
        return new Result(0, lines, "");
      }
    };
  }

  /** Records that everything is in sync. */
  @BeforeEach
  void inSync() {
    looked(Duration.ofHours(2));
  }

  private void looked(Duration ago) {
    new DriftLog(new FileStore(folder))
        .seen(new TreeSet<>(), new TreeSet<>(List.of(101, 102)), NOW.minus(ago));
  }

  private SortedMap<Field, String> authors(NodeShell shell, Field... differ)
      throws InterruptedException {
    var store = new FileStore(folder);
    Inventory seen = Observer.over(pivm).observe(ObservationRequest.of(new TreeSet<>()));
    var fields = new TreeSet<>(List.of(differ));
    new DriftLog(store).seen(fields, new TreeSet<>(List.of(101, 102)), cluster.now());
    return new ChangeAuthors(new ChangeAuthors.ClusterAccess(pivm, shell, "root@pam!pivm"), store)
        .of(seen, cluster.now());
  }

  @Test
  void anEditOfAVmAndItsStartHaveNames() throws Exception {
    mara.call(ApiCall.put("/nodes/pve-01/qemu/101/config").with("memory", 2048));
    pivm.call(ApiCall.put("/nodes/pve-01/qemu/101/config").with("cores", 2));
    cluster.advance(Duration.ofSeconds(2));
    mara.call(ApiCall.post("/nodes/pve-01/qemu/101/status/start"));
    assertThat(
            authors(
                NodeShell.none(),
                new Field(101, "memory"),
                new Field(101, "power"),
                new Field(101, "cores")))
        .containsOnlyKeys(new Field(101, "memory"), new Field(101, "power"))
        .containsValue("root@pam!mara");
  }

  /** A node's log shows who changed a container, but not which setting. */
  @Test
  void ofAContainerOnlyWhoAloneCanHaveDoneIt() throws Exception {
    var field = new Field(102, "memory");
    assertThat(authors(log(EDIT.formatted("mara@pam", "11:00:00")), field))
        .containsEntry(field, "mara@pam");
    new DriftLog(new FileStore(folder)).seen(new TreeSet<>(), new TreeSet<>(List.of(102)), NOW);
    String both = EDIT.formatted("mara@pam", "11:00:00") + EDIT.formatted("eva@pve", "11:30:00");
    assertThat(authors(log(both), field)).isEmpty();
  }

  /** Root's changes on the node are not logged, and the other user's change was made earlier. */
  @Test
  void whoeverWroteWhatWasGoodDidNotChangeIt() throws Exception {
    looked(Duration.ofMinutes(20));
    assertThat(authors(log(EDIT.formatted("mara@pam", "11:30:00")), new Field(102, "memory")))
        .isEmpty();
  }

  @Test
  void whoCameAfterItWasSeenDidNotEither() throws Exception {
    var field = new Field(102, "memory");
    new DriftLog(new FileStore(folder))
        .seen(new TreeSet<>(List.of(field)), new TreeSet<>(List.of(102)), NOW.minusSeconds(1800));
    assertThat(authors(log(EDIT.formatted("mara@pam", "11:45:00")), field)).isEmpty();
  }
}
