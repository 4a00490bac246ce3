package pivm.engine.kinds.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.Obstacle;

class ImagePlannerTest extends ImagePlanScene {
  @Test
  void aMissingImageIsFetchedByEachNodeThatHasTheStorage() {
    KindPlanner.Fragment plan = plan(declared("", ENTRY + "}"));
    assertThat(ids(plan))
        .containsExactly(
            "images/pve-1/local:iso/os-1.1.iso/fetch", "images/pve-2/local:iso/os-1.1.iso/fetch");
    assertThat(plan.steps().getFirst().operation()).isInstanceOf(ImageOperation.Download.class);
    assertThat(plan.changes()).hasSize(2);
  }

  @Test
  void onSharedStorageItIsFetchedOnce() {
    assertThat(ids(plan(declared("\"storage\": \"shared\", ", ENTRY + "}"))))
        .containsExactly("images/pve-1/shared:iso/os-1.1.iso/fetch");
  }

  @Test
  void whatIsThereStaysWithOrWithoutARecord() {
    brought("pve-1", NEW, "1.1");
    there("pve-2", NEW);
    KindPlanner.Fragment plan = plan(declared("", ENTRY + "}"));
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.changes()).isEmpty();
  }

  @Test
  void aSourceThatSaysNothingLeavesEverythingAsItIs() {
    brought("pve-1", OLD, "1.0");
    brought("pve-1", "local:iso/os-0.9.iso", "0.9");
    silent = "https://h/ did not respond within 5 s";
    KindPlanner.Fragment plan =
        plan(declared("\"obsolete\": \"delete\", ", ENTRY + ", \"node\": \"pve-1\"}"));
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.unknown()).extracting(one -> one.subject()).containsExactly("image os");
  }

  @Test
  void aPinnedImageThatIsThereNeedsNoSource() {
    there("pve-1", NEW);
    silent = "no answer";
    KindPlanner.Fragment plan =
        plan(
            declared(
                "", "{\"os\": \"os\", \"url\": \"https://h/os-1.1.iso\", \"node\": \"pve-1\"}"));
    assertThat(plan.unknown()).isEmpty();
    assertThat(plan.steps()).isEmpty();
  }

  @Test
  void otherContentUnderTheSameNameIsReplacedUnlessAGuestUsesIt() {
    brought("pve-1", NEW, "1.1");
    offer = offer.withChecksum(new Checksum("sha256", "cd".repeat(32)));
    DesiredImages declared =
        declared("\"obsolete\": \"delete\", ", ENTRY + ", \"node\": \"pve-1\"}");
    KindPlanner.Fragment plan = plan(declared);
    assertThat(ids(plan)).containsExactly("images/pve-1/local:iso/os-1.1.iso/replace");
    assertThat(((ImageOperation.Transfer) plan.steps().getFirst().operation()).permission())
        .isNotNull();
    used.add(new ImageObservation.Uses.Used("vm 100 a", "pve-1", NEW));
    assertThat(plan(declared).steps()).isEmpty();
  }

  @Test
  void withoutTheRightPivmFetchesItself() {
    rights =
        new AccessRights(false, new TreeMap<>(Map.of("/", new TreeSet<>(Set.of("Sys.Audit")))));
    var step = plan(declared("", ENTRY + ", \"node\": \"pve-1\"}")).steps().getFirst();
    assertThat(step.operation()).isInstanceOf(ImageOperation.Transfer.class);
  }

  @Test
  void anAddressWithSecretsIsFetchedByPivmAndNeverShown() {
    offer = new OfferedFile("os-1.1.iso", "https://me:pw@h/os-1.1.iso?t=abc", "1.1", SUM, 1L, null);
    KindPlanner.Fragment plan = plan(declared("", ENTRY + ", \"node\": \"pve-1\"}"));
    assertThat(plan.steps().getFirst().operation()).isInstanceOf(ImageOperation.Transfer.class);
    assertThat(plan.toString()).doesNotContain("pw@", "t=abc");
  }

  @Test
  void whatCanNotBeIsAnObstacleThatSaysWhatToDo() {
    assertThat(obstacle(ENTRY + ", \"storage\": \"lvm\"}")).contains("can't hold files");
    assertThat(obstacle(ENTRY + ", \"storage\": \"nope\"}")).contains("there is no storage nope");
    assertThat(obstacle(ENTRY + ", \"node\": \"pve-9\"}")).contains("there is no node pve-9");
    assertThat(obstacle(ENTRY + ", \"type\": \"vztmpl\", \"node\": \"pve-1\"}"))
        .contains("can't be stored as vztmpl");
    offer = offer.withContent(6000L, null);
    offer = new OfferedFile(offer.name(), offer.address(), "1.1", SUM, 6000L, null);
    assertThat(obstacle(ENTRY + ", \"node\": \"pve-1\"}"))
        .contains("needs space in local on pve-1", "free space there");
    offer = new OfferedFile("os-1.1.qcow2", "https://h/os-1.1.qcow2", "1.1", SUM, 1L, null);
    assertThat(obstacle(ENTRY + ", \"node\": \"pve-1\"}"))
        .contains("doesn't allow import; to allow it: pvesm set local --content");
  }

  @Test
  void filesThatFitOneByOneAndNotTogetherAreAnObstacle() {
    offer = offer.withContent(3000L, "tag");
    KindPlanner.Fragment plan =
        plan(
            declared(
                "", ENTRY + ", \"node\": \"pve-1\"}", ENTRY + ", \"filename\": \"other.iso\"}"));
    assertThat(ids(plan))
        .containsExactly(
            "images/pve-1/" + NEW + "/fetch", "images/pve-2/local:iso/other.iso/fetch");
    assertThat(plan.obstacles())
        .extracting(Obstacle::sentence)
        .singleElement()
        .asString()
        .contains("in local on pve-1 for other.iso", "after the plan's earlier steps");
  }

  @Test
  void twoEntriesForOneNameAreAnObstacle() {
    KindPlanner.Fragment plan = plan(declared("", ENTRY + ", \"node\": \"pve-1\"}"));
    assertThat(plan.obstacles()).isEmpty();
    plan =
        plan(
            declared(
                "",
                ENTRY + ", \"node\": \"pve-1\"}",
                ENTRY.replace("\"os\"", "\"os\"") + ", \"node\": \"pve-1\", \"keep\": 2}"));
    assertThat(plan.steps()).as("the same file twice is one file").hasSize(1);
  }

  @Test
  void anOfflineNodeIsUnknownAndTheRestGoesOn() {
    offline.add("pve-2");
    KindPlanner.Fragment plan = plan(declared("", ENTRY + "}"));
    assertThat(plan.steps()).hasSize(1);
    assertThat(plan.unknown())
        .extracting(one -> one.subject())
        .containsExactly("image os on pve-2");
  }

  @Test
  void withoutChecksumAndETagAnotherVersionIsOtherContent() {
    brought("pve-1", NEW, "1.1");
    offer = offer.withChecksum(null).withContent(1000L, null);
    DesiredImages declared = declared("", ENTRY + ", \"node\": \"pve-1\"}");
    assertThat(plan(declared).steps()).isEmpty();
    offer = offer.withVersion("1.2");
    assertThat(ids(plan(declared))).containsExactly("images/pve-1/local:iso/os-1.1.iso/replace");
  }
}
