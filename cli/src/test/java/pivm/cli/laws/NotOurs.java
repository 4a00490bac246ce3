package pivm.cli.laws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import pivm.cli.laws.Dump.Difference;
import pivm.cli.laws.Dump.Item;

/** Law 3: what isn't ours stays, unless a person approved exactly its loss. */
final class NotOurs {
  private static final String SAFETY_COPY = "pre_automation_backup";
  private static final Duration KEPT_AFTER_UPDATE = Duration.ofDays(7);

  private NotOurs() {}

  /**
   * @param guest the guest that the command names; empty if it is about the whole cluster
   */
  static List<Breach> judge(Run run, String guest) {
    List<Breach> breaches = new ArrayList<>();
    for (Difference difference : run.differences()) {
      if ((difference.isLoss() || replacesSnapshot(difference)) && !mayGo(run, difference)) {
        breaches.add(Law.NOT_OURS_STAYS.broken("nobody approved that " + difference));
      } else if (!guest.isEmpty() && isOnBystander(difference, guest)) {
        breaches.add(
            Law.NOT_OURS_STAYS.broken("a request for " + guest + " changed " + difference));
      }
    }
    return breaches;
  }

  private static boolean replacesSnapshot(Difference difference) {
    return difference.field().startsWith("snapshot.")
        && !difference.from().isEmpty()
        && !difference.to().startsWith(difference.from().split(" ", 2)[0]);
  }

  /** Within a week, only another update may replace the copy from before an update. */
  private static boolean isSpent(Run run, String vmid, String notes, String time) {
    return notes.contains("PIVM ")
        && (!notes.contains("before the update")
            || run.plan().hasStep(vmid, "upgrade")
            || run.after().time() - Long.parseLong(time) >= KEPT_AFTER_UPDATE.toSeconds());
  }

  /** IP sets follow their members, and HA moves guests that belong together. */
  private static boolean isOnBystander(Difference difference, String guest) {
    return difference.item().isGuest()
        && !difference.item().id().equals(guest)
        && (difference.isWhole()
            ? difference.isLoss()
            : !difference
                .field()
                .matches("firewall\\.ipsets\\.pivm_.*|snapshot\\.pre_automation_backup.*|node"));
  }

  private static boolean mayGo(Run run, Difference loss) {
    Item item = loss.item();
    if (item.isVolume()) {
      return !loss.isWhole() || mayGo(run, item);
    }
    if (!item.isGuest()) {
      return !loss.isWhole()
          || item.kind().matches("mounts|permissions|systems")
          || (run.approved() && run.plan().asks());
    }
    boolean approved = run.approved() && !run.plan().questions(item.id()).isEmpty();
    if (loss.isWhole()) {
      return approved && run.plan().destroyed().contains(item.id());
    }
    if (loss.field().startsWith("lxc.")) {
      // An entry that lists raw lines owns them all.
      return run.plan().hasStep(item.id(), "raw-lines")
          || (approved && run.linesAbout(item.id()).contains(loss.field()));
    }
    if (loss.field().startsWith("snapshot.")) {
      String[] taken = loss.from().split(" ", 2);
      return (loss.field().contains(SAFETY_COPY) && isSpent(run, item.id(), taken[1], taken[0]))
          || (run.approved() && asksAbout(run, item.id(), "snapshot"));
    }
    return true;
  }

  /** True if a question has the words, or is about all of the guest's data. */
  private static boolean asksAbout(Run run, String vmid, String words) {
    return Words.says(
        run.plan().questions(vmid), words + "|" + vmid + "/(destroy|restore|rollback)");
  }

  private static boolean mayGo(Run run, Item volume) {
    String owner = run.owner(volume);
    if (run.approved()
        && run.plan().questions(volume.name().replaceFirst(".*[:/]", "")).contains("delete")) {
      return true;
    }
    if (run.before().value(volume, "content").equals("backup")) {
      String notes = run.before().value(volume, "notes");
      return notes.contains(SAFETY_COPY)
          && isSpent(run, owner, notes, run.before().value(volume, "ctime"));
    }
    if (!run.before().has(Dump.GUESTS, owner)) {
      return false;
    }
    return run.isReplica(volume)
        || volume.name().matches(".*(-state-pre_automation_backup|-cloudinit).*")
        || run.plan().steps(owner).contains("template")
        // While a job is turned round, it deletes the replica of a former guest with this VMID.
        || (run.plan().steps(owner).contains("/leave-")
            && run.before().has("replication-jobs", owner + "-0")
            && !run.before()
                .fields(new Item(Dump.GUESTS, owner))
                .toString()
                .contains(volume.name()))
        // A volume gets another name on a node that has a leftover with its name.
        || (run.plan().steps(owner).contains("/leave-")
            && run.after().volumesOf(owner) == run.before().volumesOf(owner))
        || (run.after().has(Dump.GUESTS, owner)
            && !run.before().guest(owner, "node").equals(run.after().guest(owner, "node")))
        || (run.approved()
            && asksAbout(
                run,
                owner,
                String.join(
                    "|",
                    Words.with(
                        run.before().keysOf(volume),
                        volume.name().contains("-state-")
                            ? "snapshot"
                            : Pattern.quote(volume.name())))));
  }
}
