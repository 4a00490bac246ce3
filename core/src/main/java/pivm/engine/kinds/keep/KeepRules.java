package pivm.engine.kinds.keep;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.keep.ProxmoxChange.Treatment;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.model.settings.Settings;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.WordList;

/**
 * Decides what a folder that keeps does about each change in Proxmox.
 *
 * @param busy the guests on which a run of PIVM is unfinished, or has failed
 */
public record KeepRules(
    DesiredState entries,
    Inventory seen,
    GuestMatches guests,
    Set<Integer> busy,
    Supplier<SensitiveChanges.Groups> groups,
    Instant now) {
  private static final String WIPED =
      "most guests are gone; to bring back a lost cluster: pivm rebuild";

  /** Judges a field of a declared guest. */
  public ProxmoxChange ofGuest(ProxmoxChange change) {
    int vmid = change.address().vmid();
    ObservedGuest guest = seen.guest(vmid);
    DesiredGuest entry = entries.guest(vmid);
    if (guest == null || entry == null || guests.mayBeAnother(vmid)) {
      return change.with(Treatment.LEAVE, "it may not be the entry's guest");
    }
    String unready = whyNotNow(guest);
    if (unready != null) {
      return change.with(Treatment.LEAVE, unready);
    }
    if (entry.power() == DesiredGuest.Power.ABSENT) {
      return change.with(Treatment.BY_NAME, "its entry says absent");
    }
    if (isPower(change) && !guest.template()) {
      return guest.running() || change.origin().user() != null
          ? change.with(Treatment.OFFER, "")
          : change.with(Treatment.BY_NAME, "stopped, cause unknown");
    }
    if (change.key().equals("node") && (guest.byHa() || entry.pinned())) {
      return change.with(
          Treatment.BY_NAME,
          entry.pinned() ? "its entry pins it to " + entry.node() : "HA may have moved it");
    }
    String value = Objects.requireNonNull(guest.config()).next(change.key());
    if (entry.settings().get(change.key()) instanceof Setting.Secret
        || (change.key().equals(ImageMark.ENV) && SecretVariables.areIn(entry.settings()))
        || (value != null && RedactedValue.hasPassword(change.key(), value))) {
      return change.with(
          Treatment.LEAVE,
          "it holds a secret, so edit its entry yourself, or: " + ignoring(change, entry));
    }
    return unless(
        change,
        change.key().matches("pool|tags")
            ? groups.get().of(change)
            : SensitiveChanges.ofGuest(change, guest));
  }

  /** What no entry declares or removes has no second side to choose, so it is only offered. */
  public static ProxmoxChange withoutNeedlessConflict(
      ProxmoxChange change, boolean declared, DesiredGuest.Others others) {
    return change.isConflict() && !declared && others != DesiredGuest.Others.REMOVE
        ? change.resolved().with(Treatment.OFFER, "")
        : change;
  }

  /** Under HA, starting or stopping a guest changes its requested state. */
  public static boolean isPower(ProxmoxChange change) {
    Difference difference = change.difference();
    return change.address().isGuest()
        && (change.key().equals(GuestValues.POWER)
            || (difference.field().equals("ha.state")
                && Stream.of(difference.actual(), difference.declared())
                    .allMatch(state -> "started".equals(state) || "stopped".equals(state))));
  }

  /**
   * Returns the declared guests that were certainly deleted, even if others have their VMIDs now.
   */
  public List<ProxmoxChange> deletedGuests() {
    List<ProxmoxChange> all = new ArrayList<>();
    for (GuestMatch match : guests.entries().values()) {
      int vmid = match.vmid();
      DesiredGuest entry =
          match.fate() == Fate.GONE || match.fate() == Fate.REPLACED ? entries.guest(vmid) : null;

      if (entry != null
          && (entry.power() != DesiredGuest.Power.ABSENT || match.fate() == Fate.REPLACED)
          && !busy.contains(vmid)
          && !guests.isMassLoss()
          && hadGuest(entry, match)
          && DiskKeeper.of(vmid, seen) == null) {
        all.add(
            ProxmoxChange.deleted(entry.asSubject(), Integer.toString(vmid))
                .with(
                    Treatment.OFFER,
                    match.elsewhere() != null
                        ? "it seems to be guest " + match.elsewhere() + " now"
                        : "to restore a backup: pivm guest restore "
                            + vmid
                            + (match.fate() == Fate.GONE ? "" : " --as next")));
      }
    }
    return all;
  }

  /** Notes the guests that are gone, and whose entries a folder that keeps offers to remove. */
  public static GuestMatches notingRemovable(
      GuestMatches guests, DesiredState entries, @Nullable Sides sides) {
    if (sides == null || !sides.keeps() || guests.isMassLoss()) {
      return guests;
    }
    List<Integer> vmids = new ArrayList<>();
    for (GuestMatch match : guests.with(Fate.GONE)) {
      DesiredGuest entry = entries.guest(match.vmid());
      if (entry != null && hadGuest(entry, match)) {
        vmids.add(match.vmid());
      }
    }
    return guests.withRemovable(vmids);
  }

  /** An entry that has never had a guest more likely has a wrong VMID. */
  public static boolean hadGuest(DesiredGuest entry, GuestMatch match) {
    return match.hadGuest()
        || (entry.origin() instanceof Origin.Existing
            && (match.fate() == Fate.GONE || match.earlier().isMarked()));
  }

  /**
   * Judges a guest that has no entry, or that has replaced its entry's guest.
   *
   * @return null if it is only half made
   */
  public @Nullable ProxmoxChange ofNewGuest(ObservedGuest guest) {
    GuestConfig config = guest.config();
    if (config == null
        || whyNotNow(guest) != null
        || guest.rehearsalCopy()
        || DiskKeeper.ownerVmid(guest) != 0) {
      return null;
    }
    return unless(
        ProxmoxChange.created(guest.asSubject(), Integer.toString(guest.vmid()))
            .with(entries.guest(guest.vmid()) == null ? Treatment.KEEP : Treatment.OFFER, ""),
        SensitiveChanges.ofNewGuest(guest.type(), config));
  }

  /**
   * Judges anything but a guest.
   *
   * @param values the object's values in Proxmox, or the declared ones if it was deleted
   */
  public ProxmoxChange ofObject(ProxmoxChange change, Map<String, String> values) {
    if (guests.isMassLoss()) {
      return change.with(Treatment.LEAVE, WIPED);
    }
    if (change.isDeleted() && Boolean.FALSE.equals(seen.cluster().quorate())) {
      return change.with(Treatment.LEAVE, "the cluster has no quorum");
    }
    if (change.isDeleted() && wentWithGuest(change, values)) {
      // The guest's end also changes what a job's entry selects, which is no edit.
      return change.resolved().with(Treatment.OFFER, "");
    }
    return unless(
        change.isDeleted() ? change.with(Treatment.OFFER, "") : change,
        SensitiveChanges.ofObject(change, values, vmid -> mayNeedBackups(change, vmid), now));
  }

  /** A purge takes a guest out of its jobs, which were never meant for the next with its VMID. */
  private boolean mayNeedBackups(ProxmoxChange change, int vmid) {
    GuestMatch match = guests.of(vmid);
    boolean left = change.key().equals("vmid") && match != null && match.fate() == Fate.REPLACED;
    return !left && (seen.guest(vmid) != null || !seen.wouldShow(vmid));
  }

  /** Proxmox deletes a guest's permissions with it, and a purge the jobs that it leaves empty. */
  private boolean wentWithGuest(ProxmoxChange change, Map<String, String> declared) {
    List<String> gone = deletedGuests().stream().map(ProxmoxChange::name).toList();
    if (!change.address().kind().equals(BackupRows.BACKUP_JOBS.word())) {
      return gone.stream().anyMatch(vmid -> change.address().id().endsWith(":/vms/" + vmid));
    }
    var members = new TreeSet<>(CollectionField.words(declared.get("vmid")));
    entries.guests().stream()
        .filter(entry -> entry.backupJob().id().equals(change.id()))
        .forEach(entry -> members.add(Integer.toString(entry.vmid())));
    return !members.isEmpty()
        && gone.containsAll(members)
        && Stream.of("all", "exclude", "pool").noneMatch(declared::containsKey);
  }

  private static ProxmoxChange unless(ProxmoxChange change, @Nullable String sensitive) {
    return sensitive == null ? change : change.with(Treatment.BY_NAME, sensitive);
  }

  private @Nullable String whyNotNow(ObservedGuest guest) {
    if (guest.config() == null || !seen.online(guest.node())) {
      return "it can't be read now";
    }
    if (guest.lock() != null && !guest.lock().equals("suspended")) {
      return "it has the lock \"" + guest.lock() + "\"";
    }
    return busy.contains(guest.vmid()) || guest.unfinished() || guest.isRemnant()
        ? "a run on it has failed or isn't finished"
        : null;
  }

  /** True if the folder's settings leave a new guest alone. */
  public static boolean isExcluded(ObservedGuest guest, Settings settings) {
    return WordList.split(Objects.requireNonNullElse(settings.text(FolderKeys.EXCLUDE), ""))
        .stream()
        .map(GuestSelector::of)
        .anyMatch(one ->
            one.selects(guest.vmid(), guest.name(), guest.tags(), guest.pool(), guest.node()));
  }

  /**
   * Suggests ignoring a field that another tool seems to maintain.
   *
   * @param times how often it was written to the entry lately
   */
  public ProxmoxChange notingFlaps(ProxmoxChange change, int times) {
    DesiredGuest entry = entries.guest(change.address().vmid());
    if (entry == null || change.treatment() != Treatment.KEEP || times < 2) {
      return change;
    }
    return change.with(Treatment.KEEP, "if a tool keeps changing this: " + ignoring(change, entry));
  }

  private static String ignoring(ProxmoxChange change, DesiredGuest entry) {
    var ignored = new TreeSet<>(entry.ignored());
    ignored.add(change.key());
    return "pivm guest set " + change.name() + " ignore=" + String.join(",", ignored);
  }
}
