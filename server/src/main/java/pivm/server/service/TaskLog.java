package pivm.server.service;

import org.jspecify.annotations.Nullable;
import pivm.engine.answers.cluster.TaskReport;

/**
 * A task with the end of its log.
 *
 * @param task null if none was found
 * @param skipped the number of lines before those
 */
public record TaskLog(TaskReport.@Nullable Task task, int skipped) {
  /** The address of the list of tasks. */
  public static final String PATH = "/tasks";

  public static String address(String id) {
    return PATH + "/" + id;
  }
}
