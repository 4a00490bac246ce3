package pivm.engine.run.workers.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.store.FileStore;
import pivm.proxmox.json.JsonText;

class LastSourceCheckTest {

  /** Earlier and later versions read it as well. */
  @Test
  void itsTextStaysTheSame(@TempDir Path folder) {
    var store = new FileStore(folder);
    assertThat(LastSourceCheck.read(store)).isNull();
    var check = new LastSourceCheck(Instant.ofEpochSecond(1_700_000_000), 3, 1, 1, "debian: gone");
    check.keep(store);
    assertThat(JsonText.write(store.read("images/last-look")))
        .isEqualTo(
            "{\"at\":1700000000,\"there\":3,\"missing\":1,\"unknowns\":1,"
                + "\"unknown\":\"debian: gone\"}");
    assertThat(LastSourceCheck.read(store)).isEqualTo(check);
  }
}
