package pivm.gitops.plan;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.Request;
import pivm.engine.rails.Answer;
import pivm.engine.report.PrintableText;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;

/**
 * A later start time for an update. No assistant will be there to apply the plan at that time, so a
 * person sets up a one-off systemd timer that runs the same update.
 */
public record LaterStart(Instant at) {
  private static final String MEMBER = "start";
  private static final DateTimeFormatter DAY =
      DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm VV", Locale.ROOT);
  private static final DateTimeFormatter UNIT =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmm", Locale.ROOT);

  /**
   * Returns the start time of a resolved request; null if the request starts as soon as it is
   * applied.
   */
  public static @Nullable LaterStart of(Json.Obj resolved) {
    String start = resolved.text(MEMBER);
    return start == null ? null : new LaterStart(Instant.parse(start));
  }

  /**
   * Resolves a task's {@code at} to the next matching moment.
   *
   * @throws PivmException if the task can't start then
   */
  public static Json.Obj resolve(Json.Obj task, Instant now) {
    if (!task.text("task", "").equals("update")) {
      throw AssistantChanges.refused(
          "Only the update task accepts the \"at\" field. Other tasks start when they are applied; an approval lasts 7 days.");
    }
    Instant start = next(task.text("at", ""), now);
    if (start == null || start.isAfter(now.plus(Answer.VALID))) {
      throw AssistantChanges.refused(
          "The \"at\" field must be a time within the next 7 days, such as 22:00, Sat 22:00 or "
              + now.plus(Duration.ofDays(1)).atZone(ZoneId.systemDefault()).toLocalDate()
              + " 22:00. For regular updates, set schedule in container_updates and host_updates.");
    }
    return task.with(MEMBER, Json.of(start.toString()));
  }

  private static @Nullable Instant next(String words, Instant now) {
    // Without a time of day, systemd would choose midnight.
    if (!words.contains(":")) {
      return null;
    }
    try {
      String calendar = words.strip().replaceFirst("(?<=\\d)T(?=\\d)", " ");
      return CalendarExpression.parse(calendar, ZoneId.systemDefault()).next(now);
    } catch (IllegalArgumentException wrong) {
      return null;
    }
  }

  /**
   * Returns the start time as a calendar expression that matches exactly once, regardless of the
   * machine's time zone.
   */
  public String calendar() {
    return DAY.format(at.atZone(zone()));
  }

  /**
   * Returns the local time zone if it has a name, and otherwise UTC, because systemd only accepts
   * named zones.
   */
  private static ZoneId zone() {
    ZoneId local = ZoneId.systemDefault();
    return local.getId().contains("/") && !local.getId().equals("Etc/UTC")
        ? local
        : ZoneId.of("UTC");
  }

  /**
   * Returns instructions that explain how to set the timer, what the timer does, and how to cancel
   * it.
   */
  public List<String> instructions(PlanDraft draft) {
    List<String> update = update(draft.request());
    String unit = "pivm-" + update.get(1) + "-" + UNIT.format(at.atZone(zone()));
    Workspace site = draft.site();
    List<String> words = new ArrayList<>(List.of("systemd-run", "--unit", unit));
    words.addAll(List.of("--on-calendar", calendar(), "-E", "PIVM_ACTOR=timer:" + unit));
    if (draft.installs()) {
      words.addAll(List.of("--working-directory", site.directory().toString()));
    }
    words.add("pivm");
    words.addAll(update);
    words.add("--yes");
    if (draft.installs()) {
      PlanRecord.manifests(site).forEach((option, file) -> words.addAll(List.of(option, file)));
      String cluster = site.options().get(Workspace.CLUSTER);
      words.addAll(cluster == null ? List.of() : List.of(Workspace.CLUSTER, cluster));
    }
    return List.of(
        "Approving the plan doesn't start the update. To schedule a single run for "
            + calendar()
            + ", run this as root on "
            + (draft.installs() ? "the node where the plan was approved:" : "a node with PIVM:"),
        PrintableText.line(
            words.stream().map(NodeCommand::quoted).collect(Collectors.joining(" "))),
        "The run installs the updates that are available at that time, and skips anything that would need a new approval."
            + " The approval also applies to an update that runs before then. The timer is lost if that node restarts first. To cancel: systemctl stop "
            + unit
            + ".timer");
  }

  /** Returns the command line of an update. */
  private static List<String> update(@Nullable Request request) {
    return switch (request) {
      case Request.UpdateAll _ -> update("all", List.of());
      case Request.UpdateHosts hosts -> update("hosts", hosts.nodes());
      case Request.UpdateContainers containers -> update("containers", containers.vmids());
      case Request.UpdateVms vms -> update("vms", vms.vmids());
      case null, default ->
          throw new IllegalArgumentException("only updates can be scheduled for later");
    };
  }

  private static List<String> update(String kind, Collection<?> named) {
    return Stream.concat(Stream.of("update", kind), named.stream().map(Object::toString)).toList();
  }
}
