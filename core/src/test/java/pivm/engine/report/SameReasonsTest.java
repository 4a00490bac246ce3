package pivm.engine.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;

class SameReasonsTest {
  @Test
  void onlyAGuestsOwnNumberIsIgnoredWhenReasonsAreCompared() {
    assertThat(
            SameReasons.ofLines(
                List.of(
                    "lxc 100 a: costs $1: pivm guest start 100",
                    "pve-1 is slow",
                    "vm 101 b: costs $1: pivm guest start 101",
                    "vm 102: costs $1: pivm guest start 100",
                    "vm 105: costs $1: pivm guest start 105")))
        .containsExactly(
            "each of 3 guests (100-101, 105): costs $1: pivm guest start 100-101 105",
            "pve-1 is slow",
            "vm 102: costs $1: pivm guest start 100");
  }

  @Test
  void aWarningAboutManyEntriesHasThePlaceOfTheFirst() {
    List<Finding> findings =
        IntStream.range(100, 140)
            .mapToObj(vmid ->
                new Finding(
                    Finding.Severity.WARNING, new Place("a.json", vmid, 1), "vm " + vmid, "odd"))
            .toList();

    assertThat(SameReasons.warnings(findings))
        .containsExactly("warning: a.json:100:1: vm 100: odd (the same for vm 101 to vm 139)");
  }
}
