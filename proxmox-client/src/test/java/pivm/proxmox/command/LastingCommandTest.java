package pivm.proxmox.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A command that changes something doesn't depend on PIVM's process for its output. */
@EnabledOnOs(OS.LINUX)
class LastingCommandTest {
  @Test
  void itsOutputArrivesWithoutAPipe() throws Exception {
    List<String> lines = new ArrayList<>();
    String script = "for to in 1 2; do [ -p /proc/$$/fd/$to ] || echo lasts >&$to; done; exit 3";

    NodeShell.Result result =
        new LocalRunner(null, null).run(List.of("/bin/sh", "-c", script), null, lines::add);

    assertThat(result).isEqualTo(new NodeShell.Result(3, "lasts\n", "lasts\n"));
    assertThat(lines).containsExactly("lasts", "lasts");
  }
}
