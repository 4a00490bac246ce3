package pivm.engine.run.workers.guestfile;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.compare.NewIdMap;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ConfigReading;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;

/** Copies guests' files to the nodes, and writes containers' raw lines. */
public record GuestFileWorker(NodeShell shell, ManifestContext.NamedFiles folder)
    implements OperationWorker {

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    try {
      return switch ((GuestFileOperation) step.operation()) {
        case GuestFileOperation.PutFile put -> copy(put);
        case GuestFileOperation.SetRawLines set -> write(set, context);
      };
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      return WorkEnd.unsettled("the run is ending; pivm resume checks the result");
    }
  }

  private WorkEnd copy(GuestFileOperation.PutFile put) throws InterruptedException {
    GuestFile file = put.file();
    String text;
    try {
      text = file.filled(folder.text(file.path()), put.vmid(), put.hostname());
    } catch (IOException | PivmException unreadable) {
      return WorkEnd.refused(file.path() + " can't be read: " + unreadable.getMessage());
    }
    if (!file.holding(text).equals(file)) {
      return WorkEnd.refused(file.path() + " was changed after the plan was made; plan again");
    }
    for (String node : put.nodes()) {
      try {
        new SnippetShell(shell).store(node, put.storage(), file.name(), text);
      } catch (IOException failed) {
        return WorkEnd.failed(
            file.path()
                + " can't be copied to "
                + put.storage()
                + " on "
                + node
                + ", so the guest is unchanged: "
                + failed.getMessage());
      }
    }
    return WorkEnd.done("copied " + file.path() + " to " + file.volume(put.storage()));
  }

  private WorkEnd write(GuestFileOperation.SetRawLines set, WorkContext context)
      throws InterruptedException {
    ObservedGuest guest = context.observer().guest(set.vmid());
    if (guest == null || guest.running()) {
      return WorkEnd.refused("it is no longer a stopped container; plan again");
    }
    GuestConfig config = ConfigReading.ofContainer(context.proxmox(), guest.node(), set.vmid());
    List<String> present = RawLines.own(config);
    if (present.equals(set.lines())) {
      return WorkEnd.done("it has its raw lines");
    }
    if (set.before() != null && !RawLines.digest(present).equals(set.before())) {
      return WorkEnd.refused("somebody changed its raw lines; plan again");
    }
    if (!RawLines.idMap(present).equals(RawLines.idMap(set.lines()))) {
      if (set.before() != null
          || !RawLines.idMap(present).isEmpty()
          || !BooleanText.isOn(config.value("unprivileged"))) {
        return WorkEnd.refused("its disks were made for another lxc.idmap; plan again");
      }
      try {
        SnippetShell.output(new IdMapWriter(shell).prepare(guest.node(), set.vmid(), set.lines()));
      } catch (IOException failed) {
        return WorkEnd.failed(
            "it can't get its lxc.idmap: "
                + failed.getMessage()
                + "; to try again: pivm guest recreate "
                + set.vmid());
      }
      allowIdsElsewhere(set, guest.node(), context);
    }
    context.changing(
        List.of(
            new FieldChange(GuestConfig.RAW, RawLines.text(present), RawLines.text(set.lines()))));
    String problem = "Proxmox didn't keep them";
    try {
      SnippetShell.output(
          new RawLineWriter(shell)
              .write(guest.node(), set.vmid(), config, RawLines.replaced(config, set.lines())));
    } catch (IOException failed) {
      // Only the answer may have been lost.
      problem = String.valueOf(failed.getMessage());
    }
    return isWritten(set, context)
        ? WorkEnd.done("wrote its raw lines")
        : WorkEnd.failed("its raw lines can't be written: " + problem);
  }

  private void allowIdsElsewhere(
      GuestFileOperation.SetRawLines set, String node, WorkContext context)
      throws InterruptedException {
    String ids = NewIdMap.nodeIds(RawLines.idMap(set.lines()));
    List<String> missed =
        ids == null
            ? List.of()
            : new IdMapWriter(shell)
                .prepareOthers(ClusterStatus.read(context.proxmox()), node, set.lines());
    if (!missed.isEmpty()) {
      context.log("WARN: it can't run on " + String.join(", ", missed) + " until you add " + ids);
    }
  }

  private static boolean isWritten(GuestFileOperation.SetRawLines set, WorkContext context) {
    return set.lxc().equals(present(set.vmid(), context));
  }

  private static @Nullable String present(int vmid, WorkContext context) {
    GuestLocation place = context.observer().locate(vmid);
    return place == null || place.type() != GuestType.LXC
        ? null
        : String.join(
            "\n", RawLines.own(ConfigReading.ofContainer(context.proxmox(), place.node(), vmid)));
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    if (!(cutOff.work() instanceof GuestFileOperation.SetRawLines set)) {
      return new CallSettlement.NotDone(
          "the file may be missing on a node, and can be copied again");
    }
    String present = present(set.vmid(), context);
    // The journal hides passwords.
    return present != null
            && !RawLines.digest(RawLines.all(present)).equals(set.before())
            && RedactedValue.of(GuestConfig.RAW, present).equals(set.lxc())
        ? new CallSettlement.Done("it has its raw lines", List.of())
        : new CallSettlement.NotDone("it doesn't have the new raw lines");
  }
}
