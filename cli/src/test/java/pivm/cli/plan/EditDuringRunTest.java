package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.kinds.ResourceKinds;

/** A person's run only settles the assistants' edits that it has read. */
class EditDuringRunTest extends CollectionsFixture {
  private InProcess as(String actor) {
    var environment = new HashMap<>(here().environment());
    environment.put("PIVM_ACTOR", actor);
    return InProcess.in(folder).with(environment);
  }

  @ParameterizedTest
  @ValueSource(ints = {600, 650})
  void aTimerLeavesAnEditThatWasMadeDuringAPersonsRun(int personsEdit) throws IOException {
    guests(existing(101, "'memory': 600"));
    Path file = folder.resolve(ResourceKinds.GUESTS.path());
    String read = Files.readString(file);
    guests(existing(101, "'memory': " + personsEdit));
    as("assistant:shell").run("guest", "set", "101", "memory=700");
    String edited = Files.readString(file);
    // The run still works with the manifest from before the edit.
    Files.writeString(file, read);
    applied(as("human").run("apply", "--yes"));
    Files.writeString(file, edited);

    as("timer").run("apply", "guests", "--yes");
    assertThat(pivm("plan")).contains("600 → 700");
  }
}
