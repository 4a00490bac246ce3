package pivm.engine.kinds.keep;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Side;

final class SensitiveChangesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # kind      | path          | declared      | in Proxmox    | only by name
          backup-jobs | prune-backups | keep-daily=7  | keep-daily=14 | false
          backup-jobs | prune-backups | keep-daily=7  | keep-daily=6  | true
          backup-jobs | prune-backups | keep-daily=7  |               | true
          backup-jobs | schedule      | 02:00         | 23:30         | false
          backup-jobs | schedule      | sat 02:00     | 02:00         | false
          backup-jobs | schedule      | 02:00         | mon..fri 2:00 | true
          backup-jobs | schedule      | 02:00         | 2020-01-01    | true
          backup-jobs | enabled       | 1             | 0             | true
          backup-jobs | enabled       | 0             | 1             | false
          backup-jobs | vmid.210      | 210,300       | 300           | true
          backup-jobs | vmid.300      | 210,300       | 210           | false
          backup-jobs | vmid.210      | 300           | 210,300       | false
          backup-jobs | exclude       |               | 210           | true
          backup-jobs | storage       | pbs           | local         | true
          backup-jobs | script        |               | /root/x.sh    | true
          backup-jobs | compress      | lzo           | zstd          | false
          storages    | content       | backup,iso    | iso           | true
          storages    | content       | backup,iso    | backup        | false
          storages    | prune-backups |               | keep-last=1   | true
          pools       | comment       | a             | b             | false
          pools       | comment       | a             | password: b   | true
          users       | enable        | 0             | 1             | true
          """)
  void whatWeakensTheClusterIsOnlyKeptByName(
      String kind,
      String path,
      @Nullable String declared,
      @Nullable String actual,
      boolean byName) {
    String key = FieldSelection.key(path);
    var change =
        ProxmoxChange.of(
            new Difference(
                ClusterCollections.get(kind).asSubject("one"),
                key,
                actual,
                declared,
                Side.PROXMOX,
                true,
                List.of(path)),
            "one");

    String reason =
        SensitiveChanges.ofObject(
            change,
            actual == null ? Map.of() : Map.of(key, actual),
            vmid -> vmid == 210,
            Instant.parse("2027-01-03T12:00:00Z"));

    assertThat(reason != null).isEqualTo(byName);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mp0.ro     | /srv/media,mp=/media,ro=1 | false
          mp0.ro     | /srv/media,mp=/media      | true
          mp0.mp     | /srv/media,mp=/films      | false
          mp0.volume | /etc,mp=/media            | true
          mp0        | /srv/media,mp=/media,ro=1 | true
          """)
  void aBindMountIsOnlyKeptByNameIfItGivesMoreAccess(String field, String value, boolean byName) {
    PlanningWorld world = PlanningWorld.standard();
    world.runningContainer(210, "hostname: wiki\nmp0: " + value);
    ObservedGuest guest = Objects.requireNonNull(world.inventory().guest(210));
    var difference =
        new Difference(guest.asSubject(), field, "new", "old", Side.PROXMOX, true, List.of(field));

    assertThat(SensitiveChanges.ofGuest(ProxmoxChange.of(difference, "210"), guest) != null)
        .isEqualTo(byName);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          Root password: hunter2                                  ; true
          **Password**: hunter2                                   ; true
          DB_PASS=hunter2                                         ; true
          the password is swordfish                               ; true
          pw hunter2                                              ; true
          admin / hunter2                                         ; true
          postgres://app:hunter2@db/app                           ; true
          GPU passthrough: 01:00.0                                ; false
          Password manager for the family                         ; false
          Login: https://wiki.example.org:8443/                   ; false
          <a href="https://ko-fi.com/community_scripts">Tip</a>   ; false
          """)
  void passwordsInNotesAreRecognized(String notes, boolean secret) {
    assertThat(Notes.seemToHoldPassword(Notes.KEY, notes)).isEqualTo(secret);
  }
}
