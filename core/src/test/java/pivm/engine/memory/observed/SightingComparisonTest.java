package pivm.engine.memory.observed;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.report.ObservedText;
import pivm.proxmox.GuestType;

class SightingComparisonTest {
  /**
   * Each event is a second and either a reading of container 101, which takes two seconds, or a run
   * that sets one of its keys. A reading has its config, only lists it, lacks it, or may not see
   * it.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the first reading         | 10 cores=1                                  |
          a change, with its span   | 10 cores=1; 20 cores=1; 30 cores=2          | 20-32 cores 1 → 2
          an unread config          | 10 cores=1; 20 listed; 30 cores=2           | 10-32 cores 1 → 2
          the first config          | 10 listed; 20 cores=2                       |
          created                   | 10 none; 20 cores=1                         | 10-22 created
          destroyed                 | 10 cores=1; 20 none                         | 10-22 destroyed
          a narrow token            | 10 cores=1; 20 hidden; 30 cores=1           |
          a wider token             | 10 hidden; 20 cores=1                       |
          a stale reading           | 10 cores=1; 30 cores=2; 20 cores=1          | 10-32 cores 1 → 2
          an overlapping reading    | 10 cores=1; 30 cores=2; 31 cores=1          | 10-32 cores 1 → 2
          a stale list              | 10 cores=1; 30 none; 20 cores=1             | 10-32 destroyed
          a clock that is set back  | 900 cores=1; 20 cores=2                     | 20-22 cores 1 → 2
          a run                     | 10 cores=1; 15 run cores=2; 20 cores=2      |
          a killed run              | 10 cores=1; 15 killed cores=2; 20 cores=2   |
          beside a run              | 10 cores=1; 15 run cores=2; 20 cores=2 tty=1 | 10-22 tty none → 1
          after a run               | 10 cores=1; 15 run cores=2; 20 cores=3      | 10-22 cores 2 → 3
          like an earlier run       | 5 run cores=2; 10 cores=1; 20 cores=2       | 10-22 cores 1 → 2
          a snapshot                | 10 cores=1; 20 cores=1 parent=one           |
          another spelling          | 10 features=fuse=1,nesting=1; 20 features=nesting=1,fuse=1 |
          a note                    | 10 description=one; 20 description=two      | 10-22 description changed
          a rename                  | 10 hostname=one; 20 hostname=two            | 10-22 hostname one → two
          """)
  void onlyWhatWasReadTwiceAndNoRunExplainsIsAChange(
      String name, String events, @Nullable String expected) {
    LastSeen last = LastSeen.nothing("salt");
    List<OwnWrite> writes = new ArrayList<>();
    List<String> found = new ArrayList<>();
    for (String event : List.of(events.split("; "))) {
      List<String> words = List.of(event.split(" "));
      Instant at = Instant.ofEpochSecond(Long.parseLong(words.getFirst()));
      var values = new TreeMap<String, String>();
      words.stream()
          .filter(one -> one.contains("="))
          .forEach(one -> values.put(one.split("=", 2)[0], one.split("=", 2)[1]));
      if (words.contains("run") || words.contains("killed")) {
        writes.addAll(OwnWrite.of(run(at, values.firstEntry(), words.contains("run")), false));
        continue;
      }
      var result =
          SightingComparison.of(
              last,
              sighting(words, values),
              new SightingComparison.Times(
                  at, at.plusSeconds(2), Instant.ofEpochSecond(100), false),
              new Given(writes, !words.contains("hidden")));
      last = result.last();
      result
          .changes()
          .forEach(one ->
              found.add(
                  one.after().getEpochSecond()
                      + "-"
                      + one.seen().getEpochSecond()
                      + " "
                      + ObservedText.what(one)));
    }
    assertThat(String.join("; ", found)).as(name).isEqualTo(Objects.toString(expected, ""));
  }

  private static Sighting sighting(List<String> words, Map<String, String> config) {
    var sighting = new Sighting();
    sighting.lists().put(Address.GUESTS, !words.contains("hidden"));
    Map<String, String> type = Map.of("type", "lxc");
    if (words.contains("listed") || !config.isEmpty()) {
      sighting
          .objects()
          .add(
              new Sighting.Seen(
                  ObjectKey.guest(101),
                  "lxc 101",
                  config.isEmpty()
                      ? Map.of(ObjectPart.MAIN, type)
                      : Map.of(ObjectPart.MAIN, type, ObjectPart.CONFIG, config)));
    }
    return sighting;
  }

  private static Run run(Instant at, Map.Entry<String, String> set, boolean ends) {
    String step = "101/configure";
    var call =
        new Operation.Configure(
            GuestType.LXC,
            101,
            new TreeMap<>(Map.of(set.getKey(), Setting.of(set.getValue()))),
            new TreeSet<>());
    List<JournalRecord> lines =
        List.of(
            new JournalRecord.Changing(
                at,
                step,
                List.of(
                    new FieldChange(set.getKey(), null, set.getValue(), ChangeEffect.NONE, ""))),
            new JournalRecord.Intent(at, step, 1, call, "pve-1", null, ""),
            new JournalRecord.Outcome(at, step, StepStatus.DONE, "", List.of()));
    return new Run("run", lines.subList(0, ends ? 3 : 2), 0);
  }

  private record Given(List<OwnWrite> all, boolean sees) implements SightingComparison.Evidence {
    @Override
    public List<OwnWrite> writes(Instant since) {
      return all;
    }

    @Override
    public GuestTasks tasks(int vmid, Instant since) {
      return GuestTasks.NONE;
    }

    @Override
    public boolean wouldShow(ObjectKey object, Map<String, String> values) {
      return sees;
    }
  }
}
