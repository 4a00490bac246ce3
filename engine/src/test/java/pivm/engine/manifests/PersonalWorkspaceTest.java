package pivm.engine.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PersonalWorkspaceTest {
  @Test
  void whoHasStartedACommandIsLookedUpOnce(@TempDir Path folder) {
    var asked = new AtomicInteger();
    Workspace workspace =
        new Workspace(folder, folder, folder, Map.of(), Map.of(), _ -> {})
            .personalIf(() -> asked.incrementAndGet() > 0);
    assertThat(asked).hasValue(0);

    assertThat(workspace.silent().isPersonal()).isTrue();
    assertThat(workspace.isPersonal()).isTrue();
    assertThat(asked).hasValue(1);
  }
}
