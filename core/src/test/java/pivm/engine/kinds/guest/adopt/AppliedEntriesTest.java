package pivm.engine.kinds.guest.adopt;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.entry;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.DeclaredBefore;

/**
 * The record of applied entries, so that settings removed from an entry are removed from the guest.
 */
class AppliedEntriesTest {
  private static final String CARD = "'net0': 'virtio,bridge=vmbr0'";

  private static DeclaredBefore named(String... parts) {
    var all = new TreeMap<Integer, SortedSet<String>>();
    all.put(310, new TreeSet<>(List.of(parts)));
    return new DeclaredBefore(new TreeSet<>(), all);
  }

  private static DeclaredBefore after(
      DeclaredBefore before, String manifest, PlanningWorld world, List<Change> done) {
    return AppliedEntries.after(before, PlanningWorld.read(manifest), done, world.inventory());
  }

  @Test
  void aGuestThatWasMadeIsAsItsEntryWantsItUntilItIsDestroyed() {
    String manifest = entry("vm", CARD);
    List<Change> made = PlanningWorld.standard().plan(manifest).changes();
    PlanningWorld there = PlanningWorld.standard().stoppedVm(310, "name: db");
    assertThat(after(named("net0.tag"), manifest, there, made))
        .isEqualTo(DeclaredBefore.complete(310).withName(310, "db"));
    assertThat(after(DeclaredBefore.UNKNOWN, manifest, PlanningWorld.standard(), made))
        .isEqualTo(DeclaredBefore.UNKNOWN);

    String absent = entry("vm", "'state': 'absent'");
    List<Change> destroyed = there.plan(absent).changes();
    var both = new DeclaredBefore(new TreeSet<>(List.of(310)), named("net0.tag").parts());
    assertThat(after(both, absent, PlanningWorld.standard(), destroyed))
        .isEqualTo(DeclaredBefore.UNKNOWN);
    assertThat(after(DeclaredBefore.complete(310), manifest, there, there.plan(manifest).changes()))
        .isEqualTo(DeclaredBefore.complete(310).withName(310, "db"));
  }

  /** The part was declared before and no longer is. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "net0: virtio,bridge=vmbr0,tag=4                                    | true",
        "net0: virtio,bridge=vmbr0,tag=4 / net0> virtio,bridge=vmbr0        | true",
        "net0: virtio,bridge=vmbr0                                          | false",
        "onboot: 1                                                          | false",
      })
  void whatWasNamedOnceIsRememberedUntilItIsGone(String config, boolean remembered) {
    PlanningWorld world =
        PlanningWorld.standard().stoppedVm(310, "name: db\n" + config.replace(" / ", "\n"));
    SortedSet<String> parts =
        after(named("net0.tag"), entry("vm", CARD), world, List.of()).parts().get(310);
    assertThat(parts).contains("net0.bridge");
    if (remembered) {
      assertThat(parts).contains("net0.tag");
    } else {
      assertThat(parts).doesNotContain("net0.tag");
    }
  }

  @Test
  void whatCannotBeLookedUpIsNotForgotten() {
    PlanningWorld world =
        PlanningWorld.standard()
            .stoppedVm(310, "name: db")
            .with(310, guest -> guest.withConfig(null));
    assertThat(after(named("net0.tag"), entry("vm", null), world, List.of()).parts())
        .isEqualTo(named("net0.tag").parts());
    PlanningWorld read = PlanningWorld.standard().stoppedVm(310, "name: db");
    assertThat(after(named("quantum.spin"), entry("vm", null), read, List.of()).parts())
        .isEqualTo(named("quantum.spin").parts());
    assertThat(
            after(DeclaredBefore.UNKNOWN, entry("vm", CARD), PlanningWorld.standard(), List.of()))
        .isEqualTo(new DeclaredBefore(new TreeSet<>(), new TreeMap<>(Map.of())));
  }
}
