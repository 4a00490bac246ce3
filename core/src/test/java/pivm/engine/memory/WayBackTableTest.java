package pivm.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.plan.Step;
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
    List<DynamicTest> cells = new ArrayList<>();
    for (Row row : ROWS) {
      List<Step> steps = row.edited().plan(row.request).steps();
      assertThat(steps).as(row.name).isNotEmpty();
      for (PaperCluster.Fault fault : PaperCluster.Fault.values()) {
        IntStream.range(0, fault == PaperCluster.Fault.NONE ? 1 : steps.size())
            .forEach(step ->
                cells.add(
                    DynamicTest.dynamicTest(
                        row.name + ", " + fault + " " + steps.get(step).id(),
                        () -> check(row, fault, step))));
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
}
