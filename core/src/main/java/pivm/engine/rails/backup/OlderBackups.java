package pivm.engine.rails.backup;

import static pivm.engine.rails.backup.GuestSafeguards.ids;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.CopyPurpose;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.text.SpelledNumbers;

/** Creates the steps that remove the safety backups which a new one replaces. */
final class OlderBackups {
  private final ObservedGuest guest;
  private final List<Step> changes;
  private final ReviewRequest request;
  private final GuestSafeguards safeguards;
  private final SafetyCopies copies;
  private @Nullable SafetyCopy released;

  OlderBackups(
      ObservedGuest guest, List<Step> changes, ReviewRequest request, GuestSafeguards safeguards) {
    this.guest = guest;
    this.changes = changes;
    this.request = request;
    this.safeguards = safeguards;
    this.copies = SafetyCopies.of(guest, request.inventory()).backups();
  }

  /**
   * Lifts a backup's protection, since Proxmox's limit of protected backups is reached. A job may
   * then prune it, so the way back from the latest update only yields to another update, or to an
   * approval.
   *
   * @param older null if there is room
   * @return the steps that the new backup waits for
   */
  SortedSet<String> makeRoom(@Nullable SafetyCopy older) {
    Step first = changes.getFirst();
    if (older == null) {
      return first.after();
    }
    released = older;
    if (older.keptUntil(request) != null
        && older.equals(copies.beforeUpdate())
        && !CopyPurpose.of(changes).mayBeUpdate()) {
      String action = "unprotect the backup from " + older.moment();
      safeguards.ask(first, action);
      safeguards.confirm(first, action + ": " + guest.subject());
    }
    return insert("backup-make-room", older, true, first.node(), first.after());
  }

  /**
   * Deletes the backups by name, because Proxmox's retention settings would also delete those of
   * users. That runs on the node that the guest was on before the run, as it may be migrated.
   *
   * @param after the changes, and the new backup
   * @param inUse the backup that protects the changes; empty if it is a new one
   * @return the end of a sentence, which says what goes and what stays
   */
  String removeAfter(SortedSet<String> after, String inUse) {
    List<String> removed = new ArrayList<>();
    String unprotected = "";
    String kept = "";
    List<SafetyCopy> replaced =
        copies.replacedBy(
            SafetyCopy.Form.BACKUP, request.policy().keepUpdateSnapshot(), request.now());
    for (SafetyCopy one : copies.only(copy -> !copy.id().equals(inUse)).all().reversed()) {
      boolean source = one.id().equals(changes.getFirst().pathSource());
      if (replaced.contains(one) && !source) {
        removed.add(one.id());
        String name = "backup-remove" + (removed.size() == 1 ? "" : "-" + removed.size());
        insert(
            name,
            one,
            false,
            guest.node(),
            insert(name + "-release", one, true, guest.node(), after));
      } else if (one.equals(released)) {
        unprotected =
            "; "
                + one.id()
                + " loses its protection, because its storage allows no more protected backups";
      } else if (!source) {
        kept = "; the backup from " + one.moment() + " " + copies.staysUntil(one, request);
      }
    }
    return unprotected
        + kept
        + (removed.isEmpty()
            ? ""
            : "; then "
                + SpelledNumbers.list(removed)
                + (removed.size() == 1
                    ? ", which PIVM made for an earlier change, is removed"
                    : ", which PIVM made for earlier changes, are removed"));
  }

  private SortedSet<String> insert(
      String name, SafetyCopy backup, boolean release, String node, SortedSet<String> after) {
    Step step =
        safeguards.step(
            name,
            new Operation.RemoveBackup(guest.type(), guest.vmid(), backup.id(), release),
            node,
            after);
    safeguards.insert(step, changes.getFirst(), ids(changes));
    return ids(List.of(step));
  }
}
