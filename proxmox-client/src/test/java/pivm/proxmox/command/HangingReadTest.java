package pivm.proxmox.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

class HangingReadTest {
  private static final ApiCall READ = ApiCall.get("/nodes/b/network");

  /** Its first commands hang in a child process, as pvesh does in ssh. */
  private static final class Hanging implements CommandRunner {
    private int left;

    Hanging(int times) {
      left = times;
    }

    @Override
    public NodeShell.Result run(
        List<String> command, @Nullable String input, Consumer<String> lines) {
      return new NodeShell.Result(0, "[]", "");
    }

    @Override
    public NodeShell.Result runWithin(List<String> command, Duration limit)
        throws IOException, InterruptedException {
      return left-- > 0
          ? CommandRunner.local(null)
              .runWithin(List.of("sh", "-c", "sleep 20; exit 1"), limit.dividedBy(400))
          : run(command);
    }
  }

  @Test
  void aReadIsTriedAgain() {
    var runner = new Hanging(1);
    assertThat(new CommandProxmox(runner, "a").call(READ).objects()).isEmpty();
    assertThat(runner.left).isEqualTo(-1);
  }

  @Test
  void thenItsNodeIsUnreachable() {
    assertThatThrownBy(() -> new CommandProxmox(new Hanging(2), "a").call(READ))
        .isInstanceOf(ProxmoxException.NodeUnreachable.class)
        .hasMessageContaining("no answer from b");
  }

  @Test
  void aWriteHasNoLimit() {
    var runner = new Hanging(2);
    new CommandProxmox(runner, "a").call(ApiCall.put("/nodes/b/network"));
    assertThat(runner.left).isEqualTo(2);
  }
}
