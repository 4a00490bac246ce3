package pivm.engine.report.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.Rail;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.Plans;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.plan.PlanReport.StepState;
import pivm.proxmox.GuestType;

/** Complete terminal output of plans. */
class PlanTextTest {
  private static final Instant TONIGHT = Instant.parse("2026-12-17T21:00:00Z");

  @Test
  void aPlanOfManyGuestsFitsOnAScreenAndBeginsWithTheAnswer() {
    assertThat(PlanText.of(Plans.ofADay(), Plans.screen(80), TONIGHT))
        .isEqualTo(
            """
            3 guests to create, 37 to change, 1 to destroy:
            2 need your approval, 1 is blocked

            Needs approval
              - destroy    jenkins-old         scsi0, 32 GiB        vm 147, pve-3
                             1 snapshot is lost too. Last backup: 6 Nov, 41 days old. Never
                             tested.
                             Up for 41 days: jenkins, ssh; ports tcp/22, tcp/8080.
              ! restart    db-01               memory 32 → 48 GiB   vm 203, pve-1
                             Up for 41 days: postgresql; ports tcp/5432. Last time it was
                             down for 41 s.

            Blocked
              x no memory  build-07            new, 8 GiB           vm 227, pve-5
                             9.9 GiB are missing to keep 20 % free on pve-5.

            Scheduled for tonight 22:00
              ~ live       web-01 to web-34    memory 1 → 1.5 GiB   34 lxc, 4 nodes
              + create     cache-03, cache-04  4 GiB, 2 cores       lxc 412-413, pve-4
              ~ live       erp-01              node pve-2 → pve-4   vm 231, pve-2
              ~ live       mail-01             scsi1 400 → 600 GiB  vm 118, pve-3

            36 guests get a snapshot first.
            """);
  }

  @Test
  void thePageGetsNotesWithoutGuestCommandsWhateverTheirWording() {
    PlanReport report =
        Plans.blockedBy(
            Rail.LOCK,
            "not now",
            Advice.guest(", so try ", "start", 100),
            Advice.guest(", so try ", "start", 101));

    List<PlanGroup.Line> lines = PlanGroup.of(report, Plans.pipe().dates()).getFirst().lines();

    assertThat(lines)
        .flatMap(PlanGroup.Line::notes)
        .containsExactly(
            "Not now, so try pivm guest start 100", "Not now, so try pivm guest start 101");
    assertThat(lines).flatMap(PlanGroup.Line::pageNotes).containsExactly("Not now.", "Not now.");
  }

  @Test
  void oneGrantCommandReplacesThoseOfTheVerdicts() {
    var advice = new Advice(Advice.Kind.GRANT, ", so run pveum one", List.of("pveum one"));
    PlanReport each = Plans.blockedBy(Rail.RIGHTS, "a privilege is missing", advice);
    var all =
        new PlanReport(
            each.id(),
            each.summary(),
            each.changes(),
            each.steps(),
            each.obstacles(),
            each.verdicts(),
            each.confirmations(),
            each.preflights(),
            each.foreign(),
            each.unknown(),
            each.coverage(),
            each.seen(),
            "pveum all",
            List.of(),
            List.of());

    assertThat(PlanText.of(each, Plans.screen(120), TONIGHT)).contains("so run pveum one\n");
    assertThat(
            List.of(
                PlanText.of(all, Plans.screen(120), TONIGHT),
                PlanDetails.of(all, 100, Plans.screen(120))))
        .allSatisfy(text ->
            assertThat(text)
                .contains("A privilege is missing.\n", "pveum all")
                .doesNotContain("pveum one"));
  }

  @Test
  void programsGetALineForEachGuestWithoutGroups() {
    String text = PlanText.of(Plans.ofADay(), Plans.pipe(), TONIGHT);

    assertThat(text.lines())
        .contains("live  lxc 307  web-07  pve-4  memory 1 → 1.5 GiB")
        .filteredOn(line -> line.startsWith("live  lxc "))
        .hasSize(34);
    assertThat(text).contains("vm 147  jenkins-old  pve-3  scsi0, 32 GiB  needs approval");
  }

  @Test
  void everyWidthIsKeptUnlessANameIsLonger() {
    for (int width = 50; width <= 160; width += 7) {
      int most = width;
      assertThat(PlanText.of(Plans.ofADay(), Plans.screen(width), null).lines())
          .allSatisfy(line -> assertThat(line.length()).isLessThanOrEqualTo(most));
    }
  }

  @Test
  void coloursDoNotMoveAnythingAndOldScreensGetAscii() {
    OutputMedium plain = Plans.screen(80);
    var coloured = new OutputMedium(80, ScreenStyle.COLOUR, true, plain.dates());
    var old = new OutputMedium(80, new ScreenStyle(false, false), true, plain.dates());

    String text = PlanText.of(Plans.ofADay(), coloured, null);
    assertThat(text).contains("\u001b[31m- destroy\u001b[0m");
    assertThat(text.replaceAll("\u001b\\[[0-9;]*m", ""))
        .isEqualTo(PlanText.of(Plans.ofADay(), plain, null));
    assertThat(PlanText.of(Plans.ofADay(), old, null))
        .contains("memory 1 -> 1.5 GiB")
        .matches(Pattern.compile("[\\x00-\\x7f]+"));
  }

  @Test
  void whatCouldNotBeCheckedIsNeverLeftOut() {
    var plan = new Plans().live("lxc 210 cache-01", "pve-1", Plans.field("memory", "6144", "4096"));
    for (int i = 1; i <= 41; i++) {
      plan.offline(String.format("lxc %d app-%02d", 500 + i, i), "its node pve-3 is offline");
    }
    assertThat(PlanText.of(plan.report(195), Plans.screen(80), TONIGHT))
        .isEqualTo(
            """
            1 guest to change. 41 could not be checked.

            Scheduled for tonight 22:00
              ~ live     cache-01          memory 6 → 4 GiB  lxc 210, pve-1

            Not checked
              ? offline  app-01 to app-41                    lxc 501-541
                           Its node pve-3 is offline.

            1 guest gets a snapshot first.
            """);
  }

  @Test
  void aChangeThatWaitsForARestartIsSaidToWait() {
    var waits = new FieldChange("memory", "32768", "49152", ChangeEffect.PENDING, "restart: never");
    PlanReport plan =
        new Plans().change("vm 203 db-01", "pve-1", ChangeAction.PENDING, waits).report(195);

    assertThat(PlanText.of(plan, Plans.screen(80), null))
        .isEqualTo(
            """
            1 change waits for a restart.

              ! waits  db-01  memory 32 → 48 GiB  vm 203, pve-1
            """);
  }

  @Test
  void anImageIsNotBlockedByTheSameFileOnAnotherNode() {
    String volume = "local:iso/old.iso";
    PlanReport plan =
        new Plans()
            .image(volume, "pve-1", "pve-1", StepState.RUNS)
            .image(volume, "pve-2", "pve-2", StepState.BLOCKED)
            .report(0);

    assertThat(PlanText.of(plan, Plans.pipe(), null).lines())
        .contains("destroyed  image  " + volume + "  pve-1")
        .anyMatch(line -> line.contains("pve-2") && line.endsWith("blocked"));
  }

  @Test
  void aChangeWithoutANodeHasItsSteps() {
    PlanReport plan = new Plans().image("nfs:iso/old.iso", null, "pve-1", StepState.RUNS).report(0);

    assertThat(PlanText.of(plan, Plans.pipe(), null))
        .isEqualTo("1 image to destroy\ndestroyed  image  nfs:iso/old.iso\n");
  }

  @Test
  void aPlanWithStepsIsNeverInSync() {
    var start = new Operation.Start(GuestType.QEMU, 203);
    PlanReport plan = new Plans().step("vm 203", "pve-1", StepState.RUNS, start).report(195);

    assertThat(plan.status()).doesNotContain("in sync");
    assertThat(PlanText.of(plan, Plans.pipe(), null)).doesNotContain("in sync");
  }

  @Test
  void withNothingToDoTheAnswerIsAll() {
    assertThat(PlanText.of(new Plans().report(195), Plans.screen(80), null))
        .isEqualTo("All 195 managed guests are in sync with the manifests.\n");
  }

  @Test
  void rowsOfNamesAreToldByTheirEnds() {
    assertThat(
            NameList.of(List.of("web-09", "web-10", "web-11", "db", "a1", "a2"))
                .replace(LineWrapper.TIE, ' '))
        .isEqualTo("web-09 to web-11, db, a1, a2");
    assertThat(NameList.some(List.of("a", "b", "c1", "c2", "c3", "d"), 2))
        .isEqualTo("a, b and 4 more");
  }

  @Test
  void aCommandForOneGuestAtATimeIsShownOnceWithAPlaceholder() {
    Advice[] advice =
        IntStream.range(100, 104)
            .mapToObj(vmid -> Advice.command("unlock it", "pct unlock " + vmid))
            .toArray(Advice[]::new);
    PlanReport report = Plans.blockedBy(Rail.LOCK, "locked for 100 s", advice);

    assertThat(PlanText.of(report, Plans.screen(80), null))
        .containsOnlyOnce("Locked for 100 s; unlock it: pct unlock VMID");
    assertThat(PlanText.of(report, Plans.pipe(), null)).contains("pct unlock 103");
  }

  @Test
  void aBlockedNewGuestWithoutSizesIsJustNew() {
    PlanReport report =
        new Plans()
            .change("vm 203 db", "pve-1", ChangeAction.CREATE)
            .step("vm 203", "pve-1", StepState.BLOCKED, new Operation.Start(GuestType.QEMU, 203))
            .report(1);

    assertThat(PlanText.of(report, Plans.screen(80), null)).contains("db  new  vm 203");
  }
}
