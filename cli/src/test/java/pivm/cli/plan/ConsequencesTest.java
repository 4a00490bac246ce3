package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.simulator.config.Kind;

/** A plan says what gets worse and asks first, whichever field or command causes it. */
@Tag("long")
final class ConsequencesTest extends CollectionsFixture {
  private static final String YEAR = "keep-daily=7,keep-monthly=12";
  private static final String NIGHTLY = "{'id': 'nightly', ";
  private static final String ALL_ON_NAS = "'all': true, 'storage': 'nas', ";

  @BeforeEach
  void backUpEveryNight() throws IOException {
    declare("storages", NAS + ", " + NAS.replace("'nas'", "'offsite'").replace("/b", "/c"));
    declare("pools", "{'id': 'infra'}, {'id': 'lab'}");
    guests(existing(101, "'pool': 'infra'"));
    applied(here().run("apply", "--yes"));
    declare("storages", "");
    guests("");
    job("nightly", "schedule", "02:00", "storage", "nas", "pool", "infra", "prune-backups", YEAR);
    for (int month = 0; month < 10; month++) {
      simulation.cluster().addBackup(101, "nas", Duration.ofDays(31L * month).plusHours(3));
    }
  }

  /** Returns the section as a terminal shows it, in one line. */
  private String consequences() {
    String plan = pivm("plan", "--output", "markdown");
    return plan.contains("### Consequences")
        ? plan.replaceAll(".*### Consequences (.*?) ###.*", "$1").replace("\\", "")
        : "";
  }

  private void waitsForApproval() {
    InProcess.Result result = here().run("apply", "--yes");
    assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.UNCONFIRMED);
  }

  private void approve() {
    List<String> words = new ArrayList<>(List.of("apply", "--yes"));
    Pattern.compile("--confirm (\\w{8})")
        .matcher(pivm("apply", "--yes"))
        .results()
        .map(found -> found.group(1))
        .distinct()
        .forEach(id -> words.addAll(List.of("--confirm", id)));
    applied(here().run(words.toArray(String[]::new)));
  }

  /** A way to a consequence. */
  interface Route {
    void take(ConsequencesTest test) throws IOException;
  }

  private static Named<Route> route(String name, Route route) {
    return Named.of(name, route);
  }

  private static Named<Route> byJob(String fields) {
    return route(fields, test -> test.declare("backup-jobs", NIGHTLY + fields + "}"));
  }

  private static Named<Route> byStorage(String fields) {
    return route(
        fields, test -> test.declare("storages", "{'id': 'nas', 'type': 'nfs', " + fields + "}"));
  }

  static Stream<Named<Route>> routesToNoBackups() {
    return Stream.of(
        byJob("'state': 'absent'"),
        byJob("'enabled': false"),
        byJob("'pool': 'lab'"),
        byJob("'vmid': [102]"),
        byJob("'all': true, 'exclude': [101]"),
        byJob("'node': 'pve-2'"),
        byStorage("'disable': true"),
        byStorage("'nodes': ['pve-2']"),
        byStorage("'content': 'iso'"),
        route("another pool", test -> test.guests(existing(101, "'pool': 'lab'"))),
        route(
            "a node on which the job doesn't run",
            test -> {
              test.job(
                  "nightly", "schedule", "02:00", "storage", "nas", "all", "1", "node", "pve-1");
              test.guests(existing(101, "'node': 'pve-2', 'node_policy': 'pin'"));
            }));
  }

  @ParameterizedTest
  @MethodSource("routesToNoBackups")
  void everyRouteToAGuestWithoutBackupsAsksFirst(Route route) throws IOException {
    route.take(this);

    assertThat(consequences())
        .containsPattern("\\*\\*worse\\*\\* db-101[^:]*: no longer backed up: ");
    waitsForApproval();
    assertThat(pivm("backups")).doesNotContainPattern("db-101[^\n]{0,60}(in no job|can't run)");
    approve();
    assertThat(pivm("backups", "--output", "json"))
        .containsPattern("\"vmid\": ?101, ?\"state\": ?\"no_job\"|unusable_storage");
  }

  static Stream<Named<Route>> routesToFewerBackups() {
    String hourly = "{'id': 'hourly', 'schedule': 'hourly', ";
    String[] idle = {
      "schedule", "hourly", "storage", "nas", "vmid", "101", "prune-backups", "keep-last=2"
    };
    return Stream.of(
        route(
            "a second job",
            test ->
                test.declare(
                    "backup-jobs", hourly + ALL_ON_NAS + "'prune-backups': 'keep-last=2'}")),
        byJob("'schedule': 'hourly', 'prune-backups': 'keep-last=2'"),
        existingJob(idle, "enabled", "0", hourly + "'enabled': true}"),
        existingJob(idle, "remove", "0", hourly + "'remove': true}"),
        existingJob(idle, "storage", "offsite", hourly + "'storage': 'nas'}"),
        existingJob(idle, "vmid", "102", hourly + "'vmid': [101, 102]}"),
        route(
            "a guest that names the job",
            test -> {
              test.job("hourly", with(idle, "vmid", "102"));
              test.guests(existing(101, "'backup_job': 'hourly'"));
            }),
        route(
            "a job that follows the storage",
            test -> {
              test.declare(
                  "storages", "{'id': 'nas', 'type': 'nfs', 'prune-backups': 'keep-last=2'}");
              test.declare("backup-jobs", hourly + "'all': true, 'storage': 'nas'}");
            }));
  }

  private static Named<Route> existingJob(
      String[] fields, String field, String value, String entry) {
    return route(
        "a job with " + field + " " + value,
        test -> {
          test.job("hourly", with(fields, field, value));
          test.declare("backup-jobs", entry);
        });
  }

  private static String[] with(String[] fields, String field, String value) {
    return Stream.concat(Stream.of(fields), Stream.of(field, value)).toArray(String[]::new);
  }

  @ParameterizedTest
  @MethodSource("routesToFewerBackups")
  void everyRouteToShorterRetentionAsksFirst(Route route) throws IOException {
    route.take(this);

    assertThat(consequences())
        .contains(
            "**worse** db-101: backups reach back 2 hours instead of 12 months",
            "which deletes 9 existing backups");
    waitsForApproval();
    approve();
  }

  @Test
  void theTerminalShowsConsequencesBelowTheChanges() throws IOException {
    declare(
        "backup-jobs",
        "{'id': 'hourly', 'schedule': 'hourly', " + ALL_ON_NAS + "'prune-backups': 'keep-last=2'}");

    assertThat(pivm("plan"))
        .contains(
            "worse lxc 101 db-101 backups reach back 2 hours instead of 12 months: hourly also prunes the backups of nightly on nas",
            "better lxc 102 db-102 now backed up by hourly");
    assertThat(pivm("plan", "--output", "json"))
        .contains("backup_retention")
        .containsPattern("\"pruned_backups\": ?9");
    approve();
    assertThat(pivm("backups")).contains("hourly also prunes the backups of nightly on nas");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'schedule': '21:00'",
        "'schedule': '2,14:00'",
        "'prune-backups': 'keep-daily=14,keep-monthly=12'",
        "'prune-backups': 'keep-daily=0'",
        "'prune-backups': null",
        "'prune-backups': 'keep-daily=7,keep-weekly=4,keep-monthly=12'",
        "'all': true"
      })
  void aChangeThatMakesNothingWorseNeedsNoApproval(String fields) throws IOException {
    declare("backup-jobs", NIGHTLY + fields + "}");

    assertThat(consequences()).doesNotContain("**worse**");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aJobThatMayNotPruneAsksBeforeItWouldFail() throws IOException {
    declare("backup-jobs", NIGHTLY + "'remove': false}");

    assertThat(consequences())
        .isEqualTo(
            "- **worse** db-101: nightly will fail once its retention is reached on nas, because remove is off");
    waitsForApproval();
  }

  @Test
  void anotherStorageThatKeepsLessAsksFirst() throws IOException {
    declare("backup-jobs", NIGHTLY + "'storage': 'offsite', 'prune-backups': 'keep-last=1'}");

    assertThat(consequences())
        .contains("offsite instead of nas, where backups reach back 1 day instead of 12 months");
    waitsForApproval();
  }

  @Test
  void aJobCanBeReplacedByOneOnAnotherStorage() throws IOException {
    declare(
        "backup-jobs",
        NIGHTLY
            + "'enabled': false}, {'id': 'far', 'schedule': '14:00', 'pool': 'infra', 'storage': 'offsite'}");

    assertThat(consequences())
        .isEqualTo("- **changed** db-101: backed up to offsite instead of nas");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aNewGuestAsksBeforeItsJobPrunesTheBackupsOfAnEarlierOne() throws IOException {
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            300,
            "pve-1",
            "hostname: old\nrootfs: local-lvm:vm-300-disk-0,size=4G\n",
            false);
    simulation.cluster().addBackup(300, "nas", Duration.ofDays(3));
    here().confirmed("guest", "remove", "300", "--yes");
    guests("{" + NEW_GUEST + ", 'pool': 'infra'}");

    assertThat(consequences())
        .contains("web: nightly would prune the backups of an earlier guest with this VMID on nas");
  }

  @Test
  void rarerBackupsAskFirst() throws IOException {
    declare("backup-jobs", NIGHTLY + "'schedule': 'sat 02:00'}");

    assertThat(consequences())
        .contains("db-101: the time between backups is up to 7 days instead of 1 day");
    waitsForApproval();
  }

  @Test
  void losingOneOfTwoStoragesAsksFirst() throws IOException {
    job("weekly", "schedule", "sun 03:00", "storage", "offsite", "all", "1");
    declare("backup-jobs", "{'id': 'weekly', 'exclude': [101]}");

    assertThat(consequences())
        .isEqualTo("- **worse** db-101: no longer backed up to offsite: excluded from weekly");
    waitsForApproval();
  }

  @Test
  void aFirstJobAsksBeforeItPrunesBackupsThatWereMadeByHand() throws IOException {
    simulation.cluster().addBackup(102, "nas", Duration.ofDays(200));
    simulation.cluster().addBackup(102, "nas", Duration.ofDays(300)).protect(true);
    declare(
        "backup-jobs",
        "{'id': 'db', 'schedule': '03:00', 'vmid': [102], 'storage': 'nas', 'prune-backups': 'keep-last=1'}");

    assertThat(consequences())
        .contains(
            "db-102: db would prune the existing backups on nas, which deletes 1 existing backup");
    waitsForApproval();
  }

  @Test
  void takingADiskOutOfTheBackupsAsksFirst() throws IOException {
    simulation
        .cluster()
        .addGuest(
            Kind.QEMU,
            300,
            "pve-1",
            "name: files\nmemory: 512\nscsi0: local-lvm:vm-300-disk-0,size=4G\nscsi1: local-lvm:vm-300-disk-1,size=8G\n",
            false);
    guests(
        "{'type': 'vm', 'vmid': 300, 'template': 'EXISTING', 'options': {'scsi1': 'local-lvm:8,backup=0'}}");

    assertThat(consequences())
        .isEqualTo("- **worse** files: the disk scsi1 is no longer backed up");
    waitsForApproval();
    approve();
  }

  @Test
  void aGuestThatCouldNoLongerStartAsksFirst() throws IOException {
    simulation
        .cluster()
        .addGuest(
            Kind.QEMU,
            300,
            "pve-1",
            "name: files\nmemory: 512\nscsi0: local-lvm:vm-300-disk-0,size=4G\n",
            false);
    declare("storages", "{'id': 'local-lvm', 'type': 'lvmthin', 'nodes': ['pve-2']}");

    assertThat(consequences()).contains("**worse** db-101, db-102, files: can no longer start: ");
    waitsForApproval();
  }

  @Test
  void aGuestWaitsForTheJobThatWillCoverItsNewPool() throws IOException {
    guests(existing(101, "'pool': 'lab'"));
    declare(
        "backup-jobs",
        "{'id': 'lab', 'schedule': '02:00', 'pool': 'lab', 'storage': 'nas', 'prune-backups': '"
            + YEAR
            + "'}");
    assertThat(consequences()).isEmpty();
    meanwhile(cluster ->
        cluster.backupJobs().put("lab", new TreeMap<>(Map.of("vmid", "102", "schedule", "02:00"))));

    assertThat(here().run("apply", "--yes").exit()).isNotEqualTo(ExitCode.DONE);

    assertThat(pivm("plan")).contains("pool infra");
  }

  @Test
  void aJobThatAppearsAfterThePlanIsNotPruned() throws IOException {
    declare(
        "backup-jobs",
        "{'id': 'db', 'schedule': 'hourly', 'vmid': [102], 'storage': 'nas', 'prune-backups': 'keep-last=2'}");
    meanwhile(cluster ->
        cluster
            .backupJobs()
            .put(
                "yearly",
                new TreeMap<>(
                    Map.of(
                        "vmid",
                        "102",
                        "schedule",
                        "02:00",
                        "storage",
                        "nas",
                        "prune-backups",
                        YEAR))));

    assertThat(pivm("apply", "--yes")).contains("more destructive than the plan showed");

    assertThat(job("db")).isEmpty();
  }

  @Test
  void aNewGuestInNoJobIsMentionedWithoutAQuestion() throws IOException {
    guests("{" + NEW_GUEST + "}");

    assertThat(consequences())
        .isEqualTo("- **changed** web: won't be backed up: not in any backup job");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aJobThatProtectsItsBackupsAsksBeforeItWouldReachTheLimit() throws IOException {
    declare("storages", "{'id': 'nas', 'type': 'nfs', 'max-protected-backups': 3}");
    applied(here().run("apply", "--yes"));
    declare("backup-jobs", NIGHTLY + "'protected': true}");

    assertThat(consequences()).contains("nightly will fail", "max-protected-backups is 3");
    waitsForApproval();
  }

  @Test
  void aNewStorageIsListedBeforeAJobMayPruneThere() throws IOException {
    declareJobOnNewStorage();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          var reply = answer.apply(request);
          if (request.path().equals("/storage") && request.parameters().containsKey("export")) {
            for (int day = 1; day <= 3; day++) {
              simulation.cluster().addBackup(102, "old", Duration.ofDays(day));
            }
          }
          return reply;
        });

    assertThat(pivm("apply", "--yes"))
        .contains("old may hold earlier backups", "more destructive than the plan showed");

    assertThat(job("db")).isEmpty();
    assertThat(consequences()).contains("db would prune the existing backups on old");
    waitsForApproval();
  }

  @Test
  void aJobOnANewEmptyStorageNeedsNoApproval() throws IOException {
    declareJobOnNewStorage();

    applied(here().run("apply", "--yes"));
  }

  private void declareJobOnNewStorage() throws IOException {
    declare("storages", NAS.replace("'nas'", "'old'").replace("/b", "/old"));
    declare(
        "backup-jobs",
        "{'id': 'db', 'schedule': '02:00', 'vmid': [102], 'storage': 'old', 'prune-backups': 'keep-last=1'}");
  }

  @Test
  void aNewJobIsToldThatAnotherPrunesItsBackups() throws IOException {
    declare(
        "backup-jobs",
        "{'id': 'archive', 'schedule': 'monthly', 'vmid': [101], 'storage': 'nas', 'prune-backups': 'keep-yearly=10'}");

    assertThat(consequences())
        .contains("archive won't keep as much as it says, because nightly also prunes");
  }
}
