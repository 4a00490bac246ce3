package pivm.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.terminal.ClusterHints;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Prints the results from several clusters in one of three forms: merged into tables, one cluster
 * after another, or as JSON.
 */
final class ClusterAnswerPrinter {
  /** The commands that print their result as a list. */
  private static final Set<String> LISTS =
      Set.of("guest list", "nodes", "storages", "health", "history");

  private final CommandCall call;
  private final CommandOutput output;
  private final boolean joins;
  private boolean begun;

  ClusterAnswerPrinter(CommandCall call, String command) {
    this.call = call;
    this.output = call.output();
    this.joins = LISTS.contains(command) && !output.json();
  }

  boolean joinsTables() {
    return joins;
  }

  void print(List<ClusterAnswer> answers) {
    if (output.json()) {
      output.json(
          Json.object()
              .put("format", 1)
              .put("clusters", Json.array(answers, ClusterAnswerPrinter::form))
              .build());
    } else if (joins) {
      join(answers);
    } else {
      answers.stream().filter(answer -> answer.error() == null).forEach(this::section);
      if (call.parsed().has("--markdown")) {
        PlanPrinter.warnOfLength(
            call,
            answers.stream()
                .mapToInt(one ->
                    ("\n## "
                            + one.cluster()
                            + "\n\n"
                            + new ClusterHints(one.cluster()).in(one.text()))
                        .length())
                .sum());
      }
    }
    for (ClusterAnswer answer : answers) {
      lines(answer.cluster(), answer.remarks()).forEach(call.shell().err()::println);
      if (answer.error() != null) {
        String lines = PrintableText.text(answer.error()).replace("\n", "\n  ");
        call.shell().err().println("error: " + answer.cluster() + ": " + lines);
      }
    }
  }

  private static Json form(ClusterAnswer answer) {
    return Json.object()
        .put("name", answer.cluster())
        .put("exit", answer.exit().code())
        .put("result", answer.text().isBlank() ? Json.Null.NULL : JsonText.read(answer.text()))
        .put("error", answer.error())
        .build();
  }

  private void section(ClusterAnswer answer) {
    separate();
    output.line(
        output.markdown()
            ? "## " + answer.cluster() + "\n"
            : output.style().strong("Cluster " + answer.cluster()));
    output.text(new ClusterHints(answer.cluster()).in(answer.text()));
  }

  /** Tables of the same kind have the same first column, but their other columns may differ. */
  private void join(List<ClusterAnswer> answers) {
    List<String> sentences = new ArrayList<>();
    Map<String, Map<String, TextTable>> kinds = new LinkedHashMap<>();
    for (ClusterAnswer answer : answers) {
      lines(answer.cluster(), answer.text()).forEach(sentences::add);
      for (TextTable table : answer.tables()) {
        kinds
            .computeIfAbsent(table.columns().getFirst(), _ -> new LinkedHashMap<>())
            .put(answer.cluster(), table);
      }
    }
    if (!sentences.isEmpty()) {
      separate();
      output.text(String.join("\n", sentences) + "\n");
    }
    for (Map<String, TextTable> tables : kinds.values()) {
      separate();
      output.table(TextTable.joined("Cluster", tables));
    }
  }

  private void separate() {
    if (begun) {
      output.line("");
    }
    begun = true;
  }

  private static Stream<String> lines(String cluster, String text) {
    return new ClusterHints(cluster)
        .in(text)
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> cluster + ": " + line);
  }
}
