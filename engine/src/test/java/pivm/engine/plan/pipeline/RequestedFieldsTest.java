package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** A request for some fields changes those, and leaves every other difference as it is. */
class RequestedFieldsTest {

  private static final String CONFIG =
      """
      name: db
      memory: 6144
      cores: 2
      tags: keep;prod
      boot: order=scsi0
      scsi0: local-lvm:vm-109-disk-0,cache=writeback,size=16G
      net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=40
      ipconfig0: ip=10.0.0.9/24,gw=10.0.0.1
      """;

  private SimulatedCluster cluster;
  private Manager manager;

  @BeforeEach
  void start(@TempDir Path state) {
    cluster = Manager.cluster().guest(Kind.QEMU, 109, "pve-01", CONFIG, false).build();
    manager = new Manager(cluster, state);
  }

  private static String manifest(String fields) {
    return ("[{'type': 'vm', 'vmid': 109, 'template': 'EXISTING', " + fields + "}]")
        .replace('\'', '"');
  }

  /** Plans the difference between the first and the last version, one version after the other. */
  private PlanningResult plan(String... versions) throws InterruptedException {
    RequestedFields fields = RequestedFields.NONE;
    for (int i = 1; i < versions.length; i++) {
      fields =
          fields.and(
              GuestValues.between(
                  Manager.read(manifest(versions[i - 1])), Manager.read(manifest(versions[i]))));
    }
    return manager.pipeline.plan(
        Manager.read(manifest(versions[versions.length - 1])),
        new Pipeline.Scope(true, new TreeSet<>(), List.of(), RunOptions.USUAL, fields, false, null),
        Pipeline.ReviewInput.none());
  }

  private static List<String> notes(PlanningResult planned) {
    return planned.plan().changes().stream().flatMap(one -> one.notes().stream()).toList();
  }

  private static List<String> steps(PlanningResult planned) {
    return planned.request().plan().steps().stream().map(Step::id).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'memory': 4096, 'cores': %s | 2 | 4 | memory | 6144 | memory 6144 MiB",
        "'options': {'tags': '%s'} | prod | prod;web | tags | keep;prod;web | tags keep;prod;web",
        "'options': {'tags': '%s'} | prod;web | web | tags | keep | tags keep",
        "'net0': 'virtio,bridge=vmbr0,tag=7,firewall=%s' | 0 | 1 | net0"
            + " | virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1,tag=40 | net0.tag 40",
        "'options': {'scsi0': 'local-lvm:%s,cache=none'} | 16 | 20 | scsi0"
            + " | local-lvm:vm-109-disk-0,cache=writeback,size=20G | scsi0.cache writeback",
        "'options': {'scsi0': 'local-lvm:8,%s'} | cache=writeback | cache=writeback,discard=on | scsi0"
            + " | local-lvm:vm-109-disk-0,cache=writeback,discard=on,size=16G | scsi0",
        "'options': {'scsi1': 'local-lvm:%s'}, 'cores': %1$s | 2 | 4 | scsi1 | | no scsi1",
        "'options': {%s} | 'onboot': 0 | 'tags': 'web' | tags | keep;prod;web | tags keep;prod;web",
        "'hostname': 'other', 'cores': %s | 2 | 4 | name | db | name db",
      })
  void otherFieldsAndPartsKeepTheirManualValues(
      String fields, String before, String after, String key, String value, String stays)
      throws Exception {
    PlanningResult planned = plan(fields.formatted(before), fields.formatted(after));

    assertThat(notes(planned)).containsExactly("a manual change stays: " + stays);
    assertThat(manager.run(planned).succeeded()).isTrue();
    assertThat(manager.config("/nodes/pve-01/qemu/109", key)).isEqualTo(value);
    assertThat(steps(plan(fields.formatted(before), fields.formatted(after)))).isEmpty();
  }

  @Test
  void aStoppedGuestStaysStoppedWhereItIsAndOutsideItsPool() throws Exception {
    String rest =
        "'state': 'running', 'restart': 'allowed', 'node': 'pve-02', 'node_policy': 'pin',"
            + " 'pool': 'prod', 'ha': {'state': 'started'}, 'cores': ";

    PlanningResult planned = plan(rest + 2, rest + 4);

    assertThat(steps(planned)).containsExactly("109/configure");
    assertThat(notes(planned))
        .containsExactly("manual changes stay: no ha, node pve-01, no pool, it is stopped");
  }

  @Test
  void overwritingAManualChangeIsMentioned() throws Exception {
    assertThat(notes(plan("'memory': 4096", "'memory': 2048")))
        .containsExactly("this overwrites a manual change to memory");
    assertThat(notes(plan("'memory': 6144", "'memory': 2048"))).isEmpty();
  }

  @Test
  void aPartThatExcludesAnotherTakesItAlong() throws Exception {
    String address = "'cloud_init': {'ipconfig0': '%s'}";

    manager.run(plan(address.formatted("ip=10.0.0.5/24"), address.formatted("ip=dhcp")));

    assertThat(manager.config("/nodes/pve-01/qemu/109", "ipconfig0")).isEqualTo("ip=dhcp");
  }

  @Test
  void aChangeThatWasTakenBackOnlyRevertsItsOwnValue() throws Exception {
    assertThat(steps(plan("'state': 'running'", "'state': 'absent'", "'state': 'running'")))
        .isEmpty();
    assertThat(steps(plan("'memory': 512", "'memory': 1024", "'memory': 512"))).isEmpty();
    assertThat(steps(plan("'memory': 512", "'memory': 6144", "'memory': 512"))).isNotEmpty();
  }

  @Test
  void aGuestThatWasRestoredByHandIsNotDestroyedAgain() throws Exception {
    PlanningResult planned = plan("'state': 'absent', 'cores': 2", "'state': 'absent', 'cores': 4");

    assertThat(steps(planned)).isEmpty();
    assertThat(notes(planned)).containsExactly("a manual change stays: state present");
  }
}
