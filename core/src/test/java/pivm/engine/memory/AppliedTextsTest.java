package pivm.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppliedTextsTest {
  private static final String COMMITTED =
      """
      {
        "profiles": {"small": {"swap": 64}},
        "guests": [
          {"vmid": 101, "type": "lxc", "hostname": "wiki", "template": "EXISTING", "profile": "small", "memory": 256, "cores": 1},
          {"vmid": 102, "type": "lxc", "hostname": "vpn", "template": "EXISTING", "profile": "small", "memory": 128}
        ]
      }
      """;
  private static final Map<String, List<String>> EDITS =
      Map.of(
          "memory", List.of("\"memory\": 256", "\"memory\": 512"),
          "cores", List.of("\"cores\": 1", "\"cores\": 2"),
          "profile", List.of("\"swap\": 64", "\"swap\": 32"),
          "comment", List.of("\"vmid\": 102,", "\"vmid\": 102, \"//\": \"soon\","),
          "password",
              List.of("\"vpn\",", "\"vpn\", \"options\": {\"env\": \"DB_PASSWORD=hunter2\"},"),
          "passwordInNotes",
              List.of("\"vpn\",", "\"vpn\", \"options\": {\"description\": \"root / hunter2\"},"),
          "newProfile", List.of("\"profiles\": {", "\"profiles\": {\"big\": {\"cores\": 8},"),
          "newGuest",
              List.of(
                  "128}",
                  "128},\n    {\"vmid\": 103, \"type\": \"lxc\", \"hostname\": \"db\", \"template\": \"EXISTING\", \"profile\": \"big\"}"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          memory cores               | 101.cores | false | memory              | Change wiki (101): memory 256 → 512
          memory cores               | none      | false | memory cores        | Change wiki (101): memory 256 → 512, cores 1 → 2
          memory profile             | 102.swap  | true  | memory              | Change wiki (101): memory 256 → 512
          profile                    | none      | false | profile             | Change small in profiles: swap 64 → 32
          memory comment             | none      | false | memory              | Change wiki (101): memory 256 → 512
          comment                    | none      | true  | comment             | Change vpn (102): // soon
          memory password            | none      | true  | memory              | Change wiki (101): memory 256 → 512
          memory passwordInNotes     | none      | true  | memory              | Change wiki (101): memory 256 → 512
          memory newProfile newGuest | 103.*     | false | memory              | Change wiki (101): memory 256 → 512
          cores newProfile newGuest  | 101.cores | false | newProfile newGuest | Add db (103), big in profiles
          """)
  void onlyWhatIsInEffectIsCommitted(
      String edits, String waiting, boolean all, String expected, String subject) {
    var judge = new GuestTextJudge(_ -> null);
    Map<String, String> now = with(edits);
    FieldSet changed = Objects.requireNonNull(judge.between(with(""), now));
    FieldSet unapplied = changed.only(one -> (one.id() + "." + one.path()).matches(waiting));
    AppliedTexts.Result result =
        Objects.requireNonNull(
            new AppliedTexts(with(""), now, changed, unapplied, all ? null : now, judge)
                .separate(Set.of()));
    assertThat(result.texts()).isEqualTo(with(expected));
    assertThat(result.withPasswords()).hasSize(edits.contains("password") ? 1 : 0);
    assertThat(
            new CommitMessage(with(""), result.texts(), FieldSet.NONE)
                .text(false, List.of(), List.of()))
        .startsWith(subject + "\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          echo         | echo;TOKEN=hunter2      | echo              | 1
          echo $TOKEN  | echo $TOKEN;date        | echo $TOKEN;date  | 0
          echo         | sudo: NOPASSWD          | sudo: NOPASSWD    | 0
                       | no applied entry has it |                   | 0
          """)
  void aFileIsCommittedUnlessItGainsAPasswordOrIsUnused(
      @Nullable String was, String is, @Nullable String expected, int warnings) {
    AppliedTexts.Result result =
        Objects.requireNonNull(
            new AppliedTexts(
                    withFile(was),
                    withFile(is),
                    FieldSet.NONE,
                    FieldSet.NONE,
                    null,
                    new GuestTextJudge(_ -> null))
                .separate(Set.of()));
    assertThat(result.texts()).isEqualTo(withFile(expected));
    assertThat(result.withPasswords()).hasSize(warnings);
  }

  private static Map<String, String> withFile(@Nullable String lines) {
    var texts = new TreeMap<>(with(""));
    if (lines != null) {
      texts.put("hooks/start.sh", lines.replace(';', '\n'));
    }
    return texts;
  }

  @Test
  void theMessageLeavesOutWhatWasOnlyReformatted() {
    String file = "cluster/backup-jobs.json";
    String text = "{\"backup_jobs\": [{\"id\": \"a\", \"vmid\": [1,%s2], \"mode\": \"%s\"}]}";
    assertThat(
            new CommitMessage(
                    Map.of(file, text.formatted("", "stop")),
                    Map.of(file, text.formatted("\n", "suspend")),
                    FieldSet.NONE)
                .text(false, List.of(), List.of()))
        .contains("mode stop → suspend")
        .doesNotContain("vmid");
  }

  @Test
  void theMessageTellsEditsFromChangesInProxmox() {
    var adoption = new CommitMessage.Adoption(with("cores"), with("cores memory"), Set.of());
    assertThat(
            new CommitMessage(with(""), adoption.after(), FieldSet.NONE)
                .text(false, List.of(adoption), List.of("1a2b")))
        .isEqualTo(
            """
            Change wiki (101): cores; from Proxmox: change wiki (101): memory

            Applied:
            - Change wiki (101): cores 1 → 2

            From Proxmox:
            - Change wiki (101): memory 256 → 512

            PIVM-Run: 1a2b
            """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | From Proxmox: remove wiki (101); add blog (101)
          false | From Proxmox: rename wiki to blog (101): cores 1 → 2
          """)
  void theMessageTellsASuccessorFromARename(boolean replaced, String subject) {
    Map<String, String> after =
        Map.of(
            GuestTextJudge.FILE,
            String.valueOf(with("cores").get(GuestTextJudge.FILE)).replace("wiki", "blog"));
    var adoption = new CommitMessage.Adoption(with(""), after, replaced ? Set.of(101) : Set.of());

    assertThat(
            new CommitMessage(with(""), after, FieldSet.NONE)
                .text(false, List.of(adoption), List.of()))
        .startsWith(subject + "\n");
  }

  private static Map<String, String> with(String edits) {
    String text = COMMITTED;
    for (String name : edits.split(" ", -1)) {
      List<String> edit = EDITS.getOrDefault(name, List.of("", ""));
      text = text.replace(edit.getFirst(), edit.getLast());
    }
    return Map.of(GuestTextJudge.FILE, text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          access      | {"users": [%s]}                                   | ''  | {"id": "sam@pve"} | Add sam@pve in users
          backup-jobs | {"backup_jobs": [{"id": "nightly", "vmid": [%s]}]} | 100 | 100, 108          | Change nightly in backup jobs: vmid +108
          backup-jobs | {"backup_jobs": [%s]}                             | ''  | {"id": "1e47703e-aa25-498f-9187-1dc3459b3df0"} | Add 1e47703e in backup jobs
          permissions | {"permissions": [%s]}                             | ''  | {"path": "/", "user": "sam@pve"} | Change permissions: path=/ user=sam@pve
          """)
  void theMessageNamesOtherKinds(String name, String text, String was, String now, String subject) {
    String file = "cluster/" + name + ".json";
    assertThat(
            new CommitMessage(
                    Map.of(file, text.replace("%s", was)),
                    Map.of(file, text.replace("%s", now)),
                    FieldSet.NONE)
                .text(false, List.of(), List.of()))
        .startsWith(subject + "\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "text": "sesame", "mode": "0600" |   | cluster/nodes.json, files */etc/a
          "text": "sesame", "mode": 640    |   | cluster/nodes.json, files */etc/a
          "text": "sesame", "mode": "0644" |   |
          "source": "a", "mode": "0600"    |   | a
          "source": "a"                    | a | a
          "source": "a"                    |   |
          """)
  void aPrivateFileIsNotCommitted(String fields, @Nullable String closed, @Nullable String left) {
    Map<String, String> texts =
        Map.of(
            "cluster/nodes.json",
            "{\"files\": [{\"id\": \"*/etc/a\", " + fields + "}]}",
            "a",
            "sesame");
    assertThat(HiddenPasswords.gained(Map.of(), texts, closed == null ? Set.of() : Set.of(closed)))
        .extracting(ManifestParts.Part::words)
        .isEqualTo(left == null ? List.of() : List.of(left));
  }

  @Test
  void aSudoersFileIsCommittedDespiteItsMode() {
    String nodes =
        """
        {"files": [{"id": "*/etc/sudoers.d/anna", "text": "anna ALL=(ALL) ALL", "mode": "0440"}]}
        """;
    assertThat(HiddenPasswords.gained(Map.of(), Map.of("cluster/nodes.json", nodes), Set.of()))
        .isEmpty();
  }
}
