package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import pivm.cli.plan.EditFlow;
import pivm.cli.plan.RunOptionFlags;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.model.manifest.schema.FieldNames;

/** {@code pivm guest resize}: sets the size of a disk in a guest's entry. */
final class GuestResizeCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options.parameters(
        "GUEST DISK SIZE",
        3,
        3,
        "the guest; a disk such as rootfs or scsi0; its new size such as 32G, or +10G");
    RunOptionFlags.declareGrowth(options);
    EditFlow.declare(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    return new GuestAddCommand(false)
        .write(call, List.of(FieldNames.assignment(words.get(1) + ".size=" + words.get(2))));
  }
}
