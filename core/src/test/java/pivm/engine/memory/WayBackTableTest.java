package pivm.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.request.Request;

/** Each request, with each fault at each of its steps, and each way on or back. */
class WayBackTableTest {
  private static final String MANIFEST =
      """
      {"defaults": {"template": "EXISTING", "restart": "allowed"},
       "guests": [
        {"vmid": 101, "type": "lxc", "memory": "1G"}, // web
        {"vmid": "102-103", "type": "lxc", "cores": 1},
        {"vmid": 104, "type": "lxc", "state": "stopped"},
        // the database
        {"vmid": 200, "type": "vm",   "cores": 2, "state": "running"}
      ]}
      """;

  private record Row(String name, String manifest, Request request) {
    PaperCluster cluster() {
      String container =
          "hostname: c%d\ncores: 1\nmemory: 1024\nrootfs: ceph:vm-%<d-disk-0,size=8G";
      PlanningWorld world =
          PlanningWorld.standard()
              .stoppedContainer(104, container.formatted(104))
              .runningVm(
                  200, "name: db\ncores: 2\nmemory: 1024\nscsi0: ceph:vm-200-disk-0,size=8G");
      IntStream.of(101, 102, 103)
          .forEach(vmid -> world.runningContainer(vmid, container.formatted(vmid)));
      var old =
          new TreeMap<>(
              Map.of("hostname", "c102", "cores", "2", "rootfs", "ceph:vm-102-disk-0,size=8G"));
      world
          .with(
              102,
              guest ->
                  guest.withSnapshots(
                      List.of(new Snapshot("old", Instant.EPOCH, "", null, false, null, old))))
          .free("local", 1L << 40)
          .holds(
              "pve-01",
              PlanningWorld.backup(
                  "local:backup/vzdump-lxc-101-2026_01_01-00_00_00.tar.zst", 101, 1));
      return new PaperCluster(world.inventory(), MANIFEST);
    }

    PaperCluster edited() {
      PaperCluster cluster = cluster();
      cluster.write(manifest, ManifestVersion.Cause.FOUND);
      return cluster;
    }

    PaperCluster after(PaperCluster.Fault fault, int step) {
      PaperCluster cluster = edited();
      cluster.request(request, fault, step);
      return cluster;
    }
  }

  private static final List<Row> ROWS =
      List.of(
          edit("a live change", "'1G'", "'2G'"),
          edit("a container's restart", "'1G'", "'1G', 'options': {'tty': 3}"),
          edit("a range's restart", "'cores': 1", "'cores': 3, 'options': {'tty': 3}"),
          edit("a VM's restart", "'cores': 2", "'cores': 4"),
          edit("a default for all", "'allowed'", "'allowed', 'options': {'onboot': 1}"),
          edit("a change and a start", "'stopped'", "'running', 'memory': 512"),
          edit("a change and a shutdown", "'running'", "'stopped', 'memory': 768"),
          edit("a disk's move", "'1G'", "'2G', 'storage': 'local-lvm:8'"),
          edit(
              "a new guest",
              "// web",
              "// web\n  {'vmid': 110, 'type': 'lxc', 'hostname': 'new', 'template': '104', 'state': 'running'},"),
          action("restarts", new GuestActionPlanner.Reboot(60), 101, 200),
          action("shutdowns", new GuestActionPlanner.Shutdown(60), 101, 102),
          action("moves", new GuestActionPlanner.Migrate("pve-02"), 101, 104, 200));

  private static final List<Row> ON_DATA =
      List.of(
          action("a rollback", new GuestActionPlanner.Rollback("old"), 102),
          new Row(
              "a restore",
              MANIFEST,
              new Request.Restore(101, RestoreOptions.LATEST.startingAgain())),
          new Row(
              "updates", MANIFEST, new Request.UpdateContainers(new TreeSet<>(List.of(101, 102)))));

  private interface Check {
    void of(Row row, PaperCluster.Fault fault, int step);
  }

  private static Row edit(String name, String from, String to) {
    return new Row(
        name,
        MANIFEST.replace(from.replace('\'', '"'), to.replace('\'', '"')),
        Request.Reconcile.of(ResourceKinds.GUESTS));
  }

  private static Row action(String name, GuestActionPlanner action, Integer... vmids) {
    return new Row(name, MANIFEST, new Request.Act(new TreeSet<>(List.of(vmids)), action));
  }

  @TestFactory
  List<DynamicTest> anUndoGivesTheStateBeforeAndAResumeThatOfASuccess() {
    return cells(ROWS, WayBackTableTest::check);
  }

  @TestFactory
  List<DynamicTest> dataIsRewrittenOnceAndAnUndoSaysThatItStays() {
    return cells(ON_DATA, WayBackTableTest::checkData);
  }

  private static List<DynamicTest> cells(List<Row> rows, Check check) {
    List<DynamicTest> cells = new ArrayList<>();
    for (Row row : rows) {
      List<Step> steps = row.edited().plan(row.request).steps();
      assertThat(row.edited().plan(row.request).obstacles()).as(row.name).isEmpty();
      assertThat(steps).as(row.name).isNotEmpty();
      for (PaperCluster.Fault fault : PaperCluster.Fault.values()) {
        IntStream.range(0, fault == PaperCluster.Fault.NONE ? 1 : steps.size())
            .forEach(step ->
                cells.add(
                    DynamicTest.dynamicTest(
                        row.name + ", " + fault + " " + steps.get(step).id(),
                        () -> check.of(row, fault, step))));
      }
    }
    return cells;
  }

  private static void check(Row row, PaperCluster.Fault fault, int step) {
    String before = row.cluster().state();
    PaperCluster undone = row.after(fault, step);
    undone.undo();
    assertThat(undone.state()).as("undo").isEqualTo(before);
    assertThat(undone.owesNothing()).as("nothing is left after the undo").isTrue();

    PaperCluster resumed = row.after(fault, step);
    resumed.resume();
    assertThat(resumed.state())
        .as("resume")
        .isEqualTo(row.after(PaperCluster.Fault.NONE, 0).state());
    resumed.undo();
    assertThat(resumed.state()).as("resume and undo").isEqualTo(before);
  }

  private static void checkData(Row row, PaperCluster.Fault fault, int step) {
    checkUndoOfData(row, row.after(fault, step));

    PaperCluster resumed = row.after(fault, step);
    // A restore that fails before it touches its guest is given up.
    boolean givenUp =
        fault == PaperCluster.Fault.FAILS
            && row.request instanceof Request.Restore
            && resumed.restore() == null;
    PaperCluster expected = givenUp ? row.cluster() : row.after(PaperCluster.Fault.NONE, 0);
    resumed.resume();
    assertThat(resumed.state()).as("resume").isEqualTo(expected.state());
    List<String> rewritten = new ArrayList<>(expected.rewritten());
    if (fault == PaperCluster.Fault.FAILS && row.request instanceof Request.UpdateContainers) {
      // An update that has failed may have run its command, so it isn't repeated.
      rewritten.remove(Integer.toString(row.edited().plan(row.request).steps().get(step).vmid()));
    }
    assertThat(resumed.rewritten()).as("data after the resume").isEqualTo(rewritten);
    checkUndoOfData(row, resumed);
  }

  private static void checkUndoOfData(Row row, PaperCluster cluster) {
    List<String> rewritten = cluster.rewritten();
    List<UndoRemainder> remains = cluster.undo();
    assertThat(cluster.rewritten()).as("data after the undo").isEqualTo(rewritten);
    rewritten.forEach(vmid -> assertThat(remains).anyMatch(one -> one.subject().contains(vmid)));
    if (cluster.restore() != null) {
      // A guest that is overwritten has no way back, only the way on.
      assertThat(remains).isNotEmpty();
      cluster.resume();
    } else if (rewritten.isEmpty()) {
      assertThat(cluster.state()).as("undo").isEqualTo(row.cluster().state());
    }
    assertThat(cluster.running()).as("power after the undo").isEqualTo(row.cluster().running());
    assertThat(cluster.state()).endsWith(MANIFEST);
  }
}
