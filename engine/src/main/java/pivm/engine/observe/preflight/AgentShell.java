package pivm.engine.observe.preflight;

import java.io.IOException;
import java.time.Duration;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/** Runs a script in a VM through its guest agent. */
public final class AgentShell {
  private static final Duration USUAL = Duration.ofSeconds(5);
  private static final Duration LONG_PAUSE = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Proxmox proxmox;
  private final TimeSource time;

  public AgentShell(Proxmox proxmox, TimeSource time) {
    this.proxmox = proxmox;
    this.time = time;
  }

  /** The result of a script. */
  public record Result(long exitCode, String output, String errors) {}

  /**
   * Runs a script. The command is a single word and receives the script on standard input, because
   * a form-encoded API request can't contain a list of arguments.
   *
   * @param guest the guest's API path
   * @throws IOException if it could not be run; the message is from Proxmox
   */
  public Result run(String guest, String script) throws IOException, InterruptedException {
    return run(guest, script, USUAL);
  }

  /** Runs a script that may take longer than a few seconds. */
  public Result run(String guest, String script, Duration limit)
      throws IOException, InterruptedException {
    String agent = guest + "/agent";
    Long pid =
        ask(ApiCall.post(agent + "/exec")
                .with("command", "/bin/sh")
                .with("input-data", AgentText.script(script)))
            .integer("pid");
    if (pid == null) {
      throw new IOException("no process");
    }
    for (Duration waited = Duration.ZERO; waited.compareTo(limit) < 0; ) {
      Json.Obj status = ask(ApiCall.get(agent + "/exec-status").with("pid", pid));
      if (status.flag("exited")) {
        // For a process that was killed, the agent reports a signal instead of an exit code.
        long code =
            status.integer(
                "exitcode", status.has("signal") ? 128 + status.integer("signal", 0) : 0);
        return new Result(
            code,
            AgentText.output(status.text("out-data", "")),
            AgentText.output(status.text("err-data", "")));
      }
      Duration pause = waited.compareTo(LONG_PAUSE) < 0 ? PAUSE : LONG_PAUSE;
      time.sleep(pause);
      waited = waited.plus(pause);
    }
    throw new IOException("the guest agent did not respond in time");
  }

  /**
   * True if the agent reports that it is running on Windows.
   *
   * @throws IOException if it can't be asked; the message is from Proxmox
   */
  public boolean isWindows(String guest) throws IOException {
    Json.Obj system = ask(ApiCall.get(guest + "/agent/get-osinfo")).get("result").asObject();
    return "mswindows".equals(system.text("id"));
  }

  private Json.Obj ask(ApiCall call) throws IOException {
    try {
      return proxmox.call(call).asObject();
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      String message = refused.getMessage();
      throw new IOException(message == null ? "no reason given" : message.strip(), refused);
    }
  }
}
