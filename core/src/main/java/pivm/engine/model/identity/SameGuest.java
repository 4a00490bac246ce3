package pivm.engine.model.identity;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import pivm.engine.model.identity.GuestTasks.Action;
import pivm.engine.model.identity.GuestTasks.Event;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.config.GuestConfig;

/**
 * The rule that says whether a guest is the one that had its VMID earlier.
 *
 * <p>A restore keeps the UUID and MAC addresses unless it is {@code unique}, and a clone gets new
 * ones. Both keep a VM's creation time (qemu-server, src/PVE/QemuServer.pm {@code
 * restore_update_config_line}; src/PVE/API2/Qemu.pm {@code clone_vm}). A container only has its MAC
 * addresses, and {@code pct set --net0} generates a new one. So marks can show that a guest is the
 * same, but it usually takes the task logs to show that it isn't.
 */
public final class SameGuest {
  private static final Judgement RESTORED =
      new Judgement(Fate.RESTORED, "it was restored from its own backup");

  private SameGuest() {}

  /** Judges a guest that the cluster doesn't list. Those of offline nodes are listed. */
  public static Fate missing(int vmid, Inventory seen) {
    Boolean quorate = seen.cluster().quorate();
    long online = seen.onlineNodes().size();
    boolean current = quorate == null ? online * 2 > seen.nodes().size() : quorate && online > 0;
    return current && seen.wouldShow(vmid) ? Fate.GONE : Fate.UNSEEN;
  }

  /** False while a guest's configuration is unread or half written. */
  public static boolean showsMarks(ObservedGuest guest) {
    return guest.config() != null && !guest.isBeingCreated() && !guest.isRemnant();
  }

  /**
   * @param tasks only asked if the marks don't settle it
   */
  public static Judgement judge(
      GuestIdentity earlier, ObservedGuest present, Supplier<GuestTasks> tasks) {
    return earlier.type() == present.type() && !showsMarks(present)
        ? Judgement.UNSEEN
        : judge(earlier, GuestIdentity.of(present, null), tasks);
  }

  public static Judgement judge(GuestIdentity earlier, GuestIdentity present, GuestTasks tasks) {
    return judge(earlier, present, () -> tasks);
  }

  private static Judgement judge(
      GuestIdentity earlier, GuestIdentity present, Supplier<GuestTasks> tasks) {
    if (earlier.type() != present.type()) {
      return new Judgement(Fate.REPLACED, "it is a different type of guest");
    }
    var marks = new Marks(earlier, earlier.comparable(present));
    if (marks.settle()) {
      return Judgement.SAME;
    }
    return earlier.seen() == null && !earlier.gone()
        ? undated(marks, tasks.get())
        : dated(marks, tasks.get());
  }

  private static Judgement dated(Marks marks, GuestTasks tasks) {
    if (!tasks.events().isEmpty() && tasks.events().getLast().action().restores()) {
      return restored(marks, tasks);
    }
    Event destroyed = tasks.first(Action.DESTROY);
    if (destroyed != null) {
      return new Judgement(
          Fate.REPLACED, "the earlier one was destroyed " + destroyed.byWhomAndWhen());
    }
    Event created = tasks.first(Action.CREATE);
    if (created != null) {
      return new Judgement(Fate.REPLACED, "it was created " + created.byWhomAndWhen());
    }
    if (marks.earlier.gone()) {
      return marks.match() && marks.sameName() && !marks.otherAge()
          ? RESTORED
          : new Judgement(Fate.REPLACED, "the earlier one is gone");
    }
    if (marks.otherAge() && !marks.match()) {
      return new Judgement(Fate.REPLACED, marks.differences());
    }
    if (marks.match() || marks.differing().isEmpty()) {
      return Judgement.SAME;
    }
    if (!tasks.gap().isEmpty()) {
      return marks.doubt(tasks.gap());
    }
    // Neither a move to another cluster nor a clone leaves a task that is read here (pve-container,
    // src/PVE/LXC/Migrate.pm and src/PVE/API2/LXC.pm).
    return !marks.sameName() && marks.differing().size() > 1
        ? new Judgement(Fate.IN_DOUBT, marks.differences())
        : Judgement.SAME;
  }

  private static Judgement restored(Marks marks, GuestTasks tasks) {
    Event restore = tasks.events().getLast();
    Marks saved =
        restore.saved() == null
            ? null
            : new Marks(marks.earlier, marks.earlier.comparable(restore.saved()));
    if (marks.match() || (saved != null && saved.match())) {
      return RESTORED;
    }
    boolean unlike = marks.otherAge() || (saved != null && marks.earlier.isMarked());
    if (restore.action() == Action.RESTORE_OF_OTHER_VMID || (unlike && !marks.sameName())) {
      return new Judgement(
          Fate.REPLACED, "it was restored from another guest's backup " + restore.byWhomAndWhen());
    }
    // Once the VMID was free, a successor may have made the backup.
    boolean successor =
        tasks.first(Action.CREATE) != null
            || (unlike && (marks.earlier.gone() || tasks.first(Action.DESTROY) != null));
    boolean own =
        restore.action() == Action.RESTORE_OF_THIS_VMID
            ? marks.sameName() || marks.sameAge()
            : marks.sameName() && marks.sameAge();
    if (own && !successor) {
      return RESTORED;
    }
    return marks.earlier.gone()
        ? new Judgement(Fate.REPLACED, "the earlier one is gone")
        : marks.doubt("it was restored from a backup that may be another guest's");
  }

  /**
   * The marks may be those of an entry, where one of them may be an edit that is yet to be applied.
   */
  private static Judgement undated(Marks marks, GuestTasks tasks) {
    if (marks.differing().size() > 1) {
      return new Judgement(Fate.IN_DOUBT, marks.differences());
    }
    Event destroyed = tasks.first(Action.DESTROY);
    if (destroyed != null) {
      return marks.doubt("a guest with this VMID was destroyed " + destroyed.byWhomAndWhen());
    }
    if (tasks.first(Action.RESTORE_OF_OTHER_VMID) != null && marks.earlier.isMarked()) {
      return marks.doubt("it was restored from another VMID's backup");
    }
    return marks.earlier.isMarked() && !tasks.gap().isEmpty()
        ? marks.doubt(tasks.gap())
        : Judgement.SAME;
  }

  /** Compares two configurations where no task log helps, such as those in backups. */
  public static boolean byMarks(GuestConfig one, GuestConfig other) {
    return judge(
            GuestIdentity.of(one, Instant.EPOCH), GuestIdentity.of(other, null), GuestTasks.UNREAD)
        .fate()
        .isSame();
  }

  /**
   * Says whether a backup is of a guest. Proxmox files backups by VMID alone, so it may be of an
   * earlier guest, or of another cluster, about which the task logs are silent.
   */
  public static Judgement ofBackup(
      GuestIdentity saved, ObservedGuest present, Supplier<GuestTasks> tasks) {
    var marks = new Marks(saved, GuestIdentity.of(present, null));
    Judgement found = judge(saved, present, tasks);
    return found.fate() == Fate.SAME && !marks.match() && !marks.sameName()
        ? new Judgement(Fate.IN_DOUBT, marks.differences())
        : found;
  }

  private record Marks(GuestIdentity earlier, GuestIdentity present) {
    boolean match() {
      return earlier.sharesMark(present);
    }

    boolean sameName() {
      return earlier.mayBeNamed(present.name());
    }

    boolean sameAge() {
      return !earlier.created().isEmpty() && earlier.created().equals(present.created());
    }

    boolean otherAge() {
      return !earlier.created().isEmpty() && !present.created().isEmpty() && !sameAge();
    }

    /**
     * People give a new guest an old MAC address for its DHCP lease, so that needs the name too.
     */
    boolean settle() {
      if (earlier.gone()) {
        return false;
      }
      return earlier.seen() == null
          ? match() || earlier.sharesMac(present) || differing().isEmpty()
          : match() && !otherAge() && (sameName() || !earlier.uuid().isEmpty());
    }

    List<String> differing() {
      List<String> marks = new ArrayList<>();
      if (!sameName()) {
        marks.add("name");
      }
      if (!earlier.uuid().isEmpty() && !earlier.uuid().equals(present.uuid())) {
        marks.add("UUID");
      }
      if (!earlier.macs().isEmpty() && !earlier.sharesMac(present)) {
        marks.add("MAC address");
      }
      if (otherAge()) {
        marks.add("creation time");
      }
      return marks;
    }

    String differences() {
      List<String> marks = differing();
      return "its "
          + String.join(", ", marks).replaceFirst(", ([^,]*)$", " and $1")
          + (marks.size() == 1 ? " differs" : " differ");
    }

    Judgement doubt(String why) {
      return new Judgement(
          Fate.IN_DOUBT, differing().isEmpty() ? why : differences() + ", and " + why);
    }
  }
}
