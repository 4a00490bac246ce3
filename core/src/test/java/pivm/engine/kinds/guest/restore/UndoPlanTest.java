package pivm.engine.kinds.guest.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfigFile;
import pivm.proxmox.json.Json;

/** An undo reverts only the changes of a run, and only if they were not changed again since. */
class UndoPlanTest {
  private static final String CONFIG =
      """
      arch: amd64
      cores: 4
      hostname: web
      memory: 2048
      net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:01,tag=40,type=veth
      ostype: debian
      rootfs: local-lvm:vm-210-disk-0,size=12G
      unused0: local-lvm:vm-210-disk-1
      """;

  private static final String ENTRY =
      "[{\"type\": \"lxc\", \"vmid\": 210, \"template\": \"EXISTING\", \"hostname\": \"web\","
          + " \"memory\": 2048, \"net0\": \"name=eth0,bridge=vmbr0,tag=40\"}]";

  private final PlanningWorld world = PlanningWorld.standard().runningContainer(210, CONFIG);
  private final SortedMap<String, FieldChange> fields = new TreeMap<>();
  private String manifest = "[]";

  private UndoPlanTest changed(String path, @Nullable String from, @Nullable String to) {
    fields.put(path, new FieldChange(path, from, to, ChangeEffect.LIVE, ""));
    return this;
  }

  private UndoPlanner.Result back() {
    return back(false, "", false);
  }

  private UndoPlanner.Result back(boolean made, String name, boolean destroyed) {
    var done =
        new GuestRunChanges(
            GuestType.LXC, 210, made, name, destroyed, false, fields, new TreeSet<>(), false);
    return UndoPlanner.plan(
        List.of(done),
        false,
        world.inventory(),
        PlanningWorld.read(manifest),
        PlanOptions.defaults(),
        KnownKeys.builtIn(),
        (_, type, _) ->
            GuestConfigFile.read(
                    type,
                    "rootfs: local-lvm:vm-210-disk-0,size=8G".getBytes(StandardCharsets.UTF_8))
                .config());
  }

  private static List<String> remains(UndoPlanner.Result back) {
    return back.remains().stream().map(UndoRemainder::what).toList();
  }

  private static List<String> edits(UndoPlanner.Result back) {
    return back.edits().stream().map(EntryEdit::words).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "memory   | 1024             | 2048                 | memory: 2048 → 1024 LIVE |",
        "cores    | -                | 4                    | cores: 4 → null LIVE |",
        "swap     | 512              | -                    | swap: null → 512 LIVE |",
        "memory   | 1024             | 1536                 | | memory stays 2048: it has been",
        "cores    | -                | 2                    | | cores stays 4: it has been",
        "hostname | old              | -                    | | hostname stays web: it has been",
        "net0     | name=eth0,tag=30 | name=eth0,tag=40     | net0.tag: 40 → 30 LIVE |",
        "net0     | name=eth0,mtu=9  | name=eth0,mtu=8      | | net0.mtu stays unset: it has",
        "rootfs.size | 8G            | 12G                  | | rootfs stays 12G instead of"
            + " 8G",
        "unused1  | local-lvm:old    | -                    | | unused1: its volume was deleted",
        "mp0 | local-lvm:vm-210-disk-9,mp=/a,size=1G | - | | mp0: its volume was deleted",
        "pool     | db               | web                  | | pool stays unset: it has",
        "snapshot | -                | before               | | the data it lost when it"
            + " was rolled back",
        "template | 0                | 1                    | | it stays a template",
        "cipassword | (hidden)       | x                    | | cipassword can't be restored",
      })
  void aFieldGoesBackOrItIsSaidWhyNot(
      String path, @Nullable String from, @Nullable String to, @Nullable String plan, String why) {
    UndoPlanner.Result back = changed(path, from, to).back();
    assertThat(PlanningWorld.fields(back.plan())).isEqualTo(plan == null ? "" : plan);
    if (why == null) {
      assertThat(remains(back)).isEmpty();
    } else {
      assertThat(remains(back)).singleElement().asString().startsWith(why);
    }
  }

  @Test
  void aDiskThatWasTakenAwayIsAttachedAgain() {
    UndoPlanner.Result back =
        changed("mp0", "local-lvm:vm-210-disk-1,mp=/data,size=8G", null).back();
    assertThat(back.remains()).isEmpty();
    assertThat(PlanningWorld.fields(back.plan())).startsWith("mp0: null → local-lvm:vm-210-disk-1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local-lvm:vm-210-disk-2,mp=/data,size=8G", "/srv/media,mp=/data"})
  void aDiskWhoseRemovalIsOnlyPendingIsSentAgain(String disk) {
    world.runningContainer(210, CONFIG + "mp0: " + disk + "\nmp0>\n");
    UndoPlanner.Result back = changed("mp0", disk, null).back();
    assertThat(back.remains()).isEmpty();
    assertThat(back.plan().steps())
        .map(Step::operation)
        .containsExactly(
            new Operation.Configure(
                GuestType.LXC,
                210,
                new TreeMap<>(Map.of("mp0", Setting.of(disk))),
                new TreeSet<>()));
  }

  @Test
  void aVolumeThatWasAttachedElsewhereSinceStaysThere() {
    String disk = "local-lvm:vm-210-disk-2,mp=/data,size=8G";
    world.runningContainer(210, CONFIG + "mp1: " + disk + "\n");
    UndoPlanner.Result back = changed("mp0", disk, null).back();
    assertThat(back.plan().steps()).isEmpty();
    assertThat(remains(back))
        .containsExactly("mp0 doesn't get its volume back: that is now attached as mp1");
  }

  @Test
  void aDiskGoesBackToItsStorage() {
    UndoPlanner.Result back = changed("rootfs.storage", "ceph", "local-lvm").back();
    assertThat(PlanningWorld.field(back.plan(), "rootfs.storage").to()).isEqualTo("ceph");
    fields.clear();
    assertThat(remains(changed("rootfs.storage", "ceph", "local").back()))
        .containsExactly("rootfs.storage stays local-lvm: it has been changed since");
  }

  @Test
  void nodeAndPowerGoBack() {
    UndoPlanner.Result back =
        changed("node", "pve-02", "pve-01").changed("power", "stopped", "running").back();
    assertThat(PlanningWorld.field(back.plan(), "node").to()).isEqualTo("pve-02");
    assertThat(PlanningWorld.field(back.plan(), "power").to()).isEqualTo("stopped");
  }

  @Test
  void haGoesBackWhateverElseWasSet() {
    world.guest(
        GuestType.LXC,
        210,
        "pve-01",
        PowerState.RUNNING,
        new HaResource("started", true, 3, 2, null),
        CONFIG);
    UndoPlanner.Result back =
        changed("ha.max_restart", "1", "3")
            .changed("ha.max_relocate", "1", "2")
            .changed("ha.failback", "false", "true")
            .back();
    assertThat(PlanningWorld.fields(back.plan()))
        .contains("ha.max_restart: 3 → 1", "ha.max_relocate: 2 → 1", "ha.failback: ");
    fields.clear();
    assertThat(
            PlanningWorld.field(changed("ha.state", null, "started").back().plan(), "ha.state")
                .to())
        .isIn(null, "none");
  }

  @Test
  void theManifestSaysOnlyWhatTheRunChangedDifferently() {
    manifest = ENTRY;
    UndoPlanner.Result back =
        changed("memory", "1024", "2048")
            .changed("net0", "name=eth0,bridge=vmbr0", "name=eth0,bridge=vmbr0,tag=40")
            .changed("cores", null, "4")
            .back();
    assertThat(edits(back))
        .containsExactlyInAnyOrder("\"memory\": 1024", "\"net0\": \"name=eth0,bridge=vmbr0\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          memory   | 1024     | 1536      | 'memory': '1.5G'  | 'memory': 1024
          memory   | 1024     | 1536      | 'memory': 2048    |
          memory   | 1024     | 1536      | 'memory': 4096    |
          memory   | 1024     | 1536      | 'cores': 4        |
          cores    | 1        |           | 'cores': null     | 'cores': 1
          cores    |          | 2         | 'cores': 2        | no 'cores'
          hostname | old      | new       | 'hostname': 'new' | 'hostname': 'old'
          pool     | db       | web       | 'pool': 'web'     | 'pool': 'db'
          node     | pve-03   | pve-02    | 'node': 'pve-02', 'node_policy': 'pin' | 'node': 'pve-03'
          net0     | name=eth0,tag=20 | name=eth0,tag=30 | 'net0': 'name=eth0,bridge=vmbr0,tag=30' | 'net0': 'name=eth0,bridge=vmbr0,tag=20'
          """)
  void anEntryLosesTheUndoneValueAlthoughItsGuestHasAnotherByNow(
      String path,
      @Nullable String from,
      @Nullable String to,
      String field,
      @Nullable String edit) {
    manifest =
        ("[{'type': 'lxc', 'vmid': 210, 'template': 'EXISTING', " + field + "}]")
            .replace('\'', '"');
    UndoPlanner.Result back = changed(path, from, to).back();

    assertThat(back.plan().steps()).isEmpty();
    assertThat(remains(back)).singleElement().asString().contains("changed since");
    assertThat(edits(back)).isEqualTo(edit == null ? List.of() : List.of(edit.replace('\'', '"')));
  }

  @Test
  void aGuestThatTheRunMadeIsDestroyedAndAnotherOneIsNot() {
    manifest = ENTRY;
    UndoPlanner.Result back = back(true, "web", false);
    assertThat(PlanningWorld.stepIds(back.plan())).contains("210/destroy");
    assertThat(edits(back)).containsExactly("no entry");

    UndoPlanner.Result other = back(true, "db", false);
    assertThat(other.plan().steps()).isEmpty();
    assertThat(remains(other)).singleElement().asString().contains("may be a different guest");
  }

  @Test
  void whatIsGoneIsNamedWithItsNewestBackup() {
    world
        .without(210)
        .holds(
            "pve-01",
            PlanningWorld.backup("local:backup/vzdump-lxc-210-2026_01_02-00_00_00.tar.zst", 210, 2),
            PlanningWorld.backup("local:backup/vzdump-lxc-210-2026_01_01-00_00_00.tar.zst", 210, 1),
            PlanningWorld.backup(
                "local:backup/vzdump-qemu-210-2026_01_03-00_00_00.vma.zst", 210, 3));
    UndoPlanner.Result back = back(false, "", true);
    assertThat(back.remains())
        .containsExactly(
            new UndoRemainder(
                "lxc 210",
                "it was destroyed",
                "pivm guest restore 210 --backup"
                    + " local:backup/vzdump-lxc-210-2026_01_02-00_00_00.tar.zst"));
    assertThat(remains(back(false, "", false))).containsExactly("it is gone");
    assertThat(remains(back(true, "", false))).isEmpty();
  }

  @Test
  void whatAnEarlierVersionDidNotRecordIsNamed() {
    var done =
        new GuestRunChanges(
            GuestType.LXC,
            210,
            false,
            "",
            false,
            false,
            fields,
            new TreeSet<>(List.of("210/configure")),
            false);
    UndoPlanner.Result back =
        UndoPlanner.plan(
            new ArrayList<>(List.of(done)),
            false,
            world.inventory(),
            PlanningWorld.read("[]"),
            PlanOptions.defaults(),
            KnownKeys.builtIn(),
            (_, _, _) -> null);
    assertThat(remains(back))
        .singleElement()
        .asString()
        .startsWith("the changes made by 210/configure can't be undone");
  }

  @Test
  void aCloudInitKeyIsRevertedWhereItsEntryDeclaresIt() {
    String entry =
        "[{\"type\": \"vm\", \"vmid\": 300, \"template\": \"EXISTING\", \"cloud_init\": {\"enable\": true}, \"options\": {\"cicustom\": \"vendor=local:snippets/new.yaml\"}}]";
    var edit =
        new EntryEdit(
            300, List.of("cloud_init", "cicustom"), Json.of("vendor=local:snippets/old.yaml"));

    assertThat(EntryEdit.apply(entry, List.of(edit)))
        .isEqualTo(entry.replace("new.yaml", "old.yaml"));
    assertThat(EntryEdit.apply(entry, List.of(edit.without()))).doesNotContain("cicustom");
  }
}
