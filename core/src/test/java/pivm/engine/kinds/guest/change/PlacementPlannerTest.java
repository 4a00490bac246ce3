package pivm.engine.kinds.guest.change;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.field;
import static pivm.engine.kinds.guest.PlanningWorld.fields;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.stepIds;
import static pivm.engine.kinds.guest.PlanningWorld.steps;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.proxmox.GuestType;

/** Settings of a guest that are not config keys: node, pool and HA. */
class PlacementPlannerTest {

  private static Plan ha(PowerState power, @Nullable String present, String declared) {
    HaResource ha = present == null ? null : new HaResource(present, null, 1, 1, null);
    return PlanningWorld.standard()
        .haRule("near", "node-affinity", "vm:100")
        .haRule("apart", "resource-affinity", "vm:310")
        .guest(
            GuestType.QEMU, 310, "pve-01", power, ha, "name: db\nscsi0: ceph:vm-310-disk-0,size=8G")
        .plan(PlanningWorld.entry("vm", declared));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "RUNNING | started | 'ha': {'state': 'started'} | \"\" | \"\"",
        "RUNNING | enabled | 'ha': {'state': 'started'} | \"\" | \"\"",
        "RUNNING | -       | 'ha': null                 | \"\" | \"\"",
        "RUNNING | started | 'ha': null                 | ha.state: started → null     | ha",
        "STOPPED | -       | 'ha': {'state': 'started'} | ha.state: null → started     | ha",
        "RUNNING | started | 'ha': {'state': 'ignored'} | ha.state: started → ignored  | ha",
        "RUNNING | started | 'ha': {'state': 'stopped'} | ha.state: started → stopped LIVE | ha",
        "RUNNING | started | 'ha': {'state': 'disabled'} | ha.state: started → disabled LIVE | ha",
        "STOPPED | started | 'ha': {'state': 'stopped'} | ha.state: started → stopped  | ha",
        "STOPPED | -       | 'ha': {'max_restart': 3}"
            + " | ha.state: null → started, ha.max_restart: null → 3 | ha",
        "RUNNING | started | 'ha': {'failback': false, 'max_restart': 1, 'max_relocate': 3}"
            + " | ha.failback: null → false, ha.max_relocate: 1 → 3 | ha",
        "RUNNING | -       | 'ha': {'rules': ['near']}"
            + " | ha.state: null → started, ha.rules: null → near | ha, ha-rule",
        "RUNNING | started | 'ha': {'rules': ['apart']} | \"\" | \"\"",
      })
  void haIsBroughtToWhatIsDeclared(
      PowerState power, @Nullable String present, String declared, String fields, String steps) {
    Plan plan = ha(power, present, declared);
    assertThat(fields(plan)).isEqualTo(fields);
    assertThat(steps(plan)).isEqualTo(steps);
  }

  @Test
  void whatHaDoesToTheGuestIsTold() {
    assertThat(field(ha(PowerState.STOPPED, null, "'ha': {'max_restart': 3}"), "ha.state").why())
        .isEqualTo("HA starts it");
    assertThat(field(ha(PowerState.RUNNING, null, "'ha': {'max_restart': 3}"), "ha.state").why())
        .isEmpty();
    Plan stops = ha(PowerState.RUNNING, "started", "'ha': {'state': 'stopped'}");
    assertThat(field(stops, "ha.state").why()).isEqualTo("HA shuts it down");
    Plan still = ha(PowerState.STOPPED, "started", "'ha': {'state': 'stopped'}");
    assertThat(field(still, "ha.state").why()).isEmpty();
  }

  @Test
  void aServiceIsMadeOrChangedAndJoinsTheOthersOfARule() {
    Plan made = ha(PowerState.RUNNING, null, "'ha': {'rules': ['near']}");
    assertThat(((Operation.SetHa) step(made, "310/ha").operation()).exists()).isFalse();
    assertThat(((Operation.JoinHaRule) step(made, "310/ha-rule").operation()).services())
        .containsExactly("vm:100", "vm:310");
    Plan changed = ha(PowerState.RUNNING, "started", "'ha': {'max_restart': 3}");
    assertThat(((Operation.SetHa) step(changed, "310/ha").operation()).exists()).isTrue();
    assertThat(refusal(ha(PowerState.RUNNING, "started", "'ha': {'rules': ['none']}")))
        .contains("the HA rule 'none'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "@pool: web | 'pool': 'web' | \"\"",
        "-          | 'pool': null  | \"\"",
        "@pool: web | 'pool': null  | pool: web → null",
        "@pool: web | 'pool': 'db'  | pool: web → db",
        "-          | 'pool': 'db'  | pool: null → db",
      })
  void itsPoolIsBroughtToWhatIsDeclared(@Nullable String present, String declared, String fields) {
    Plan plan =
        PlanningWorld.standard().pool("web").pool("db").change("running vm", present, declared);
    assertThat(fields(plan)).isEqualTo(fields);
    assertThat(steps(plan)).isEqualTo(fields.isEmpty() ? "" : "pool");
  }

  @Test
  void whatItsEntryLeavesOpenIsReportedWhereThatIsAskedForAndStays() {
    String config = "name: db\n@pool: web\nscsi0: ceph:vm-310-disk-0,size=8G";
    PlanningWorld world =
        PlanningWorld.standard()
            .pool("web")
            .guest(
                GuestType.QEMU,
                310,
                "pve-01",
                PowerState.RUNNING,
                new HaResource("started", null, 1, 1, null),
                config);
    String asked = "'options': {'scsi0': 'ceph:8'}, 'others': 'report'";
    Plan plan = world.plan(PlanningWorld.entry("vm", asked));
    assertThat(plan.steps()).isEmpty();
    assertThat(fields(plan))
        .isEqualTo("pool: web → null REPORTED, ha.state: started → null REPORTED");
    String both = asked + ", 'pool': 'web', 'ha': {'state': 'started'}";
    assertThat(world.plan(PlanningWorld.entry("vm", both)).changes()).isEmpty();
    assertThat(world.plan(PlanningWorld.entry("vm", null)).changes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "running vm  | never   | node: pve-01 → pve-02 LIVE    | migrate LIVE +1024",
        "stopped vm  | never   | node: pve-01 → pve-02         | migrate",
        "running lxc | allowed | node: pve-01 → pve-02 RESTART | migrate RESTART +1024",
        "stopped lxc | never   | node: pve-01 → pve-02         | migrate",
        "running lxc | never   | node: pve-01 → pve-02 PENDING | \"\"",
      })
  void aGuestIsMovedToTheNodeThatItIsPinnedTo(
      String guest, String restart, String fields, String steps) {
    Plan plan =
        PlanningWorld.standard()
            .change(
                guest,
                null,
                "'node': 'pve-02', 'node_policy': 'pin', 'restart': '" + restart + "'");
    assertThat(fields(plan)).isEqualTo(fields);
    assertThat(steps(plan)).isEqualTo(steps);
  }

  @Test
  void whatElseChangesIsDoneWhereItIsByThen() {
    Plan plan =
        PlanningWorld.standard()
            .change(
                "stopped vm", null, "'node': 'pve-02', 'node_policy': 'pin', 'state': 'running'");
    assertThat(stepIds(plan)).containsExactly("310/migrate", "310/start");
    assertThat(step(plan, "310/migrate").node()).isEqualTo("pve-01");
    assertThat(step(plan, "310/start").node()).isEqualTo("pve-02");
  }
}
