package pivm.engine.kinds.datacenter.ha;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.rails.move.UnreplicableDisks;
import pivm.proxmox.config.GuestConfig;

/**
 * Derives jobs from the guests' entries, and blocks those that Proxmox would refuse or could never
 * run.
 */
final class ReplicationRules implements CollectionRules {

  @Override
  public SortedMap<String, DesiredObject> complete(
      SortedMap<String, DesiredObject> declared, DesiredState guests, ObjectFacts facts) {
    var jobs = new TreeMap<String, DesiredObject>();
    declared.forEach((id, job) -> {
      int vmid = ReplicationJob.guestOf(id);
      DesiredGuest guest = guests.guest(vmid);
      if (guest == null || guest.power() != DesiredGuest.Power.ABSENT) {
        jobs.put(id, new GuestReplicas(vmid, guest, facts).turned(job));
      } else if (facts.objects().containsKey(id)) {
        // Proxmox removes the job with its guest.
        jobs.put(id, new DesiredObject(job.place(), id, job.absent(), new TreeMap<>()));
      }
    });
    for (DesiredGuest guest : guests.guests()) {
      if (ReplicatedGuests.declares(guest)) {
        new GuestReplicas(guest.vmid(), guest, facts)
            .entries(guest.place(), guest.replication())
            .forEach(job -> jobs.put(job.id(), job));
      }
    }
    return jobs;
  }

  /** A migration rewrites the job, and a destroyed guest's replica would stay behind. */
  @Override
  public boolean precedes(ObjectDifference change, Operation other, Inventory inventory) {
    return change.action() != ChangeAction.CREATE
        && (other instanceof Operation.Migrate || other instanceof Operation.Destroy)
        && other.vmid() == ReplicationJob.guestOf(change.id());
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    String target = change.after().get("target");
    if (change.removes()) {
      review.risk("delete the replica on {}", change.before().getOrDefault("target", "its target"));
    } else if (change.action() == ChangeAction.CREATE && target != null) {
      created(ReplicationJob.guestOf(change.id()), target, facts, review);
    }
  }

  private static void created(int vmid, String target, ObjectFacts facts, ObjectReview review) {
    ObservedGuest guest = facts.guest(vmid);
    if (guest == null) {
      review.block("there is no guest " + vmid + "; create it, or remove the job's entry");
    } else if (guest.node().equals(target)) {
      review.block(
          "its target "
              + target
              + " is the guest's own node; name another node too, or give the guest another node");
    } else if (new GuestReplicas(vmid, null, facts).hasTarget(target)) {
      review.block(
          "the guest already has a job with the target "
              + target
              + "; to declare that one, run: pivm import replication-jobs");
    } else {
      GuestConfig config = facts.config(vmid);
      if (config != null) {
        disks(config, target, facts.inventory(), review);
      }
    }
    review.waitFor(facts.steps(vmid, ReplicationRules::placesDisks));
  }

  private static boolean placesDisks(Operation operation) {
    return operation.makesGuest()
        || operation instanceof Operation.Migrate
        || operation instanceof Operation.Configure
        || operation instanceof Operation.MoveDisk
        || operation instanceof Operation.SetDiskOptions
        || operation instanceof Operation.DeleteVolume;
  }

  private static void disks(
      GuestConfig config, String target, Inventory inventory, ObjectReview review) {
    List<GuestDisk> refused = UnreplicableDisks.of(config, inventory);
    refused.forEach(disk ->
        review.block(
            "Proxmox can't replicate "
                + disk.key()
                + (disk.isPath() ? "" : " on " + disk.storage())
                + "; "
                + UnreplicableDisks.remedy(disk)));
    boolean any = !refused.isEmpty();
    for (StartNeeds.Item item : StartNeeds.of(config).items()) {
      Storage storage = inventory.storage(item.storage());
      if (item.sort() == StartNeeds.Kind.DISK && (storage == null || !storage.shared())) {
        any = true;
        if (storage != null && inventory.node(target) != null && !storage.onNode(target)) {
          review.block(target + " has no storage " + storage.id() + ", so every run would fail");
        }
      }
    }
    if (!any) {
      review.block(
          "the guest has no disk to replicate: each is on shared storage or has replicate=0");
    }
  }
}
