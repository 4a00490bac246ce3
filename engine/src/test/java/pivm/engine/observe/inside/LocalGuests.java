package pivm.engine.observe.inside;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.GuestLocation;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/**
 * Guests whose commands really run, on this machine: as a container behind a stand-in for
 * lxc-attach, and as a VM behind an agent with Proxmox's limits.
 */
public final class LocalGuests implements NodeShell, Proxmox {
  private final Path folder;
  private final Map<Long, Process> processes = new ConcurrentHashMap<>();

  private volatile long largestAnswer = 1 << 20;

  public LocalGuests(Path folder) throws IOException, InterruptedException {
    this.folder = folder;
    Files.createDirectories(folder.resolve("lxc"));
    Files.createFile(folder.resolve("lxc/100.conf"));
    attach("shift 4; exec env -i PATH=/usr/bin:/bin HOME=" + folder + " \"$@\"");
  }

  /** Another process writes it, since a file that this one has open for writing can't be run. */
  void attach(String script) throws IOException, InterruptedException {
    String write = "printf '#!/bin/sh\\n%s\\n' \"$1\" >\"$0\"; chmod +x \"$0\"";
    new ProcessBuilder("sh", "-c", write, folder + "/lxc-attach", script).start().waitFor();
  }

  void allowLargeAnswers() {
    largestAnswer = Long.MAX_VALUE;
  }

  static GuestLocation guest(GuestType type) {
    return new GuestLocation(type, 100, "here");
  }

  public GuestShell shell() {
    return new GuestShell(this, this, TimeSource.system());
  }

  /** False, so that a VM is reached through the API. */
  @Override
  public boolean reaches(String node) {
    return false;
  }

  @Override
  public int stream(
      String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    var words = new ArrayList<>(List.of("env", "PATH=" + folder + ":" + System.getenv("PATH")));
    task.command().forEach(word -> words.add(word.replace("/etc/pve", folder.toString())));
    return NodeShell.ofCluster(node, folder, null).stream(
        node, new Task(words, null, task.limit()), in, out, err);
  }

  @Override
  public Response answer(ApiCall call) {
    try {
      return new Response(
          Json.object().put("data", call.isRead() ? status(call) : start(call)).build());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private Json start(ApiCall call) throws IOException {
    String input = call.parameters().getOrDefault("input-data", "");
    assertThat(input).isASCII().hasSizeLessThanOrEqualTo(64 << 10);
    Path streams = Files.createTempDirectory(folder, "agent");
    var builder =
        new ProcessBuilder(call.elements("command"))
            .redirectInput(Files.writeString(streams.resolve("in"), input).toFile())
            .redirectOutput(streams.resolve("out").toFile())
            .redirectError(streams.resolve("err").toFile());
    builder.environment().put("HOME", folder.toString());
    Process process = builder.start();
    Files.move(streams, folder.resolve("agent-" + process.pid()));
    processes.put(process.pid(), process);
    return Json.object().put("pid", process.pid()).build();
  }

  private Json status(ApiCall call) throws IOException {
    long pid = Long.parseLong(call.parameters().getOrDefault("pid", ""));
    Process process = Objects.requireNonNull(processes.get(pid));
    if (process.isAlive()) {
      return Json.object().put("exited", 0).build();
    }
    processes.remove(pid);
    assertThat(Files.size(folder.resolve("agent-" + pid + "/out"))).isLessThan(largestAnswer);
    return Json.object()
        .put("exited", 1)
        .put("exitcode", process.exitValue())
        .put("out-data", Files.readString(folder.resolve("agent-" + pid + "/out"), ISO_8859_1))
        .put("err-data", Files.readString(folder.resolve("agent-" + pid + "/err"), ISO_8859_1))
        .build();
  }

  @Override
  public void close() {}
}
