package pivm.engine.run.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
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
      public int stream(
          String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
          throws IOException {
        out.write(lines.getBytes(StandardCharsets.UTF_8));
        return 0;
      }
    };
  }

  private SortedMap<Field, String> authors(NodeShell shell, Field... differ)
      throws InterruptedException {
    var store = new FileStore(folder);
    Inventory seen =
        Observer.over(pivm).observe(ObservationRequest.of(new TreeSet<>(List.of(101, 102))));
    var fields = new TreeSet<>(List.of(differ));
    new DriftLog(store).seen(fields, new TreeSet<>(List.of(101, 102)), seen, cluster.now());
    new ChangeAuthors(store, _ -> List.of())
        .record(
            seen, ClusterActivity.since(NOW.minus(LastChange.RECENT), pivm, shell, seen).entries());
    return new DriftLog(store).authors();
  }

  @Test
  void anEditOfAVmAndItsStartHaveNames() throws Exception {
    mara.call(ApiCall.put("/nodes/pve-01/qemu/101/config").with("memory", 2048));
    unlogged("cores", "2");
    cluster.advance(Duration.ofSeconds(2));
    mara.call(ApiCall.post("/nodes/pve-01/qemu/101/status/start"));
    cluster.advance(Duration.ofMinutes(1));
    assertThat(
            authors(
                NodeShell.none(),
                new Field(101, "memory"),
                new Field(101, "power"),
                new Field(101, "cores")))
        .containsOnlyKeys(new Field(101, "memory"), new Field(101, "power"))
        .containsValue("root@pam!mara");
  }

  private void unlogged(String key, String value) {
    cluster.change(all -> Objects.requireNonNull(all.findGuest(101)).config().put(key, value));
  }

  private void set(SimulatedProxmox user, String key, String value) {
    cluster.advance(Duration.ofSeconds(2));
    user.call(ApiCall.put("/nodes/pve-01/qemu/101/config").with(key, value));
  }

  /** A node's log doesn't show which setting was changed, and lacks what pct set did. */
  @Test
  void aLoggedEditOfAContainerProvesNoAuthor() throws Exception {
    String edit =
        "::ffff:10.0.0.9 - mara@pam [24/11/2026:11:00:00 +0000] \"PUT /api2/json/nodes/pve-01/lxc/102/config HTTP/1.1\" 200 12\n";

    assertThat(authors(log(edit), new Field(102, "memory"))).isEmpty();
  }

  @Test
  void theAuthorOfAnEarlierValueIsForgotten() throws Exception {
    var field = new Field(101, "cores");
    set(mara, "cores", "4");
    assertThat(authors(NodeShell.none(), field)).containsEntry(field, "root@pam!mara");

    unlogged("cores", "6");

    assertThat(authors(NodeShell.none(), field)).isEmpty();
  }

  @Test
  void sendingAValueOrAPartAgainDoesNotMakeAUserItsAuthor() throws Exception {
    String card = "virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=40";
    set(mara, "cores", "4");
    set(mara, "net0", card);
    set(pivm, "cores", "4");
    set(pivm, "net0", card + ",firewall=1");

    assertThat(
            authors(
                NodeShell.none(),
                new Field(101, "cores"),
                new Field(101, "net0.tag"),
                new Field(101, "net0.firewall")))
        .containsOnly(
            Map.entry(new Field(101, "cores"), "root@pam!mara"),
            Map.entry(new Field(101, "net0.firewall"), "root@pam!pivm"));
  }
}
