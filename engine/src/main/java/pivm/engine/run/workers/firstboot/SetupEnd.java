package pivm.engine.run.workers.firstboot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.run.workers.script.ScriptAnswer;

/** Describes the result of a guest's setup. */
final class SetupEnd {
  private SetupEnd() {}

  static String done(SetupOperation setup) {
    return setup.packages().isEmpty()
        ? setup.script() + " has run"
        : "installed " + String.join(", ", setup.packages());
  }

  /** Describes the result of a setup by cloud-init. */
  static String done(CloudInit.Result end, SetupOperation setup) {
    return end.answer() == null
        ? "cloud-init runs the setup; the result is unknown because the guest agent is off"
        : done(setup);
  }

  /** The reason why the setup failed; null if it succeeded. */
  static @Nullable String failure(ScriptAnswer answer, String id, SetupOperation setup) {
    return switch (answer.state()) {
      case ENDED ->
          answer.result().contains("outcome done") ? null : message(answer.result()) + again(setup);
      case RUNNING ->
          "it did not finish within "
              + SetupWorker.LONGEST.toMinutes()
              + " minutes and is still running; "
              + log(id);
      case DIED -> "it was interrupted" + again(setup);
      case UNSTARTED, ABSENT -> "it did not start" + again(setup);
    };
  }

  /**
   * The reason why a setup by cloud-init failed; null if it succeeded or if the result is not
   * known.
   */
  static @Nullable String failure(CloudInit.Result end, String id, SetupOperation setup) {
    if (end.answer() == null) {
      return end.agent()
          ? "PIVM can't tell whether its setup has finished: " + end.reason() + "; " + log(id)
          : null;
    }
    return end.reason().isEmpty()
        ? failure(end.answer(), id, setup)
        : "its setup did not start: " + end.reason() + again(setup);
  }

  private static String log(String id) {
    return "its log in the guest is /var/lib/pivm-setup/" + id + "/log";
  }

  private static String message(List<String> result) {
    return result.stream()
        .filter(line -> line.startsWith("message "))
        .map(line -> line.substring("message ".length()))
        .findFirst()
        .orElse("it ended without a result");
  }

  static String again(SetupOperation setup) {
    return ". To run it again: pivm guest setup " + setup.vmid();
  }
}
