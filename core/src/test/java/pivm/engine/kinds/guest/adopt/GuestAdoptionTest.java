package pivm.engine.kinds.guest.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.kinds.guest.adopt.GuestImport.Form;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.proxmox.GuestType;

/** Adopted guests are declared exactly as they are, for any settings and any manifest format. */
final class GuestAdoptionTest {
  private static final KnownKeys KEYS = KnownKeys.builtIn();
  private static final String OLD_CONTAINER =
      """
      arch: amd64
      hostname: old
      memory: 512
      net0: name=eth0,bridge=vmbr0,type=veth
      ostype: redhat
      quantum: entangled
      rootfs: local-lvm:vm-210-disk-0,size=8G
      """;

  private final PlanningWorld world = PlanningWorld.standard();

  private String adopt(String manifest, Form form) {
    Inventory inventory = world.inventory();
    var adoption = new GuestAdoption(List.copyOf(inventory.guests().values()), inventory, form);
    String text = adoption.into(manifest, KEYS);
    assertThat(adoption.readBack(text, KEYS).differing()).isEmpty();
    assertThat(world.plan(text).isEmpty()).as(text).isTrue();
    return text;
  }

  @Test
  void whatPivmDoesNotKnowIsKeptAndTold() {
    world.runningContainer(210, OLD_CONTAINER);
    String text = adopt("[]", Form.COMPLETE);
    assertThat(text).contains("\"ostype\": \"redhat\"", "\"quantum\": \"entangled\"");

    Inventory inventory = world.inventory();
    var adoption =
        new GuestAdoption(List.copyOf(inventory.guests().values()), inventory, Form.COMPLETE);
    assertThat(adoption.readBack(text, KEYS).kept())
        .hasSize(2)
        .allMatch(line -> line.startsWith("lxc 210 old: options."))
        .allMatch(line -> line.endsWith("It was left unchanged."));
  }

  @Test
  void whatPivmDoesNotKnowIsNeverWritten() {
    world.runningContainer(210, OLD_CONTAINER);
    String text = adopt("[]", Form.COMPLETE).replace("redhat", "redhat9");
    assertThat(world.plan(text).steps()).isEmpty();
    assertThat(world.plan(text).obstacles())
        .singleElement()
        .satisfies(obstacle ->
            assertThat(obstacle.sentence())
                .contains("lxc 210", "ostype is 'redhat9'", "guests.json:", "already has it"));
  }

  @Test
  void aContainerWithoutRootDiskIsAsItIs() {
    world.stoppedContainer(211, "arch: amd64\nhostname: bare\nmemory: 512\nostype: debian");
    assertThat(adopt("[]", Form.COMPLETE)).doesNotContain("storage");
    adopt("{\"defaults\": {\"storage\": \"local-lvm:8\"}, \"guests\": []}", Form.COMPLETE);
  }

  @Test
  void aContainerWhoseRootDiskIsDeclaredIsNotTakenForASoundOne() {
    world.stoppedContainer(211, "arch: amd64\nhostname: bare\nmemory: 512\nostype: debian");
    assertThat(
            world
                .plan(
                    "[{\"type\": \"lxc\", \"vmid\": 211, \"template\": \"EXISTING\", \"storage\":"
                        + " \"local-lvm:8\"}]")
                .unknown())
        .singleElement()
        .satisfies(unknown -> assertThat(unknown.reason()).contains("no root disk"));
  }

  @Test
  void defaultsAreTakenBackAndUsed() {
    world.runningContainer(210, OLD_CONTAINER);
    world.runningVm(
        310,
        "memory: 1024\ncores: 2\nname: web\nonboot: 1\nscsi0: local-lvm:vm-310-disk-0,size=8G");
    String manifest =
        """
        {
          // ours
          "defaults": {
            "memory": 1024, "cores": 2, "state": "running", "restart": "allowed", "clone": "linked",
            "ssh_keys": "ssh-ed25519 AAAA ops", "pool": "prod",
            "options": {"onboot": true, "nameserver": "1.1.1.1"}, // all
            "ha": {"state": "started"}, "cloud_init": {"user": "ops"}
          },
          "guests": []
        }
        """;
    String text = adopt(manifest, Form.COMPLETE);
    assertThat(text).startsWith(manifest.substring(0, manifest.indexOf("[]")));
    String vm = text.substring(text.indexOf("\"vmid\": 310"));
    assertThat(vm)
        .contains("\"pool\": null", "\"ha\": null", "\"cloud_init\": null", "\"nameserver\": null")
        .doesNotContain("\"memory\"", "\"cores\"", "\"state\"", "\"onboot\"", "\"restart\"");
    String container = text.substring(text.indexOf("\"vmid\": 210"), text.indexOf("\"vmid\": 310"));
    assertThat(container).contains("\"memory\": 512", "\"cores\": null", "\"onboot\": null");

    adopt(manifest, Form.MINIMAL);
  }

  @Test
  void aGuestOfARowIsBroughtUpToDateInItsException() {
    String config = "hostname: web-%d\nmemory: %d\nrootfs: local-lvm:vm-40%d-disk-0,size=8G\n%s";
    world.runningContainer(401, config.formatted(1, 512, 1, "onboot: 1"));
    world.runningContainer(402, config.formatted(2, 1024, 2, "cores: 2"));
    world.runningContainer(403, config.formatted(3, 2048, 3, "onboot: 1"));
    String manifest =
        """
        {
          "defaults": { "type": "lxc", "options": { "onboot": 1 } }, // ours
          "profiles": { "web": { "template": "EXISTING", "memory": 512 } },
          "guests": [
            { "vmid": "401-402", "hostname": "web-{vmid-400}", "profile": "web" },
            { "vmid": 403, "profile": "web", "state": "stopped" } // alone
          ]
        }
        """;
    Inventory inventory = world.inventory();
    String text = manifest;
    for (var guest : inventory.guests().values()) {
      text =
          new EntryUpdate(
                  guest,
                  inventory,
                  KEYS,
                  path -> {
                    throw new IOException("there is no file " + path);
                  },
                  ImportedFields.OfObject.ALL,
                  null)
              .in(text)
              .text();
    }
    assertThat(text)
        .isEqualTo(
            manifest
                .replace(
                    "\"web\" },\n    { \"vmid\": 403",
                    "\"web\", \"except\": { \"402\": { \"memory\": 1024, \"options\": {"
                        + " \"onboot\": null } } } },\n    { \"vmid\": 403")
                .replace(
                    "\"profile\": \"web\", \"state\": \"stopped\"",
                    "\"profile\": \"web\", \"memory\": 2048, \"state\": \"running\""));
    assertThat(world.plan(text).isEmpty()).isTrue();
  }

  @Test
  void aDefaultThatAllowsRestartsDoesNotRestartAnAdoptedGuest() {
    world.runningVm(
        310, "memory: 1024\nname: web\ncores: 1\ncores> 2\nscsi0: local-lvm:vm-310-disk-0,size=8G");
    assertThat(adopt("{\"defaults\": {\"restart\": \"allowed\"}, \"guests\": []}", Form.COMPLETE))
        .contains("\"restart\": \"never\"");
  }

  @Test
  void aSizeBesideAVolumesNameIsDeclaredToo() {
    world.stoppedVm(310, "memory: 1024\nname: web\nscsi1: ceph:vm-999-disk-0,size=8G");
    String text = adopt("[]", Form.COMPLETE);
    assertThat(PlanningWorld.field(world.plan(text.replace("size=8G", "size=9G")), "scsi1.size"))
        .satisfies(field -> assertThat(field.to()).isEqualTo("9G"));
    assertThat(world.plan(text.replace("size=8G", "size=7G")).obstacles())
        .singleElement()
        .satisfies(obstacle -> assertThat(obstacle.message()).contains("can't be shrunk"));
  }

  @Test
  void whatCannotGoWithTheRestOfAGuestIsRefused() {
    world.runningContainer(
        210, "memory: 512\nhostname: a\nrootfs: local-lvm:vm-210-disk-0,size=8G\nnet0: name=eth0");
    world.stoppedVm(
        310, "memory: 1024\nname: web\ncores: 2\nscsi0: local-lvm:vm-310-disk-0,size=8G");
    assertThat(refused("lxc", 210, "\"net1\": \"name=eth0,bridge=vmbr0\""))
        .contains("net1 has the same interface name as net0");
    assertThat(refused("vm", 310, "\"options\": {\"balloon\": 2048}"))
        .contains("more than memory (1024 MiB)");
    assertThat(refused("vm", 310, "\"cores\": 64, \"state\": \"running\""))
        .contains("it has 64 CPUs", "pve-01 only has 16");
  }

  private String refused(String type, int vmid, String members) {
    String entry =
        "[{\"type\": \"%s\", \"vmid\": %s, \"template\": \"EXISTING\", %s}]"
            .formatted(type, vmid, members);
    assertThat(world.plan(entry).steps()).isEmpty();
    return world.plan(entry).obstacles().getFirst().message();
  }

  @Test
  void theOldWordForAStartedServiceIsUnderstood() {
    world.guest(
        GuestType.LXC,
        210,
        "pve-01",
        PowerState.RUNNING,
        new HaResource("enabled", null, null, null, null),
        OLD_CONTAINER);
    assertThat(adopt("[]", Form.COMPLETE)).contains("\"ha\": { \"state\": \"started\" }");
  }

  @Test
  void whatDiffersFromItsNewEntryIsSaid() {
    world.runningVm(
        310,
        "memory: 1024\nname: a b\nnet0: virtio,bridge=vmbr0\nscsi0: ceph:vm-310-disk-0,size=8G");
    Inventory inventory = world.inventory();
    var adoption =
        new GuestAdoption(List.copyOf(inventory.guests().values()), inventory, Form.COMPLETE);
    assertThat(adoption.notes())
        .containsExactly(
            "vm 310 a b: its name 'a b' is not a valid DNS name, so the entry leaves the name out");
    assertThat(adoption.guests()).hasSize(1);
    String text = adoption.standaloneManifest();
    assertThat(adoption.readBack(text, KEYS).differing()).isEmpty();
    assertThat(adoption.readBack(text.replace("1024", "2048"), KEYS).differing())
        .containsExactly("vm 310 a b differs from its entry");
    assertThat(adoption.readBack(text.replace("ceph:8", "ceph:4"), KEYS).differing())
        .singleElement()
        .asString()
        .contains("can't be shrunk");
    assertThat(adoption.readBack(text.replace("310", "31"), KEYS).differing()).isNotEmpty();
  }

  @Test
  void anUpdatedEntryDeclaresPendingValues() {
    world.runningVm(310, "memory: 1024\nmemory> 2048\ncores> 2\nname: a");
    String manifest =
        """
        [{"type": "vm", "vmid": 310, "template": "EXISTING", "memory": 1024, "others": "report"}]
        """;
    Inventory inventory = world.inventory();
    var result =
        new EntryUpdate(
                inventory.guests().firstEntry().getValue(),
                inventory,
                KEYS,
                path -> {
                  throw new IOException("there is no file " + path);
                },
                ImportedFields.OfObject.ALL,
                null)
            .in(manifest);
    assertThat(result.changed()).containsExactly("memory 1024 → 2048", "cores none → 2");
    assertThat(result.left()).isEmpty();
  }

  @Test
  void whatWaitsIsNoDifference() {
    world.runningVm(310, "memory: 1024\nmemory> 2048\nname: a\nscsi0: ceph:vm-310-disk-0,size=8G");
    assertThat(adopt("[]", Form.COMPLETE)).contains("\"memory\": 2048");
  }
}
