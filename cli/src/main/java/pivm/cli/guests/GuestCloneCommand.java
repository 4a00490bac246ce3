package pivm.cli.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;

/** {@code pivm guest clone}: declares a copy of a guest, and creates it. */
record GuestCloneCommand(FollowedCluster followed) implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST NAME|VMID FIELD=VALUE",
            2,
            Integer.MAX_VALUE,
            "the guest or template to copy, the new guest, and any fields that differ")
        .fields(GuestAddCommand::isField);
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    // A copy that starts by itself would compete with its source for addresses and work.
    List<String> fields = new ArrayList<>(List.of("state=stopped", "options.onboot=0"));
    try (ClusterManager manager = followed.acting(call)) {
      fields.add("template=" + manager.guest(words.getFirst()));
    }
    List<String> rest = new ArrayList<>(GuestAddCommand.fields(call));
    String name =
        rest.stream()
            .filter(word -> !word.contains("=") || word.startsWith("hostname="))
            .findFirst()
            .orElseThrow(() -> call.parsed().usage("the new guest's name is missing"));
    rest.remove(name);
    fields.addAll(rest);
    return new NewGuest(call, followed.proposals(call), name.replace("hostname=", ""), fields)
        .make();
  }
}
