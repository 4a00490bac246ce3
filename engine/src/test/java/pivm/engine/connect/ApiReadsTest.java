package pivm.engine.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxErrors;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

class ApiReadsTest implements TimeSource {
  private static final ApiCall READ = ApiCall.get("/nodes");
  private Instant now = Instant.EPOCH;
  private final Answering api = new Answering("api");
  private final Proxmox both = new ApiReads(new Answering("command"), () -> Optional.of(api), this);

  /** Answers with its name. */
  private static final class Answering implements Proxmox {
    private final String name;
    private int status = 200;

    Answering(String name) {
      this.name = name;
    }

    @Override
    public Response answer(ApiCall call) {
      if (status != 200) {
        throw ProxmoxErrors.of(call, status, "no", Map.of());
      }
      return new Response(Json.object().put("data", Json.of(name)).build());
    }

    @Override
    public void close() {}
  }

  @Override
  public Instant now() {
    return now;
  }

  @Override
  public void sleep(Duration duration) {
    now = now.plus(duration);
  }

  @Test
  void changesAndFailedReadsAreCommands() {
    assertThat(both.call(ApiCall.post("/pools")).asText()).isEqualTo("command");
    api.status = 500;
    assertThat(both.call(READ).asText()).isEqualTo("command");
    api.status = 200;
    assertThat(both.call(READ).asText()).isEqualTo("api");
  }

  @Test
  void anExpiredTicketIsReplacedAfterAPause() {
    api.status = 401;
    both.call(READ);
    api.status = 200;
    assertThat(both.call(READ).asText()).isEqualTo("command");
    sleep(Duration.ofMinutes(2));
    assertThat(both.call(READ).asText()).isEqualTo("api");
  }
}
