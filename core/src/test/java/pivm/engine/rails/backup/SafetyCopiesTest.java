package pivm.engine.rails.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.OwnSnapshot;

/** Each rule is tried on snapshots and on backups. */
class SafetyCopiesTest {
  private static final Instant NOW = Instant.parse("2027-01-31T00:00:00Z");
  private static final Duration WEEK = Duration.ofDays(7);
  private static final Map<Character, CopyPurpose> PURPOSES =
      Map.of(
          'c',
          CopyPurpose.CHANGE,
          'u',
          CopyPurpose.UPDATE,
          'f',
          CopyPurpose.FAILED_UPDATE,
          'e',
          CopyPurpose.EMPTY_UPDATE,
          '?',
          CopyPurpose.UNKNOWN);

  /** {@code u3} is a copy from before an update three days ago; {@code u3!} is damaged. */
  private static SafetyCopies copies(SafetyCopy.Form form, String words) {
    return new SafetyCopies(
        Stream.of(words.split(" "))
            .map(id ->
                new SafetyCopy(
                    form,
                    id,
                    NOW.minus(Duration.ofDays(Integer.parseInt(id.replaceAll("\\D", "")))),
                    new OwnSnapshot.Label(
                        Objects.requireNonNull(PURPOSES.get(id.charAt(0))), "", "", ""),
                    "same",
                    !id.endsWith("!")))
            .toList(),
        "");
  }

  private static String ids(List<SafetyCopy> copies) {
    return copies.isEmpty()
        ? "-"
        : copies.stream().map(SafetyCopy::id).collect(Collectors.joining(" "));
  }

  private static String id(@Nullable SafetyCopy copy) {
    return copy == null ? "-" : copy.id();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # copies, rollback, before the update, replaced, expired, reused by a change, by an update
          c0,       c0, -,  c0,    -,  c0, -
          u0,       u0, u0, -,     -,  u0, u0
          u2 e0,    u2, u2, e0,    -,  -,  -
          u2 c0,    c0, u2, c0,    -,  c0, -
          u9 u2 c1, c1, u2, c1 u9, u9, c1, -
          e8,       e8, -,  e8,    e8, -,  -
          ?3,       ?3, ?3, -,     -,  -,  -
          u3 u0!,   u3, u3, u0!,   -,  -,  -
          u7,       u7, u7, u7,    -,  -,  -
          f9 f8 e1, f8, f8, e1 f8, f8 f9, -, -
          f9 u2,    u2, u2, f9,    f9, -,  -
          """)
  void bothFormsFollowTheSameRules(
      String words,
      String rollback,
      String update,
      String replaced,
      String expired,
      String byChange,
      String byUpdate) {
    Instant yesterday = NOW.minus(Duration.ofDays(1));
    for (SafetyCopy.Form form : SafetyCopy.Form.values()) {
      SafetyCopies copies = copies(form, words);
      assertThat(
              List.of(
                  id(copies.wayBack()),
                  id(copies.beforeUpdate()),
                  ids(copies.replacedBy(form, WEEK, NOW)),
                  ids(copies.expired(NOW.minus(WEEK))),
                  id(copies.reusable(CopyPurpose.CHANGE, "same", yesterday)),
                  id(copies.reusable(CopyPurpose.UPDATE, "same", yesterday))))
          .containsExactly(rollback, update, replaced, expired, byChange, byUpdate);
      assertThat(copies.reusable(CopyPurpose.CHANGE, "other", yesterday)).isNull();
    }
  }

  @Test
  void aBackupOutlastsSnapshotsAndTheNewestNeverExpires() {
    var copies = new SafetyCopies(copies(SafetyCopy.Form.BACKUP, "c20 c9").all(), "c9");
    assertThat(copies.replacedBy(SafetyCopy.Form.SNAPSHOT, WEEK, NOW)).isEmpty();
    assertThat(ids(copies.expired(NOW))).isEqualTo("c20");
  }

  @Test
  void laterCopiesTellWhetherARollbackRevertsAnUpdate() {
    SafetyCopies copies = copies(SafetyCopy.Form.SNAPSHOT, "c4 u3 c2 e1");
    assertThat(Stream.of("c4", "u3", "c2", "e1", "mine").filter(copies::revertsUpdate))
        .containsExactly("c4", "u3");
  }

  @Test
  void releasedNotesAreReadAndThoseOfAnUpdateAreHiddenFromTheirCleanUp() {
    String released = "PIVM pre_automation_backup, guest 1a2b, ";
    var notes = new BackupNotes("1a2b", "9f", CopyPurpose.UNKNOWN);
    assertThat(BackupNotes.parse(released + "config 9f")).isEqualTo(notes);
    assertThat(BackupNotes.parse(released + "config 9f, keep this!")).isNull();
    for (CopyPurpose purpose : CopyPurpose.values()) {
      String text = notes.with(purpose).text();
      assertThat(BackupNotes.parse(text)).isEqualTo(notes.with(purpose));
      assertThat(text.startsWith(released)).isEqualTo(!purpose.isUpdate());
    }
  }
}
