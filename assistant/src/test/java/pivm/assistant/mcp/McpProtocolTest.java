package pivm.assistant.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.assistant.ToolCalls;

class McpProtocolTest {
  @Test
  void aCallThatEndsWithAnErrorIsAnswered() throws IOException {
    ToolCalls broken =
        (_, _, _, _) -> {
          throw new StackOverflowError();
        };
    String call =
        """
        {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "list_guests"}}
        """;
    String answer =
        new McpProtocol(broken, "test", false)
            .answer(
                Objects.requireNonNull(ClientMessage.of(call)),
                new ToolCalls.CallOrigin("x", ""),
                null);
    assertThat(answer).contains("internal error (StackOverflowError)", "\"isError\":true");
  }
}
