package pivm.engine.report;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.Described;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.GuestRole;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.PlanReport.StepLine;
import pivm.engine.report.plan.PlanReport.StepState;
import pivm.engine.report.plan.PlanSubject;
import pivm.proxmox.GuestType;

/** Builds checked plans for tests. */
public final class Plans {
  public static final Instant NOW = Instant.parse("2026-12-17T07:05:00Z");

  private final List<Change> changes = new ArrayList<>();
  private final List<StepLine> steps = new ArrayList<>();
  private final List<Verdict> verdicts = new ArrayList<>();
  private final List<Question> questions = new ArrayList<>();
  private final TreeMap<Integer, Preflight> preflights = new TreeMap<>();
  private final List<UnreadPart> unseen = new ArrayList<>();

  public static OutputMedium screen(int width) {
    return new OutputMedium(
        width, ScreenStyle.PLAIN, true, new DateText(ZoneOffset.ofHours(1), NOW, false));
  }

  public static OutputMedium pipe() {
    return new OutputMedium(
        120, ScreenStyle.PLAIN, false, new DateText(ZoneOffset.ofHours(1), NOW, true));
  }

  /** A cluster of 41 guests whose plan fits on 7 lines. */
  public static PlanReport ofADay() {
    var plan = new Plans();
    plan.destroyed();
    plan.restarted();
    String full = "9.9 GiB are missing to keep 20 % free on pve-5";
    plan.change("vm 227 build-07", "pve-5", ChangeAction.CREATE, field("memory", null, "8192"));
    plan.step("vm 227", "pve-5", StepState.BLOCKED, new Operation.Start(GuestType.QEMU, 227));
    plan.verdicts.add(new Verdict(Rail.RAM, plan.last(), Verdict.Result.BLOCKED, full));
    for (int i = 1; i <= 34; i++) {
      String name = String.format("lxc %d web-%02d", 300 + i, i);
      plan.live(name, "pve-" + (1 + i % 4), field("memory", "1024", "1536"));
    }
    for (int vmid : List.of(412, 413)) {
      String name = "lxc " + vmid + " cache-0" + (vmid - 409);
      plan.change(
          name,
          "pve-4",
          ChangeAction.CREATE,
          field("cores", null, "2"),
          field("memory", null, "4096"));
      plan.step(name, "pve-4", StepState.RUNS, new Operation.Start(GuestType.LXC, vmid));
    }
    plan.live("vm 231 erp-01", "pve-2", field("node", "pve-2", "pve-4"));
    plan.live("vm 118 mail-01", "pve-3", field("scsi1.size", "400G", "600G"));
    return plan.report(195);
  }

  /** A plan in which each verdict blocks the start of another guest. */
  public static PlanReport blockedBy(Rail rail, String finding, Advice... advice) {
    var plan = new Plans();
    for (int i = 0; i < advice.length; i++) {
      String name = "lxc " + (100 + i) + " web-0" + i;
      plan.change(name, "pve-1", ChangeAction.START, field("power", "stopped", "running"));
      plan.step(name, "pve-1", StepState.BLOCKED, new Operation.Start(GuestType.LXC, 100 + i));
      plan.verdicts.add(
          new Verdict(rail, plan.last(), Verdict.Result.BLOCKED, finding).advising(advice[i]));
    }
    return plan.report(advice.length);
  }

  private void destroyed() {
    change(
        "vm 147 jenkins-old", "pve-3", ChangeAction.DESTROY, field("scsi0", "local-lvm:x", null));
    step("vm 147", "pve-3", StepState.ASKS, new Operation.Destroy(GuestType.QEMU, 147));
    asks("vm 147 jenkins-old", "destroy with its disks", "the last backup is 41 d old");
    Instant backup = Instant.parse("2026-11-06T01:30:00Z");
    preflights.put(
        147,
        check(
            147,
            "jenkins-old",
            Reading.of(List.of("jenkins", "ssh")),
            Reading.of(List.of("tcp/22", "tcp/8080")),
            Reading.of(List.of("before-upgrade")),
            Reading.of(List.of(new Preflight.Backup("pbs-1:backup/vm/147", backup, true, null)))));
  }

  private void restarted() {
    change(
        "vm 203 db-01",
        "pve-1",
        ChangeAction.CHANGE,
        new FieldChange(
            "memory", "32768", "49152", ChangeEffect.RESTART, "memory is not in hotplug"));
    step("vm 203", "pve-1", StepState.ASKS, new Operation.Reboot(GuestType.QEMU, 203, 180));
    asks("vm 203 db-01", "restart", "");
    preflights.put(
        203,
        check(
            203,
            "db-01",
            Reading.of(List.of("postgresql")),
            Reading.of(List.of("tcp/5432")),
            Reading.of(List.of()),
            Reading.of(List.of())));
  }

  private static Preflight check(
      int vmid,
      String name,
      Reading<List<String>> services,
      Reading<List<String>> ports,
      Reading<List<String>> snapshots,
      Reading<List<Preflight.Backup>> backups) {
    return new Preflight(
        GuestType.QEMU,
        vmid,
        name,
        "pve-3",
        PowerState.RUNNING,
        NOW,
        Duration.ofDays(41),
        0.1,
        1L << 30,
        4L << 30,
        Reading.of(List.of()),
        services,
        ports,
        List.of(new Preflight.Disk("scsi0", "local-lvm:vm-" + vmid + "-disk-0", 32L << 30)),
        snapshots,
        backups,
        "",
        false,
        Reading.of(List.of()),
        Reading.of(List.of()),
        Reading.of(List.of()),
        Duration.ofSeconds(41),
        GuestRole.NONE,
        null,
        List.of(),
        List.of());
  }

  public static FieldChange field(String path, @Nullable String from, @Nullable String to) {
    return new FieldChange(
        path, from, to, from == null ? ChangeEffect.NONE : ChangeEffect.LIVE, "");
  }

  public Plans change(String subject, String node, ChangeAction action, FieldChange... fields) {

    changes.add(
        new Change(
            ObjectKind.GUESTS,
            Described.subject(subject),
            node,
            action,
            "declared",
            List.of(fields),
            List.of()));
    return this;
  }

  /** A live change, protected by a snapshot. */
  public Plans live(String subject, String node, FieldChange... fields) {
    change(subject, node, ChangeAction.CHANGE, fields);
    PlanSubject guest = PlanSubject.of(Described.subject(subject), node);
    GuestType type = guest.type().equals("lxc") ? GuestType.LXC : GuestType.QEMU;
    var snapshot = new Operation.TakeSnapshot(type, guest.vmid(), "pre_automation_backup", "PIVM");
    step(subject, node, StepState.RUNS, snapshot);
    return this;
  }

  public Plans step(String subject, String node, StepState standing, Operation operation) {
    String id = subject.replaceAll("^\\D+(\\d+).*", "$1") + "/" + steps.size();
    Step step =
        new Step(id, new TreeSet<>(), operation, node, ChangeEffect.NONE, 0, new TreeSet<>());
    steps.add(new StepLine(step, standing, false, Map.of(), List.of()));
    return this;
  }

  /** Deletes an image. */
  public Plans image(String volume, @Nullable String node, String where, StepState standing) {
    var delete = new ImageOperation.Delete("local", volume, true);
    changes.add(
        new Change(
            ImageOperation.KIND,
            delete.asSubject(),
            node,
            ChangeAction.DESTROY,
            "obsolete",
            List.of(),
            List.of()));
    return step("delete", where, standing, delete);
  }

  public Plans offline(String subject, String reason) {
    unseen.add(UnreadPart.offline(Described.subject(subject), reason));
    return this;
  }

  private String last() {
    return steps.getLast().id();
  }

  private void asks(String subject, String what, String remark) {
    String message = what + " " + subject + (remark.isEmpty() ? "" : " (" + remark + ")");
    var detail =
        new VerdictDetail.Disruption(List.of(), remark.isEmpty() ? List.of() : List.of(remark));
    verdicts.add(
        new Verdict(Rail.DESTRUCTIVE, last(), Verdict.Result.CONFIRM, message).with(detail));
    questions.add(
        Described.question(
            "ab12cd3" + questions.size(),
            subject,
            what + ": " + subject,
            new TreeSet<>(List.of(last())),
            null,
            "",
            NOW,
            Question.Loss.SERVICE));
  }

  public PlanReport report(int declared) {
    return new PlanReport(
        "4f1c09ab77e2",
        new PlanReport.Summary(0, changes.size(), 0, 0, 0, 0, questions.size(), 0),
        changes,
        steps,
        List.of(),
        verdicts,
        questions,
        preflights,
        List.of(),
        List.of(),
        new Coverage(true, Map.of(ObjectKind.GUESTS, declared), unseen),
        new PlanReport.Observed(5, 195, null),
        "",
        List.of(),
        List.of());
  }
}
