package pivm.engine.connect;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/**
 * Sends reads to the API, because each {@code pvesh} takes a second to start. Changes, and reads
 * that fail there, are run as commands.
 */
final class ApiReads implements Proxmox {
  /** Keeps the timeouts of an API that is down from adding up. */
  private static final Duration PAUSE = Duration.ofMinutes(2);

  private final Proxmox commands;
  private final Supplier<Optional<Proxmox>> login;
  private final TimeSource time;
  private @Nullable Proxmox api;
  private Instant nextLogin = Instant.MIN;

  /**
   * @param login connects to the API; empty if that isn't possible now
   */
  ApiReads(Proxmox commands, Supplier<Optional<Proxmox>> login, TimeSource time) {
    this.commands = commands;
    this.login = login;
    this.time = time;
  }

  @Override
  public Response answer(ApiCall call) {
    return answer(call, _ -> {});
  }

  @Override
  public Response answer(ApiCall call, Consumer<String> lines) {
    Proxmox reader = call.isRead() ? api() : null;
    if (reader != null) {
      try {
        return reader.answer(call);
      } catch (ProxmoxException failed) {
        if (failed.concernsAllCalls()) {
          disconnect();
        }
      }
    }
    return commands.answer(call, lines);
  }

  private synchronized @Nullable Proxmox api() {
    if (api == null && !time.now().isBefore(nextLogin)) {
      api = login.get().orElse(null);
      nextLogin = time.now().plus(PAUSE);
    }
    return api;
  }

  private synchronized void disconnect() {
    if (api != null) {
      api.close();
      api = null;
      nextLogin = time.now().plus(PAUSE);
    }
  }

  @Override
  public void close() {
    disconnect();
    commands.close();
  }
}
