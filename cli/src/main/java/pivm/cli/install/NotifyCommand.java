package pivm.cli.install;

import java.io.IOException;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterName;
import pivm.engine.procedures.install.UnitSandbox;
import pivm.engine.run.notice.Notice;
import pivm.engine.run.notice.NoticeSender;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;

/** {@code pivm notify}: sends a test notification. */
public final class NotifyCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.flag(InstalledServices.HERE, "send from this shell instead of the services' sandboxes");
    options.dryRun();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    call.stopIfDryRun("send a test notification");
    List<UnitSandbox> sandboxes = InstalledServices.of(call);
    return sandboxes.isEmpty() ? send(call) : sendFrom(sandboxes, call);
  }

  private static ExitCode sendFrom(List<UnitSandbox> sandboxes, CommandCall call)
      throws IOException, InterruptedException {
    boolean failed = false;
    for (UnitSandbox sandbox : sandboxes) {
      call.printProgress("Sending with the sandbox and environment of " + sandbox.unit() + ":");
      NodeShell.Result result =
          CommandRunner.local(null).run(sandbox.command("notify", InstalledServices.HERE));
      result.errors().lines().forEach(call::printReason);
      result.output().lines().forEach(call.output()::line);
      failed |= result.exitCode() != 0;
    }
    if (failed) {
      call.printProgress(
          "Services don't see this shell's variables. To try with them: pivm notify --here");
    }
    return failed ? ExitCode.FAILED : ExitCode.DONE;
  }

  private static ExitCode send(CommandCall call) throws InterruptedException {
    NoticeSender notices = ClusterName.notices(call.workspace());
    List<String> channels = notices.channelNames();
    if (channels.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          "No notifications are set up yet.",
          "Set an address in notifications.mail or notifications.webhook in"
              + " variables.json, or in PIVM_NOTIFICATIONS_MAIL.");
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
    if (refused.isEmpty()) {
      notices.again(TimeSource.system().now());
    }
    return refused.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }
}
