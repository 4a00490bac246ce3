package pivm.engine.kinds.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs a rollback script on nodes that are subfolders, and share their tools and a clock. */
record RollbackNodes(Path folder, RollbackScript script) {

  static RollbackNodes in(Path folder, RollbackScript script) throws IOException {
    var nodes = new RollbackNodes(folder, script);
    nodes.tool("systemctl", "echo \"$*\" >>\"$PIVM_ROOT/systemctl\"");
    nodes.tool("logger", "");
    nodes.tool("sync", "");
    nodes.at(100);
    return nodes;
  }

  Path tool(String name, String text) throws IOException {
    Path tool = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + text + "\n");
    tool.toFile().setExecutable(true);
    return tool;
  }

  void at(int seconds) throws IOException {
    Files.writeString(folder.resolve("clock"), seconds + ".00 0\n");
  }

  int on(String node, String... words) throws IOException, InterruptedException {
    String root = folder.resolve(node).toString();
    List<String> command = script.command(words);
    if (words[0].equals("arm")) {
      command = new ArrayList<>(List.of("sh", "-c", script.installing(root), "sh"));
      command.addAll(List.of(words));
    }
    var shell =
        new ProcessBuilder(command)
            .redirectInput(Files.writeString(folder.resolve("script"), script.text()).toFile());
    shell
        .environment()
        .putAll(
            Map.of(
                "PIVM_ROOT",
                root,
                "PIVM_UPTIME",
                folder.resolve("clock").toString(),
                "PATH",
                folder + ":" + System.getenv("PATH")));
    return shell.start().waitFor();
  }
}
