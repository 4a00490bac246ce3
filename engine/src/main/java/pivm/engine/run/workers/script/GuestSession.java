package pivm.engine.run.workers.script;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.AppUpdate;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** Runs a script in one guest and controls that guest's power state. */
public final class GuestSession {
  /**
   * Maximum time without a response from a guest or its node. After this time, PIVM stops waiting,
   * and a later run determines the result.
   */
  private static final Duration SILENCE = Duration.ofMinutes(2);

  private static final Duration PAUSE = Duration.ofSeconds(5);

  /**
   * Each poll waits up to this long for the work to finish, so that PIVM gets the result
   * immediately without polling often.
   */
  private static final int WAIT_SECONDS = 8;

  private static final Duration BOOT = Duration.ofMinutes(3);

  private static final Duration BETWEEN_WAITS = Duration.ofSeconds(1);

  private static final Pattern FULL = Pattern.compile("(?i)no space left|quota exceeded");

  private final GuestScript script;
  private final GuestShell shell;
  private final NodeShell nodes;
  private final WorkContext context;
  private final GuestType type;
  private final int vmid;
  private String node;
  private final List<String> log = new ArrayList<>();
  private String followed = "";
  private int seen;

  public GuestSession(
      GuestScript script, NodeShell nodes, WorkContext context, GuestLocation guest) {
    this.script = script;
    this.context = context;
    this.nodes = nodes;
    this.shell = new GuestShell(context.proxmox(), nodes, context.time());
    this.type = guest.type();
    this.vmid = guest.vmid();
    this.node = guest.node();
  }

  /** Thrown if neither the guest nor its node responds, so that the state is not known. */
  public static sealed class NoResponseException extends Exception {
    private static final long serialVersionUID = 1L;

    NoResponseException(String message) {
      super(message);
    }
  }

  /** Thrown instead of further attempts if work can't begin, because the guest's disk is full. */
  public static final class DiskFullException extends NoResponseException {
    private static final long serialVersionUID = 1L;

    DiskFullException() {
      super("its disk is full, so nothing was started");
    }
  }

  public NodeShell nodes() {
    return nodes;
  }

  public int vmid() {
    return vmid;
  }

  public GuestType type() {
    return type;
  }

  public String node() {
    return node;
  }

  public List<String> log() {
    return List.copyOf(log);
  }

  /**
   * Starts the upgrade unless it is already running.
   *
   * @return another running job that prevented the start; null if the upgrade was started
   */
  public @Nullable String begin(String id, PatchOperation.Terms terms)
      throws NoResponseException, InterruptedException {
    String check = Objects.toString(terms.healthCheck(), "");
    var words =
        new ArrayList<>(
            List.of(
                "begin", id, Integer.toString(terms.lockWait()), check, GuestScript.upgradeText()));
    AppUpdate app = terms.app();
    if (app != null) {
      words.addAll(List.of("upgrade", "0", "", app.text(), Integer.toString(terms.timeout() * 60)));
    }
    String output = ask(words.toArray(String[]::new)).strip();
    return output.startsWith("busy ") ? output.substring(5) : null;
  }

  /** Runs a subcommand that is safe to repeat, retrying until the guest responds. */
  public String ask(String... words) throws NoResponseException, InterruptedException {
    return askWith(null, words);
  }

  /**
   * Runs a subcommand that is safe to repeat, and passes input to it.
   *
   * @param input text for standard input; null for no input
   */
  public String askWith(@Nullable String input, String... words)
      throws NoResponseException, InterruptedException {
    String[] output = {""};
    // After an attempt whose answer was lost, the work may be running.
    boolean[] unbegun = {words[0].equals("begin")};
    String silence =
        context.await(
            Wait.upTo(SILENCE).every(PAUSE),
            () -> {
              try {
                output[0] =
                    shell
                        .run(
                            new GuestLocation(type, vmid, node),
                            script.command(words).reading(input))
                        .orFail("its script")
                        .output();
                return null;
              } catch (IOException failed) {
                String reason = String.valueOf(failed.getMessage());
                if (unbegun[0] && FULL.matcher(reason).find()) {
                  throw new DiskFullException();
                }
                unbegun[0] &= failed instanceof GuestShell.Unavailable;
                if (!running()) {
                  throw new NoResponseException(
                      type.manifestName() + " " + vmid + " is no longer running (" + reason + ")");
                }
                return reason;
              }
            },
            reason -> reason == null ? null : waitingText(reason));
    if (silence != null) {
      throw new NoResponseException(silence);
    }
    return output[0];
  }

  /** Describes a wait after a failed attempt. A silent agent is normal while a VM boots. */
  public static String waitingText(String failure) {
    return failure.endsWith("guest agent is not running")
        ? "for its guest agent"
        : failure + "; trying again";
  }

  /**
   * Follows the progress of the work.
   *
   * @return the last response; if the deadline passed first, it shows that the work is still
   *     running
   */
  public ScriptAnswer follow(String id, Instant deadline)
      throws NoResponseException, InterruptedException {
    if (!id.equals(followed)) {
      followed = id;
      seen = 0;
    }
    return context.await(
        Wait.upTo(Duration.between(context.now(), deadline)).every(BETWEEN_WAITS),
        () -> {
          ScriptAnswer answer = poll(id);
          seen += answer.log().size();
          answer.log().forEach(this::logLine);
          return answer;
        },
        answer -> answer.state() == ScriptAnswer.State.RUNNING ? "" : null);
  }

  private ScriptAnswer poll(String id) throws NoResponseException, InterruptedException {
    try {
      return ScriptAnswer.parse(
          ask("poll", id, Integer.toString(seen), Integer.toString(WAIT_SECONDS)));
    } catch (IllegalArgumentException nonsense) {
      throw new NoResponseException(String.valueOf(nonsense.getMessage()));
    }
  }

  private void logLine(String line) {
    log.add(line);
    context.log(line);
  }

  /** True if the guest is running, as far as PIVM can tell. Looks for the guest on all nodes. */
  public boolean running() {
    for (Json.Obj one :
        context.proxmox().call(ApiCall.get("/cluster/resources").with("type", "vm")).objects()) {
      if (one.integer("vmid", 0) == vmid) {
        node = one.text("node", node);
      }
    }
    try {
      return "running"
          .equals(
              context
                  .proxmox()
                  .call(ApiCall.get(path() + "/status/current"))
                  .asObject()
                  .text("status"));
    } catch (ProxmoxException.NotFound gone) {
      return false;
    }
  }

  public TaskEnd start() {
    return context.run(new Operation.Start(type(), vmid), node);
  }

  /** Shuts the guest down without forcing it. */
  public TaskEnd shutdown(int seconds) {
    return context.run(new Operation.Shutdown(type(), vmid, seconds), node);
  }

  public TaskEnd shutdown() {
    return shutdown(180);
  }

  public TaskEnd reboot() {
    TaskEnd end =
        context.run(new Operation.Reboot(type(), vmid, PatchOperation.RESTART_SECONDS), node);
    if (end.ok() && type() == GuestType.QEMU) {
      awaitAgent();
    }
    return end;
  }

  private void awaitAgent() {
    context.await(
        Wait.upTo(BOOT),
        () -> {
          try {
            context.proxmox().call(ApiCall.post(path() + "/agent/ping"));
            return null;
          } catch (ProxmoxException booting) {
            booting.rethrowIfGeneral();
            return "for its guest agent";
          }
        });
  }

  public String path() {
    return type.path(node, vmid);
  }
}
