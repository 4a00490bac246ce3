package pivm.engine.run.notice;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import pivm.proxmox.command.ServiceSandbox;

/**
 * Tells systemd's journal why an installed service didn't do its work. The service's output goes to
 * a log file, so {@code systemctl status} would otherwise only show an exit code.
 */
public final class ServiceJournal {
  private static final Set<Notice.Event> EVENTS =
      Set.of(Notice.Event.FAILED, Notice.Event.BLOCKED, Notice.Event.APPROVAL);
  private static final int ERROR = 3;
  private static final int WARNING = 4;
  private static final int MOST_BYTES = 8000;

  /** Writes a notice under the service's name. Does nothing outside an installed service. */
  public static void write(Notice notice) {
    String service = ServiceSandbox.service(System.getenv());
    if (service == null || !EVENTS.contains(notice.event())) {
      return;
    }
    // The header of sd_journal_stream_fd(3): identifier, unit, priority and four switches.
    int priority = notice.event() == Notice.Event.FAILED ? ERROR : WARNING;
    String header = service + "\n" + service + ".service\n" + priority + "\n0\n0\n0\n0\n";
    try (var journal =
        SocketChannel.open(UnixDomainSocketAddress.of("/run/systemd/journal/stdout"))) {
      journal.write(StandardCharsets.UTF_8.encode(header + notice.text(MOST_BYTES)));
    } catch (IOException noJournal) {
      // The log file and the notification still have the reason.
    }
  }

  private ServiceJournal() {}
}
