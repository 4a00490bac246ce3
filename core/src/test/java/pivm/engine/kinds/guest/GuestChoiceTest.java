package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.proxmox.GuestType;

class GuestChoiceTest {
  private static final String DECLARED =
      """
      [{"type": "lxc", "vmid": 401, "hostname": "web-1", "template": "local:vztmpl/a.tar.zst",
        "pool": "shop", "options": {"tags": "web;prod"}},
       {"type": "lxc", "vmid": 402, "hostname": "network", "template": "local:vztmpl/a.tar.zst"}]
      """;

  private static SortedSet<Integer> chosen(String... words) {
    var guests = new TreeMap<Integer, ObservedGuest>();
    guests.put(210, there(210, "db", "web"));
    guests.put(211, there(211, "twin"));
    guests.put(212, there(212, "twin"));
    DesiredState desired =
        ManifestReader.read(
                List.of(new ManifestReader.Source("guests.json", DECLARED)), KnownKeys.builtIn())
            .value();
    return GuestChoice.of(List.of(words), desired, guests.values());
  }

  private static ObservedGuest there(int vmid, String name, String... tags) {
    return new ObservedGuest(
        GuestType.LXC,
        vmid,
        name,
        "pve-1",
        PowerState.RUNNING,
        false,
        null,
        0,
        0,
        0,
        null,
        new TreeSet<>(List.of(tags)),
        null,
        null,
        null,
        null);
  }

  @ParameterizedTest
  @CsvSource({
    "210,210",
    "999,999",
    "210-401,210 211 212 401",
    "WEB-1,401",
    "name:network,402",
    "tag:web,210 401",
    "pool:shop,401",
    "node:pve-1,210 211 212",
    "tw*,211 212",
    "web-?,401",
  })
  void aWordMeansGuestsThatAreThereOrDeclared(String word, String vmids) {
    List<Integer> expected = List.of(vmids.split(" ")).stream().map(Integer::valueOf).toList();
    assertThat(chosen(word)).containsExactlyElementsOf(expected);
  }

  @Test
  void aGuestThatIsListedWithoutANameHasTheDeclaredOne() {
    DesiredState desired = ManifestReader.read("guests.json", DECLARED).value();
    assertThat(GuestChoice.of(List.of("web-1"), desired, List.of(there(401, ""))))
        .containsExactly(401);
  }

  @Test
  void theDeclaredNameCountsIfNoGuestIsListedWithIt() {
    DesiredState desired = ManifestReader.read("guests.json", DECLARED).value();
    assertThat(GuestChoice.of(List.of("web-1"), desired, List.of(there(401, "earlier"))))
        .containsExactly(401);
    assertThat(
            GuestChoice.of(
                List.of("web-1"), desired, List.of(there(401, "earlier"), there(500, "web-1"))))
        .containsExactly(500);
  }

  @Test
  void wordsAreTakenTogether() {
    assertThat(chosen("db", "tag:web", "402")).containsExactly(210, 401, 402);
  }

  @Test
  void aNameThatTwoGuestsHaveMeansNone() {
    assertThatThrownBy(() -> chosen("twin"))
        .hasMessage("More than one guest is named twin: 211, 212");
  }

  @ParameterizedTest
  @CsvSource({"nobody", "tag:none", "pool:none", "500-600"})
  void aWordThatMeansNobodyIsAnError(String word) {
    assertThatThrownBy(() -> chosen(word)).hasMessage("There is no guest " + word);
  }

  @Test
  void vmidsNeedNobodyToSayWhatTheyMean() {
    assertThat(GuestChoice.isPlain(List.of("210", "211"))).isTrue();
    assertThat(GuestChoice.isPlain(List.of("210", "web"))).isFalse();
    assertThat(GuestChoice.plain(List.of("211", "210"))).containsExactly(210, 211);
  }
}
