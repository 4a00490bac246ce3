package pivm.proxmox.command;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

record LocalRunner(@Nullable Path folder, @Nullable WriteAccess access) implements CommandRunner {
  /**
   * The output limit, which is large enough for a Proxmox response that lists ten thousand guests.
   */
  private static final int MAX_OUTPUT = 64 << 20;

  /** Proxmox's commands are Perl scripts, so Perl can add standard input to their arguments. */
  private static final String WITH_INPUT =
      "my $script = shift; push @ARGV, split /\\0/, join '', <STDIN>; $0 = $script;"
          + " -r $script or die \"$script: $!\\n\"; do $script; die $@ if $@";

  @Override
  public CommandRunner needing(WriteAccess needed) {
    return new LocalRunner(folder, needed);
  }

  @Override
  public NodeShell.Result runHiding(
      List<String> command, List<String> hidden, Consumer<String> lines)
      throws IOException, InterruptedException {
    if (hidden.stream().anyMatch(argument -> argument.indexOf(0) >= 0)) {
      throw new IOException("a secret contains a null character");
    }
    Path script = (folder == null ? Path.of("/usr/bin") : folder).resolve(command.getFirst());
    List<String> line =
        new ArrayList<>(
            List.of("/usr/bin/perl", "-e", WITH_INPUT, script.toAbsolutePath().toString()));
    line.addAll(command.subList(1, command.size()));
    return new LocalRunner(null, access).run(line, String.join("\0", hidden), lines);
  }

  @Override
  public NodeShell.Result run(List<String> command, @Nullable String input, Consumer<String> lines)
      throws IOException, InterruptedException {
    return run(new NodeShell.Task(command, input, null), lines);
  }

  @Override
  public NodeShell.Result runWithin(List<String> command, Duration limit)
      throws IOException, InterruptedException {
    return run(new NodeShell.Task(command, null, limit), _ -> {});
  }

  private NodeShell.Result run(NodeShell.Task task, Consumer<String> lines)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(task.command());
    if (folder != null) {
      line.set(0, folder.resolve(line.getFirst()).toString());
    }
    // Only reads have a time limit. A full disk mustn't keep a guest from being stopped.
    boolean lasts = task.limit() == null && OutputFile.hasRoom();
    return CommandText.of(
        lines,
        MAX_OUTPUT,
        (out, err) ->
            lasts
                ? RunningCommand.runLasting(line, task.needing(access), out, err)
                : RunningCommand.run(line, task.needing(access), null, out, err));
  }
}
