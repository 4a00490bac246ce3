package pivm.engine.model.manifest.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NamedGuestsTest {

  @Test
  void aGlanceFindsEntriesRowsAndTemplatesThatAreCloned() {
    String manifest =
        """
        {"defaults": {"template": 9000, "memory": 512},
         "guests": [{"vmid": 210}, {"vmid": "401-403"}, { "vmid" :
           "500" , "template": "local:vztmpl/debian-13.tar.zst"}]}
        """;

    assertThat(NamedGuests.in(manifest)).containsExactly(210, 401, 402, 403, 500, 9000);
  }

  @Test
  void whatIsNoManifestNamesNobody() {
    assertThat(NamedGuests.in("\"vmid\": \"999999999-100\", \"vmid\"")).isEmpty();
    assertThat(NamedGuests.in("")).isEmpty();
  }
}
