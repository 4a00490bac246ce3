package pivm.engine.kinds.guest.create;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.step;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.kinds.image.ImagePlanner;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.RenamedNeeds;
import pivm.engine.model.manifest.read.ImageReader;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.proxmox.json.Json;

class TemplateNamesTest {
  private static final String FILE = "local:import/debian-2.qcow2";
  private static final String BASE = "name: base\ntemplate: 1\nscsi0: local-lvm:base-900-disk-0";
  private static final DesiredImages IMAGES =
      ImageReader.read(
              "i.json",
              """
              [{"os": "debian", "source_page": "https://h/", "pattern": "debian-${version}[.]qcow2"},
               {"os": "alpine", "source_page": "pveam", "pattern": "alpine-.*"},
               {"os": "rescue", "source_page": "https://h/", "pattern": "rescue-${version}[.]iso"}]\
              """)
          .value();

  private final PlanningWorld world = PlanningWorld.standard();

  private static String vm(int vmid, String name, String fields) {
    return "{\"type\": \"vm\", \"vmid\": %d, \"hostname\": \"%s\", %s}"
        .formatted(vmid, name, fields.replace('\'', '"'));
  }

  private static DesiredState read(String... entries) {
    return PlanningWorld.read("[" + String.join(",", entries) + "]");
  }

  private DesiredState resolved(String... entries) {
    var existing = world.inventory().guests();
    return new TemplateNames(read(entries), IMAGES, existing)
        .resolved(
            one -> !existing.containsKey(one.vmid()),
            (_, _) -> new ImagePlanner.Newest(FILE, "", false));
  }

  private static DesiredGuest entry(DesiredState all, int vmid) {
    return Objects.requireNonNull(all.guest(vmid));
  }

  private String refusal(String... entries) {
    return world.plan(resolved(entries)).obstacles().getFirst().message();
  }

  @Test
  void aNamedTemplateIsMadeBeforeItsClone() {
    Plan plan =
        world.plan(
            resolved(
                vm(310, "copy", "'template': 'Base', 'clone': 'linked'"),
                vm(900, "base", "'state': 'template', 'storage': 'local-lvm:8'")));
    assertThat(step(plan, "310/clone").after()).contains("900/template");
    assertThat(((Operation.Clone) step(plan, "310/clone").operation()).full()).isFalse();
  }

  @Test
  void templatesMayBeNamedAfterTheirImageOnEachNode() {
    String template = "'state': 'template', 'template': 'debian', 'node': ";
    String first = vm(900, "debian", template + "'pve-01'");
    String second = vm(901, "debian", template + "'pve-02'");
    DesiredState all =
        resolved(first, second, vm(310, "copy", "'template': 'debian', 'node': 'pve-02'"));
    assertThat(entry(all, 901).origin()).isEqualTo(new Origin.DiskImage(FILE));
    assertThat(entry(all, 310).origin()).isEqualTo(new Origin.Clone(901, false));
    assertThat(ManifestReader.read("", "[" + first + "," + second + "]").findings()).isEmpty();
    assertThat(
            entry(resolved(first, second, vm(310, "copy", "'template': 'debian'")), 310)
                .origin()
                .toString())
        .contains("several guests are called debian (900 on pve-01, 901 on pve-02); set its node");
  }

  @Test
  void anUndeclaredGuestIsFoundButNeverTakesADeclaredName() {
    world.stoppedVm(900, BASE).stoppedVm(901, BASE.replace("name: base", "name: debian"));
    DesiredState all =
        resolved(vm(310, "a", "'template': 'base'"), vm(311, "b", "'template': 'debian'"));
    assertThat(entry(all, 310).origin()).isEqualTo(new Origin.Clone(900, false));
    assertThat(entry(all, 311).origin()).isEqualTo(new Origin.DiskImage(FILE));
  }

  @Test
  void anUndeclaredGuestThatIsNoTemplateTakesItsVmid() {
    world.stoppedVm(900, BASE.replace("template: 1\n", ""));
    assertThat(refusal(vm(310, "a", "'template': 'base'"))).endsWith("write its VMID 900");
  }

  @Test
  void aCloneLosesNothingWhenItsTemplateIsBuiltAnew() {
    world
        .stoppedVm(900, BASE)
        .stoppedVm(310, "name: a\nscsi0: local-lvm:vm-310-disk-0,size=8G\nserial0: socket");
    assertThat(world.plan(resolved(vm(310, "a", "'template': 'base', 'others': 'remove'"))).steps())
        .isEmpty();
  }

  @Test
  void withoutTheImagesOnlyDeclaredTemplatesAreFoundAndFollowANewName() {
    DesiredState all =
        new TemplateNames(
                read(
                    vm(900, "base", "'state': 'template'"),
                    vm(310, "a", "'template': 'base'"),
                    vm(311, "b", "'template': 'a'")),
                null,
                Map.of())
            .sketched();
    assertThat(entry(all, 311).origin()).isInstanceOf(Origin.Named.class);
    assertThat(RenamedNeeds.following(Map.of(900, "gold"), all))
        .containsExactly(new EntryEdit(310, RenamedNeeds.TEMPLATE, Json.of("gold")));
  }

  @Test
  void aWrongNameSaysWhatWasLikelyMeant() {
    assertThat(refusal(vm(310, "a", "'template': 'debain'"))).endsWith("did you mean debian?");
    assertThat(refusal(vm(310, "a", "'template': 'alpine'"))).contains("only suits containers");
    assertThat(refusal(vm(310, "a", "'template': 'ubuntu-24.04'")))
        .endsWith("pivm images add ubuntu-24.04 --vm");
    DesiredState offline =
        read(vm(310, "a", "'template': 'debain'"), vm(311, "b", "'template': 'from-packer'"));
    assertThat(new TemplateNames(offline, IMAGES, Map.of()).doubts())
        .extracting(Finding::subject)
        .containsExactly("vm 310 a");
  }

  @Test
  void aGuestThatExistsDiffersNeitherWhenItsImageMovesOnNorLosesWhatItInherited() {
    world.stoppedVm(
        310,
        "name: a\nscsi0: local-lvm:vm-310-disk-0,size=8G\nide2: local:iso/rescue-1.iso,media=cdrom");
    assertThat(
            world
                .plan(resolved(vm(310, "a", "'template': 'rescue', 'others': 'remove'")))
                .changes())
        .isEmpty();
    assertThat(world.plan(resolved(vm(310, "a", "'template': 'gone', 'others': 'remove'"))).steps())
        .isEmpty();
  }

  /** Holds and assistants' edits remember an entry by its text. */
  @Test
  void anEntryDeclaresTheSameWhateverItsNameMeans() {
    String text = vm(310, "a", "'template': 'debian'");
    assertThat(entry(resolved(text), 310).text()).isEqualTo(entry(read(text), 310).text());
    assertThat(entry(read(text), 310).declaresAs(entry(resolved(text), 310))).isTrue();
  }
}
