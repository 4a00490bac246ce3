package pivm.cli;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.ClusterHints;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.report.TextTable;

/**
 * The result of a command on one of several clusters.
 *
 * @param text the command's standard output, without the tables
 * @param remarks the command's standard error
 * @param error null if the command ran to completion
 */
record ClusterAnswer(
    String cluster,
    ExitCode exit,
    String text,
    List<TextTable> tables,
    String remarks,
    @Nullable String error) {

  static ClusterAnswer failed(String cluster, PivmException failure) {
    String error = new ClusterHints(cluster).in(String.join("\n", failure.lines()));
    return new ClusterAnswer(cluster, failure.exit(), "", List.of(), "", error);
  }
}
