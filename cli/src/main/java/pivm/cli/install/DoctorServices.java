package pivm.cli.install;

import java.io.IOException;
import java.util.List;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.procedures.install.UnitSandbox;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Runs the doctor's basic checks in the sandboxes of the installed services. */
record DoctorServices(CommandCall call, DoctorReport report) {

  void check() throws IOException, InterruptedException {
    List<UnitSandbox> sandboxes;
    try {
      sandboxes = InstalledServices.of(call);
    } catch (PivmException reportedWithTheTimers) {
      return;
    }
    for (UnitSandbox sandbox : sandboxes) {
      check(sandbox);
    }
  }

  private void check(UnitSandbox sandbox) throws IOException, InterruptedException {
    NodeShell.Result result =
        CommandRunner.local(null).run(sandbox.command("doctor", InstalledServices.HERE, "--json"));
    List<Json.Obj> rows = JsonText.readLeniently(result.output()).objects();
    if (rows.isEmpty()) {
      String why = (result.errors() + result.output()).strip().lines().findFirst().orElse("");
      report.bad(sandbox.unit(), "PIVM can't be started with this service's settings: " + why);
      return;
    }
    List<Json.Obj> wrong = rows.stream().filter(DoctorReport::isBad).toList();
    for (Json.Obj row : wrong) {
      String detail = row.text("detail", "");
      if (!report.has(detail)) {
        report.bad(sandbox.unit(), row.text("check", "") + ": " + detail);
      }
    }
    if (wrong.isEmpty()) {
      report.fine(sandbox.unit(), "the same checks pass in its sandbox and environment");
    }
  }
}
