package pivm.engine.run.workers.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.state.Task;

/** Tests the node's connection script in a real shell. */
class GuestReachFromNodeTest {
  @TempDir Path folder;
  private HttpServer server;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(
              exchange.getRequestURI().getPath().equals("/") ? 200 : 404, -1);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void end() {
    server.stop(0);
  }

  private int port() {
    return server.getAddress().getPort();
  }

  /** Simulates an {@code ip} command that reports the address as that of another machine. */
  private GuestReachFromNode network(String route) throws IOException {
    Path ip = folder.resolve("ip");
    Files.writeString(ip, "#!/bin/sh\necho '" + route + "'\n");
    Files.setPosixFilePermissions(ip, PosixFilePermissions.fromString("rwxr-xr-x"));
    return new GuestReachFromNode(
        new NodeShell() {
          @Override
          public boolean reaches(String node) {
            return true;
          }

          @Override
          public int stream(
              String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
              throws IOException, InterruptedException {
            var builder = new ProcessBuilder(task.command());
            builder.environment().merge("PATH", folder + ":", (path, own) -> own + path);
            Process process = builder.start();
            process.getInputStream().transferTo(out);
            process.getErrorStream().transferTo(err);
            return process.waitFor();
          }
        },
        "pve-1");
  }

  @Test
  void itTellsWhatAnswers() throws IOException {
    GuestReachFromNode network = network("127.0.0.1 dev vmbr0 src 10.0.0.1");
    assertThatCode(() -> network.connect("127.0.0.1", port())).doesNotThrowAnyException();
    assertThat(network.get("127.0.0.1", port(), "/")).isEqualTo(200);
    assertThat(network.get("127.0.0.1", port(), "/other")).isEqualTo(404);
    assertThatThrownBy(() -> network.connect("127.0.0.1", 1)).hasMessage("Connection refused");
    assertThatThrownBy(() -> network.connect("$(id)", 1))
        .hasMessageContaining("is not a valid address");
  }

  @Test
  void whatAGuestSaysOfItselfLeadsNobodyToTheNode() throws IOException {
    GuestReachFromNode network = network("local 127.0.0.1 dev lo src 127.0.0.1");
    assertThatThrownBy(() -> network.connect("127.0.0.1", port()))
        .hasMessage("127.0.0.1 is not a guest's address");
  }
}
