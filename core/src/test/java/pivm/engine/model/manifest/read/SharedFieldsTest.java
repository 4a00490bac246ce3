package pivm.engine.model.manifest.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;

/** Defaults, profiles and ranges, which declare the common settings of several guests. */
final class SharedFieldsTest {

  private static ReadManifest<DesiredState> read(String text) {
    return ManifestReader.read("guests.json", text);
  }

  private static DesiredGuest guest(String text, int vmid) {
    var result = read(text);
    assertThat(result.findings()).isEmpty();
    return Objects.requireNonNull(result.value().guest(vmid));
  }

  private static String setting(DesiredGuest guest, String key) {
    return guest.settings().get(key) instanceof Setting.Value(String text) ? text : "";
  }

  @Test
  void theEntryWinsOverItsProfilesTheLastProfileOverTheOthersAndAllOverTheDefaults() {
    String text =
        """
        {
          "defaults": {
            "type": "vm", "memory": 1, "cores": 1, "sockets": 1, "state": "stopped",
            "options": { "onboot": 1, "agent": 1, "tags": "d" }
          },
          "profiles": {
            "a": { "memory": 1024, "cores": 2, "options": { "tags": "a", "agent": 0 } },
            "b": { "memory": 2048, "state": null, "options": { "tags": "b" } }
          },
          "guests": [
            { "vmid": 100, "hostname": "x", "profile": ["a", "b"], "options": { "onboot": 0 } },
            { "vmid": 101, "hostname": "y", "profile": "a", "memory": 512, "state": "running" }
          ]
        }
        """;
    DesiredGuest both = guest(text, 100);
    assertThat(setting(both, "memory")).isEqualTo("2048");
    assertThat(setting(both, "cores")).isEqualTo("2");
    assertThat(setting(both, "sockets")).isEqualTo("1");
    assertThat(setting(both, "tags")).isEqualTo("b");
    assertThat(setting(both, "agent")).isEqualTo("0");
    assertThat(setting(both, "onboot")).isEqualTo("0");
    assertThat(both.power()).isEqualTo(DesiredGuest.Power.UNMANAGED);
    DesiredGuest one = guest(text, 101);
    assertThat(setting(one, "memory")).isEqualTo("512");
    assertThat(setting(one, "tags")).isEqualTo("a");
    assertThat(one.power()).isEqualTo(DesiredGuest.Power.RUNNING);
  }

  @Test
  void whatAProfileSaysElsewhereWinsOverTheDefaultsAndLosesToTheEntry() {
    String text =
        """
        {"defaults": {"type": "vm", "options": {"ciuser": "d"}},
         "profiles": {"p": {"cloud_init": {"user": "p"}}},
         "guests": [{"vmid": 100, "hostname": "a", "profile": "p"},
                    {"vmid": 101, "hostname": "b", "profile": "p", "options": {"ciuser": "e"}}]}
        """;
    assertThat(setting(guest(text, 100), "ciuser")).isEqualTo("p");
    assertThat(setting(guest(text, 101), "ciuser")).isEqualTo("e");
  }

  private static final String ROW =
      """
      [
        {
          "type": "lxc",
          "vmid": "401-410",
          "hostname": "web-{vmid-400:02}",
          "template": "local:vztmpl/debian.tar.zst",
          "memory": 512,
          "net0": "name=eth0,bridge=vmbr0,ip=10.0.0.{vmid-390}/24",
          "except": { "403": { "memory": 640 }, "404": null }
        }
      ]
      """;

  @Test
  void aRowDeclaresItsGuestsByTheirNumbers() {
    var result = read(ROW);
    assertThat(result.findings()).isEmpty();
    assertThat(result.value().guests()).hasSize(9);
    assertThat(result.value().guest(404)).isNull();
    DesiredGuest last = guest(ROW, 410);
    assertThat(last.hostname()).isEqualTo("web-10");
    assertThat(guest(ROW, 401).hostname()).isEqualTo("web-01");
    assertThat(setting(last, "net0")).contains("ip=10.0.0.20/24");
    assertThat(setting(last, "memory")).isEqualTo("512");
    assertThat(setting(guest(ROW, 403), "memory")).isEqualTo("640");
  }

  @Test
  void aChangedRowLeavesTheOtherGuestsAsTheyAre() {
    List<String> before = shown(ROW);
    List<String> after = shown(ROW.replace("401-410", "403-412"));
    assertThat(after).containsAll(before.subList(2, before.size())).hasSize(9);
  }

  private static List<String> shown(String text) {
    return read(text).value().guests().stream().map(DesiredGuest::toString).toList();
  }

  @Test
  void bracesBeforeAnythingElseAndDoubledOnesMeanThemselves() {
    String text =
        """
        [{"type": "vm", "vmid": 100, "hostname": "a",
          "options": {"description": "{x} {{vmid}} {vmids} {vmid+1}"}}]
        """;
    assertThat(setting(guest(text, 100), "description")).isEqualTo("{x} {vmid}} {vmids} 101");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        // in a profile or default: reported once, at its position, regardless of the guests that
        // use it
        "`{'defaults': {'type': 'vm', 'memory': 1}, 'guests': [{'vmid': '100-109', 'hostname':"
            + " 'a{vmid}'}]}` | 1:39: defaults: memory",
        "`{'profiles': {'p': {'type': 'vm', 'memory': 1}}, 'guests': [{'vmid': '100-109',"
            + " 'hostname': 'a{vmid}', 'profile': 'p'}]}` | 1:45: profile p: memory",
        "`{'profiles': {'p': {'memroy': 1}}, 'guests': []}` | 1:21: profile p: unknown field"
            + " profiles.p.memroy; did you mean memory?",
        "`{'profiles': {'p': {'vmid': 1}}, 'guests': []}` | 1:21: profile p: profiles.p can't contain vmid",
        "`{'profiles': {'p': {'type': 'lxc', 'sockets': 2}}, 'guests': [{'vmid': 100, 'hostname':"
            + " 'a', 'template': 'EXISTING', 'profile': 'p'}]}` | 1:36: profile p: sockets can't"
            + " be used with type lxc",
        "`{'profiles': {'web': {}}, 'guests': [{'type': 'vm', 'vmid': 100, 'hostname': 'a',"
            + " 'profile': 'wbe'}]}` | vm 100 a: there is no profile wbe; did you mean web?",
        "`[{'type': 'vm', 'vmid': 100, 'hostname': 'a', 'profile': 'web'}]` | there is no profile"
            + " web in this file",
        // in a range: reported once for the range, or for the affected guest
        "`[{'type': 'vm', 'vmid': '100-109', 'hostname': 'a{vmid}', 'memory': 1}]` | vm 100-109"
            + " a{vmid}: memory",
        "`[{'type': 'vm', 'vmid': '100-109', 'hostname': 'a{vmid}', 'except': {'105': {'memory':"
            + " 1}}}]` | vm 105: memory",
        "`[{'type': 'vm', 'vmid': '100-109', 'hostname': 'a{vmid}', 'except': {'110':"
            + " null}}]` | the except field lists 110, which is not one of 100-109",
        "`[{'type': 'vm', 'vmid': '100-109', 'hostname': 'a{vmid*2}'}]` | 1:48: vm 100: '{vmid*2}'"
            + " can't be read",
        "`[{'type': 'vm', 'vmid': '100-109', 'hostname': 'a{vmid-105}'}]` | vm 100: {vmid-105} gives a negative number (-5) for guest 100",
        "`[{'type': 'vm', 'vmid': '100-109', 'hostname': 'a_{vmid}'}]` | vm 100: hostname is"
            + " 'a_100'",
        "`[{'type': 'vm', 'vmid': '109-100', 'hostname': 'a'}]` | write 100-109",
        "`[{'type': 'vm', 'vmid': '100-99999', 'hostname': 'a'}]` | covers 99900 VMIDs",
        "`[{'type': 'vm', 'vmid': '100,101', 'hostname': 'a'}]` | or several guests as \"401-410\"",
        "`[{'type': 'vm', 'vmid': '100-104', 'hostname': 'a{vmid}'}, {'type': 'vm', 'vmid':"
            + " '103-107', 'hostname': 'b{vmid}'}]` | 1:75: vm 103-107 b{vmid}: vmid 103-104 are already declared at guests.json:1:2",
      })
  void whatIsWrongIsToldOnceWhereItStands(String text, String message) {
    assertThat(read(text.replace('\'', '"')).findings())
        .singleElement()
        .satisfies(found -> assertThat(found.toString()).contains(message));
  }

  @Test
  void aNumberThatARowLeavesOutMayHaveAnEntryOfItsOwn() {
    String own = "{\"type\": \"vm\", \"vmid\": 404, \"hostname\": \"db\"}";
    assertThat(guest(ROW.replaceFirst("\\[", "[" + own + ","), 404).hostname()).isEqualTo("db");
  }
}
