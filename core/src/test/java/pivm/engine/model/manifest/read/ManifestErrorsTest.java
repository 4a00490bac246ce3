package pivm.engine.model.manifest.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.manifest.Finding;

/** Invalid guest manifests are reported with the position and the cause. */
class ManifestErrorsTest extends ManifestScene {
  @ParameterizedTest
  @ValueSource(
      strings = {"\"+256\"", "\"2,048\"", "\"1,5G\"", "\"much\"", "\"100K\"", "1.5", "\"+2G\""})
  void whatIsNoAmountOfMemoryIsAnError(String size) {
    for (String key : List.of("\"memory\": " + size, "\"options\": {\"balloon\": " + size + "}")) {
      assertThat(ManifestReader.read("g", vm(key)).findings())
          .singleElement()
          .asString()
          .contains("; use a whole number of MiB (2048), or add a unit (2G)");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ~/.ssh/id_ed25519.pub                   | contains the path ~/.ssh/id_ed25519.pub
          /root/.ssh/id_ed25519.pub               | contains the path
          id_rsa.pub                              | contains the path
          ssh-ed25519%20AAAAC3NzaC1lZDI1NTE5%20me | contains a URL-encoded key
          -----BEGIN OPENSSH PRIVATE KEY-----     | contains a private key
          ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBm | is not a complete public key
          ssh-rsa                                 | is not a complete public key
          """)
  void whatProxmoxWouldNotTakeForAKeyIsAnError(String key, String why) {
    String lxc =
        "[{\"type\": \"lxc\", \"vmid\": 100, \"hostname\": \"a\", \"template\":"
            + " \"local:vztmpl/x.tar.zst\", \"ssh_keys\": [\""
            + key
            + "\"]}]";
    for (String text :
        List.of(lxc, vm("\"cloud_init\": {\"sshkeys\": \"" + KEY + "\\n" + key + "\"}"))) {
      assertThat(ManifestReader.read("g", text).findings())
          .singleElement()
          .matches(Finding::isError)
          .asString()
          .contains(why);
    }
  }

  @Test
  void aSingleEntryIsToldToGoIntoAList() {
    String message = "this is a single entry; wrap it in [ ]";
    String guest = "{\"type\": \"vm\", \"vmid\": 100, \"hostname\": \"a\"}";
    assertThat(ManifestReader.read("g", guest).findings())
        .singleElement()
        .hasToString("g:1:1: " + message);
    assertThat(ImageReader.read("i", "{\"os\": \"debian\", \"version\": \"13\"}").findings())
        .singleElement()
        .hasToString("i:1:1: " + message);
    for (String network :
        List.of("{\"iface\": \"vmbr1\"}", "{\"nodes\": {\"pve-1\": {\"iface\": \"vmbr1\"}}}")) {
      assertThat(NetworkReader.read("n", network).findings())
          .singleElement()
          .asString()
          .endsWith(message);
    }
  }

  @Test
  void aNumberWithASignIsNeverPassedOn() {
    assertThat(
            ManifestReader.read("g", vm("\"template\": \"EXISTING\", \"cores\": \"+2\""))
                .findings())
        .singleElement()
        .asString()
        .contains("cores is '+2'; use a plain number");
  }

  @Test
  void aNameTwiceIsAWarning() {
    var result = read("[" + vmEntry(100, "a") + "," + vmEntry(101, "a") + "]");
    assertThat(result.hasErrors()).isFalse();
    assertThat(result.findings())
        .singleElement()
        .satisfies(found -> assertThat(found.message()).contains("also used by vm 100 a"));
    assertThat(result.value().guests()).hasSize(2);
  }

  @Test
  void everyErrorIsToldAtOnceWithItsPlace() {
    var result =
        read(
            """
            [
              {"type": "vm", "vmid": 99, "hostname": "a_b", "memroy": 1},
              {"type": "lcx", "vmid": 101},
              {"type": "lxc", "vmid": 102, "hostname": "c", "sockets": 1,
               "options": {"onbot": 1, "lock": "backup", "onboot": 2}}
            ]
            """);
    assertThat(result.findings())
        .extracting(Finding::toString)
        .containsExactly(
            "guests.json:2:26: vm 99 a_b: vmid is 99; write a whole number from 100 to 999999999",
            "guests.json:2:42: vm 99 a_b: hostname is 'a_b'; write a DNS name: letters, digits and"
                + " dashes, separated by dots",
            "guests.json:2:49: vm 99 a_b: unknown field memroy; did you mean memory?",
            "guests.json:3:12: lcx 101: type is 'lcx'; write lxc or vm; did you mean lxc?",
            "guests.json:4:3: lxc 102 c: template is missing; write a declared image, STORAGE:vztmpl/FILE,"
                + " a container to clone, or EXISTING for an existing one",
            "guests.json:4:49: lxc 102 c: sockets only applies to VMs; remove it",
            "guests.json:5:16: lxc 102 c: options.onbot is not a config key of containers; did you"
                + " mean onboot?",
            "guests.json:5:28: lxc 102 c: options.lock is set by Proxmox itself; remove it",
            "guests.json:5:56: lxc 102 c: options.onboot is '2', which is neither true nor false");
    assertThat(result.value().guests()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "\"memory\": 512, \"memory\": 513 | memory is a duplicate (first in line 1)",
        "\"options\": {\"memory\": 512}   | options.memory is a separate field; move it out"
            + " of",
        "\"options\": {\"net0\": \"virtio\"} | options.net0 is a separate field; move it"
            + " out of",
        "\"options\": {\"name\": \"x\"}   | options.name must be set as hostname",
        "\"options\": {\"digest\": \"x\"} | options.digest is set by Proxmox itself",
        "\"options\": {\"force\": 1}      | options.force is an option of the API call",
        "\"options\": {\"skiplock\": 1}   | options.skiplock is an option of the API call",
        "\"options\": {\"delete\": \"net0\"} | options.delete isn't supported; to delete a key, set it to null",
        "\"options\": {\"template\": 1}   | options.template must be set as \"state\": \"template\"",
        "\"options\": {\"features\": \"nesting=1\"} | only applies to containers",
        "\"options\": {\"cipassword\": \"hunter2\"} | must not be stored in a manifest",
        "\"options\": {\"args\": {\"secret\": \"env:X\"}} | options.args can't be a secret",
        "\"options\": {\"scsi40\": \"local:1\"} | options.scsi40 is out of range: VMs can have"
            + " scsi0"
            + " to scsi30",
        "\"options\": {\"scsi1\": \"local:1,cach=none\"} | unknown part 'cach'",
        "\"options\": {\"scsi1\": \"local:\"} | scsi1 has no size",
        "\"options\": {\"scsi0\": \"local:1\"}, \"storage\": \"local:1\" | declared twice",
        "\"storage\": 32                  | storage is missing the storage name; use"
            + " STORAGE:32",
        "\"password\": \"hunter2\"        | password must not be stored in a manifest",
        "\"password\": {\"secret\": \"hunter2\"} | the reference is not env:NAME",
        "\"ssh_keys\": \"-----BEGIN OPENSSH PRIVATE KEY-----\" | contains a private key",
        "\"ssh_keys\": [], \"cloud_init\": {\"sshkeys\": []} | is declared twice",
        "\"clone\": \"linked\"            | clone only applies if template is a guest",
        "\"template\": \"local:vztmpl/a.tar.zst\" | a VM can't be created from a container"
            + " template",
        "\"template\": \"local:iso/a.exe\" | this kind of file must end in .iso or .img",
        "\"template\": \"debian.iso\"     | template is 'debian.iso'; write STORAGE:iso/FILE",
        "\"state\": \"runing\"            | did you mean running?",
        "\"net0\": \"bridge=vmbr0\"       | net0 lacks the part 'model'",
        "\"ha\": {\"group\": \"east\"}    | write \"rules\": [\"ha-group-east\"]",
        "\"ha\": {\"max_restarts\": 1}    | unknown field ha.max_restarts; did you mean"
            + " max_restart?",
        "\"cloud_init\": {\"usr\": \"x\"} | unknown field cloud_init.usr; did you mean user?",
        "\"cloud_init\": 1                | cloud_init is 1; it must be an object",
        "\"nte0\": \"virtio\"             | unknown field nte0; did you mean net0?",
      })
  void whatWouldDoHarmIsRefused(String members, String message) {
    var result = read(vm(members));
    assertThat(result.findings())
        .singleElement()
        .satisfies(found -> {
          assertThat(found.severity()).isEqualTo(Finding.Severity.ERROR);
          assertThat(found.message()).contains(message).doesNotContain("hunter2");
          assertThat(found.subject()).isEqualTo("vm 100 a");
        });
    assertThat(result.value().guests()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "``            | 1:1 | is empty",
        "`{\"guests\": 1}` | 1:12 | guests is 1; it must be a list",
        "`{\"guest\": []}` | 1:2 | unknown field guest; did you mean guests?",
        "7             | 1:1 | the manifest is 7",
        "[7]           | 1:2 | an entry is 7; it must be an object",
        "`[\n  {]`     | 2:4 | is not JSON",
        "`[] []`       | 1:4 | text after the JSON value",
        "`{\"defaults\": {\"vmid\": 1}, \"guests\": []}` | 1:15 | defaults can't contain vmid",
        "`{\"defaults\": {\"memori\": 1}, \"guests\": []}` | 1:15 | unknown field defaults.memori",
        "`{\"defaults\": {\"storage\": 1}, \"guests\": []}` | 1:26 | write STORAGE or STORAGE:GIB",
      })
  void whatIsNoManifestIsToldWithItsPlace(String text, String place, String message) {
    assertThat(read(text).findings())
        .anySatisfy(found -> {
          assertThat(found.toString()).startsWith("guests.json:" + place + ":");
          assertThat(found.message()).contains(message);
        });
  }

  @Test
  void aWrongDefaultIsToldOnce() {
    var result =
        read(
            "{\"defaults\": {\"memory\": 1}, \"guests\": ["
                + vmEntry(100, "a")
                + ","
                + vmEntry(101, "b")
                + "]}");
    assertThat(result.findings()).hasSize(1);
    assertThat(result.value().guests()).isEmpty();
  }
}
