package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.text.ManifestFormatter;

/** Verifies the examples in the documentation about guests. */
final class GuestsPageTest {
  private final List<String> examples = examples();

  private static List<String> examples() {
    try {
      List<String> examples = new ArrayList<>();
      for (String page :
          List.of("guides/guests.md", "guides/guest-setup.md", "guides/secrets.md")) {
        String[] blocks = Files.readString(Path.of("..", "docs", page)).split("```json\n");
        for (String block : List.of(blocks).subList(1, blocks.length)) {
          examples.add(block.substring(0, block.indexOf("```")));
        }
      }
      return examples;
    } catch (IOException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  private String example(String part) {
    return examples.stream().filter(text -> text.contains(part)).findFirst().orElseThrow();
  }

  @Test
  void everyCompleteExampleIsAManifestInItsUsualLayout() {
    assertThat(examples).hasSize(9);
    for (String text : examples) {
      if (!text.contains("\"except\"")) {
        assertThat(ManifestReader.read("g", text).findings()).as(text).isEmpty();
        assertThat(ManifestFormatter.format(text)).isEqualTo(text);
      }
    }
  }

  @Test
  void tenWebContainersAreOneEntryOfSixLines() {
    String text = example("401-410");
    assertThat(text.lines().filter(line -> line.startsWith("    \""))).hasSize(6);
    assertThat(ManifestFormatter.format(text)).isEqualTo(text);
    var plan = PlanningWorld.standard().plan(text);
    assertThat(plan.obstacles()).isEmpty();
    assertThat(plan.changes())
        .hasSize(10)
        .allMatch(change -> change.action() == ChangeAction.CREATE);
    DesiredGuest third = guest(text, 403);
    assertThat(third.hostname()).isEqualTo("web-3");
    assertThat(third.settings().get("net0")).asString().contains("ip=10.0.0.13/24");
  }

  @Test
  void commandsWriteTheExceptionsThatThePageShows() {
    String edited = EntryFields.set(example("401-410"), 403, List.of("memory=640"));
    edited = ManifestEditor.remove(edited, 404);
    assertThat(edited).contains(example("\"except\""));
    assertThat(ManifestReader.read("g", edited).value().guests()).hasSize(9);
  }

  @Test
  void profilesLieOverDefaultsAndUnderTheEntry() {
    String text = example("\"profiles\"");
    assertThat(ManifestFormatter.format(text)).isEqualTo(text);
    assertThat(ManifestReader.read("g", text).value().guests()).hasSize(5);
    assertThat(guest(text, 421).settings())
        .containsEntry("memory", Setting.of("1024"))
        .containsEntry("tags", Setting.of("prod"))
        .containsEntry("onboot", Setting.of("1"));
    DesiredGuest test = guest(text, 430);
    assertThat(test.settings())
        .containsEntry("memory", Setting.of("512"))
        .doesNotContainKey("tags");
    assertThat(test.power()).isEqualTo(DesiredGuest.Power.UNMANAGED);
  }

  @Test
  void anEntrySaysHowOneSeesThatItsGuestWorks() {
    String text = example("\"health\"");
    assertThat(ManifestFormatter.format(text)).isEqualTo(text);
    assertThat(guest(text, 210).health())
        .isEqualTo(new GuestHealth(443, null, false, null, Duration.ofMinutes(2)));
  }

  @Test
  void aPasswordIsNamedByItsPlace() {
    String text = example("env:OPS_PASSWORD");
    assertThat(ManifestFormatter.format(text)).isEqualTo(text);
    assertThat(guest(text, 310).settings().get("cipassword"))
        .asString()
        .contains("env:OPS_PASSWORD");
  }

  @Test
  void aWebServerIsSetUpBehindItsFirstStart() {
    String text = example("\"setup\"");
    assertThat(ManifestFormatter.format(text)).isEqualTo(text);
    assertThat(text.lines().filter(line -> line.startsWith("    \""))).hasSize(7);
    DesiredGuest guest = guest(text, 210);
    GuestSetup setup = Objects.requireNonNull(guest.setup());
    assertThat(setup.packages()).containsExactly("nginx");
    var plan =
        PlanningWorld.standard()
            .plan(new DesiredState(List.of(guest.withSetup(setup.withDigest("ab")))));
    assertThat(plan.steps().getLast().id()).isEqualTo("210/setup");
    assertThat(plan.steps().getLast().after()).containsExactly("210/start");
  }

  @Test
  void aVmGetsItsSetupBeforeItsFirstStart() {
    String text = example("\"agent\": 1");
    assertThat(ManifestFormatter.format(text)).isEqualTo(text);
    var plan =
        PlanningWorld.standard()
            .storage("files", "dir", false, "snippets")
            .plan(new DesiredState(List.of(guest(text, 310))));
    assertThat(plan.obstacles()).isEmpty();
    assertThat(plan.steps().stream().map(Step::id))
        .endsWith("310/hand-over", "310/start", "310/setup");
  }

  private static DesiredGuest guest(String text, int vmid) {
    var read = ManifestReader.read("g", text);
    assertThat(read.findings()).isEmpty();
    return Objects.requireNonNull(read.value().guest(vmid));
  }
}
