package pivm.engine.memory.observed;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.memory.observed.ObservedChange.Action;
import pivm.engine.memory.observed.ObservedChange.Field;
import pivm.engine.model.identity.Fate;
import pivm.proxmox.config.WordList;

class ObservedUndoTest {
  /** Each field is {@code NAME FROM TO}, with a dash for no value. */
  private static ObservedChange change(String object, Action action, String fields, long seen) {
    String[] key = object.split(" ", 2);
    UnaryOperator<@Nullable String> value = word -> "-".equals(word) ? null : word;
    return ObservedChange.of(
        new ObjectKey(key[0], key[1]),
        "vm 100 web",
        null,
        action,
        Stream.of(fields.split("; "))
            .map(one -> one.split(" ", 3))
            .map(one -> new Field(one[0], value.apply(one[1]), value.apply(one[2])))
            .toList(),
        Instant.EPOCH,
        Instant.ofEpochSecond(seen));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          guests 100 | CHANGED | memory 512 1024; cores - 2; cpu host -; onboot 1 -  | memory cores cpu onboot |
          guests 100 | CHANGED | net0 - virtio; ciuser a b; sshkeys a b; tags a b    | net0 ciuser sshkeys tags |
          guests 100 | CHANGED | name a b; pool - shop; ha.state - started           | name pool ha.state |
          guests 100 | CHANGED | power running stopped                               | power  |
          guests 100 | CHANGED | power suspended running                             |        | can't set it back
          guests 100 | CHANGED | ha.comment a b                                      |        | can't set it back
          guests 100 | CHANGED | scsi0 lv:a,size=1G lv:a,size=2G                     |        | can't shrink
          guests 100 | CHANGED | scsi0 lv:a,size=1G lv:a,size=2G,ssd=1               | scsi0  | can't shrink
          guests 100 | CHANGED | scsi0 lv:a,size=1G nas:a,size=1G; unused0 - lv:a    |        | newest data
          guests 100 | CHANGED | scsi0 lv:a lv:b; scsi1 lv:b lv:a                    | scsi0 scsi1 |
          guests 100 | CHANGED | scsi1 lv:a,size=1G -; unused0 - lv:a                | scsi1  |
          guests 100 | CHANGED | scsi1 - lv:a,size=1G; unused0 lv:a -                | scsi1  |
          guests 100 | CHANGED | unused0 lv:a -                                      |        | pivm backups 100
          guests 100 | CHANGED | unused0 - lv:a                                      |        | none of its settings
          guests 100 | CHANGED | template - 1                                        |        | template
          guests 100 | CHANGED | description - (hidden); memory 512 1024             | memory | aren't recorded
          guests 100 | CHANGED | cipassword (hidden) -                               |        | aren't recorded
          guests 100 | ADDED   | memory - 512                                        |        | never destroys
          guests 100 | REMOVED | memory 512 -                                        |        | pivm backups 100
          pools shop | ADDED   | comment - Shop                                      | comment |
          storages a | REMOVED | type dir -; path /a -                               | type path |
          storages a | ADDED   | type - pbs; encryption-key - (hidden)               |        | deletes no data
          replication-jobs 100-0 | ADDED | target - pve-2                            |        | deletes no data
          network pve-1/vmbr1 | REMOVED | type bridge -                              | type   |
          network pve-1/eth1  | ADDED   | type - eth                                 |        | only adds and removes
          gadgets a  | CHANGED | size 1 2                                            |        | doesn't know gadgets
          """)
  void onlySettingsComeBack(
      String object, Action action, String fields, @Nullable String back, @Nullable String reason) {
    ObservedUndo undo = ObservedUndo.of(change(object, action, fields, 1), Fate.SAME);

    assertThat(undo.change().fields()).map(Field::name).isEqualTo(WordList.split(back));
    assertThat(undo.whyNot() == null).isEqualTo(back != null);
    assertThat(undo.remains())
        .hasSize(reason == null ? 0 : 1)
        .allSatisfy(one -> assertThat(one.what() + one.way()).contains(reason));
  }

  @Test
  void aGuestDoesNotGetItsPredecessorsValues() {
    ObservedChange edit = change("guests 100", Action.CHANGED, "memory 512 1024", 1);
    ObservedChange removal = change("guests 100", Action.REMOVED, "memory 1024 -", 2);
    ObservedChange addition = change("guests 100", Action.ADDED, "memory - 1024", 2);
    ObservedChange own = change("guests 100", Action.CHANGED, "memory 1024 2048", 3);

    assertThat(ObservedUndo.of(edit, List.of(removal)).whyNot()).contains("gone");
    assertThat(ObservedUndo.of(edit, List.of(removal, addition)).whyNot()).contains("replaced");
    assertThat(ObservedUndo.of(edit, Fate.IN_DOUBT).asRun().vmids()).isEmpty();
    assertThat(ObservedUndo.of(own, List.of(removal, addition)).whyNot()).isNull();
  }
}
