package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import pivm.cli.terminal.ClusterHints;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;

class ClusterHintsTest {
  private final ClusterHints berlin = new ClusterHints("berlin");

  @Test
  void eachSuggestedCommandNamesTheClusterOnce() {
    assertThat(berlin.in("Next: pivm guest set 100 restart=allowed, then pivm apply"))
        .isEqualTo(
            "Next: pivm --cluster berlin guest set 100 restart=allowed, then pivm --cluster berlin apply");
    for (String same :
        List.of("pivm gitops resume --cluster hamburg", "root@pam!pivm status", "pivm planet")) {
      assertThat(berlin.in(same)).isEqualTo(same);
    }
  }

  @Test
  void onlyCommandsThatTakeTheOptionGetIt() {
    List<String> wrong = new ArrayList<>();
    for (CommandCatalogue.Section section : new CommandCatalogue().sections()) {
      for (CommandEntry entry : section.entries()) {
        CommandSpec spec = CommandSpec.create();
        CommandOptions.of(entry.command().get(), spec);
        if (berlin.in("pivm " + entry.name()).contains("berlin")
            && spec.findOption("--cluster") == null) {
          wrong.add(entry.name());
        }
      }
    }
    assertThat(wrong).isEmpty();
  }
}
