package pivm.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageProcessTest {
  @TempDir Path folder;

  private String told(int port) throws Exception {
    var out = new ByteArrayOutputStream();
    PageProcess.run(
        new ByteArrayInputStream(new byte[] {PageProcess.END}),
        new PrintStream(out, true, StandardCharsets.UTF_8),
        folder.resolve("manager").toString(),
        "127.0.0.1:" + port);
    return out.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void theManagerIsToldThePortOrWhyThereIsNone() throws Exception {
    assertThat(told(0)).matches("\\d+");
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(told(other.getLocalPort())).isEqualTo("another program is listening there");
    }
  }
}
