package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.GuestAttachment.Kind;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.ReattachOperation.Reattach;
import pivm.engine.model.operation.ReattachOperation.RenewReplica;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.restore.RightsAfterDestruction;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.WordList;

/**
 * Plans how a guest keeps its permissions, firewall, jobs, replication and HA settings when it is
 * replaced, and names whatever the user lacks the privileges to keep.
 */
final class Carryover {
  static final String KEEPS = "it keeps its pool, permissions and jobs";
  static final String KEEPS_HA =
      "it keeps its HA settings, replication jobs, backup jobs, pool and permissions";

  /**
   * The guest that takes the old one's place.
   *
   * @param storages the storages of its disks, as far as they are known
   * @param overwrites true if one call replaces the old guest, false if that is destroyed first
   * @param names how its volumes are named
   */
  record Successor(
      String node,
      @Nullable String pool,
      Collection<String> storages,
      boolean overwrites,
      boolean runs,
      VolumeNaming names) {}

  private final Inventory inventory;
  private final Successor next;
  private final List<Operation> unfinished;
  private final SequencedMap<String, ReattachOperation> operations = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();

  /**
   * @param old null if the guest doesn't exist
   */
  Carryover(@Nullable ObservedGuest old, Successor next, FormerTies ties, Inventory inventory) {
    this.inventory = inventory;
    this.next = next;
    UnfinishedRestore earlier = ties.unfinished();
    unfinished = earlier == null ? List.of() : earlier.rest();
    if (old != null && next.overwrites()) {
      overwritten(old, ties.reader().apply(old));
    } else if (old != null) {
      destroyed(old, ties);
    }
    for (Operation left : unfinished) {
      // A guest that the interrupted attempt has made only has its template's.
      if (left instanceof ReattachOperation back
          && ((earlier != null && earlier.hasLeft(old)) || !operations.containsKey(back.step()))) {
        operations.put(back.step(), back);
      }
    }
    List<String> kept =
        operations.values().stream()
            .map(one -> one.attachments().getFirst().kind().noun())
            .distinct()
            .toList();
    if (!kept.isEmpty() && !next.overwrites()) {
      notes.addFirst("it gets its " + SpelledNumbers.list(kept) + " back");
    }
  }

  /** Proxmox only destroys a guest with HA or replication if it removes it from all jobs too. */
  static Operation.Destroy destroy(ObservedGuest old, Inventory inventory) {
    return new Operation.Destroy(
        old.type(), old.vmid(), inventory.cluster().withoutHaAndReplication(old.vmid()));
  }

  List<String> notes() {
    return notes;
  }

  /**
   * Adds the steps to those of a replacement. They don't depend on each other, so one failure costs
   * nothing else. The guest only starts once it has its firewall, and HA only gets it after that.
   */
  List<Step> added(int vmid, List<Step> steps) {
    List<Step> all = new ArrayList<>(steps);
    int start = 0;
    while (start < all.size() && !(all.get(start).operation() instanceof Operation.Start)) {
      start++;
    }
    var made = new TreeSet<String>();
    all.stream()
        .filter(step -> step.vmid() == vmid && step.operation().makesGuest())
        .forEach(step -> made.add(step.id()));
    for (ReattachOperation operation : operations.values()) {
      String id = vmid + "/keep-" + operation.step();
      boolean ha = operation.step().equals(Kind.HA_RESOURCE.step());
      boolean firewall = operation.step().equals(Kind.FIREWALL_RULE.step());
      var after = new TreeSet<>(made);
      if (!firewall) {
        // Replication needs all disks, and HA would act on a guest that is still being set up.
        List<Step> earlier = ha || operation instanceof RenewReplica ? steps : List.of();
        earlier.stream()
            .filter(step -> ha || !isStartOrLater(step, steps))
            .forEach(step -> after.add(step.id()));
      }
      var step = new Step(id, after, operation, next.node());
      if (firewall) {
        all.replaceAll(one -> startsGuest(one) ? one.withAfter(with(one.after(), id)) : one);
      }
      all.add(firewall ? start : all.size(), step);
    }
    return all;
  }

  static boolean startsGuest(Step step) {
    return step.operation().startsGuest();
  }

  private static boolean isStartOrLater(Step step, List<Step> steps) {
    return steps.subList(0, steps.indexOf(step) + 1).stream().anyMatch(Carryover::startsGuest);
  }

  private static SortedSet<String> with(SortedSet<String> ids, String id) {
    var more = new TreeSet<>(ids);
    more.add(id);
    return more;
  }

  private void overwritten(ObservedGuest old, GuestAttachment.Found found) {
    notes.add(inventory.cluster().hasHaOrReplication(old.vmid()) ? KEEPS_HA : KEEPS);
    if (found.all().stream().anyMatch(one -> one.kind().step().equals(Kind.FIREWALL_RULE.step()))) {
      notes.add("it keeps its firewall, unless the backup contains one");
    }
    found.all().stream()
        .filter(one -> one.kind() == Kind.REPLICATION_JOB)
        .forEach(job -> replication(replica(old, job), inventory.rights()));
  }

  private void destroyed(ObservedGuest old, FormerTies ties) {
    GuestAttachment.Found found = ties.reader().apply(old);
    int vmid = old.vmid();
    AccessRights rights = RightsAfterDestruction.of(inventory.rights(), vmid, next.pool());
    boolean staysInHa =
        found.all().stream()
            .anyMatch(one -> one.kind() == Kind.HA_RESOURCE && lacking(one, vmid, rights) == null);
    var groups = new LinkedHashMap<String, List<GuestAttachment>>();
    var lost = new LinkedHashMap<String, List<String>>();
    for (GuestAttachment one : found.all()) {
      if (one.kind() == Kind.BACKUP_JOB && !destroy(old, inventory).purges()) {
        continue;
      }
      String lacking =
          ties.isOwn(one) && narrowsOwnAccess(found, ties, vmid, rights)
              ? "Permissions.Modify on /vms/" + vmid
              : lacking(one, vmid, rights);
      if (one.kind() == Kind.REPLICATION_JOB
          && (lacking == null || (staysInHa && replica(old, one).endangersFailover()))) {
        replication(replica(old, one), rights);
      } else if (lacking == null) {
        groups
            .computeIfAbsent(one.kind().step(), _ -> new ArrayList<>())
            .add(grantable(inState(one), vmid));
      } else {
        lost.computeIfAbsent(lacking, _ -> new ArrayList<>()).add(one.description(vmid));
        if (one.kind() == Kind.REPLICATION_JOB) {
          notes.add(replica(old, one).leftBehind());
        }
      }
    }
    groups.forEach((step, all) -> operations.put(step, new Reattach(old.type(), vmid, all)));
    lost.forEach((privilege, all) ->
        notes.add("it loses " + SpelledNumbers.list(all) + ": keeping that needs " + privilege));
    found.unread(old, inventory).stream()
        .filter(
            one -> destroy(old, inventory).purges() || !one.startsWith(Kind.BACKUP_JOB.unread()))
        .forEach(unread -> notes.add("it may lose " + unread));
  }

  /**
   * HA would start a guest that is meant to stay stopped, and stop one that was only shut down by
   * an interrupted restore.
   */
  private GuestAttachment inState(GuestAttachment one) {
    boolean follows =
        one.kind() == Kind.HA_RESOURCE
            && List.of("", "started", "enabled", "stopped").contains(one.field("state"));
    return follows ? one.with("state", next.runs() ? "started" : "stopped") : one;
  }

  /**
   * Privileges from a pool can only be passed on without propagation (pve-access-control,
   * src/PVE/API2/ACL.pm {@code update_acl}). Nothing lies below a guest, so it grants the same.
   */
  private GuestAttachment grantable(GuestAttachment one, int vmid) {
    AccessRights rights = RightsAfterDestruction.of(inventory.rights(), vmid, next.pool());
    boolean fromPool =
        one.kind() == Kind.ACCESS_RULE
            && !rights.has("/vms/" + vmid, "Permissions.Modify")
            && lacking(one, vmid, RightsAfterDestruction.of(inventory.rights(), vmid, null))
                != null;
    if (!fromPool || one.field("propagate").equals("0")) {
      return one;
    }
    notes.add(one.description(vmid) + " comes back with propagate=0, which grants the same");
    return one.with("propagate", "0");
  }

  /**
   * A rule on a guest replaces what its holder inherits, except from a pool. So by putting back one
   * of their own, users may lose the privileges to put back the others, and to finish the run.
   */
  private boolean narrowsOwnAccess(
      GuestAttachment.Found found, FormerTies ties, int vmid, AccessRights rights) {
    List<GuestAttachment> rules =
        found.all().stream().filter(one -> one.kind() == Kind.ACCESS_RULE).toList();
    return rules.size() > 1
        && (next.pool() == null || !rights.has("/pool/" + next.pool(), "VM.Allocate"))
        && !rights.has("/vms/" + vmid, "Permissions.Modify")
        && rules.stream()
            .filter(ties::isOwn)
            .anyMatch(own ->
                lacking(own, vmid, rights) != null
                    || !WordList.split(own.field(GuestAttachment.PRIVILEGES))
                        .contains("VM.Allocate"));
  }

  /**
   * Without Permissions.Modify, users can only grant roles whose privileges they have themselves
   * (pve-access-control, src/PVE/API2/ACL.pm {@code update_acl}).
   *
   * @return the missing privilege and its path; null if the user can put the attachment back
   */
  private static @Nullable String lacking(GuestAttachment one, int vmid, AccessRights rights) {
    RequiredPrivileges needed = Reattach.privilege(one.kind(), vmid);
    String path = needed.paths().getFirst();
    List<String> granted = WordList.split(one.field(GuestAttachment.PRIVILEGES));
    boolean grantable =
        one.kind() != Kind.ACCESS_RULE
            || rights.has(path, "Permissions.Modify")
            || (!granted.isEmpty() && granted.stream().allMatch(each -> rights.has(path, each)));
    return needed.holds(rights) && grantable
        ? null
        : needed.privileges().getFirst() + " on " + path;
  }

  private void replication(OldReplica replica, AccessRights rights) {
    RenewReplica renewal = replica.renewal(rights);
    if (renewal != null) {
      operations.put(renewal.step(), renewal);
    }
    notes.add(replica.note(renewal));
  }

  private OldReplica replica(ObservedGuest old, GuestAttachment job) {
    return new OldReplica(old, job, next, unfinished, inventory);
  }
}
