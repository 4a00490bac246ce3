package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.report.DateText;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.PrintableText;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.plan.PlanGroup.Category;

/**
 * Formats a plan as a Markdown comment for the reviewers of a manifest change: the summary first,
 * then the individual changes. Text from other sources is put into code blocks, so that it can't be
 * interpreted as Markdown.
 */
public final class PlanComment {
  /** The number of characters that forges accept in a comment. */
  public static final int LONGEST = 65_536;

  /** Leaves room for the sentences around a code block. */
  private static final int LONGEST_CODE = 62_000;

  private static final int WIDTH = 100;
  private static final int MOST_LINES = 300;
  private static final int MOST_NAMES = 20;
  private static final Pattern FENCES = Pattern.compile("`{3,}");

  /**
   * @param open true for a publicly readable comment, which names only the affected objects and
   *     contains no nodes, addresses or capacities
   */
  public static String of(PlanReport report, DateText dates, boolean open) {
    List<String> lines = new ArrayList<>();
    if (open) {
      names(report, dates, lines);
    } else {
      var screen = new OutputMedium(WIDTH, ScreenStyle.PLAIN, true, dates);
      // The summary consists of all lines before the first empty line.
      PlanText.of(report, screen, null)
          .lines()
          .dropWhile(line -> !line.isEmpty())
          .skip(1)
          .forEach(lines::add);
      memory(report, lines);
    }
    String answer = "**" + PrintableText.markdown(answer(report, dates)) + "**\n";
    return lines.isEmpty() ? answer : answer + "\n" + code(lines);
  }

  /** The summary in one line: {@code 2 guests to change: 1 needs approval.} */
  public static String answer(PlanReport report, DateText dates) {
    return PlanHeadline.impersonal(report, PlanLines.each(report, dates));
  }

  private static void names(PlanReport report, DateText dates, List<String> lines) {
    Category group = null;
    for (PlanLine line : SimilarLines.byReason(PlanLines.each(report, dates))) {
      if (line.category() == Category.UNCHECKED) {
        continue;
      }
      if (line.category() != group) {
        if (group != null) {
          lines.add("");
        }
        group = line.category();
        lines.add(group.title());
      }
      List<String> names = line.subjects().stream().map(PlanSubject::name).toList();
      lines.add(
          PrintableText.line(
                  "  "
                      + line.sign().text()
                      + " "
                      + line.word()
                      + "  "
                      + NameList.some(names, MOST_NAMES))
              .replace(LineWrapper.TIE, ' '));
    }
  }

  /**
   * Adds the remaining free memory of each affected node, taken from the memory rail's last
   * message.
   */
  private static void memory(PlanReport report, List<String> lines) {
    Map<String, String> nodes = new TreeMap<>();
    for (Verdict verdict : report.verdicts()) {
      if (verdict.detail() instanceof VerdictDetail.Headroom(String node)) {
        nodes.put(node, verdict.message());
      }
    }
    if (!nodes.isEmpty()) {
      lines.add("");
      lines.add("Memory");
      nodes.values().forEach(node -> lines.add("  " + PrintableText.line(node)));
    }
  }

  /** Formats lines as a code block, using a fence that doesn't occur in any of the lines. */
  public static String code(List<String> lines) {
    String fence = "```";
    Matcher fences = FENCES.matcher(String.join("\n", lines));
    while (fences.find()) {
      fence = "`".repeat(Math.max(fence.length(), fences.group().length() + 1));
    }
    int more = lines.size();
    var text = new StringBuilder(fence).append("text\n");
    for (String line : lines.subList(0, Math.min(lines.size(), MOST_LINES))) {
      if (text.length() + line.length() + fence.length() > LONGEST_CODE) {
        break;
      }
      text.append(line).append('\n');
      more--;
    }
    if (more > 0) {
      text.append("… and ").append(CountedNouns.of(more, "more line")).append('\n');
    }
    return text.append(fence).append('\n').toString();
  }

  private PlanComment() {}
}
