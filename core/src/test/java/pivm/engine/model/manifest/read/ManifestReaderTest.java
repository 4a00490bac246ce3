package pivm.engine.model.manifest.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.proxmox.GuestType;

class ManifestReaderTest extends ManifestScene {
  @Test
  void aContainerIsRead() {
    DesiredGuest guest =
        one(
            """
            [{
              "type": "lxc", "vmid": 210, "hostname": "proxy-01",
              "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
              "memory": 1024, "swap": 256, "cores": 2, "storage": "local-lvm:12",
              "net0": "name=eth0,bridge=vmbr0,ip=10.20.0.10/24,gw=10.20.0.1,tag=20",
              "state": "running", "options": { "onboot": 1, "features": "nesting=1" }
            }]
            """);
    assertThat(guest.place()).isEqualTo(new Place("guests.json", 1, 2));
    assertThat(guest.subject()).isEqualTo("lxc 210 proxy-01");
    assertThat(guest.origin())
        .isEqualTo(
            new Origin.ContainerTemplate("local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"));
    assertThat(guest.power()).isEqualTo(DesiredGuest.Power.RUNNING);
    assertThat(guest.settings())
        .containsExactly(
            setting("cores", "2"),
            setting("features", "nesting=1"),
            setting("memory", "1024"),
            setting("net0", "name=eth0,bridge=vmbr0,ip=10.20.0.10/24,gw=10.20.0.1,tag=20"),
            setting("onboot", "1"),
            setting("rootfs", "local-lvm:12"),
            setting("swap", "256"));
  }

  @Test
  void cloudInitBecomesTheKeysOfProxmox() {
    DesiredGuest guest =
        one(
            """
            [{
              "type": "vm", "vmid": 310, "hostname": "worker-01", "template": 9000,
              "cloud_init": {
                "user": "ops", "sshkeys": ["%s", "%s"], "ipconfig1": "ip=dhcp",
                "nameserver": "1.1.1.1 9.9.9.9", "password": {"secret": "file:/run/pw"}
              }
            }]
            """
                .formatted(KEY, KEY));
    assertThat(guest.cloudInitDrive()).isTrue();
    assertThat(guest.origin()).isEqualTo(new Origin.Clone(9000, false));
    String encoded =
        "ssh-ed25519%20AAAAC3NzaC1lZDI1NTE5AAAAIBmM%2B%2FYwxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx%20a%40b";
    assertThat(guest.settings())
        .containsExactly(
            Map.entry(
                "cipassword",
                new Setting.Secret(new SecretReference(SecretReference.Source.FILE, "/run/pw"))),
            setting("ciuser", "ops"),
            setting("ipconfig1", "ip=dhcp"),
            setting("nameserver", "1.1.1.1 9.9.9.9"),
            setting("sshkeys", encoded + "%0A" + encoded));
  }

  @Test
  void loginsOfAContainerMatterAtCreationOnly() {
    DesiredGuest guest =
        one(
            container(
                """
                "ssh_keys": ["%s"], "password": {"secret": "env:PW"}
                """
                    .formatted(KEY)));
    assertThat(guest.creation())
        .containsExactly(
            Map.entry(
                "password",
                new Setting.Secret(new SecretReference(SecretReference.Source.ENV, "PW"))),
            setting("ssh-public-keys", KEY));
    assertThat(guest.settings()).isEmpty();
  }

  @Test
  void loginsOfAVmAreItsCloudInit() {
    DesiredGuest guest =
        one(vm("\"ssh_keys\": \"" + KEY + "\", \"password\": {\"secret\": \"env:PW\"}"));
    assertThat(guest.settings().keySet()).containsExactly("cipassword", "sshkeys");
    assertThat(guest.cloudInitDrive()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "onboot     | true                    | 1",
        "onboot     | \"no\"                  | 0",
        "agent      | true                    | 1",
        "cpulimit   | 1.50                    | 1.5",
        "balloon    | 1e2                     | 100",
        "tags       | [\"Web\", \"app\", \"web\"] | app;web",
        "tags       | \"b, a\"                | a;b",
        "hotplug    | [\"disk\", \"network\"] | disk,network",
        "nameserver | [\"1.1.1.1\", \"9.9.9.9\"] | 1.1.1.1 9.9.9.9",
        "affinity   | [1, 2]                  | 1,2",
        "virtio1    | \"zfs:1024G,iothread=1\" | zfs:1024,iothread=1",
        "description | \"two\\nlines\"        | `two\nlines`",
      })
  void valuesAreSpelledAsProxmoxDoes(String key, String json, String text) {
    DesiredGuest guest = one(vm("\"options\": {\"" + key + "\": " + json + "}"));
    assertThat(guest.settings()).containsExactly(setting(key, text));
  }

  @Test
  void nullMeansMustNotBeSet() {
    DesiredGuest guest =
        one(
            vm(
                """
                "net1": null, "storage": null, "pool": null, "ha": null,
                "options": {"hookscript": null}
                """));
    assertThat(guest.settings())
        .containsOnlyKeys("hookscript", "net1", "scsi0")
        .allSatisfy((key, value) -> assertThat(value).isEqualTo(new Setting.Unset()));
    assertThat(guest.pool()).isEmpty();
    assertThat(guest.ha()).isEqualTo(HighAvailability.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"2048", "\"2048\"", "\"2G\"", "\"2048M\"", "\"2 GB\"", "\"2gb\"", "\"2GiB\""})
  void sizesMeanTheSameInEveryUnit(String size) {
    DesiredGuest guest =
        one(vm("\"memory\": " + size + ", \"options\": {\"balloon\": " + size + "}"));
    assertThat(guest.settings())
        .containsExactly(setting("balloon", "2048"), setting("memory", "2048"));
    String disk = size.replace("\"", "").replace("2048", "2048M").replace("MM", "M");
    assertThat(one(vm("\"storage\": \"ceph:" + disk + "\"")).settings())
        .containsExactly(setting("scsi0", "ceph:2"));
  }

  @Test
  void whatIsNotDeclaredHasNoSetting() {
    DesiredGuest guest = one(vm("\"memory\": 512"));
    assertThat(guest.settings()).containsOnlyKeys("memory");
    assertThat(guest.pool()).isNull();
    assertThat(guest.ha()).isNull();
    assertThat(guest.power()).isEqualTo(DesiredGuest.Power.UNMANAGED);
    assertThat(guest.cloudInitDrive()).isFalse();
  }

  @Test
  void highAvailabilityIsRead() {
    DesiredGuest guest =
        one(
            vm(
                """
                "ha": {"state": "started", "failback": true, "max_restart": 2, "rules": ["r1"]},
                "node": "pve-01", "node_policy": "pin", "restart": "window",
                "snapshot": "unavailable-accepted"
                """));
    assertThat(guest.ha()).isEqualTo(new HighAvailability("started", true, 2, null, List.of("r1")));
    assertThat(guest.node()).isEqualTo("pve-01");
    assertThat(guest.pinned()).isTrue();
    assertThat(guest.restart()).isEqualTo(DesiredGuest.Restart.WINDOW);
    assertThat(guest.unsnapshottableAccepted()).isTrue();
  }

  /** Stored holds and approvals expire when an entry's text changes. */
  @Test
  void onlyAnEntryThatSaysSoReadsAnotherWayForWhatIsBackedUp() {
    DesiredGuest plain = one(vm("\"snapshot\": \"required\""));
    DesiredGuest disks = one(vm("\"snapshot\": \"disks-only\""));
    assertThat(plain.backedUp()).isEqualTo(DesiredGuest.BackedUp.ALL);
    assertThat(plain.text()).contains("unsnapshottableAccepted").doesNotContain("backedUp");
    assertThat(disks.backedUp()).isEqualTo(DesiredGuest.BackedUp.DISKS);
    assertThat(disks.text()).contains("backedUp");
  }

  @Test
  void defaultsFillWhatAnEntryLeavesOut() {
    var result =
        ManifestReader.read(
            "guests.json",
            """
            {
              "$schema": "x",
              "defaults": {
                "storage": "ceph", "memory": 2048, "sockets": 2, "net0": "virtio,bridge=vmbr0",
                "options": {"onboot": 1, "tags": "a", "agent": 1}
              },
              "guests": [
                {"type": "vm", "vmid": 100, "hostname": "a", "net0": null,
                 "options": {"tags": "b"}},
                {"type": "lxc", "vmid": 101, "hostname": "b", "template": 100,
                 "net0": "name=eth0", "memory": 1024}
              ]
            }
            """);
    assertThat(result.findings()).isEmpty();
    DesiredGuest vm = result.value().guests().getFirst();
    assertThat(vm.defaultStorage()).isEqualTo("ceph");
    assertThat(vm.settings())
        .containsExactly(
            setting("agent", "1"),
            setting("memory", "2048"),
            Map.entry("net0", new Setting.Unset()),
            setting("onboot", "1"),
            setting("sockets", "2"),
            setting("tags", "b"));
    assertThat(result.value().guests().getLast().settings())
        .containsExactly(
            setting("memory", "1024"),
            setting("net0", "name=eth0"),
            setting("onboot", "1"),
            setting("tags", "a"));
  }

  @Test
  void lenientFormsMeanTheSame() {
    DesiredGuest strict = one("[{\"type\":\"vm\",\"vmid\":100,\"hostname\":\"a\"}]");
    DesiredGuest lenient =
        one(
            """
            // guests
            [{"//": "one", "type":"vm", /* id */ "vmid":"100",
              "//": "two", "hostname":"a",},]
            """);
    assertThat(lenient.settings()).isEqualTo(strict.settings());
    assertThat(lenient.vmid()).isEqualTo(strict.vmid());
  }

  @Test
  void filesOfAFolderAreReadTogether() {
    var result =
        ManifestReader.read(
            List.of(
                new ManifestReader.Source("a.json", "[" + vmEntry(100, "a") + "]"),
                new ManifestReader.Source("b.json", "\n[" + vmEntry(100, "b") + "]")),
            KnownKeys.builtIn());
    assertThat(result.findings())
        .singleElement()
        .hasToString(
            "b.json:2:17: vm 100 b: vmid 100 is already declared at a.json:1:2; remove one");
  }

  @Test
  void anAdoptedOrAbsentGuestNeedsLess() {
    assertThat(one("[{\"type\":\"lxc\",\"vmid\":100,\"template\":\"local:vztmpl/EXISTING\"}]"))
        .satisfies(guest -> assertThat(guest.origin()).isEqualTo(new Origin.Existing()))
        .satisfies(guest -> assertThat(guest.hostname()).isNull());
    assertThat(one("[{\"type\":\"lxc\",\"vmid\":100,\"hostname\":\"a\",\"state\":\"absent\"}]"))
        .satisfies(guest -> assertThat(guest.origin()).isEqualTo(new Origin.Existing()));
    assertThat(read("[{\"type\":\"lxc\",\"vmid\":100,\"state\":\"absent\"}]").hasErrors())
        .as("what is destroyed must be named")
        .isTrue();
  }

  @Test
  void keysNewerThanPivmAreTakenWhereTheNodeKnowsThem() {
    String text = vm("\"options\": {\"quantum\": true}");
    assertThat(read(text).hasErrors()).isTrue();
    var keys = new KnownKeys(Map.of(GuestType.QEMU, Set.of("quantum")));
    var result = ManifestReader.read(List.of(new ManifestReader.Source("g", text)), keys);
    assertThat(result.findings()).isEmpty();
    assertThat(result.value().guests().getFirst().settings())
        .containsExactly(setting("quantum", "1"));
  }
}
