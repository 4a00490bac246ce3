package pivm.cli.install;

import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.report.notice.Notice;
import pivm.engine.report.notice.NoticeSender;
import pivm.proxmox.TimeSource;

/** {@code pivm notify}: sends a test notification. */
public final class NotifyCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    // The recipients are in the settings.
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    NoticeSender notices = NoticeSender.of(call.workspace(), "test");
    List<String> channels = notices.channelNames();
    if (channels.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "No notifications are set up yet.",
              "Set an address in notifications.mail or notifications.webhook in"
                  + " variables.json, or in PIVM_NOTIFICATIONS_MAIL."),
          null);
    }
    var notice =
        new Notice(
            Notice.Event.DONE,
            "Test notification from PIVM",
            List.of("Sent at " + TimeSource.system().now() + "."),
            "");
    List<String> refused = notices.test(notice);
    channels.forEach(
        channel -> call.output().line((refused.contains(channel) ? "x " : "+ ") + channel));
    return refused.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }
}
