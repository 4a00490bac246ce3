package pivm.cli;

import java.io.UncheckedIOException;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterName;
import pivm.engine.run.notice.Notice;
import pivm.engine.run.notice.ServiceJournal;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.ServiceSandbox;

/** Reports the error that ends an installed service, whose output nobody is watching. */
final class ServiceFailure {

  static void report(CommandCall call, Throwable thrown) throws InterruptedException {
    String service = ServiceSandbox.service(call.shell().environment());
    // With --here, a person tries a command in the service's sandbox.
    if (service == null || call.parsed().has("--here")) {
      return;
    }
    var notice =
        new Notice(
            Notice.Event.FAILED,
            service + " can't do its work.",
            ErrorReporter.explain(thrown).lines(),
            "pivm doctor");
    try {
      ClusterName.notices(call.workspace()).sendOnce(notice, TimeSource.system().now());
    } catch (PivmException unreadableSettings) {
      ServiceJournal.write(notice);
    } catch (UncheckedIOException unrecorded) {
      // Without its record, the notice would be repeated at every run. The journal has it.
    }
  }

  private ServiceFailure() {}
}
