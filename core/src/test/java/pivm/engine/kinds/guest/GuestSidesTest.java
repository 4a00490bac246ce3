package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ManualChanges;
import pivm.engine.model.plan.ManualChoice;
import pivm.engine.model.plan.NextBase;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Step;
import pivm.engine.request.Request;
import pivm.engine.request.RequestParts;
import pivm.proxmox.GuestType;

/** The container 310 and its entry agree, and then either changes. */
class GuestSidesTest {
  private static final Set<String> GUESTS = Set.of("guests");
  private static final String CARD = "name=eth0,bridge=vmbr0";
  private static final String CONFIG =
      "hostname: db / memory: 1024 / cores: 1 / tags: a / rootfs: local-lvm:vm-310-disk-0,size=8G / net0: CARD,hwaddr=BC:24:11:00:00:01,tag=4,type=veth";
  private static final String ENTRY =
      "memory: 1024 / cores: 1 / tags: 'a' / state: 'running' / storage: 'local-lvm:8' / net0: 'CARD,tag=4'";

  private Base base = Base.complete(310);
  private DesiredState entries = new DesiredState(List.of());
  private Inventory seen = PlanningWorld.standard().inventory();

  private static Map<String, String> values(String usual, @Nullable String changes) {
    var values = new TreeMap<String, String>();
    for (String line :
        (usual + (changes == null ? "" : " / " + changes)).replace("CARD", CARD).split(" / ", -1)) {
      values.put(line.split(" ", 2)[0], line.split(" ", 2)[1]);
    }
    values.values().removeIf("-"::equals);
    return values;
  }

  private Plan plan(
      @Nullable String edit, @Nullable String manual, ManualChoice choice, RequestedFields fields) {
    Map<String, String> config = values(CONFIG, manual);
    PowerState power = PowerState.valueOf(Objects.toString(config.remove("power:"), "RUNNING"));
    seen =
        PlanningWorld.standard()
            .guest(
                GuestType.LXC,
                310,
                "pve-01",
                power,
                null,
                config.entrySet().stream()
                    .map(one -> one.getKey() + " " + one.getValue())
                    .collect(Collectors.joining("\n")))
            .inventory();
    List<String> own = new ArrayList<>();
    List<String> options = new ArrayList<>();
    values(ENTRY, edit)
        .forEach((key, value) ->
            (key.matches("tags:|tty:") ? options : own).add("'" + key.replace(":", "':") + value));
    entries =
        PlanningWorld.read(
            PlanningWorld.entry(
                "lxc",
                String.join(", ", own) + ", 'options': {" + String.join(", ", options) + "}"));
    GuestMatches same = GuestMatches.own(entries.guests());
    Plan plan =
        new Planner(List.of(new GuestPlanner()))
            .plan(
                entries,
                seen,
                PlanOptions.defaults().with(new Sides(base, choice)).with(same).with(fields))
            .with(same);
    base =
        new NextBase(base)
            .compared(plan, GUESTS, false)
            .covered(plan, GUESTS)
            .identified(plan, seen, Instant.EPOCH, false)
            .base();
    return ManualChanges.notedIn(plan, seen);
  }

  private Plan keeping(@Nullable String edit, @Nullable String manual) {
    return plan(edit, manual, ManualChoice.USUAL.keeping(true), RequestedFields.ALL);
  }

  private static String sides(Plan plan) {
    return plan.differences().stream()
        .map(one -> one.field() + " " + one.side().word())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static String set(Plan plan) {
    assertThat(plan.obstacles()).isEmpty();
    return plan.changes().stream()
        .flatMap(one -> one.fields().stream())
        .filter(one -> one.effect() != ChangeEffect.REPORTED)
        .map(one -> one.path() + "=" + one.to())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          cores: 2               |                       | cores manifest                      | cores=2
                                 | cores: 3              | cores proxmox                       |
          cores: 2               | cores: 3              | cores both                          |
          cores: 2               | cores: 2              |                                     |
          cores: 2               | memory: 2048          | cores manifest, memory proxmox      | cores=2
                                 | cores: -              | cores proxmox                       |
          cores: null            |                       | cores manifest                      | cores=null
          swap: 64               |                       | swap manifest                       | swap=64
          swap: 64               | swap: 128             | swap both                           |
          tags: 'a;b'            | tags: a;c             | tags manifest, tags proxmox         | tags=a;b;c
          tags: 'a;b'            | tags: -               | tags manifest, tags proxmox         | tags=b
          net0: 'CARD'           | net0: CARD,tag=4,mtu=1400 | net0.mtu proxmox, net0.tag manifest | net0.tag=null
          net0: 'CARD,tag=5'     | net0: -               | net0 both                           |
          cores: 2               | hostname: www         | cores manifest, hostname proxmox    | cores=2
          cores: 2               | power: STOPPED        | cores manifest, power proxmox       | cores=2
          state: 'stopped'       | cores: 3              | cores proxmox, power manifest       | power=stopped
          others: 'report'       | onboot: 1             | onboot proxmox                      |
          others: 'remove' / cores: - | onboot: 1        | cores manifest, onboot proxmox      | cores=null
          cores: 2               | rootfs: local-lvm:vm-310-disk-0,size=9G | cores manifest, rootfs.size proxmox | cores=2
          storage: 'local-lvm:9' | rootfs: local:310/vm-310-disk-0.raw,size=8G | rootfs.size manifest, rootfs.storage proxmox | rootfs.size=9G
          """)
  void onlyEditsArePlannedInAFolderThatKeeps(
      @Nullable String edit,
      @Nullable String manual,
      @Nullable String sides,
      @Nullable String planned) {
    assertThat(keeping(null, null).changes()).isEmpty();
    assertThat(sides(plan(edit, manual, ManualChoice.USUAL, RequestedFields.ALL)))
        .isEqualTo(Objects.toString(sides, ""));

    Plan plan = keeping(edit, manual);

    assertThat(sides(plan)).isEqualTo(Objects.toString(sides, ""));
    assertThat(set(plan)).isEqualTo(Objects.toString(planned, ""));
  }

  @Test
  void addressesThatAToolAddsAsTagsStayUnlessTheEntryHadThem() {
    keeping(null, null);
    assertThat(
            plan(null, "tags: a;0.100;10.0.0.7", ManualChoice.USUAL, RequestedFields.ALL).changes())
        .isEmpty();
    Plan edit = keeping("tags: 'b'", "tags: a;0.100");
    assertThat(set(edit)).isEqualTo("tags=0.100;b");
    assertThat(sides(edit)).isEqualTo("tags manifest");

    keeping("tags: 'a;13.1'", "tags: a;13.1");
    assertThat(set(keeping(null, "tags: a;13.1"))).isEqualTo("tags=a");
  }

  @Test
  void withoutABaseOnlyEqualFieldsGetOne() {
    assertThat(set(keeping(null, "cores: 3"))).isEmpty();
    assertThat(sides(keeping("swap: 64", "cores: 3 / memory: 2048")))
        .isEqualTo("cores unknown, memory proxmox, swap manifest");
    base = base.doubted();
    assertThat(sides(keeping("swap: 64", null))).isEqualTo("swap unknown");
  }

  @Test
  void anAnswerOnlyOverwritesTheValueThatWasShown() {
    keeping(null, null);
    ManualChoice answer =
        ManualChoice.USUAL.keeping(true).overwriting(keeping("cores: 2", "cores: 3").spared());

    assertThat(set(plan("cores: 2", "cores: 3 / memory: 2048", answer, RequestedFields.ALL)))
        .isEqualTo("cores=2");
    assertThat(set(plan("cores: 2", "cores: 4", answer, RequestedFields.ALL))).isEmpty();
  }

  @Test
  void aPlanForOneFieldIsNoAgreementOnOthers() {
    keeping(null, null);
    Plan part =
        plan(
            "cores: 2 / swap: 64",
            "memory: 2048",
            ManualChoice.USUAL,
            RequestedFields.of(
                ObjectKind.GUESTS, Map.of("310", FieldSelection.of(List.of("swap")))));
    applied(part);

    assertThat(part.changes().getFirst().notes())
        .contains("another edit isn't applied yet: cores; a manual change stays: memory 2048 MiB");
    assertThat(sides(keeping("cores: 2 / swap: 64", "memory: 2048 / swap: 64")))
        .isEqualTo("cores manifest, memory proxmox");
  }

  private void applied(Plan plan) {
    base =
        new NextBase(base)
            .applied(plan, GUESTS, plan.steps().stream().map(Step::id).collect(Collectors.toSet()))
            .base();
  }

  @Test
  void anAppliedFieldRemainsAnEditOnlyIfItHasItsOldValue() {
    keeping(null, null);
    applied(keeping("cores: 2 / memory: 512", null));

    assertThat(sides(keeping("cores: 2 / memory: 512", "memory: 2048")))
        .isEqualTo("cores manifest, memory proxmox");
  }

  @Test
  void aResumeLeavesTheKeptPartsOfAValue() {
    keeping(null, null);
    Request.Reconcile rest =
        RequestParts.limited(
            Request.Reconcile.usual(),
            keeping("tags: 'a;b'", "tags: a;c"),
            Set.of(Address.guest(310)));

    assertThat(set(plan("tags: 'a;b'", "tags: a;c", ManualChoice.USUAL, rest.requested())))
        .isEqualTo("tags=a;b;c");
  }

  @Test
  void aPendingValueFromProxmoxRestartsNothingOnceItIsDeclared() {
    keeping("restart: 'allowed' / tty: 1", "tty: 1");
    assertThat(keeping("restart: 'allowed' / tty: 1", "tty: 1 / tty> 4").steps()).isEmpty();
    assertThat(keeping("restart: 'allowed' / tty: 4", "tty: 1 / tty> 4").steps()).isEmpty();
    assertThat(keeping("restart: 'allowed' / tty: 4", "tty: 1 / tty> 4").steps()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "net0: CARD,tag=4 | true",
        "net0: CARD,tag=4 / net0> CARD | true",
        "net0: CARD | false"
      })
  void aPartThatWasDeclaredIsRememberedUntilItIsGone(String config, boolean remembered) {
    base = Base.NONE;
    keeping(null, null);
    base = new NextBase(base).share(entries, List.of(), seen).base();
    keeping("net0: 'CARD'", config);
    base = new NextBase(base).share(entries, List.of(), seen).base();

    assertThat(base.named(310, "net0.bridge")).isTrue();
    assertThat(base.named(310, "net0.tag")).isEqualTo(remembered);
  }

  @Test
  void aGuestThatCannotBeReadKeepsItsBase() {
    keeping(null, null);
    Plan unread =
        PlanningWorld.standard()
            .runningContainer(310, "hostname: db")
            .offline("pve-01")
            .plan(entries);

    assertThat(new NextBase(base).compared(unread, GUESTS, false).covered(unread, GUESTS).base())
        .isEqualTo(base);
  }
}
