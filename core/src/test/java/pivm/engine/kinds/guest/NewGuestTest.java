package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.entry;
import static pivm.engine.kinds.guest.PlanningWorld.fields;
import static pivm.engine.kinds.guest.PlanningWorld.refusal;
import static pivm.engine.kinds.guest.PlanningWorld.step;
import static pivm.engine.kinds.guest.PlanningWorld.steps;
import static pivm.engine.kinds.guest.PlanningWorld.volume;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.GuestFileFacts;
import pivm.engine.model.plan.ImageOffers;
import pivm.engine.model.plan.IncomingImages;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.settings.RailPolicy;

/** The settings of newly created guests. */
class NewGuestTest {

  private static Plan plan(String manifest) {
    return PlanningWorld.standard().pool("web").plan(manifest);
  }

  /** The parameters of the creation, without the name. */
  private static String made(Plan plan) {
    var create = (Operation.Create) step(plan, "310/create").operation();
    return create.parameters().entrySet().stream()
        .filter(one -> !one.getKey().endsWith("name"))
        .map(one ->
            one.getKey()
                + "="
                + (one.getValue() instanceof Setting.Value(String text) ? text : one.getValue()))
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "-                      | scsi0=ceph:8 SCSI",
        "'storage': 'ceph:20'   | scsi0=ceph:20 SCSI",
        "'storage': 'ceph'      | scsi0=ceph:8 SCSI",
        "'storage': 'local:8,format=raw' | scsi0=local:8,format=raw SCSI",
        "'storage': null        | \"\"",
        "'options': {'virtio0': 'ceph:8'}    | virtio0=ceph:8",
        "'options': {'ide0': 'none,media=cdrom'} | ide0=none,media=cdrom scsi0=ceph:8 SCSI",
        "'storage': 'ceph:8', 'options': {'scsihw': 'lsi'} | scsi0=ceph:8 scsihw=lsi",
        "'storage': 'ceph:8', 'pool': 'web' | pool=web scsi0=ceph:8 SCSI",
        "'storage': 'ceph:8', 'pool': null  | scsi0=ceph:8 SCSI",
        "'storage': 'ceph:8', 'options': {'efidisk0': 'ceph:,efitype=4m', 'bios': 'ovmf'}"
            + " | bios=ovmf efidisk0=ceph:1,efitype=4m scsi0=ceph:8 SCSI",
      })
  void aVmHasADiskUnlessItsEntrySaysOtherwise(@Nullable String declared, String made) {
    assertThat(made(plan(entry("vm", declared))))
        .isEqualTo(made.replace("SCSI", "scsihw=virtio-scsi-single"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'storage': 'ceph:8' | ide2=ISO,media=cdrom scsi0=ceph:8 SCSI",
        "'storage': 'ceph:8', 'options': {'ide0': 'ISO,media=cdrom'}"
            + " | ide0=ISO,media=cdrom scsi0=ceph:8 SCSI",
        "'storage': 'ceph:8', 'options': {'ide2': 'none,media=cdrom'}"
            + " | ide0=ISO,media=cdrom ide2=none,media=cdrom scsi0=ceph:8 SCSI",
        "'storage': 'ceph:8', 'cloud_init': {'enable': true}"
            + " | ide0=ceph:cloudinit ide2=ISO,media=cdrom ostype=l26 scsi0=ceph:8 SCSI",
      })
  void anImageToInstallFromIsPutIntoAFreeDrive(String declared, String made) {
    String iso = "local:iso/debian.iso";
    String fields = "'template': 'ISO', " + declared;
    assertThat(made(plan(entry("vm", fields.replace("ISO", iso)))))
        .isEqualTo(made.replace("ISO", iso).replace("SCSI", "scsihw=virtio-scsi-single"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'storage': 'ceph:8' | ide2=ceph:cloudinit ostype=l26 scsi0=ceph:8 SCSI",
        "'storage': 'ceph:8', 'options': {'ostype': 'l24'}"
            + " | ide2=ceph:cloudinit ostype=l24 scsi0=ceph:8 SCSI",
        "'storage': 'ceph:8', 'options': {'ide1': 'local-lvm:cloudinit'}"
            + " | ide1=local-lvm:cloudinit ostype=l26 scsi0=ceph:8 SCSI",
        "'storage': null | ostype=l26",
      })
  void aCloudInitDriveLiesBesideTheDisk(String declared, String made) {
    assertThat(made(plan(entry("vm", "'cloud_init': {'enable': true}, " + declared))))
        .isEqualTo(made.replace("SCSI", "scsihw=virtio-scsi-single"));
  }

  /** An imported disk's size only matters if it is declared. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      nullValues = "-",
      value = {
        "-       | -                   | ceph  | create",
        "-       | 'storage': 'ceph:20' | ceph | create, grow-scsi0",
        "ceph    | -                   | ceph  | create",
        "ceph:20 | -                   | ceph  | create, grow-scsi0",
      })
  void aDiskFromAnImageIsGrownToADeclaredSize(
      @Nullable String byDefault, @Nullable String declared, String storage, String steps) {
    String image = "'template': 'local:import/debian.qcow2'";
    String guests = entry("vm", declared == null ? image : image + ", " + declared);
    Plan plan =
        plan(
            byDefault == null
                ? guests
                : "{\"defaults\": {\"storage\": \""
                    + byDefault
                    + "\"}, \"guests\": "
                    + guests
                    + "}");
    assertThat(made(plan))
        .startsWith("scsi0=" + storage + ":0,import-from=local:import/debian.qcow2");
    assertThat(steps(plan)).isEqualTo(steps);
  }

  @Test
  void aDefaultStorageGetsADiskOfADefaultSize() {
    String guests = "{\"defaults\": {\"storage\": \"%s\"}, \"guests\": " + entry("vm", null) + "}";
    assertThat(made(plan(guests.formatted("ceph")))).startsWith("scsi0=ceph:8 ");
    assertThat(made(plan(guests.formatted("ceph:20")))).startsWith("scsi0=ceph:20 ");
  }

  @Test
  void aPasswordIsSetInTheVmThatIsMadeAndNotSentWithIt() {
    String secret = "'cloud_init': {'enable': true, 'password': {'secret': 'env:CI'}}";
    Plan plan = plan(entry("vm", "'storage': 'ceph:8', " + secret));
    assertThat(steps(plan)).isEqualTo("create, configure");
    assertThat(made(plan)).doesNotContain("cipassword");
    assertThat(((Operation.Configure) step(plan, "310/configure").operation()).set())
        .containsOnlyKeys("cipassword");
    assertThat(fields(plan)).contains("cipassword: null → (secret env:CI)");
  }

  @Test
  void thePlanShowsAllThatItIsMadeWithAndHowToLogIn() {
    Plan plan = plan(entry("lxc", "'storage': 'ceph:8', 'pool': 'web'"));
    assertThat(fields(plan))
        .isEqualTo(
            "template: null → local:vztmpl/debian.tar.zst, rootfs: null → ceph:8,"
                + " pool: null → web");
    assertThat(made(plan))
        .isEqualTo("ostemplate=local:vztmpl/debian.tar.zst pool=web rootfs=ceph:8");
    String console = "log in with 'pivm guest console 310'";
    assertThat(plan.changes().getFirst().notes()).anyMatch(note -> note.endsWith(console));
    Plan keys =
        plan(
            entry(
                "lxc",
                "'ssh_keys': 'ssh-ed25519"
                    + " AAAAC3NzaC1lZDI1NTE5AAAAIBmM+/Ywxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
                    + " ops'"));
    assertThat(fields(keys))
        .contains(
            "ssh-public-keys: null → ssh-ed25519"
                + " AAAAC3NzaC1lZDI1NTE5AAAAIBmM+/Ywxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx ops");
    assertThat(keys.changes().getFirst().notes()).noneMatch(note -> note.endsWith(console));
    assertThat(plan(entry("vm", null)).changes().getFirst().notes())
        .noneMatch(note -> note.endsWith(console));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'state': 'template'        | create, template",
        "'ha': {'state': 'started'} | create, ha",
        "'ha': null                 | create",
        "'state': 'running', 'memory': 2048 | create, start +2048",
      })
  void whatBecomesOfItComesLast(String declared, String steps) {
    assertThat(steps(plan(entry("vm", declared)))).isEqualTo(steps);
  }

  @Test
  void onlyAGuestThatIsToRunNeedsRoomForItsMemory() {
    String large = "'memory': 200000, 'storage': 'ceph:8'";
    String copy = "'template': 900, 'memory': 200000";
    PlanningWorld world =
        PlanningWorld.standard().stoppedVm(900, "name: base\nscsi0: ceph:vm-900-disk-0,size=8G");
    for (String declared : new String[] {large, copy}) {
      assertThat(world.plan(entry("vm", declared)).obstacles()).isEmpty();
      assertThat(refusal(world.plan(entry("vm", declared + ", 'state': 'running'"))))
          .contains("can't be placed");
    }
  }

  @Test
  void itIsMadeWhereItCanBe() {
    PlanningWorld world =
        PlanningWorld.standard()
            .offline("pve-03")
            .storageOn("fast", "zfspool", List.of("pve-02"), "images")
            .stoppedVm(900, "name: base\nscsi0: local-lvm:vm-900-disk-0,size=8G");
    assertThat(refusal(world.plan(entry("vm", "'node': 'nowhere'"))))
        .endsWith("there is no node 'nowhere'; the cluster has pve-01, pve-02, pve-03");
    Plan offline = world.plan(entry("vm", "'node': 'pve-03'"));
    assertThat(offline.steps()).isEmpty();
    assertThat(offline.unknown().getFirst().reason()).isEqualTo("its node pve-03 is offline");
    assertThat(refusal(world.plan(entry("vm", "'net0': 'virtio,bridge=vmbr7'"))))
        .contains("pve-01 has no bridge vmbr7");
    Plan fast = world.plan(entry("vm", "'storage': 'fast:8'"));
    assertThat(step(fast, "310/create").node()).isEqualTo("pve-02");
    assertThat(step(fast, "310/create").lanes()).containsExactly("storage:fast@pve-02");
    assertThat(step(world.plan(entry("vm", "'storage': 'ceph:8'")), "310/create").lanes())
        .containsExactly("storage:ceph");
    assertThat(
            refusal(
                world.plan(entry("vm", "'template': 900, 'node': 'pve-02', 'storage': 'fast:8'"))))
        .contains("can't be cloned to pve-02: its template is on pve-01");
    Plan copy = world.plan(entry("vm", "'template': 900"));
    assertThat(copy.changes().getFirst().notes()).containsExactly("the node of its template");
    Plan pinned = world.plan(entry("vm", "'template': 900, 'node': 'pve-01'"));
    assertThat(pinned.changes().getFirst().notes()).isEmpty();
  }

  private static KindPlanner.Fragment with(IncomingImages incoming, PlanningWorld world) {
    var options =
        new PlanOptions(
            RailPolicy.defaults(),
            false,
            60,
            incoming,
            Sides.NONE,
            new TreeSet<>(),
            RequestedFields.ALL,
            new TreeSet<>(),
            ImageOffers.NONE,
            GuestFileFacts.NONE,
            GuestMatches.NONE);
    String manifest = entry("lxc", "'storage': 'ceph:8'");
    return new GuestPlanner().plan(PlanningWorld.read(manifest), world.inventory(), options);
  }

  @Test
  void aGuestWaitsForTheImageThatTheSamePlanFetches() {
    String image = "local:vztmpl/debian.tar.zst";
    var file = new IncomingImages.File("", volume(image), "images/debian");
    KindPlanner.Fragment made =
        with(new IncomingImages(List.of(file), new TreeMap<>()), PlanningWorld.standard());
    assertThat(made.steps().getFirst().after()).containsExactly("images/debian");
    assertThat(made.changes().getFirst().notes()).contains("created once " + image + " exists");

    var awaited = new TreeMap<>(java.util.Map.of(image, "its server is down"));
    PlanningWorld lacking =
        PlanningWorld.standard()
            .holds("pve-01", volume("local:vztmpl/other.tar.zst"))
            .holds("pve-02", volume("local:vztmpl/other.tar.zst"));
    assertThat(with(new IncomingImages(List.of(), awaited), lacking).unknown())
        .singleElement()
        .satisfies(unknown -> assertThat(unknown.reason()).endsWith("now: its server is down"));
    KindPlanner.Fragment there =
        with(
            new IncomingImages(List.of(), awaited),
            PlanningWorld.standard().holds("pve-01", volume(image)));
    assertThat(there.unknown()).isEmpty();
    assertThat(there.changes().getFirst().notes()).noneMatch(note -> note.startsWith("made when"));
  }
}
