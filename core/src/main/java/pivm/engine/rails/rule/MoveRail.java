package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DueWork;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.move.MoveCheck;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Blocks a migration if it would fail, or if the guest couldn't run on the target. */
public final class MoveRail implements RailRule {

  private final boolean atOnce;

  /**
   * @param atOnce true if the step is about to run, so that the inventory shows the effects of the
   *     earlier steps
   */
  public MoveRail(boolean atOnce) {
    this.atOnce = atOnce;
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    if (!(step.operation() instanceof Operation.Migrate move)) {
      return List.of();
    }
    ObservedGuest guest = before.predicted(step.vmid());
    // A new clone's route was checked with its creation, and it doesn't have to start where it
    // arrives.
    if (guest == null
        || before
            .plan()
            .stepsOf(step.vmid())
            .anyMatch(one -> one.operation() instanceof Operation.Clone)
        || before.inventory().guest(step.vmid()) == null
        || before.wasDestroyed(step.vmid())) {
      return List.of();
    }
    MoveCheck check =
        isUnfinishedClone(guest, before)
            ? new MoveCheck(before.moves().ofData(guest, move), List.of(), List.of(), List.of())
            : before.moves().check(guest, move);
    List<String> reasons = new ArrayList<>();
    if (!check.possible()) {
      reasons.add(check.reasons());
    }

    if (atOnce && !check.ownSnapshots().isEmpty()) {
      reasons.add(
          "it now has the snapshot "
              + SpelledNumbers.list(check.ownSnapshots())
              + ", which Proxmox can't move; plan again");
    }
    List<Verdict> verdicts = new ArrayList<>();
    for (ObservedGuest partner : check.partners()) {
      reasons.addAll(against(partner, move.target(), before));
      Step along = MovedPartners.step(step, partner, move.target());
      for (RailRule rule :
          List.of(
              new SelfProtectionRail(), new LockRail(atOnce), new HoldRail(), new WindowRail())) {
        verdicts.addAll(rule.check(along, before));
      }
    }
    if (!reasons.isEmpty()) {
      verdicts.addFirst(blocked(step, move, guest, String.join(". Also, ", reasons), before));
    }
    if (!atOnce && verdicts.stream().noneMatch(Verdict::isBlocked)) {
      verdicts.addAll(renamedVolumes(step, move.target(), guest, before));
    }
    return List.copyOf(verdicts);
  }

  /**
   * A VM's local volume takes a free name on the target, which may then mean another volume to its
   * entry.
   */
  private static List<Verdict> renamedVolumes(
      Step step, String target, ObservedGuest guest, ProjectedCluster before) {
    DesiredGuest entry = before.request().entry(step.vmid());
    if (entry == null || guest.type() != GuestType.QEMU) {
      return List.of();
    }
    boolean replicated =
        before.inventory().cluster().replicationOf(guest.vmid()).stream()
            .anyMatch(job -> job.target().equals(target));
    return GuestDisk.of(GuestConfig.of(guest.type(), Setting.values(entry.settings()))).stream()
        .filter(
            disk -> disk.setting() instanceof DiskSetting.Attach && disk.belongsTo(guest.vmid()))
        .filter(disk -> {
          Storage storage = before.inventory().storageOf(disk);
          return storage != null
              && !storage.shared()
              && !(replicated && disk.isReplicableOn(storage));
        })
        .map(disk ->
            Rail.MOVE.warns(
                step,
                guest.subject(),
                "may get another name for %s by the move; afterwards, declare %s by storage and size"
                    .formatted(disk.volume(), disk.key())))
        .toList();
  }

  private Verdict blocked(
      Step step,
      Operation.Migrate move,
      ObservedGuest guest,
      String reasons,
      ProjectedCluster before) {
    DesiredGuest entry = before.request().entry(step.vmid());
    boolean pinned = entry != null && entry.pinned() && move.target().equals(entry.node());
    return Rail.MOVE.blocks(
        step,
        guest.subject(),
        (atOnce ? "can no longer" : "can't")
            + " be moved to "
            + move.target()
            + ": "
            + reasons
            + (pinned ? ". To leave it there: \"node\": \"" + guest.node() + "\"" : ""));
  }

  /** The obstacles of a partner that only arise because it has no steps of its own. */
  private static List<String> against(
      ObservedGuest partner, String target, ProjectedCluster before) {
    List<String> reasons = new ArrayList<>();
    String lead = "HA moves " + partner.subject() + " with it, ";
    DesiredGuest entry = before.request().entry(partner.vmid());
    if (entry != null && entry.pinned() && entry.node() != null && !target.equals(entry.node())) {
      reasons.add(lead + "whose entry pins it to " + entry.node() + "; change that entry too");
    }
    for (String name : before.moves().check(partner, target).ownSnapshots()) {
      reasons.add(
          "%swhose snapshot %s can't go along; remove it first: pivm snapshot %d %s --delete"
              .formatted(lead, name, partner.vmid(), name));
    }
    return reasons;
  }

  /**
   * True if an interrupted run has made the guest beside its source, and nobody has used it since.
   */
  private static boolean isUnfinishedClone(ObservedGuest guest, ProjectedCluster before) {
    ObservedGuest now = before.inventory().guest(guest.vmid());
    return now != null
        && DueWork.MOVE.isIn(now.value(DueWork.KEY))
        && guest.config() != null
        && !guest.running()
        && !before.inventory().cluster().isRunByHa(guest)
        && now.value("parent") == null;
  }
}
