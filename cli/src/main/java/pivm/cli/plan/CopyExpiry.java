package pivm.cli.plan;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.PivmException;
import pivm.engine.answers.ExpiredCopies;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;

/**
 * Lets safety copies expire in a folder without timers. Their deletion is a plan of its own, so
 * that an old copy never counts as a difference, and never holds up a change.
 */
public record CopyExpiry(CommandCall call, Manager manager) {

  /** Follows a person's successful apply, whose result it never changes. */
  void offer() throws InterruptedException {
    if (!call.settings().duration(SettingKeys.EXPIRE_COPIES).isPositive()
        || !(manager.caller().actor() instanceof Actor.Human)
        || !new Prompt(call).present()
        || call.output().json()
        || call.parsed().has("--yes")) {
      return;
    }
    try {
      Optional<Request.Act> expire = manager.ask(new ExpiredCopies());
      if (expire.isPresent()) {
        call.printProgress(
            "\nSome safety copies have expired (" + SettingKeys.EXPIRE_COPIES.path() + "):");
        new ApplyFlow(call, manager, expire.get()).withoutConfirmations().impatient().apply();
      }
    } catch (PivmException | ProxmoxException failed) {
      call.printProgress("warning: old safety copies stay: " + failed.getMessage());
    }
  }

  /** Tells a person what a guest's first safety snapshot means for their work in Proxmox. */
  void noteNewSnapshots(PlanningResult planned) {
    if (!call.settings().duration(SettingKeys.EXPIRE_COPIES).isPositive()
        || !EditOffer.isAttended(call)) {
      return;
    }
    String vmids =
        planned.reviewed().plan().steps().stream()
            .filter(step ->
                step.operation() instanceof Operation.TakeSnapshot taken
                    && taken.name().equals(OwnSnapshot.NAME))
            .flatMap(step -> Stream.ofNullable(planned.inventory().guest(step.vmid())))
            .filter(guest -> List.of().equals(guest.snapshots()))
            .map(guest -> Integer.toString(guest.vmid()))
            .collect(Collectors.joining(","));
    if (!vmids.isEmpty()) {
      call.printProgress(
          "note: the snapshot expires after "
              + call.settings().text(SettingKeys.EXPIRE_COPIES)
              + ". Before you move a disk or make a template in Proxmox: pivm snapshot "
              + vmids
              + " "
              + OwnSnapshot.NAME
              + " --delete");
    }
  }
}
