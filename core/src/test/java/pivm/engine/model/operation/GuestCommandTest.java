package pivm.engine.model.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GuestCommandTest {
  private static String run(String script, String... arguments)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(new GuestCommand(List.of(arguments), script, null, null).program())
            .start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(script.getBytes(UTF_8));
    }
    return new String(process.getInputStream().readAllBytes(), UTF_8) + process.waitFor();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "#!/bin/sh\n", "#! /usr/bin/env bash\n", "#!/bin/sh -eu\n"})
  void aCommandThatReadsItsInputSwallowsNothingOfItsScript(String first) throws Exception {
    assertThat(run(first + "cat\necho \"$1\"\nexit 7\n", "two words")).isEqualTo("two words\n7");
  }

  @Test
  void aScriptRunsWithTheProgramAndTheOptionsOfItsFirstLine() throws Exception {
    assertThat(run("#!/bin/sh -e\nfalse\necho on\n")).isEqualTo("1");
    assertThat(run("#!/usr/bin/env perl\nprint $ARGV[0];\n", "it")).isEqualTo("it0");
  }

  @Test
  void differentCommandsNeverReadTheSame() {
    List<GuestCommand> all =
        List.of(
            GuestCommand.of(List.of("echo", "a", "b")),
            GuestCommand.of(List.of("echo", "a b")),
            GuestCommand.of(List.of("echo a b")),
            new GuestCommand(List.of("echo", "a", "b"), null, "/file", null),
            new GuestCommand(List.of(), "echo a b", null, null));

    assertThat(all).map(GuestCommand::text).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "*", "a b", "a;reboot", "--now", "../x", "a\n"})
  void onlyOneServiceCanBeRestarted(String unit) {
    assertThatIllegalArgumentException().isThrownBy(() -> GuestCommand.restarting(unit));
  }
}
