package pivm.engine.run.workers.firstboot;

import java.time.Duration;
import pivm.engine.model.operation.SetupSeal;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.run.workers.script.GuestSession;
import pivm.proxmox.command.NodeShell;

/** Carries out a {@link SetupSeal}. */
record Sealing(NodeShell shell) {
  private static final Wait FOR_CLOUD_INIT =
      Wait.upTo(Duration.ofMinutes(20)).every(Duration.ofSeconds(5));

  WorkEnd run(SetupSeal seal, String node, WorkContext context) throws InterruptedException {
    var guest =
        new GuestSession(
            GuestScript.SEAL, shell, context, new GuestLocation(seal.type(), seal.vmid(), node));
    try {
      String answer =
          context.await(
              FOR_CLOUD_INIT,
              () -> guest.ask(Integer.toString(seal.vmid()), seal.type().apiName()).strip(),
              said -> said.equals("waits") ? "for cloud-init to end" : null);
      return switch (answer) {
        case "sealed" -> WorkEnd.done("its machine id and host keys are removed");
        case "waits" -> failed("cloud-init is still running in it; apply again later");
        case "unfinished" ->
            failed("its setup hasn't succeeded. To run it again: pivm guest setup " + seal.vmid());
        default -> failed(answer.replaceFirst("^failed ", ""));
      };
    } catch (GuestSession.NoResponseException silent) {
      return failed(silent.getMessage() + "; apply again once it answers");
    }
  }

  private static WorkEnd failed(String why) {
    return WorkEnd.failed("it is not made a template: " + why);
  }
}
