package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;

class HeldGuestTest {
  /** A guest is given as its name and the last digit of its MAC address, an entry as its name. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                       | held  | entry | now   | entry | ends
          the same guest               | web 1 |       | web 1 |       | false
          renamed                      | web 1 |       | db 1  | db    | false
          a new card                   | web 1 |       | web 2 |       | false
          gone                         | web 1 | web   |       |       | true
          gone, and held elsewhere     | web 1 |       |       |       | false
          gone, but still declared     | web 1 |       |       | web   | false
          a new entry                  | web 1 |       |       | db    | true
          replaced                     | web 1 |       | db 2  |       | true
          replaced and imported        | web 1 | web   | db 2  | db    | true
          reworked under its entry     | web 1 |       | db 2  | web   | false
          its own entry renames it     | web 1 | db    |       | db    | false
          not created yet              |       | web   |       | web   | false
          not created yet, elsewhere   |       |       |       |       | false
          an earlier release's         |       | web   | db 2  |       | false
          an earlier release's, gone   |       | web   |       |       | true
          """)
  void aHoldEndsWhenItsGuestNeitherExistsNorIsDeclared(
      String name,
      @Nullable String held,
      @Nullable String heldEntry,
      @Nullable String now,
      @Nullable String entry,
      boolean ends) {
    Hold hold =
        new Hold(
                210,
                Instant.EPOCH,
                Hold.Cause.HELD,
                "",
                heldEntry == null ? Hold.ANY_ENTRY : Hold.entry(entry(heldEntry)))
            .on(
                held == null
                    ? null
                    : GuestIdentity.of(
                            Objects.requireNonNull(cluster(held).guest(210)), Instant.EPOCH)
                        .masked());

    assertThat(
            hold.hasLostItsGuest(
                entry == null ? null : entry(entry),
                cluster(now),
                GuestMatches.NONE.withReplacedSinceHold(
                    name.startsWith("replaced") ? Set.of(210) : Set.of())))
        .as(name)
        .isEqualTo(ends);
  }

  private static Inventory cluster(@Nullable String guest) {
    PlanningWorld world = PlanningWorld.standard();
    if (guest != null) {
      world.runningContainer(
          210, "hostname: " + guest.replace(" ", "\nnet0: name=eth0,hwaddr=BC:24:11:00:00:0"));
    }
    return world.inventory();
  }

  private static DesiredGuest entry(String name) {
    String text =
        "[{'type': 'lxc', 'vmid': 210, 'template': 'EXISTING', 'hostname': '" + name + "'}]";
    return PlanningWorld.read(text.replace('\'', '"')).guests().getFirst();
  }
}
