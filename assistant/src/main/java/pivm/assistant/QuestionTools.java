package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.AccessQueries;
import pivm.engine.answers.ReachQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.report.AccessAnswer;
import pivm.engine.report.ReachText;

/** {@code show_infrastructure} with the kinds {@code reach} and {@code who_can}. */
record QuestionTools(ToolContext context, Visibility reader) {
  /**
   * @param words those of {@code pivm reach}
   */
  List<String> reach(String words) throws InterruptedException {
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
        ReachText.lines(context.manager().ask(new ReachQuery(context.seen(), question), reader)));
  }

  /**
   * @param words those of {@code pivm who-can}
   */
  List<String> whoCan(String words) throws InterruptedException {

    if (words.isBlank()) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "id is [VERB] WHAT [--user USER], such as: delete db-1; start tag:test --user maria@pve; --user maria@pve.");
    }
    String[] parts = words.split("--user[ =]", 2);
    AccessAnswer answer =
        context
            .manager()
            .ask(
                new AccessQueries.WhoCan(
                    context.seen(), parts[0], parts.length > 1 ? parts[1] : null),
                reader);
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
