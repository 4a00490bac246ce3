package pivm.engine.procedures.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetupRecordTest {
  @TempDir Path folder;

  @Test
  void aLineKeepsItsReleasedForm() throws IOException {
    var entry = new SetupRecord.Entry("user", "pivm", SetupRecord.Progress.MADE, "", false);
    SetupRecord.in(folder).write(entry);
    String line = Files.readString(folder.resolve(SetupRecord.FILE)).strip();
    assertThat(line.replaceFirst("\\d{4}-[\\d-]+T[\\d:.]+Z", "TIME"))
        .isEqualTo(
            "{\"at\":\"TIME\",\"what\":\"user\",\"name\":\"pivm\",\"progress\":\"made\","
                + "\"detail\":\"\",\"kept\":false}");
    assertThat(SetupRecord.in(folder).entries()).containsExactly(entry);
  }
}
