package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** An edit of a field that the entry ignores says that it has no effect. */
class IgnoredEditTest extends UndoFixture {

  @Test
  void onlyAnEditOfAnIgnoredFieldWarns() throws IOException {
    declare(BEFORE.replaceFirst("640", "640, \"ignore\": [\"memory\"]"));

    assertThat(pivm.run("guest", "set", "100", "memory=768").err())
        .contains("memory of lxc 100", "is ignored", "remove it from \"ignore\"");
    assertThat(pivm.run("guest", "set", "100", "cores=2").err()).doesNotContain("is ignored");
    assertThat(pivm.run("guest", "set", "102", "memory=768").err()).doesNotContain("is ignored");
  }
}
