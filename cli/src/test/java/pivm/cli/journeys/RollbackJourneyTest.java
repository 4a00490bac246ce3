package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Scheduled snapshots never cost a person the way back to their own. */
class RollbackJourneyTest extends Journey {
  /** What the unit {@code pivm-guests} runs. */
  private static final String TIMER =
      "PIVM_ACTOR=timer:pivm-guests pivm apply guests cluster/ --yes --quiet";

  @Test
  void aRollbackCrossesAScheduledSnapshot() throws Exception {
    String storage = Variables.need("CT_STORAGE");
    assumeTrue(
        api.call(onNode("/storage/" + storage + "/status"))
            .asObject()
            .text("type", "")
            .equals("zfspool"),
        storage + " isn't ZFS, which only rolls back to its latest snapshot");
    Guest wiki = container("journey-wiki");
    String data = wiki.writeData();
    type("pivm snapshot journey-wiki good");
    wiki.writeData();
    type("pivm guest set journey-wiki keep_snapshots=hourly=2 --apply");
    type(TIMER + ownToken(""));
    assertThat(snapshots(wiki)).hasSize(2).anyMatch(name -> name.startsWith("scheduled_"));
    wiki.writeData();

    type("pivm rollback journey-wiki --to good");

    assertThat(wiki.booted().data()).isEqualTo(data);
    assertThat(snapshots(wiki)).containsExactly("good");
  }

  private List<String> snapshots(Guest guest) {
    return api.call(onNode("/lxc/" + guest.vmid() + "/snapshot")).objects().stream()
        .map(snapshot -> snapshot.text("name", ""))
        .filter(name -> !name.equals("current"))
        .toList();
  }
}
