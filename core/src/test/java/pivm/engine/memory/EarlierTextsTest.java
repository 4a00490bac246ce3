package pivm.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.memory.FieldSet.Field;
import pivm.engine.memory.ManifestVersion.Cause;
import pivm.engine.memory.ManifestVersion.Event;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.proxmox.json.Json;

class EarlierTextsTest {
  private static final String START =
      """
      {"defaults": {"type": "lxc", "template": "EXISTING"},
       "profiles": {"p": {"swap": "1G"}},
       "guests": [
        {"vmid": 101, "memory": "1G"}, // web
        // the pair
        {"vmid": "102-103", "profile": "p"}
        // end
      ]}
      """;

  /** Each edit replaces a text. The table names them. */
  private static final Map<String, List<String>> EDITS =
      Map.ofEntries(
          edit("2G", "'memory': '1G'", "'memory': '2G'"),
          edit("3G", "'memory': '2G'", "'memory': '3G'"),
          edit("1024", "'memory': '1G'", "'memory': 1024"),
          edit("2048", "'memory': '1G'", "'memory': 2048"),
          edit("cores", "101,", "101, 'cores': 2,"),
          edit("4cores", "101,", "101, 'cores': 4,"),
          edit("restart", "101,", "101, 'restart': 'allowed',"),
          edit("health", "101,", "101, 'health': {'tcp': 80},"),
          edit("note", "// web", "// shop"),
          edit("other", "// the pair", "// both"),
          edit("pair", "'profile'", "'cores': 2, 'profile'"),
          edit("profile", "'swap': '1G'", "'swap': '2G'"),
          edit("default", "'lxc',", "'lxc', 'cores': 2,"),
          edit("grow", "102-103", "102-104"),
          edit("new", "\n  // end", ",\n  // end\n  // new\n  {'vmid': 105}"),
          edit("break", "]}", "]]"),
          edit("mend", "]]", "]}"));

  /**
   * @param history a cause with its edits; a request or comparison has its fields instead
   * @param reverted the values that the undo writes into the entries
   * @param cluster the edits that are in effect after the undo
   * @param expected the edits that the manifest keeps
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a hand edit        | FOUND 2G note restart; APPLY 101.memory | 101.memory.1024 | - | -
          two commands       | EDIT 2G; EDIT 3G cores; APPLY 101.memory 101.cores | 101.memory.1024 | - | -
          never reached      | FOUND 2G pair; APPLY 101.memory 102.cores 103.cores | 101.memory.1024 | - | -
          never created      | FOUND new; APPLY 105.* | - | - | -
          created since      | FOUND new; APPLY 105.* | - | new | new
          a grown range      | FOUND grow; APPLY 104.* | - | - | -
          a profile          | FOUND profile; APPLY 102.swap 103.swap | 102.swap.1024 | - | -
          half of a profile  | FOUND profile; APPLY 102.swap | 102.swap.1024 | - | -
          half of a range    | FOUND pair; APPLY 102.cores | - | - | -
          a default for one  | FOUND default; APPLY 102.cores | - | - | -
          in effect for one  | FOUND default; APPLY 102.cores | - | cores | default
          the same by chance | FOUND pair cores; APPLY 102.cores | - | - | cores
          an action          | FOUND note; ACTION 101.memory; FOLLOW_UP 2G | 101.memory.1024 | - | note
          after an error     | FOUND 2G break; EDIT mend; APPLY 101.memory | 101.memory.1024 | - | -
          an older edit      | EDIT cores; DRAFT 2G restart; APPLY_DRAFT 101.memory | 101.memory.1024 | - | cores
          an older note      | FOUND note; EDIT 2G; APPLY 101.memory | 101.memory.1024 | - | note
          a note in between  | EDIT 2G; FOUND note; APPLY 101.memory | 101.memory.1024 | - | note
          another entry      | FOUND 2G pair other; APPLY 101.memory | 101.memory.1024 | - | pair other
          edited since       | FOUND 2G; APPLY 101.memory; FOUND cores note | 101.memory.1024 | - | cores note
          the field since    | FOUND 2G; APPLY 101.memory; FOUND 3G | - | - | 2G 3G
          a pulled field     | FOUND cores 2G; APPLY 101.memory | 101.memory.1024 | cores | cores
          a pulled check     | FOUND health 2G; APPLY 101.memory | 101.memory.1024 | - | health
          a pulled value     | FOUND 2G 3G; APPLY 101.memory | 101.memory.2048 | 2G | 2048
          a stale text       | FOUND 2G; DRAFT 3G; APPLY_DRAFT 101.memory | 101.memory.1024 | - | 1024
          not reverted       | FOUND 2G cores; APPLY 101.memory 101.cores | - | 2G | 2G
          only drift         | FOUND cores; COMPARISON 101.*; APPLY 101.cores | 101.cores.4 | 4cores | 4cores
          """)
  void anUndoTakesBackTheRequestsEditsAndNoOthers(
      String name, String history, String reverted, String cluster, String expected) {
    String text = START;
    List<ManifestVersion> versions = new ArrayList<>();
    for (String step : ("FOUND -; " + history).split("; ", -1)) {
      String[] words = step.split(" ", 2);
      Cause cause = Cause.valueOf(words[0]);
      boolean edits = !cause.isRequest() && cause != Cause.COMPARISON;
      text = edits ? edited(text, words[1]) : text;
      List<Field> fields =
          words(edits ? "-" : words[1])
              .map(one -> Field.ofGuest(Integer.parseInt(one[0]), one[1]))
              .toList();
      versions.add(
          new ManifestVersion(
              cause.isRequest() ? "request" : "",
              Event.of(cause, new FieldSet(fields)),
              folder(text)));
    }
    String byFields =
        EntryEdit.apply(
            text,
            words(reverted)
                .map(one ->
                    new EntryEdit(
                        Integer.parseInt(one[0]), List.of(one[1]), Json.of(Long.parseLong(one[2]))))
                .toList());
    DesiredState actual = GuestTextJudge.read(folder(edited(START, cluster))).value();
    var judge =
        new GuestTextJudge(vmid ->
            Optional.ofNullable(actual.guest(vmid)).map(GuestValues::declared).orElse(null));

    assertThat(
            EarlierTexts.of(versions, "request", folder(byFields), FieldSet.NONE, _ -> true, judge)
                .texts())
        .as(name)
        .isEqualTo(folder(edited(START, expected)));
  }

  @Test
  void aPasswordOnlyComesBackIfTheManifestStillHasIt() {
    Map<String, String> before =
        folder(START.replace("101,", "101, \"options\": {\"env\": {\"DB_PASS\": \"sesame\"}},"));
    var all = new HashMap<>(before);
    all.put("hook.sh", "TOKEN=sesame");
    var present = new HiddenPasswords();
    Map<String, String> stored = present.hide(all);

    assertThat(stored.toString()).doesNotContain("sesame");
    assertThat(present.reveal(stored)).isEqualTo(before);
    assertThat(HiddenPasswords.areIn(new HiddenPasswords().reveal(stored))).isTrue();
  }

  private static Stream<String[]> words(String cell) {
    return Stream.of(cell.split(" "))
        .filter(word -> !word.equals("-"))
        .map(word -> word.split("\\."));
  }

  private static String edited(String text, String names) {
    String edited = text;
    for (String[] name : words(names).toList()) {
      List<String> edit = Objects.requireNonNull(EDITS.get(name[0]));
      assertThat(edited).contains(edit.getFirst());
      edited = edited.replace(edit.getFirst(), edit.getLast());
    }
    return edited;
  }

  private static Map<String, String> folder(String text) {
    return Map.of(GuestTextJudge.FILE, text);
  }

  private static Map.Entry<String, List<String>> edit(String name, String from, String to) {
    return Map.entry(name, Stream.of(from, to).map(one -> one.replace("'", "\"")).toList());
  }
}
