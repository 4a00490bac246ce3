package pivm.engine.observe.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell.Command;
import pivm.engine.observe.inside.GuestShell.Result;
import pivm.engine.observe.inside.GuestShell.Unanswered;
import pivm.engine.observe.inside.GuestShell.Unavailable;
import pivm.engine.text.PackagedText;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.ServiceSandbox;
import pivm.proxmox.command.WriteAccess;

/** Runs commands in containers, through {@code attach.pl} on their nodes. */
record ContainerAttach(NodeShell nodes) {
  /** For the way to the node and back, and for ending a command that is late. */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  /** Succeeds once a session has no process left. */
  private static final String AWAIT_END =
      "while kill -0 $1 || pgrep --session $1; do sleep 0.1; done >/dev/null 2>&1";

  private static final Duration FOR_THE_END = Duration.ofSeconds(4);

  /** Read on first use, since most of PIVM's commands enter no guest. */
  private static final class Script {
    static final String TEXT = PackagedText.of(ContainerAttach.class, "attach.pl");
  }

  Result run(
      GuestLocation guest,
      Command command,
      @Nullable InputStream in,
      OutputStream out,
      OutputStream err)
      throws IOException, InterruptedException {
    Duration limit = command.limit();
    var report = new Report(err);
    int code;
    try {
      code = nodes.stream(guest.node(), task(guest, command), in, out, report);
    } catch (NodeShell.BrokenStream callers) {
      throw callers.getCause();
    } catch (NodeShell.Lost lost) {
      throw Unanswered.lost(String.valueOf(lost.getMessage()), lost);
    } catch (IOException away) {
      throw new Unavailable(String.valueOf(away.getMessage()), false, away);
    } catch (InterruptedException interrupted) {
      throw ends(guest.node(), report.session) ? new GuestShell.Stopped() : interrupted;
    }
    String[] end = report.end.split(" ", 2);
    return switch (end[0]) {
      case "exit" -> new Result(Integer.parseInt(end[1]), "", "", false);
      case "unavailable" -> throw new Unavailable(end[1], true, null);
      case "elsewhere" ->
          throw new Unavailable("container " + guest.vmid() + " isn't on " + guest.node());
      case "late" -> throw Unanswered.late(limit == null ? Duration.ZERO : limit, true);
      default -> throw withoutEnd(guest.node(), code, report);
    };
  }

  /** The script ends the command when its caller hangs up, and then has no way to say so. */
  private boolean ends(String node, String session) throws InterruptedException {
    var wait = NodeShell.Task.of("sh", "-c", AWAIT_END, "pivm-ended", session);
    try {
      return session.matches("\\d+") && nodes.run(node, wait.within(FOR_THE_END)).ok();
    } catch (IOException unknown) {
      return false;
    }
  }

  private static NodeShell.Task task(GuestLocation guest, Command command) {
    Duration limit = command.limit();
    // Perl complains about a locale that the node lacks.
    var words = new ArrayList<>(List.of("sh", "-c", "LC_ALL=C exec perl -e \"$@\"", "pivm-attach"));
    words.addAll(
        List.of(
            Script.TEXT,
            Integer.toString(guest.vmid()),
            Long.toString(limit == null ? 0 : GuestShell.seconds(limit)),
            GuestShell.LOGIN));
    words.addAll(command.words());
    // A container's package manager would inherit the sandbox, which forbids setuid files.
    return new NodeShell.Task(words, null, limit == null ? null : limit.plus(MARGIN))
        .needing(command.confined() ? ServiceSandbox.toLookInside() : WriteAccess.SYSTEM);
  }

  /** After a lost connection or a kill, the script may have begun although nothing has arrived. */
  private static IOException withoutEnd(String node, int code, Report report) {
    String reason = report.other.isEmpty() ? "" : ": " + report.other;
    boolean exited = code < 128 && code != NodeShell.Result.TIMED_OUT;
    if (!report.begun && (exited || NodeShell.isFailedLogin(report.other))) {
      return new Unavailable("can't reach " + node + reason);
    }
    return Unanswered.lost(
        node + " stopped answering, so it is unknown how the command has ended" + reason, null);
  }

  /** Reads the script's standard error, and passes on the command's. */
  private static final class Report extends OutputStream {
    private static final String PREFIX = "pivm-attach ";

    private final OutputStream errors;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private volatile boolean begun;
    private volatile String session = "";
    private volatile String end = "";

    /** The last words of ssh or the node's shell. */
    private volatile String other = "";

    Report(OutputStream errors) {
      this.errors = errors;
    }

    @Override
    public void write(int one) throws IOException {
      if (one != '\n') {
        line.write(one);
        return;
      }
      String text = line.toString(UTF_8).strip();
      line.reset();
      if (text.startsWith(PREFIX + "errors ")) {
        passOn(text.substring(text.lastIndexOf(' ') + 1));
      } else if (text.equals(PREFIX + "begun")) {
        begun = true;
      } else if (text.startsWith(PREFIX + "session ")) {
        session = text.substring(text.lastIndexOf(' ') + 1);
      } else if (text.startsWith(PREFIX)) {
        end = text.substring(PREFIX.length());
      } else if (!text.isEmpty()) {
        other = text;
      }
    }

    private void passOn(String hex) throws IOException {
      try {
        errors.write(HexFormat.of().parseHex(hex));
        errors.flush();
      } catch (IllegalArgumentException torn) {
        // A connection that broke within the line has appended its complaint.
      }
    }
  }
}
