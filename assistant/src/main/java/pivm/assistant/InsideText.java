package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.GuestLog;
import pivm.engine.answers.LookQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inside.GuestLook;
import pivm.engine.report.TroubleText;
import pivm.engine.report.inside.Finding;
import pivm.engine.report.inside.Finding.Next;
import pivm.engine.report.inside.LookText;

/**
 * What is inside a guest: the facts for {@code show_guest}, and logs for {@code read_untrusted}.
 */
record InsideText(ToolContext context, Visibility reader) {
  private static final int MOST_FINDINGS = 8;
  private static final int MOST_LINES = 100;
  private static final Pattern LOG =
      Pattern.compile("([^\\s=]+)(?:\\s+(?:unit=)?([^\\s=]+)(?=\\s|$))?(\\s.*)?");
  private static final String USAGE = "id is GUEST [UNIT] [since=2h] [find=WORD|WORD].";

  /**
   * @param facts true to add all that was seen to what is wrong
   */
  List<String> look(int vmid, boolean facts) throws InterruptedException {
    GuestLook look =
        context
            .manager()
            .ask(new LookQuery(context.seen(), List.of(vmid), List.of()), reader)
            .getFirst();
    var text = new LookText(look, context.dates());
    var troubles = new TroubleText(context.dates());
    List<String> lines = new ArrayList<>();
    troubles
        .of(look.guest(), look.troubles(), StatusTool::next)
        .forEach(line -> lines.add(UntrustedText.sentence(line, context.seen())));
    if (look.inside() == null && !facts) {
      return lines;
    }
    lines.add(
        "Inside: "
            + text.verdict()
            + (facts || text.isWhole() ? "." : "; part inside says what is missing."));
    text.findings().stream()
        .limit(facts ? 5L * MOST_FINDINGS : MOST_FINDINGS)
        .forEach(one ->
            lines.add("- " + (one.isWrong() ? "" : "Note: ") + one.text() + "." + next(vmid, one)));
    if (look.before() != null) {
      lines.add(
          "Changed before: "
              + UntrustedText.change(
                  troubles.change(look.before(), look.guest().subject()), context.seen()));
    }
    if (facts) {
      text.unread().forEach(line -> lines.add(UntrustedText.sentence(line, context.seen())));
      text.facts().forEach((label, all) -> lines.add(label + ": " + all));
    }
    return lines;
  }

  private static String next(int vmid, Finding finding) {
    String change = " To mend it: plan_change, change guest " + vmid + ": ";
    return switch (finding.next()) {
      case null -> "";
      case Next.ReadLog(String name) -> " Its log: read_untrusted guest_log " + vmid + " " + name;
      case Next.Run(String command) -> " To mend it: plan_task exec: " + command;
      // The load in the summary has the advice for a root disk, and for a VM's.
      case Next.Grow(String disk, long size) ->
          disk.matches("|rootfs") ? "" : change + "options." + disk + "=" + size;
      case Next.AddMemory(long size) -> change + "memory=" + size;
      case Next.CheckFirewall() -> " Proxmox's firewall: show_infrastructure reach " + vmid;
      case Next.Start() -> " To start it: plan_task start";
    };
  }

  UntrustedTool.Found log(String id) throws InterruptedException {
    Matcher words = LOG.matcher(id.strip());
    if (!words.matches()) {
      throw new PivmException(ExitCode.WRONG_USAGE, USAGE);
    }
    Map<String, String> filters =
        NodeLogText.filters(orEmpty(words.group(3)), List.of("unit", "since", "find"), USAGE);
    Instant since = context.dates().parse(filters.getOrDefault("since", "30d"));
    if (since == null) {
      throw new PivmException(ExitCode.WRONG_USAGE, USAGE);
    }
    GuestLog log =
        context
            .manager()
            .ask(
                new GuestLog.Of(
                    context.seen(),
                    context.manager().guest(words.group(1)),
                    filters.getOrDefault("unit", orEmpty(words.group(2))),
                    Duration.between(since, context.dates().now()),
                    filters.getOrDefault("find", ""),
                    MOST_LINES),
                reader);
    List<String> notes = new ArrayList<>(log.notes());
    notes.add("The newest line comes first.");
    return new UntrustedTool.Found(
        String.join("\n", NodeLogText.folded(log.lines().reversed())), notes);
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }
}
