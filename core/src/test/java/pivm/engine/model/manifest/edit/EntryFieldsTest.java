package pivm.engine.model.manifest.edit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;

class EntryFieldsTest {
  private static final String MANIFEST =
      """
      {
        "defaults": { "memory": "1G" },
        "guests": [
          { "type": "vm", "vmid": 100, "hostname": "db", "memory": 4096, "cores": 4,
            "storage": "ceph:32,discard=on", "options": { "scsi1": "ceph:10", "balloon": 2048 } },
          { "type": "lxc", "vmid": "201-203", "hostname": "web-{vmid}", "template": 900,
            "storage": "ceph:8", "swap": 512 }
        ]
      }
      """;

  private static String set(String fields, Integer... guests) {
    return EntryFields.set(MANIFEST, new TreeSet<>(List.of(guests)), List.of(fields.split("; ")));
  }

  private static Map<String, Setting> settings(String text, int vmid) {
    ReadManifest<DesiredState> read = ManifestReader.read("g.json", text);
    assertThat(read.findings()).isEmpty();
    DesiredGuest guest = requireNonNull(read.value().guest(vmid));
    return guest.settings();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          memory=+256                | memory  | 4352
          memory=+ 1 GB              | memory  | 5120
          memory=-1024               | memory  | 3072
          cores=+2                   | cores   | 6
          cores=-1                   | cores   | 3
          options.balloon=+1GiB      | balloon | 3072
          storage=+10                | scsi0   | ceph:42,discard=on
          storage=+10G               | scsi0   | ceph:42,discard=on
          options.scsi1=+512M        | scsi1   | ceph:10752M
          memory=2G                  | memory  | 2048
          memory=2 gb                | memory  | 2048
          options.balloon=1G         | balloon | 1024
          """)
  void anAmountWithASignIsAddedToWhatTheGuestDeclares(String field, String key, String value) {
    assertThat(settings(set(field, 100), 100)).containsEntry(key, new Setting.Value(value));
  }

  @Test
  void eachGuestHasItsOwnSum() {
    String edited = set("memory=+256", 100, 201, 202, 203);
    assertThat(settings(edited, 100)).containsEntry("memory", new Setting.Value("4352"));
    assertThat(settings(edited, 202)).containsEntry("memory", new Setting.Value("1280"));
    assertThat(edited).contains("\"memory\": 1280").doesNotContain("except");
    edited = set("swap=+512", 202);
    assertThat(settings(edited, 201)).containsEntry("swap", new Setting.Value("512"));
    assertThat(settings(edited, 202)).containsEntry("swap", new Setting.Value("1024"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          swap=+256        | swap=+256: guest 100 declares none; use an absolute value
          memory=-5000     | memory=-5000: guest 100 has only 4096; use an absolute value
          storage=-10G     | storage=-10G: a disk can only grow
          options.scsi2=+1 | options.scsi2=+1: guest 100 declares none; use an absolute value
          """)
  void whatCannotBeAddedIsRefused(String field, String why) {
    assertThatThrownBy(() -> set(field, 100))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(why);
  }

  @Test
  void aChangeThatMayBeMadeAgainTakesOnlyWholeValues() {
    var guests = new TreeSet<>(List.of(100, 201));
    EntryFields.requireAbsolute(
        MANIFEST, guests, List.of("memory=2G", "options.description=+49 30"));
    assertThatThrownBy(() -> EntryFields.requireAbsolute(MANIFEST, guests, List.of("memory=+256")))
        .hasMessageEndingWith("write memory=4352 for 100 and memory=1280 for 201");
  }
}
