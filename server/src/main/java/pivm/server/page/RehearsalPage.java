package pivm.server.page;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.action.Action;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.backup.RehearsedCopy;
import pivm.engine.model.backup.RehearsedCopy.CopyPhase;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.RehearsalText;
import pivm.engine.text.SpelledTime;
import pivm.server.service.PageRequest;
import pivm.server.service.RehearsalView;

/**
 * The page of a guest's last rehearsal: the steps, the guest's output, and any data that is missing
 * from the backup.
 */
public final class RehearsalPage {

  /** The path prefix of this page; the VMID follows it. */
  public static final String PATH = "/backups/";

  public static Html of(RehearsalView seen) {
    RehearsalResult result = seen.result();
    Instant backup = seen.backupTime();
    return Html.of(
        """
        <header class="lead"><h1>{} {}</h1><p>Rehearsed {} from {}. {}<a href="/guests/{}">{}</a> itself wasn’t touched.</p></header>
        <div class="split even top"><section class="panel padded remedy">{}{}</section>
        <section class="panel padded"><h2>What was done</h2><ul class="list tight">{}</ul>{}</section></div>
        """,
        seen.name(),
        RehearsalText.result(result),
        MomentText.past(result.at()),
        backup == null ? result.backup() : "the backup of " + MomentText.past(backup),
        seen.others() == 0 ? "" : CountedNouns.of(seen.others(), "other guest") + " came back. ",
        result.vmid(),
        seen.name(),
        Html.all(advice(result), Html.each(seen.lacking(), disk -> lacking(disk, seen))),
        Html.onlyIf(
            !result.output().isEmpty(),
            "<h3>Last output</h3><pre tabindex=\"0\">{}</pre>",
            String.join("\n", result.output())),
        Html.all(steps(seen)),
        Html.onlyIf(
            seen.mayRepeat(),
            "<p class=\"with-note row after slim\"><a class=\"button\" href=\"{}\">Rehearse again</a><small>uses the latest backup</small></p>",
            new PageRequest(Action.REHEARSE, result.vmid()).address()));
  }

  /** A record without its copy only shows whether the copy was restored. */
  private static CopyPhase ended(RehearsalResult result) {
    RehearsedCopy copy = result.copy();
    return copy != null
        ? copy.ended()
        : result.starting().isZero() ? CopyPhase.RESTORE : CopyPhase.CHECK;
  }

  private static Html advice(RehearsalResult result) {
    List<String> words =
        switch (result.outcome()) {
          case CAME_BACK ->
              List.of(
                  "The backup is proven",
                  "A copy restored from the backup passed the guest’s health check.");
          case STARTED ->
              List.of(
                  "The backup isn’t proven",
                  "A backup is only proven once a restored copy passes a health check. Declare a check in the guest’s entry; for a VM, the guest agent is also required.");
          case FAILED ->
              switch (ended(result)) {
                case NEEDS ->
                    List.of(
                        "This backup wasn’t tested",
                        "The guests in this guest’s “needs” field are restored first. Fix the guest that failed, then run the rehearsal again.");
                case RESTORE ->
                    List.of(
                        "The backup couldn’t be restored",
                        "The backup may be damaged, or a storage may have failed. Make a new backup, then run the rehearsal again.");
                case START ->
                    List.of(
                        "The copy didn’t start",
                        "Copies have no devices, bind mounts or hookscript. Check the output to see whether the copy failed because one of these was missing.");
                case CHECK ->
                    List.of(
                        "The copy failed its health check",
                        "A copy can only reach the guests listed in the original guest’s “needs” field. If the service depends on another guest, add that guest to the field.");
              };
        };
    return Html.of("<h2>{}</h2><p>{}</p>", words.getFirst(), words.getLast());
  }

  private static Html lacking(RehearsalView.LackingDisk disk, RehearsalView seen) {
    String loss = "If " + seen.name() + " were lost now, this data would be gone.";
    return Html.of(
        "<h3>{} isn’t in the backup</h3><p>{}</p>{}",
        disk.key() + (disk.size().isEmpty() ? "" : ", " + disk.size() + ","),
        switch (disk.state()) {
          case IMPOSSIBLE ->
              "This is a folder or device on the node, and Proxmox never includes those in a container’s backup. Back it up separately.";
          case EXCLUDED -> "Its backup option is off. " + loss;
          case INCLUDED ->
              "Its backup option is now enabled, so it will be included in the next backup.";
          case UNKNOWN -> "The copy ran without this disk’s data.";
        },
        Html.onlyIf(
            disk.mayInclude(),
            "<p class=\"with-note\"><a class=\"button main\" href=\"/guests/{}/edit\">Edit the entry</a><small>Add <code>backup=1</code> to {}. This opens a proposal.</small></p>",
            seen.result().vmid(),
            disk.key()));
  }

  private static List<Html> steps(RehearsalView seen) {
    RehearsalResult result = seen.result();
    RehearsedCopy copy = result.copy();
    CopyPhase ended = ended(result);
    if (ended == CopyPhase.NEEDS) {
      return List.of(step(false, "Restore the guests that it depends on", Duration.ZERO));
    }
    List<Html> steps = new ArrayList<>();
    steps.add(
        step(
            ended != CopyPhase.RESTORE,
            "Restore as a copy" + (copy == null ? "" : ", " + copy.vmid() + " on " + copy.node()),
            result.restoring()));
    if (ended != CopyPhase.RESTORE) {
      steps.add(
          step(
              ended != CopyPhase.START,
              "Start on an isolated network",
              ended == CopyPhase.START ? result.starting() : Duration.ZERO));
    }
    if (ended == CopyPhase.CHECK && (result.passed() || result.failed())) {
      steps.add(step(result.passed(), "Check its health from inside", result.starting()));
    }
    if (copy != null && (ended != CopyPhase.RESTORE || seen.copyLeft())) {
      steps.add(step(!seen.copyLeft(), "Remove the copy", Duration.ZERO));
    }
    return List.copyOf(steps);
  }

  private static Html step(boolean done, String text, Duration took) {
    String time = took.isZero() ? "" : SpelledTime.took(took);
    return done
        ? Html.of(
            "<li class=\"done\">{}<div>{}</div><span class=\"soft\">{}</span></li>",
            Icons.icon("ok", "good"),
            text,
            time)
        : Html.of(
            "<li class=\"done\">{}<div><strong>{}</strong></div><span class=\"loss\">failed{}</span></li>",
            Icons.icon("no", "loss"),
            text,
            time.isEmpty() ? "" : " after " + time);
  }

  private RehearsalPage() {}
}
