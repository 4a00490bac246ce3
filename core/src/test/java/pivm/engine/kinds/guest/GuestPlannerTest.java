package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.entry;
import static pivm.engine.kinds.guest.PlanningWorld.fields;
import static pivm.engine.kinds.guest.PlanningWorld.step;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.proxmox.GuestType;

/** Plans for several guests: which are possible, their order, and the required data. */
class GuestPlannerTest {
  private static final String VM = "name: db\nscsi0: local-lvm:vm-310-disk-0,size=8G\n";

  private static String unknown(Plan plan) {
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.obstacles()).isEmpty();
    assertThat(plan.unknown()).hasSize(1);
    return plan.unknown().getFirst().reason();
  }

  @Test
  void aGuestThatMayNotBeSeenIsNotTakenForMissing() {
    var audit = new TreeSet<>(List.of("VM.Audit"));
    var blind = new AccessRights(false, new TreeMap<>());
    var sees = new AccessRights(false, new TreeMap<>(java.util.Map.of("/vms", audit)));
    String manifest = entry("vm", "'storage': 'local-lvm:8'");
    assertThat(unknown(PlanningWorld.standard().rights(blind).plan(manifest)))
        .contains("without VM.Audit on /vms/310");
    assertThat(PlanningWorld.standard().rights(sees).plan(manifest).steps()).isNotEmpty();
    assertThat(PlanningWorld.standard().rights(blind).runningVm(310, VM).plan(manifest).unknown())
        .isEmpty();
  }

  @Test
  void withoutSightOfHaOnlyGuestsThatDeclareItAreUnknown() {
    PlanningWorld world = PlanningWorld.standard().haUnseen().runningVm(310, VM);
    assertThat(unknown(world.plan(entry("vm", "'ha': {'state': 'started'}"))))
        .contains("its HA state");
    assertThat(world.plan(entry("vm", null)).unknown()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "clone"})
  void aGuestThatIsBeingMadeIsLeftAlone(String lock) {
    PlanningWorld world = PlanningWorld.standard();
    assertThat(unknown(world.change("stopped vm", "@lock: " + lock, "'memory': 2048")))
        .contains("it has the lock \"" + lock + "\" on pve-01", "`qm unlock 310");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "-              | 'memory': 1024                                       | false",
        "-              | 'memory': 2048                                       | true",
        "-              | 'memory': 1024, 'storage': 'local-lvm:8'             | true",
        "@lock: create  | 'memory': 1024                                       | true",
      })
  void anAdoptedContainerWithoutRootDiskIsOneAsLongAsNothingChanges(
      @Nullable String lock, String fields, boolean unknown) {
    Plan plan =
        PlanningWorld.standard()
            .stoppedContainer(310, "hostname: db\nmemory: 1024\n" + (lock == null ? "" : lock))
            .plan(entry("lxc", fields).replace("debian.tar.zst", "EXISTING"));
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.unknown()).hasSize(unknown ? 1 : 0);
  }

  @Test
  void aSourceIsMadeBeforeItsCopyWhateverTheirNumbers() {
    Plan plan =
        PlanningWorld.standard()
            .runningVm(105, "name: proxy")
            .plan(
                """
                [{"type": "vm", "vmid": 310, "hostname": "copy", "template": 900},
                 {"type": "vm", "vmid": 900, "hostname": "base", "storage": "local-lvm:8"}]
                """);
    assertThat(plan.obstacles()).isEmpty();
    assertThat(step(plan, "310/clone").after()).contains("900/create");
    assertThat(plan.foreign()).map(Subject::text).containsExactly("vm 105 proxy on pve-01");
  }

  @Test
  void itTellsWhichGuestsItSpeaksOf() {
    var planner = new GuestPlanner();
    var desired = PlanningWorld.read(entry("vm", "'template': 900"));
    assertThat(planner.managed(desired)).containsExactly(310, 900);
    assertThat(planner.managed(PlanningWorld.read(entry("vm", null)))).containsExactly(310);
    assertThat(planner.declares(desired, PlanningWorld.standard().inventory())).isEqualTo(1);
    assertThat(planner.kind()).hasToString("guests");
  }

  private static PlanningNeeds needs(PlanningWorld world, @Nullable String fields) {
    return new Planner(List.of(new GuestPlanner()))
        .draft(PlanningWorld.read(entry("vm", fields)), world.inventory(), PlanOptions.defaults())
        .needs();
  }

  private static PlanningWorld with(String node, PowerState power, String more) {
    return PlanningWorld.standard()
        .offline("pve-03")
        .storageOn("fast", "zfspool", List.of("pve-02"), "images")
        .guest(GuestType.QEMU, 310, node, power, null, VM + more);
  }

  @Test
  void whereNothingDiffersNothingMoreIsRead() {
    assertThat(needs(with("pve-01", PowerState.RUNNING, ""), null).isEmpty()).isTrue();
    assertThat(needs(with("pve-01", PowerState.STOPPED, ""), null).isEmpty()).isTrue();
    assertThat(needs(with("pve-01", PowerState.RUNNING, "cores> 4"), null).isEmpty()).isTrue();
    assertThat(needs(with("pve-03", PowerState.UNKNOWN, ""), null).isEmpty()).isTrue();
    assertThat(needs(PlanningWorld.standard(), "'state': 'absent'").isEmpty()).isTrue();
  }

  @Test
  void aPowerThatIsInDoubtIsReadAgain() {
    for (PlanningWorld world :
        List.of(
            with("pve-01", PowerState.UNKNOWN, ""),
            with("pve-01", PowerState.STOPPED, "cores> 4"))) {
      assertThat(needs(world, null).fresh()).containsExactly(310);
      assertThat(needs(world, null).nodes()).isEmpty();
    }
  }

  @Test
  void forAChangeItsGuestItsNodeAndTheStoragesThereAreRead() {
    PlanningNeeds needs = needs(with("pve-01", PowerState.RUNNING, ""), "'memory': 2048");
    assertThat(needs.snapshots()).containsExactly(310);
    assertThat(needs.fresh()).containsExactly(310);
    assertThat(needs.nodes()).containsExactly("pve-01");
    assertThat(needs.volumes().get("pve-01")).containsExactly("ceph", "local", "local-lvm");
  }

  @Test
  void forANewGuestEveryNodeThatCouldTakeItIsRead() {
    PlanningWorld world = with("pve-01", PowerState.RUNNING, "");
    PlanningNeeds needs =
        new Planner(List.of(new GuestPlanner()))
            .draft(
                PlanningWorld.read(entry("vm", "'storage': 'nowhere:8'").replace("310", "311")),
                world.inventory(),
                PlanOptions.defaults())
            .needs();
    assertThat(needs.snapshots()).isEmpty();
    assertThat(needs.nodes()).containsExactly("pve-01", "pve-02");
    assertThat(needs.volumes().get("pve-02")).contains("fast");
  }

  @Test
  void thePlansIdRestsOnAllThatIsDeclared() {
    PlanningWorld world = PlanningWorld.standard().stoppedVm(310, VM);
    Plan plan = world.plan(entry("vm", "'memory': 2048"));
    assertThat(fields(plan)).isEqualTo("memory: null → 2048");
    assertThat(plan.foreign()).isEmpty();
    assertThat(String.valueOf(plan.basis().get(310))).contains("pve-01", "STOPPED");
    assertThat(world.plan(entry("vm", "'memory': 2048, 'node': 'pve-01'")).id())
        .isNotEqualTo(plan.id());
  }
}
