package pivm.engine.model.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.Clusters;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.GuestConfigFile;
import pivm.proxmox.config.WordList;

/**
 * A container is given as its name and MAC address, a VM also with its UUID and creation time. A
 * dash stands for a missing mark.
 */
class SameGuestTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                              | earlier    | now        | tasks              | fate
          untouched                           | wiki 1     | wiki 1     | unasked            | SAME
          renamed                             | wiki 1     | docs 1     |                    | SAME
          renamed, no logs                    | wiki 1     | docs 1     | gap                | SAME
          new card                            | wiki 1     | wiki 2     |                    | SAME
          moved away, and a clone came        | wiki 1     | docs 2     |                    | IN_DOUBT
          renamed, new card, no logs          | wiki 1     | docs 2     | gap                | IN_DOUBT
          new card, no logs                   | wiki 1     | wiki 2     | gap                | IN_DOUBT
          replaced                            | wiki 1     | docs 2     | destroy create     | REPLACED
          replaced, same name                 | wiki 1     | wiki 2     | destroy create     | REPLACED
          replaced, same MAC                  | wiki 1     | docs 1     | destroy create     | REPLACED
          replaced by a clone, despite a gap  | wiki 1     | wiki 2     | destroy gap        | REPLACED
          its node was reinstalled            | wiki 1     | wiki 2     | create             | REPLACED
          another type                        | wiki 1     | wiki 1 1 1 | unasked            | REPLACED
          no card                             | wiki -     | wiki -     | gap                | SAME
          no card, replaced                   | wiki -     | wiki -     | destroy create     | REPLACED
          restored under its former name      | wiki 1     | docs 1     | destroy restore    | RESTORED
          restored, unique                    | wiki 1     | wiki 2     | destroy this       | RESTORED
          restored, unique and renamed        | wiki 1     | docs 2     | this:1             | RESTORED
          the same, from an unread backup     | wiki 1     | docs 2     | this               | IN_DOUBT
          restored from before its new card   | wiki 1     | wiki 2     | this:2             | RESTORED
          restored over its successor         | wiki 1     | wiki 3     | create this:1      | RESTORED
          its successor is restored           | wiki 1     | wiki 2     | create this:2      | IN_DOUBT
          its predecessor is restored         | wiki 1     | docs 2     | this:2             | REPLACED
          overwritten by a namesake           | wiki 1     | wiki 2     | other              | REPLACED
          overwritten from a pipe             | wiki 1     | wiki 2     | restore            | IN_DOUBT
          restored, then replaced             | wiki 1     | wiki 2     | this destroy       | REPLACED
          seen gone, and the logs have ended  | !wiki 1    | wiki 2     | gap                | REPLACED
          seen gone, and back                 | !wiki 1    | wiki 1     | gap                | RESTORED
          VM renamed, new card                | db 1 1 1   | sql 2 1 1  | unasked            | SAME
          VM with an edited UUID              | db 1 1 1   | db 1 2 1   |                    | SAME
          VM replaced, no logs                | db 1 1 1   | db 1 2 2   | gap                | REPLACED
          VM replaced, with its UUID          | db 1 1 1   | db 1 1 2   | destroy create     | REPLACED
          VM cloned again                     | db 1 1 1   | db 2 2 1   | destroy            | REPLACED
          VM cloned or restored               | db 1 1 1   | db 2 2 1   | gap                | IN_DOUBT
          VM restored, unique                 | db 1 1 1   | sql 2 2 1  | destroy this       | RESTORED
          VM overwritten by its sibling       | db 1 1 1   | db 2 2 1   | other              | REPLACED
          an entry with its MAC               | ?db 1 1 -  | sql 1 2 2  | unasked            | SAME
          an entry with its UUID              | ?db 1 1 -  | sql 2 1 2  | unasked            | SAME
          an entry with only its name right   | ?db 1 1 -  | db 2 2 2   |                    | IN_DOUBT
          an entry that changes the MAC       | ?wiki 1    | wiki 2     | create             | SAME
          the same, after a destruction       | ?wiki 1    | wiki 2     | destroy create     | IN_DOUBT
          the same, no logs                   | ?wiki 1    | wiki 2     | gap                | IN_DOUBT
          a bare entry                        | ?wiki -    | wiki 2     | unasked            | SAME
          a bare entry that renames           | ?wiki -    | docs 2     | gap                | SAME
          a bare entry after a destruction    | ?wiki -    | docs 2     | destroy            | IN_DOUBT
          """)
  void marksAndTasksDecide(
      String name, String earlier, String now, @Nullable String tasks, Fate fate) {
    GuestIdentity known =
        GuestIdentity.of(
            guest(earlier.replaceAll("[?!]", "")), earlier.startsWith("?") ? null : Instant.EPOCH);
    GuestIdentity stored = earlier.startsWith("!") ? known.asGone() : known;

    for (GuestIdentity form : List.of(stored, stored.masked())) {
      assertThat(
              SameGuest.judge(
                      GuestIdentity.parse(form.text()),
                      guest(now),
                      () -> tasks(Objects.toString(tasks, "")))
                  .fate())
          .as(name)
          .isEqualTo(fate);
    }
  }

  @Test
  void aHalfMadeGuestIsNotJudged() {
    GuestIdentity known = GuestIdentity.of(guest("db 1 1 1"), Instant.EPOCH);
    for (String config : List.of("memory: 128", "name: other\nlock: create")) {
      assertThat(
              SameGuest.judge(known, guest(GuestType.QEMU, config), () -> tasks("unasked")).fate())
          .isEqualTo(Fate.UNSEEN);
    }
  }

  @Test
  void aGuestIsOnlyGoneWithQuorum() {
    Inventory seen = PlanningWorld.standard().inventory();
    var split =
        Clusters.plain("lab", "", false, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), false);

    assertThat(SameGuest.missing(777, seen)).isEqualTo(Fate.GONE);
    assertThat(SameGuest.missing(777, seen.withCluster(split))).isEqualTo(Fate.UNSEEN);
    assertThat(SameGuest.missing(777, seen.withNodes(new TreeMap<>()))).isEqualTo(Fate.UNSEEN);
  }

  private static GuestTasks tasks(String words) {
    assertThat(words).isNotEqualTo("unasked");
    List<GuestTasks.Event> events = new ArrayList<>();
    for (String word : WordList.split(words.replace("gap", ""))) {
      String[] parts = word.toUpperCase(Locale.ROOT).split(":", -1);
      events.add(
          new GuestTasks.Event(
              GuestTasks.Action.valueOf(parts[0].replaceAll("THIS|OTHER", "RESTORE_OF_$0_VMID")),
              Instant.EPOCH,
              "root@pam",
              parts.length == 1 ? null : GuestIdentity.of(guest("saved " + parts[1]), null)));
    }
    return new GuestTasks(events, words.contains("gap") ? "a gap" : "");
  }

  private static ObservedGuest guest(String words) {
    Object[] marks = words.split(" ", -1);
    String config =
        marks.length == 2
            ? "hostname: %s\nnet0: name=eth0,hwaddr=BC:24:11:00:00:0%s"
            : "name: %s\nnet0: virtio=BC:24:11:00:00:0%s\nsmbios1: uuid=%s\nmeta: ctime=%s";
    return guest(
        marks.length == 2 ? GuestType.LXC : GuestType.QEMU,
        config.formatted(marks).replaceAll("\n.*-", ""));
  }

  private static ObservedGuest guest(GuestType type, String text) {
    GuestConfig config = GuestConfigFile.read(type, text.getBytes(StandardCharsets.UTF_8)).config();
    return new ObservedGuest(
        type,
        101,
        "",
        "pve-01",
        PowerState.STOPPED,
        false,
        config.lock(),
        0,
        0,
        0,
        null,
        new TreeSet<>(),
        null,
        config,
        null,
        null);
  }
}
