package pivm.cli.plan;

import java.util.function.Consumer;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEnvironment;
import pivm.engine.run.display.RunProgress;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventForm;
import pivm.engine.run.progress.RunEventListener;

/** Shows the progress of a run. */
interface RunProgressView extends RunEventListener, AutoCloseable {

  /** The user has asked to stop the run. */
  void stopping();

  @Override
  void close();

  /**
   * Returns a view that prints events in one of three ways: as JSON lines on standard output, as a
   * block on a terminal, or as one line per finished step on standard error.
   *
   * @param run receives all events
   */
  static RunProgressView of(CommandCall call, RunProgress run) {
    CommandEnvironment shell = call.shell();
    if (!call.output().json()
        && !call.quiet()
        && shell.terminal().err()
        && shell.terminal().moves()) {
      return new LiveBlock(shell, run);
    }
    RunEventListener lines =
        call.output().json()
            ? event -> call.output().json(RunEventForm.write(event))
            : call.quiet() ? RunEventListener.none() : new EventLines(shell.err());
    return new Plain(
        event -> {
          run.on(event);
          lines.on(event);
        },
        call::printProgress);
  }

  /** Hands events on. */
  record Plain(RunEventListener to, Consumer<String> printer) implements RunProgressView {
    @Override
    public void on(RunEvent event) {
      synchronized (this) {
        to.on(event);
      }
    }

    @Override
    public void stopping() {
      printer.accept(
          "Stopping: running steps will finish, but no new ones start. Press Ctrl-C again to"
              + " stop waiting");
    }

    @Override
    public void close() {}
  }
}
