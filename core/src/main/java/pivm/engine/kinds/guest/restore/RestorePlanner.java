package pivm.engine.kinds.guest.restore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.RollbackNotes;
import pivm.engine.kinds.guest.change.GuestRemoval;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.identity.Judgement;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.backup.LastBackup;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.rails.restore.Restorability;
import pivm.engine.rails.restore.RestoredContent;
import pivm.engine.rails.restore.RightsAfterDestruction;
import pivm.engine.rails.rule.RootSteps;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;

/**
 * Plans the restore of a guest from a backup, at a user's request. An existing guest is backed up
 * first, and then overwritten. It is only destroyed first if Proxmox can't overwrite it. Unless the
 * restore is live or a start is requested, the guest is left stopped, and the node's free memory is
 * only checked when the guest is started.
 *
 * @param withheld the keys of disks to leave out, and of switches to turn off
 * @param spare an unused VMID, for a {@link DiskKeeper}; 0 if the guest is gone or the plan is
 *     never run
 */
public record RestorePlanner(
    int vmid, RestoreOptions choices, FormerTies ties, Set<String> withheld, int spare) {
  static final String LIVE = "live-restore";
  static final String RUNS_AT_ONCE =
      "it runs while its data is being restored; if the restore fails, anything it has written in the meantime is lost";
  private static final String REMOVED =
      "if the backup can't be unpacked, Proxmox removes the container";
  private static final String BROUGHT_BACK = REMOVED + ", and the safety backup brings it back";

  public RestorePlanner(int vmid, RestoreOptions choices) {
    this(vmid, choices, FormerTies.NONE, Set.of(), 0);
  }

  /** Reads the configuration stored in a backup; null if a node can't read it. */
  public interface BackupConfigReader {
    @Nullable GuestConfig in(String backup, GuestType type, String node);

    /**
     * Returns Proxmox's reason why it can't read a backup, as the end of a message; empty if it
     * gives none.
     */
    default String refusal(String backup, GuestType type, String node) {
      return "";
    }

    /** Returns what the task logs say about a VMID since a backup was made. */
    default GuestTasks tasks(int vmid, Instant since, Inventory inventory) {
      return GuestTasks.NONE;
    }

    /** True if a root shell can send a restore that the connection itself may not. */
    default boolean hasRootOn(String node) {
      return false;
    }

    /** Adds the facts that decide whether the restored guest would start. */
    default Inventory withHosting(Inventory inventory, IntendedRestore restore) {
      return inventory;
    }
  }

  public Plan plan(
      DesiredState desired, Inventory inventory, PlanOptions options, BackupConfigReader reader) {
    ObservedGuest old = inventory.guest(vmid);
    GuestType type = type(desired, inventory);
    String at = node(old, type, inventory);
    if (old != null
        && !inventory.online(old.node())
        && choices.node() != null
        && inventory.online(choices.node())) {
      return refused(
          "its node %s is offline, and Proxmox keeps its VMID there; restore it as a new guest with --as next --to %s"
              .formatted(old.node(), choices.node()),
          desired,
          inventory);
    }
    FoundBackup found = FoundBackup.of(vmid, type, choices, at, inventory);
    if (found == null) {
      return withoutBackup(type, desired, inventory);
    }
    UnfinishedRestore earlier = ties.unfinished();
    if (at == null && earlier != null) {
      found = found.preferring(earlier.home(), inventory);
    }
    ObservedGuest keeper = DiskKeeper.of(vmid, inventory);
    if (at == null && keeper != null) {
      found = found.preferring(keeper.node(), inventory);
    }
    GuestType kind = type(type, found);
    GuestConfig saved = reader.in(found.volume().id(), kind, found.node());
    String problem = IntendedRestore.unusable(found.volume(), saved, inventory);
    if (problem != null && saved == null) {
      problem += reader.refusal(found.volume().id(), kind, found.node());
    }
    if (problem == null && choices.isLive()) {
      problem = found.notLive(kind, inventory);
    }
    Dependencies served =
        old == null ? Dependencies.of(inventory) : ties.dependencies(old, inventory);
    if (problem == null && old != null) {
      problem = found.servedBy(old, served);
    }
    if (problem != null || saved == null) {
      return refused(Objects.requireNonNull(problem), desired, inventory);
    }
    var isolation = new Isolation(saved, old, desired.guest(vmid));
    saved = without(withheld, isolation.restored());
    var kept = new KeptDisks(vmid, saved, spare, inventory);
    if (!choices.isLive()) {
      kept.choose(
          found.node(),
          earlier,
          desired.guest(vmid),
          inventory.rights().everything() || reader.hasRootOn(found.node()));
    }
    boolean needsRoot =
        new IntendedRestore(saved, found.node(), Map.of(), IntendedRestore.Manner.CREATE, old)
            .needsRoot(inventory.rights());
    saved = without(kept.withheld(), saved);
    var cards = new RestoredCards(saved, desired.guest(vmid));
    Map<String, Setting> description = description(isolation.saved(), inventory.rights());
    RestoredDisks disks =
        RestoredDisks.of(
                saved, choices.storage(), old, desired.guest(vmid), found.node(), inventory)
            .without(withheld, saved)
            .without(kept.withheld(), saved)
            .with(isolation.parameters())
            .with(cards.parameters())
            .with(description);
    // Proxmox can only overwrite a guest on the node where it already is, and HA would stop the
    // guest during a live restore.
    boolean overwrite =
        old != null
            && old.node().equals(found.node())
            && !(choices.isLive() && inventory.cluster().isRunByHa(old));
    var restore =
        new IntendedRestore(
            saved,
            found.node(),
            disks.storages(),
            overwrite ? IntendedRestore.Manner.OVERWRITE : IntendedRestore.Manner.CREATE,
            kept.replaced());
    Inventory hosting = reader.withHosting(inventory, restore);
    if (restore.needsOtherUid(hosting)) {
      disks = disks.with(Map.of(IntendedRestore.OTHER_UID, Setting.of("1")));
    }
    DesiredGuest entry = desired.guest(vmid);
    boolean byRoot =
        needsRoot
            || (restore.dropsRawLines(inventory.rights())
                && (reader.hasRootOn(found.node())
                    || (entry != null && RawLines.declared(entry) != null)));
    Restorability answer = restore.check(byRoot ? hosting.withRights(AccessRights.all()) : hosting);
    boolean runs = choices.isLive() || starts(old);
    problem = old == null ? null : outOfReach(old, inventory, options.policy());
    if (problem == null) {
      problem = answer.problem();
    }
    if (problem == null) {
      problem = kept.problem(found.node(), choices.isLive());
    }
    if (problem == null) {
      problem = RestoredContent.loss(restore);
    }
    Instant taken = found.at();
    GuestIdentity inBackup = GuestIdentity.of(isolation.saved(), taken);
    Judgement origin =
        old == null || problem != null
            ? Judgement.SAME
            : SameGuest.ofBackup(inBackup, old, () -> reader.tasks(vmid, taken, inventory));
    boolean renamed =
        old != null && !old.isRemnant() && !inBackup.mayBeNamed(GuestDiff.nameOf(old));
    // A guest that was re-created from its entry carries on where the earlier one ended.
    boolean successor =
        !renamed
            && entry != null
            && !(entry.origin() instanceof Origin.Existing)
            && options.guests().isOwn(vmid);
    if (origin.fate().mayBeAnother() && !successor && choices.backup() == null) {
      problem =
          "the latest backup with its VMID %s another guest, %s, perhaps an earlier one or one of another cluster (%s); to restore it beside this one: --as next; to restore it anyway: --backup %s"
              .formatted(
                  renamed || origin.fate() == Fate.REPLACED ? "holds" : "may hold",
                  inBackup.name(),
                  origin.reason(),
                  found.volume().id());
    }
    if (problem == null && runs && saved.template()) {
      problem =
          "a template can't be started; leave out " + (choices.isLive() ? "--live" : "--start");
    }
    var chain = new StepChain(vmid, old == null ? found.node() : old.node());
    if (problem == null && old != null) {
      problem = shutDownAndBackUp(old, chain, served, options);
    }
    if (problem != null) {
      return refused(problem, desired, inventory);
    }
    kept.park(chain, disks.storages().get("rootfs"));
    if (old != null && !overwrite) {
      chain.add("destroy", Carryover.destroy(old, inventory), ChangeEffect.NONE);
    }
    List<String> notes = new ArrayList<>(List.of("from " + found.volume().id()));
    if (old == null) {
      // Otherwise, the summary of what is lost has that date.
      notes.add("that backup was made on " + WayBack.time(found.at()));
    } else if (at == null) {
      notes.add(old.node() + " can't read that backup, so the guest moves to " + found.node());
    }
    notes.add(RestoredDisks.note(restore));
    if (old != null && choices.rollback() != null) {
      notes.addAll(RollbackNotes.ofBackup(found.volume().id(), old, inventory));
    }
    notes.addAll(RestoredDisks.moves(restore, entry));
    notes.addAll(kept.notes());
    if (old == null && entry == null && !desired.guests().isEmpty()) {
      notes.add("it has no entry; to declare it afterwards, use pivm import");
    }
    if (hasExcludedDisks(isolation.saved()) && description.isEmpty()) {
      notes.add("Proxmox adds the lines of the disks that the backup lacks to its description");
    }
    if (renamed) {
      notes.add("in that backup, the guest is named " + saved.name());
    } else if (origin.fate() == Fate.REPLACED) {
      notes.add("that backup is of an earlier guest with this VMID and name");
    }
    RestoredDisks.surviving(vmid, inventory).ifPresent(notes::add);
    if (old != null) {
      notes.addAll(new LostSettings(old, kept.result()).byRestore(ties.rawLines().apply(old)));
    }
    notes.addAll(isolation.notes());
    notes.addAll(cards.notes());
    notes.addAll(found.passedOver(vmid, choices, inventory));
    notes.addAll(answer.warnings());
    if (old != null && kind == GuestType.LXC) {
      notes.add(options.policy().withoutBackup() ? REMOVED : BROUGHT_BACK);
    }

    return restoring(
        restore,
        byRoot,
        found.volume().id(),
        disks,
        kept,
        chain,
        notes,
        old == null && desired.guest(vmid) == null
            ? Subject.guest(kind, vmid, Objects.toString(saved.name(), ""))
            : subject(desired, inventory),
        pool(old, desired.guest(vmid), inventory),
        inventory);
  }

  /**
   * Returns the node to restore it on; null for any that can read the backup. A guest only leaves
   * its node unasked for a backup that was named, and that this node can't read.
   */
  private @Nullable String node(
      @Nullable ObservedGuest old, @Nullable GuestType type, Inventory inventory) {
    if (choices.node() != null || old == null) {
      return choices.node();
    }
    boolean follows =
        choices.backup() != null
            && inventory.online(old.node())
            && FoundBackup.of(vmid, type, choices, old.node(), inventory) == null;
    return follows ? null : old.node();
  }

  private static boolean hasExcludedDisks(GuestConfig vm) {
    return vm.type() == GuestType.QEMU && !GuestDisk.of(vm).stream().allMatch(GuestDisk::inBackup);
  }

  /**
   * Unless it is given a description, Proxmox adds the lines of a VM's excluded disks to it
   * (qemu-server, src/PVE/QemuServer.pm {@code restore_update_config_line}).
   */
  private Map<String, Setting> description(GuestConfig saved, AccessRights rights) {
    String text = Objects.requireNonNullElse(saved.value("description"), "");
    return hasExcludedDisks(saved)
            && RightsAfterDestruction.of(rights, vmid, null)
                .has("/vms/" + vmid, "VM.Config.Options")
            && !RedactedValue.hasPassword("description", text)
        ? Map.of("description", Setting.of(text))
        : Map.of();
  }

  /** A guest that is gone joins the pool in its entry, if the user's privileges depend on that. */
  private @Nullable String pool(
      @Nullable ObservedGuest old, @Nullable DesiredGuest entry, Inventory inventory) {
    String former = ties.pool(old);
    String declared = entry == null ? null : entry.pool();
    return former == null
            && old == null
            && declared != null
            && !declared.isEmpty()
            && inventory.rights().needsPool(vmid, declared, "VM.Allocate", "VM.PowerMgmt")
        ? declared
        : former;
  }

  private static GuestConfig without(Set<String> keys, GuestConfig saved) {
    var values = new TreeMap<>(saved.values());
    return values.keySet().removeAll(keys) ? GuestConfig.of(saved.type(), values) : saved;
  }

  /** No other storage helps a guest whose present disks can't be backed up. */
  private static @Nullable String outOfReach(
      ObservedGuest old, Inventory inventory, RailPolicy policy) {
    for (GuestDisk disk : GuestDisk.of(old)) {
      String lost = DiskReach.problem(disk, old.node(), inventory);
      // Proxmox can't overwrite a guest that names a storage which it doesn't know.
      boolean known = inventory.storage(String.valueOf(disk.storage())) != null;
      if (lost != null && !(known && policy.withoutBackup())) {
        return "it can't be backed up first: "
            + disk.key()
            + " "
            + lost
            + "; make the storage available, or restore it as a new guest with --as next --storage ID"
            + (known ? "; " + WithoutBackup.ADVICE : "");
      }
    }
    return null;
  }

  /** Adds the restore and whatever follows it to the steps that make way for it. */
  private Plan restoring(
      IntendedRestore restore,
      boolean byRoot,
      String backup,
      RestoredDisks disks,
      KeptDisks kept,
      StepChain chain,
      List<String> notes,
      Subject subject,
      @Nullable String pool,
      Inventory inventory) {
    ObservedGuest old = inventory.guest(vmid);
    GuestType type = restore.saved().type();
    boolean overwrite = restore.manner() == IntendedRestore.Manner.OVERWRITE;
    TreeMap<String, Setting> parameters = parameters(type, backup, disks.parameters());
    if (overwrite) {
      parameters.put("force", Setting.of("1"));
    }
    if (pool != null && !(overwrite && old != null && pool.equals(old.pool()))) {
      parameters.put("pool", Setting.of(pool));
    }
    choices.addTo(parameters, type);
    long memory = new GuestCopy(restore.saved(), null).memory();
    chain.moveTo(restore.node());
    chain.add(
        byRoot ? RootSteps.RESTORE : "restore",
        new Operation.Create(type, vmid, parameters),
        ChangeEffect.NONE,
        choices.isLive() ? memory : 0,
        Set.of());
    kept.giveBack(chain);
    boolean starts = starts(old);
    if (starts) {
      chain.add("start", new Operation.Start(type, vmid), ChangeEffect.NONE, memory, Set.of());
    }
    var successor =
        new Carryover.Successor(
            restore.node(),
            pool,
            IntendedRestore.disks(restore.saved()).stream()
                .filter(disk -> !disk.value().contains("replicate=0"))
                .map(restore::storage)
                .distinct()
                .sorted()
                .toList(),
            overwrite,
            starts || choices.isLive(),
            VolumeNaming.of(restore, old, kept.usesKeeper()));
    var carryover = new Carryover(old, successor, ties, inventory);
    notes.addAll(carryover.notes());
    List<FieldChange> fields = new ArrayList<>();
    ObservedGuest replaced = restore.replaced();
    if (replaced != null) {
      fields.addAll(lostDisks(replaced, restore, notes));
    }
    fields.add(new FieldChange("backup", null, backup));
    String power =
        choices.isLive()
            ? RUNS_AT_ONCE
            : !starts
                ? "it is left stopped"
                : old == null || old.running() ? "it is started again" : "it is started";
    notes.add(power + "; the next plan compares it with its manifest");
    List<String> routine =
        new ArrayList<>(List.of(BROUGHT_BACK, Carryover.KEEPS, Carryover.KEEPS_HA));
    if (replaced != null && RestoredDisks.stay(restore)) {
      // The summary of what is lost has the backup's date.
      routine.addAll(List.of("from " + backup, RestoredDisks.note(restore)));
    }
    if (old != null && starts) {
      routine.add(notes.getLast());
    }
    var change =
        new Change(
            ObjectKind.GUESTS,
            subject,
            restore.node(),
            old == null ? ChangeAction.CREATE : ChangeAction.DESTROY,
            "asked",
            fields,
            notes,
            notes.stream()
                .filter(routine::contains)
                .map(note -> MarkedNote.of(note, MarkedNote.Mark.ROUTINE))
                .toList());
    var basis = new TreeMap<Integer, PlanBasis>(Map.of(vmid, GuestBasis.of(vmid, old)));
    basis.putAll(kept.basis());
    return Planner.ofOne(change, carryover.added(vmid, chain.steps()), inventory, basis, backup);
  }

  /** A guest that is gone, or that an interrupted restore has shut down, counts as running. */
  private boolean starts(@Nullable ObservedGuest old) {
    UnfinishedRestore earlier = ties.unfinished();
    return choices.start() != null
        && !choices.isLive()
        && (choices.evenIfOff() != null
            || (old == null
                ? earlier == null || ties.owesStart() || !continues(earlier)
                : old.running() || ties.owesStart()));
  }

  /** When a VM is overwritten, it keeps the volumes that the backup has no disk for. */
  private static List<FieldChange> lostDisks(
      ObservedGuest old, IntendedRestore restore, List<String> notes) {
    List<FieldChange> lost = new ArrayList<>(GuestRemoval.disks(old));
    if (old.type() == GuestType.QEMU && restore.manner() == IntendedRestore.Manner.OVERWRITE) {
      List<String> replaced =
          IntendedRestore.disks(restore.saved()).stream().map(GuestDisk::key).toList();
      List<String> kept =
          lost.stream().map(FieldChange::path).filter(key -> !replaced.contains(key)).toList();
      lost.removeIf(disk -> kept.contains(disk.path()));
      if (!kept.isEmpty()) {
        notes.add("it keeps " + SpelledNumbers.list(kept) + " as unused, which the backup lacks");
      }
    }
    notes.addAll(LostSettings.unusedDisks(lost));
    return lost;
  }

  /** Returns the guest's type; null if it neither exists nor is declared. */
  @Nullable GuestType type(DesiredState desired, Inventory inventory) {
    ObservedGuest old = inventory.guest(vmid);
    DesiredGuest entry = desired.guest(vmid);
    return old != null ? old.type() : entry != null ? entry.type() : null;
  }

  static GuestType type(@Nullable GuestType known, FoundBackup found) {
    return known != null ? known : BackupName.type(found.volume().id());
  }

  private Subject subject(DesiredState desired, Inventory inventory) {
    return inventory.subject(vmid, desired.guest(vmid));
  }

  /** Returns a plan that explains why no backup matches the options. */
  Plan withoutBackup(@Nullable GuestType type, DesiredState desired, Inventory inventory) {
    return refused(
        new MissingBackup(vmid, choices, inventory).obstacle(type, subject(desired, inventory)),
        inventory);
  }

  Plan refused(String why, DesiredState desired, Inventory inventory) {
    return refused(subject(desired, inventory), why, inventory);
  }

  static Plan refused(Subject subject, String why, Inventory inventory) {
    return refused(new Obstacle(subject, why), inventory);
  }

  private static Plan refused(Obstacle obstacle, Inventory inventory) {
    return Planner.refused(List.of(obstacle), inventory.unknown());
  }

  static TreeMap<String, Setting> parameters(
      GuestType type, String volume, Map<String, Setting> others) {
    var parameters = new TreeMap<>(others);
    if (type == GuestType.QEMU) {
      parameters.put("archive", Setting.of(volume));
    } else {
      parameters.put("ostemplate", Setting.of(volume));
      parameters.put("restore", Setting.of("1"));
    }
    return parameters;
  }

  /**
   * Shuts the existing guest down and backs it up.
   *
   * @return why that is impossible; null if it is possible
   */
  private @Nullable String shutDownAndBackUp(
      ObservedGuest old, StepChain chain, Dependencies served, PlanOptions options) {
    if (!old.running() && old.type() == GuestType.QEMU && old.isRemnant()) {
      // Its backup would pass for the latest one.
      return null;
    }

    LastBackup last = LastBackup.beforeRestore(old, served, options.policy());
    if (old.running()) {
      var shutdown = new Operation.Shutdown(old.type(), vmid, options.shutdownTimeoutSeconds());
      chain.add("shutdown", shutdown, ChangeEffect.LIVE, -old.maxMemory(), new TreeSet<>());
    }
    if (last.operation() != null) {
      chain.add("backup", last.operation(), ChangeEffect.NONE);
    }
    return last.problem();
  }

  private boolean continues(UnfinishedRestore earlier) {
    RestoreOptions options = earlier.options();
    return options != null && choices.skippingFiles().equals(options.skippingFiles());
  }
}
