package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ClusterQueries;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.report.AccessAnswer;
import pivm.engine.report.ReachText;

/** {@code show_infrastructure} with the kinds {@code reach} and {@code who_can}. */
record QuestionTools(ToolContext context, Visibility reader) {
  /**
   * @param words those of {@code pivm reach}
   */
  List<String> reach(String words) {
    List<String> parts =
        List.of(words.replaceAll("-+>|→|\\s(to|on|port)(?=\\s)", " ").strip().split("\\s+", 3));
    if (parts.getFirst().isEmpty()) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "id is FROM [TO [PORT]], such as: web-1 db-1 5432; internet guests; db-1.");
    }
    var question =
        ReachQuestion.of(
            parts.getFirst(),
            parts.size() > 1 ? parts.get(1) : "",
            parts.size() > 2 ? parts.get(2) : "");
    return marked(
        ReachText.lines(
            ClusterQueries.reach(
                context.manager().connection(), context.seen(), reader, question)));
  }

  /**
   * @param words those of {@code pivm who-can}
   */
  List<String> whoCan(String words) {
    if (!reader.seesPermissions()) {
      throw new PivmException(
          ExitCode.FAILED,
          "Your user may not see the permissions of others: that requires PVEAuditor on /.");
    }
    if (words.isBlank()) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "id is [VERB] WHAT [--user USER], such as: delete db-1; start tag:test --user maria@pve; --user maria@pve.");
    }
    String[] parts = words.split("--user[ =]", 2);
    AccessAnswer answer =
        new ClusterQueries(context.manager())
            .access(context.seen())
            .whoCan(parts[0], parts.length > 1 ? parts[1] : null);
    List<String> lines = new ArrayList<>(List.of(answer.headline()));
    for (AccessAnswer.Row row : answer.rows()) {
      lines.add(
          row.holder().text()
              + ": "
              + (answer.question() == null ? answer.verbs(row) + " " : "")
              + answer.what(row)
              + " ("
              + answer.reason(row)
              + ")");
    }
    lines.addAll(answer.notes());
    return marked(lines);
  }

  private List<String> marked(List<String> lines) {
    return lines.stream()
        .map(line -> UntrustedText.withNames(line.replaceAll(" {2,}", "  "), context.seen()))
        .collect(Collectors.toCollection(ArrayList::new));
  }
}
