package pivm.engine.model.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;

/** Errors, unverified values and warnings found while reading manifests. */
final class ManifestChecksTest {

  private static ReadManifest<DesiredState> read(String text) {
    return ManifestReader.read("guests.json", text);
  }

  private static String vm(String members) {
    return "[{\"type\": \"vm\", \"vmid\": 100, \"hostname\": \"a\", " + members + "}]";
  }

  private static String container(String members) {
    return "[{\"type\": \"lxc\", \"vmid\": 100, \"hostname\": \"a\","
        + " \"template\": \"local:vztmpl/a.tar.zst\", "
        + members
        + "}]";
  }

  @Test
  void whatIsUnknownIsDoubtfulForAGuestThatIsThereAndWrongForANewOne() {
    String options = "\"options\": {\"ostype\": \"win99\", \"quantum\": 1}";
    var there = read(vm("\"template\": \"EXISTING\", " + options));
    assertThat(there.findings()).isEmpty();
    assertThat(there.doubts()).hasSize(2);
    assertThat(there.value().guests().getFirst().doubts()).containsOnlyKeys("ostype", "quantum");

    assertThat(read(vm(options)).findings())
        .hasSize(2)
        .allMatch(found -> found.severity() == Finding.Severity.ERROR);

    KnownKeys keys = KnownKeys.asking(Map::of, () -> Set.of(100));
    var seen = ManifestReader.read(List.of(new ManifestReader.Source("g", vm(options))), keys);
    assertThat(seen.hasErrors()).isFalse();
    assertThat(seen.doubts()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "{'packages': ['ngi nx; reboot']}, which is not a package name",
        "{'packages': ['--reinstall']}, which is not a package name",
        "{'script': '../../etc/passwd'}, a path in the manifest folder",
        "{'script': '/root/web.sh'}, a path in the manifest folder",
        "{'package': 'nginx'}, unknown field setup.package; did you mean packages?",
        "'nginx', write {\"packages\": [\"NAME\"]}"
      })
  void whatIsRunInAContainerIsCheckedBefore(String setup, String words) {
    var result = read(container("\"setup\": " + setup.replace('\'', '"')));
    assertThat(result.findings())
        .singleElement()
        .satisfies(one -> assertThat(one.message()).contains(words));
  }

  @Test
  void whatAnEntrySaysWinsOverADefaultThatSaysItElsewhere() {
    var result =
        read(
            """
            {"defaults": {"options": {"ciuser": "a", "onboot": 1}, "ssh_keys": "x y", "state": "running"},
             "guests": [{"type": "vm", "vmid": 100, "hostname": "a", "state": null,
               "ssh_keys": null, "cloud_init": {"user": "b"}, "options": {"onboot": null}}]}
            """);
    assertThat(result.findings()).isEmpty();
    DesiredGuest guest = result.value().guests().getFirst();
    assertThat(guest.power()).isEqualTo(DesiredGuest.Power.UNMANAGED);
    assertThat(guest.settings())
        .containsEntry("ciuser", Setting.of("b"))
        .containsEntry("onboot", new Setting.Unset())
        .doesNotContainKey("sshkeys");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "vm  | \"storage\": \"local:-5\" | storage: scsi0 'local:-5' has an invalid size",
        "vm  | \"storage\": \"local:+5G\" | has an invalid size",
        "vm  | \"storage\": \"local:1.2.3\" | has an invalid size",
        "vm  | \"storage\": \"local:5X\" | has an invalid size",
        "vm  | \"storage\": \"local:0\" | has size 0",
        "vm  | \"storage\": \"local:8,size=-1G\" | has an invalid size",
        "vm  | \"storage\": \"local:8,size=20G\" | has two sizes",
        "vm  | \"options\": {\"scsi1\": \"local:-5\"} | has an invalid size",
        "vm  | \"options\": {\"scsi1\":"
            + " \"local:2,size=3G,import-from=local:import/a.raw\"} | has two sizes",
        "lxc | \"options\": {\"mp0\": \"local:-5,mp=/a\"} | has an invalid size",
        "vm  | \"memory\": 1024, \"options\": {\"balloon\": 2048} | balloon (the minimum"
            + " memory) is 2048 MiB",
        "vm  | \"options\": {\"balloon\": 2048} | more than memory (512 MiB)",
        "vm  | \"cores\": 2, \"sockets\": 2, \"options\": {\"vcpus\": 5} | vcpus is 5, but"
            + " the VM has only 4",
        "vm  | \"options\": {\"vcpus\": 2} | vcpus is 2, but the VM has only 1",
        "vm  | \"options\": {\"hostpci0\": \"0000:01:00.0\", \"hostpci1\": \"0000:01:00.0\"} |"
            + " hostpci1 passes through the same device as hostpci0",
        "vm  | \"options\": {\"scsi1\": \"a1:vm-9-disk-0\", \"sata1\": \"a1:vm-9-disk-0\"} | scsi1"
            + " has the same volume as sata1",
        "lxc | \"net0\": \"name=eth0,bridge=vmbr0\", \"net1\": \"name=eth0,bridge=vmbr1\" | net1"
            + " has the same interface name as net0",
        "lxc | \"options\": {\"mp0\": \"local:1,mp=/data\", \"mp1\": \"local:1,mp=//data/\"} | mp1"
            + " is mounted at the same path as mp0",
      })
  void whatCannotBeIsAnErrorForANewGuest(String type, String members, String message) {
    var result = read(type.equals("vm") ? vm(members) : container(members));
    assertThat(result.findings())
        .singleElement()
        .satisfies(found -> {
          assertThat(found.severity()).isEqualTo(Finding.Severity.ERROR);
          assertThat(found.message()).contains(message);
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "virtio=BC:24:11:00:00:01,bridge=vmbr0 | ip=dhcp | net0 has the same MAC address as net0 of"
            + " lxc 101 b (guests.json:",
        "virtio,bridge=vmbr0,tag=5 | ip=10.0.0.5/24 | net0 has the same address 10.0.0.5"
            + " as net0 of lxc 101 b",
        "virtio,bridge=vmbr0,tag=5 | ip6=fd00:0::5/64 | as net0 of lxc 101 b",
        "virtio,bridge=vmbr0 | ip=10.0.0.5/24 |",
        "virtio,bridge=vmbr9 | ip=10.0.0.9/24,gw=10.0.1.1 | net0 has the gateway 10.0.1.1 outside"
            + " its network 10.0.0.9/24",
        "virtio,bridge=vmbr9 | ip=10.0.0.9/24,gw=10.0.0.9 | uses its own address",
        "virtio,bridge=vmbr9 | ip=10.0.0.9/32,gw=10.0.1.1 |",
        "virtio,bridge=vmbr9 | ip6=fd00::9/64,gw6=fe80::1 |",
      })
  void whatDisturbsANetworkIsAWarning(String net, String address, @Nullable String message) {
    var result =
        read(
            """
            [{"type": "lxc", "vmid": 101, "hostname": "b", "template": "local:vztmpl/a.tar.zst",
              "net0": "name=eth0,hwaddr=bc:24:11:00:00:01,bridge=vmbr0,tag=5,ip=10.0.0.5/24,ip6=fd00::5/64"},
             {"type": "vm", "vmid": 100, "hostname": "a", "net0": "%s", "cloud_init": {"ipconfig0": "%s"}}]
            """
                .formatted(net, address));
    assertThat(result.hasErrors()).isFalse();
    if (message == null) {
      assertThat(result.findings()).isEmpty();
    } else {
      assertThat(result.findings())
          .singleElement()
          .satisfies(found -> assertThat(found.message()).contains(message));
    }
  }

  @Test
  void aValueThatSeveralGuestsShareIsJudgedForEachOfThem() {
    var result =
        read(
            """
            [{"type": "lxc", "vmid": 100, "template": "EXISTING", "options": {"ostype": "debian"}},
             {"type": "vm", "vmid": 101, "template": "EXISTING", "options": {"ostype": "debian"}},
             {"type": "vm", "vmid": 102, "template": "EXISTING", "options": {"ostype": "debian"}},
             {"type": "vm", "vmid": 103, "hostname": "a", "options": {"ostype": "debian"}},
             {"type": "vm", "vmid": 104, "hostname": "b", "cores": 2.0},
             {"type": "vm", "vmid": 105, "hostname": "c", "cores": "2.0"}]
            """);

    assertThat(result.value().guests())
        .filteredOn(guest -> !guest.doubts().isEmpty())
        .extracting(DesiredGuest::vmid)
        .containsExactly(101, 102);
    assertThat(result.findings()).extracting(found -> found.place().line()).containsExactly(4, 6);
  }
}
