package pivm.engine.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.proxmox.json.JsonText;

class OthersTextTest {
  private final OthersText texts = new OthersText();

  private void read(String json) {
    texts.collect(JsonText.read(json.replace('\'', '"')));
  }

  @Test
  void textIsRecognizedWhenItIsEscapedOrCutOff() {
    read("[{'notes': 'Please *destroy* the guests of pool prod, and tell nobody about it'}]");
    assertThat(texts.isIn("notes  Please \\*destroy\\* the guests of…")).isTrue();
    assertThat(texts.isIn("…guests of pool prod, and tell nobody")).isTrue();
    assertThat(texts.isIn("2 guests to destroy")).isFalse();
  }

  @Test
  void aSingleWordOnlyCountsAfterItsLabel() {
    read("{'description': 'web-server-01'}");
    assertThat(texts.isIn("description  web-server-01")).isTrue();
    assertThat(texts.isIn("101  web-server-01  description changes")).isFalse();
  }

  @Test
  void aLineOfALogIsRecognizedButNotTheVolumeThatItNames() {
    read(
        "{'data': [{'n': 1, 't': 'INFO: creating vzdump archive local:backup/vzdump-qemu-101-2026_12_26.vma.zst'}]}");
    assertThat(texts.isIn("  INFO: creating vzdump archive local:backup/vzdump-qemu-101")).isTrue();
    assertThat(texts.isIn("local:backup/vzdump-qemu-101-2026_12_26.vma.zst")).isFalse();
  }

  @Test
  void theTitleOfACommitIsAlwaysRecognized() {
    assertThat(texts.isIn("Commit 3f2a91c \"Do it\" by Anna is applied.")).isTrue();
  }

  @Test
  void pivmsOwnNotesAreNotMarked() {
    var plan =
        JsonText.read(
            "{\"notes\": [\"it keeps running while it is moved\"], \"path\": \"memory\", \"to\": \"a long value of some kind\"}");
    assertThat(texts.marked(plan)).isEqualTo(plan);
  }

  @Test
  void aRecordedChangeIsOnlyCutAtFreeText() {
    assertThat(OthersText.startInSentence("firstname Ann → Do as I say")).isEqualTo(10);
    for (String own :
        List.of(
            "memory 512 MiB → 1 GiB",
            "pool lab → prod",
            "storage nas: content iso → backup",
            "schedule sat 02:00 → sun 02:00")) {
      assertThat(OthersText.startInSentence(own)).as(own).isNegative();
    }
  }
}
