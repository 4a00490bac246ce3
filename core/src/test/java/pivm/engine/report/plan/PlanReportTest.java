package pivm.engine.report.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.Described;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.report.Plans;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

public class PlanReportTest {

  private static final Change PROXY =
      new Change(
          ObjectKind.GUESTS,
          Described.subject("lxc 210 proxy-01"),
          "pve-02",
          ChangeAction.CREATE,
          "declared",
          List.of(
              new FieldChange("memory", null, "1024", ChangeEffect.NONE, ""),
              new FieldChange("rootfs", null, "local-lvm:12", ChangeEffect.NONE, "")),
          List.of("most headroom: 61 % free after"));

  private static final Change WORKER =
      new Change(
          ObjectKind.GUESTS,
          Described.subject("vm 310 worker-01"),
          "pve-01",
          ChangeAction.CHANGE,
          "drift",
          List.of(
              new FieldChange(
                  "memory",
                  "4096",
                  "8192",
                  ChangeEffect.PENDING,
                  "restart: never; memory is not in hotplug"),
              new FieldChange("net0.tag", null, "30", ChangeEffect.LIVE, ""),
              new FieldChange("description", "old", null, ChangeEffect.NONE, "")),
          List.of());

  private static PlanReport.StepLine step(String snapshot) {
    return new PlanReport.StepLine(
        new Step(
            "310/config",
            new TreeSet<>(List.of("310/snapshot")),
            new Operation.DeleteSnapshot(GuestType.QEMU, 310, snapshot, false),
            "pve-01",
            ChangeEffect.NONE,
            0,
            new TreeSet<>()),
        PlanReport.StepState.RUNS,
        false,
        Map.of(),
        List.of());
  }

  public static final PlanReport REPORT =
      new PlanReport(
          "7f3c2a",
          new PlanReport.Summary(1, 1, 0, 0, 0, 1, 1, 1),
          List.of(PROXY, WORKER),
          List.of(step("a")),
          List.of(),
          List.of(
              new Verdict(Rail.EXISTENCE, "210/create", Verdict.Result.ALLOWED, "210 is free"),
              new Verdict(Rail.RAM, "210/create", Verdict.Result.BLOCKED, "pve-02 is full"),
              new Verdict(Rail.SNAPSHOT, "310/snapshot", Verdict.Result.ALLOWED, "310 snapshot"),
              new Verdict(Rail.DESTRUCTIVE, "310/x", Verdict.Result.CONFIRM, "ask first")),
          List.of(
              Described.question(
                  "ab12",
                  "vm 310 worker-01",
                  "stop vm 310",
                  new TreeSet<>(),
                  null,
                  "",
                  Instant.EPOCH,
                  Question.Loss.SERVICE)),
          new TreeMap<>(),
          List.of(Subject.guest(GuestType.LXC, 105, "dns").on("pve-01")),
          List.of(UnreadPart.offline(Described.subject("node pve-03"), "offline")),
          new Coverage(true, Map.of(ObjectKind.GUESTS, 2), List.of()),
          new PlanReport.Observed(3, 41, Duration.ofMillis(212)),
          "",
          List.of(),
          List.of());

  @Test
  void theJsonFormHoldsWhatProgramsRelyOn() {
    Json.Obj json = PlanJson.of(REPORT);

    assertThat(json.members().keySet())
        .contains("format", "id", "summary", "changes", "steps", "verdicts", "foreign", "unknown");
    assertThat(json.get("summary").asObject().members().keySet())
        .containsExactly(
            "create", "change", "destroy", "start", "stop", "blocked", "confirm", "unknown");
    Json.Obj worker = json.get("changes").objects().get(1);
    assertThat(worker.members().keySet())
        .contains("kind", "vmid", "node", "action", "reason", "fields");
    Json.Obj memory = worker.get("fields").objects().getFirst();
    assertThat(memory.text("path")).isEqualTo("memory");
    assertThat(memory.text("from")).isEqualTo("4096");
    assertThat(memory.text("to")).isEqualTo("8192");
    assertThat(memory.text("effect")).isEqualTo("pending");
    assertThat(json.get("steps").objects().getFirst().members().keySet())
        .containsExactly("id", "after", "command");
    assertThat(json.get("verdicts").objects().get(1).text("result")).isEqualTo("blocked");
  }

  @Test
  void markdownEscapesWhatWouldBreakATable() {
    String text =
        PlanMarkdown.of(
            new PlanReport(
                "1",
                new PlanReport.Summary(0, 1, 0, 0, 0, 0, 0, 0),
                List.of(
                    new Change(
                        ObjectKind.GUESTS,
                        Described.subject("vm 1"),
                        null,
                        ChangeAction.CHANGE,
                        "drift",
                        List.of(
                            new FieldChange("description", "a|b", "c\nd", ChangeEffect.LIVE, "")),
                        List.of())),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                new TreeMap<>(),
                List.of(),
                List.of(),
                new Coverage(true, Map.of(ObjectKind.GUESTS, 1), List.of()),
                new PlanReport.Observed(1, 1, null),
                "",
                List.of(),
                List.of()),
            Plans.pipe().dates());
    assertThat(text).contains("| description a\\|b → c↵d |");
  }

  @Test
  void thePageStandsAloneAndSaysTheSame() {
    String page = PlanHtml.of(REPORT);

    assertThat(page)
        .contains("1 to create", "lxc 210 proxy-01 on pve-02", "4 → 8 GiB")
        .contains("waits for a restart (restart: never; memory is not in hotplug)")
        .contains("✗ blocked:", "pve-02 is full", "ab12  stop vm 310")
        .contains("node pve-03: offline", "lxc 105 dns on pve-01", "qm delsnapshot 310 a")
        .contains("width=device-width", "prefers-color-scheme: dark")
        .doesNotContain("<script", "src=", "href=", "url(", "@import");
    assertThat(page.indexOf("pve-02 is full")).isLessThan(page.indexOf("210 is free"));
  }

  @Test
  void whatAGuestIsCalledNeverBecomesMarkup() {
    String evil = "<img src=x onerror=alert(1)>\"'&";
    String page =
        PlanHtml.of(
            new PlanReport(
                evil,
                REPORT.summary(),
                List.of(
                    new Change(
                        ObjectKind.GUESTS,
                        Described.subject(evil),
                        evil,
                        ChangeAction.CHANGE,
                        evil,
                        List.of(new FieldChange(evil, evil, evil, ChangeEffect.LIVE, evil)),
                        List.of(evil))),
                List.of(step(evil)),
                List.of(),
                List.of(new Verdict(Rail.RAM, null, Verdict.Result.BLOCKED, evil)),
                List.of(),
                new TreeMap<>(),
                List.of(Subject.plain(evil)),
                List.of(new UnreadPart(evil, evil)),
                new Coverage(
                    true, Map.of(ObjectKind.GUESTS, 1), List.of(new UnreadPart(evil, evil))),
                REPORT.seen(),
                evil,
                List.of(),
                List.of()));

    assertThat(page)
        .doesNotContain("<img", evil)
        .contains("&lt;img src=x onerror=alert(1)&gt;&quot;&#39;&amp;");
  }

  @Test
  void aFewLongLinesFitInACommentToo() {
    assertThat(PlanComment.code(Collections.nCopies(10, "x".repeat(10_000))))
        .hasSizeLessThan(PlanComment.LONGEST)
        .endsWith("… and 4 more lines\n```\n");
  }
}
