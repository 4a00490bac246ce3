package pivm.engine.kinds.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.Step;
import pivm.engine.testing.Seeds;

/** Old images are only deleted if the manifest allows it and nothing uses them. */
@Tag("random")
class ObsoleteImagesTest extends ImagePlanScene {
  @Test
  void anOlderVersionThatPivmBroughtGoesAfterTheNewOneHasCome() {
    brought("pve-1", OLD, "1.0");
    there("pve-1", "local:iso/os-0.9.iso");
    DesiredImages declared =
        declared("\"obsolete\": \"delete\", ", ENTRY + ", \"node\": \"pve-1\"}");
    KindPlanner.Fragment plan = plan(declared);
    assertThat(ids(plan))
        .containsExactly(
            "images/pve-1/local:iso/os-1.1.iso/fetch", "images/pve-1/local:iso/os-1.0.iso/delete");
    assertThat(plan.steps().getLast().after())
        .containsExactly("images/pve-1/local:iso/os-1.1.iso/fetch");
    var delete = (ImageOperation.Delete) plan.steps().getLast().operation();
    assertThat(delete.permission()).isEqualTo("its manifest says obsolete: delete");
  }

  @Test
  void withoutConsentItIsReported() {
    brought("pve-1", OLD, "1.0");
    there("pve-1", NEW);
    KindPlanner.Fragment plan = plan(declared("", ENTRY + ", \"node\": \"pve-1\"}"));
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.changes()).extracting(Change::reason).containsExactly("obsolete");
    assertThat(plan.changes().getFirst().notes().getFirst()).contains("deletes it");
  }

  @Test
  void asManyVersionsStayAsTheEntryKeeps() {
    there("pve-1", NEW);
    for (String version : List.of("0.8", "0.9", "0.10", "1.0")) {
      brought("pve-1", "local:iso/os-" + version + ".iso", version);
    }
    DesiredImages declared =
        declared("\"obsolete\": \"delete\", ", ENTRY + ", \"node\": \"pve-1\", \"keep\": 3}");
    assertThat(ids(plan(declared)))
        .containsExactly(
            "images/pve-1/local:iso/os-0.9.iso/delete", "images/pve-1/local:iso/os-0.8.iso/delete");
  }

  @Test
  void strictCallsOthersFilesObsoleteToo() {
    there("pve-1", NEW, "local:iso/foreign.iso", "local:vztmpl/x.tar.zst");
    String only = ENTRY + ", \"node\": \"pve-1\"}";
    assertThat(plan(declared("\"obsolete\": \"delete\", ", only)).steps()).isEmpty();
    assertThat(ids(plan(declared("\"obsolete\": \"delete\", \"strict\": true, ", only))))
        .containsExactly(
            "images/pve-1/local:iso/foreign.iso/delete",
            "images/pve-1/local:vztmpl/x.tar.zst/delete");
  }

  @Test
  void anEmptyManifestMeansNothingGoes() {
    brought("pve-1", OLD, "1.0");
    KindPlanner.Fragment plan = plan(declared("\"obsolete\": \"delete\", \"strict\": true, "));
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.changes()).isEmpty();
  }

  @Test
  void whatAGuestOrAManifestUsesNeverGoes() {
    brought("pve-1", OLD, "1.0");
    there("pve-1", NEW);
    DesiredImages declared =
        declared("\"obsolete\": \"delete\", ", ENTRY + ", \"node\": \"pve-1\"}");
    used.add(new ImageObservation.Uses.Used("vm 100 a", "pve-1", OLD));
    assertThat(plan(declared).steps()).isEmpty();
    used.clear();
    used.add(new ImageObservation.Uses.Used("vm 100 a", "pve-2", OLD));
    assertThat(plan(declared).steps()).as("another node's local file").hasSize(1);
    used.clear();
    guests =
        "[{\"type\": \"vm\", \"vmid\": 300, \"hostname\": \"a\", \"template\": \"" + OLD + "\"}]";
    assertThat(plan(declared).steps()).isEmpty();
    guests =
        "[{\"type\": \"vm\", \"vmid\": 300, \"hostname\": \"a\","
            + " \"options\": {\"ide2\": \""
            + OLD
            + ",media=cdrom\"}}]";
    assertThat(plan(declared).steps()).isEmpty();
    guests = "[]";
    unread.put("vm 101 b", "node pve-2 is offline");
    assertThat(plan(declared).steps()).as("nobody can tell").isEmpty();
  }

  @Test
  void nothingThatMayNotGoEverDoes() {
    long seed = Seeds.or(1);
    var random = new Random(seed);
    for (int round = 0; round < 2_000; round++) {
      files.clear();
      records.clear();
      used.clear();
      Set<String> mine = new TreeSet<>();
      for (int i = 0; i < random.nextInt(6); i++) {
        String version = random.nextInt(3) + "." + random.nextInt(12);
        String volume = "local:iso/os-" + version + ".iso";
        if (random.nextBoolean()) {
          brought("pve-1", volume, version);
          mine.add(volume);
        } else {
          there("pve-1", volume);
        }
        if (random.nextInt(3) == 0) {
          used.add(new ImageObservation.Uses.Used("vm 100", "pve-1", volume));
        }
      }
      int keep = 1 + random.nextInt(3);
      KindPlanner.Fragment plan =
          plan(
              declared(
                  "\"obsolete\": \"delete\", ",
                  ENTRY + ", \"node\": \"pve-1\", \"keep\": " + keep + "}"));
      for (Step step : plan.steps()) {
        if (step.operation() instanceof ImageOperation.Delete delete) {
          String shown = "seed " + seed + ", round " + round + ": " + delete.volume();
          assertThat(mine).as(shown).contains(delete.volume());
          assertThat(used).as(shown).noneMatch(one -> one.volume().equals(delete.volume()));
          assertThat(delete.volume()).as(shown).isNotEqualTo(NEW);
        }
      }
    }
  }
}
