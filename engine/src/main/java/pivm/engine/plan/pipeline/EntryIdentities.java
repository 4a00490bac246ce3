package pivm.engine.plan.pipeline;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.memory.Run;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.identity.Judgement;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Side;
import pivm.engine.observe.IdentityReader;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Gathers the evidence on the guests of entries and holds, and keeps a person's answers. */
public final class EntryIdentities {
  /** With more undeclared guests than this, a lost one is only looked for by its name. */
  private static final int MOST_SEARCHED = 50;

  private final PipelineContext context;
  private final Inventory seen;
  private final Base before;
  private final IdentityReader reader;
  private final VmidHistory history;

  EntryIdentities(PipelineContext context, Inventory seen, Base before) {
    this.context = context;
    this.seen = seen;
    this.before = before;
    this.reader = new IdentityReader(context.proxmox(), seen, context.time().now());
    this.history = new VmidHistory(context.store());
  }

  /** Reads some guests, for a command that has no plan. */
  public static EntryIdentities read(PipelineContext context, Collection<Integer> vmids) {
    return in(context, context.observer().observe(vmids));
  }

  public static EntryIdentities in(PipelineContext context, Inventory seen) {
    return new EntryIdentities(context, seen, new Pipeline(context).options().before());
  }

  public Inventory seen() {
    return seen;
  }

  /**
   * @param vmids the entries to match; empty for all
   */
  GuestMatches of(DesiredState all, SortedSet<Integer> vmids) {
    var found = new TreeMap<Integer, GuestMatch>();
    List<ObservedGuest> undeclared = null;
    for (DesiredGuest entry : all.only(vmids).guests()) {
      GuestMatch match =
          isLeftForLater(entry)
              ? new GuestMatch(
                  entry.vmid(),
                  Judgement.SAME,
                  Objects.requireNonNull(before.identity(entry.vmid())))
              : of(entry);
      if (match != null
          && entry.power() != DesiredGuest.Power.ABSENT
          && (match.fate() == Fate.GONE || match.fate() == Fate.REPLACED)) {
        undeclared = undeclared == null ? undeclared(all) : undeclared;
        match = match.lookingIn(undeclared);
      }
      if (match != null) {
        found.put(entry.vmid(), match);
      }
    }
    return new GuestMatches(found, Set.of(), undeclared != null && isMassLoss(all));
  }

  /**
   * Only the task logs tell a container without a card from a successor with its name. A node's
   * timer doesn't connect for them until it finds a difference.
   */
  private boolean isLeftForLater(DesiredGuest entry) {
    if (!(context.actor() instanceof Actor.Timer) || context.observer().files() == null) {
      return false;
    }
    ObservedGuest guest = seen.guest(entry.vmid());
    if (guest == null || guest.type() != GuestType.LXC || guest.value("net0") != null) {
      return false;
    }
    GuestIdentity known = before.identity(entry.vmid());
    return known != null
        && !known.isMarked()
        && !known.gone()
        && known.seen() != null
        && known.type() == entry.type()
        && SameGuest.showsMarks(guest)
        && known.sameMarks(GuestIdentity.of(guest, null));
  }

  /**
   * A new container may have been given both the old name and the old MAC address. So those don't
   * settle it for one that a plan would destroy, or that has changed in Proxmox.
   */
  GuestMatches checked(GuestMatches matches, DesiredState all, Plan draft) {
    if (draft.steps().isEmpty() && draft.differences().isEmpty()) {
      return matches;
    }
    Map<Integer, Boolean> onlyEdited =
        draft.differences().stream()
            .collect(
                Collectors.toMap(
                    one -> one.about().address().vmid(),
                    one -> one.side() == Side.MANIFEST,
                    Boolean::logicalAnd));
    var found = new TreeMap<>(matches.entries());
    var doubtful = new TreeSet<>(onlyEdited.keySet());
    doubtful.removeIf(onlyEdited::get);
    draft.steps().stream()
        .filter(step -> !onlyEdited.containsKey(step.vmid()) || step.operation().destroysGuest())
        .forEach(step -> doubtful.add(step.vmid()));
    for (int vmid : doubtful) {
      GuestIdentity known = matches.isOwn(vmid) ? before.identity(vmid) : null;
      if (known != null && isDestroyedContainer(vmid, known)) {
        found.compute(vmid, (_, _) -> of(Objects.requireNonNull(all.guest(vmid)), known.asGone()));
      }
    }
    return new GuestMatches(found, Set.of(), matches.isMassLoss(), matches.removable());
  }

  private boolean isDestroyedContainer(int vmid, GuestIdentity known) {
    return known.type() == GuestType.LXC
        && known.seen() != null
        && reader.wasDestroyed(vmid, known.seen());
  }

  /** Says why an entry must not follow the guest with its VMID; null if it may. */
  public @Nullable String refusal(DesiredGuest entry) {
    ObservedGuest guest = seen.guest(entry.vmid());
    GuestIdentity known = before.identity(entry.vmid());
    GuestMatch match =
        of(
            entry,
            known != null && isDestroyedContainer(entry.vmid(), known) ? known.asGone() : known);
    return guest != null && match != null && match.fate().mayBeAnother()
        ? match.refusal(guest)
        : null;
  }

  private boolean isMassLoss(DesiredState all) {
    List<DesiredGuest> had =
        all.guests().stream()
            .filter(entry -> entry.power() != DesiredGuest.Power.ABSENT && hadGuest(entry))
            .toList();
    long gone =
        had.stream()
            .filter(entry -> seen.guest(entry.vmid()) == null && seen.wouldShow(entry.vmid()))
            .count();
    return GuestMatches.isMassLoss(gone, had.size() - gone, seen);
  }

  private boolean hadGuest(DesiredGuest entry) {
    return before.identity(entry.vmid()) != null || entry.origin() instanceof Origin.Existing;
  }

  private List<ObservedGuest> undeclared(DesiredState all) {
    var vmids = new TreeSet<>(seen.guests().keySet());
    all.guests().forEach(entry -> vmids.remove(entry.vmid()));
    Inventory read =
        vmids.isEmpty() || vmids.size() > MOST_SEARCHED ? seen : context.observer().observe(vmids);
    return read.guests().values().stream()
        .filter(one -> vmids.contains(one.vmid()) && !one.rehearsalCopy())
        .toList();
  }

  /** Returns null if the entry's guest is yet to be created. */
  public @Nullable GuestMatch of(DesiredGuest entry) {
    return of(entry, before.identity(entry.vmid()));
  }

  private @Nullable GuestMatch of(DesiredGuest entry, @Nullable GuestIdentity known) {
    int vmid = entry.vmid();
    ObservedGuest guest = seen.guest(vmid);
    if (guest == null) {
      return missing(entry, known);
    }
    Supplier<GuestTasks> tasks =
        () -> known == null ? reader.tasks(vmid, null) : reader.tasks(guest, known);
    GuestMatch match = GuestMatch.of(entry, known, guest, tasks);
    if (match.fate() == Fate.UNSEEN || (match.fate().isSame() && match.hadGuest())) {
      return match;
    }
    GuestIdentity declared = GuestIdentity.of(entry);
    GuestIdentity present = GuestIdentity.of(guest, null);
    if (match.hadGuest()) {
      return isRecreated(entry, match.earlier(), guest)
          ? new GuestMatch(vmid, Judgement.SAME, match.earlier().at(context.time().now()))
          : match;
    }
    String end =
        match.earlier().mayBeNamed(present.name()) || declared.sharesMark(present)
            ? null
            : recordedEnd(entry);
    return end == null
        ? match
        : new GuestMatch(vmid, new Judgement(Fate.REPLACED, end), declared.asGone());
  }

  private @Nullable GuestMatch missing(DesiredGuest entry, @Nullable GuestIdentity known) {
    int vmid = entry.vmid();
    boolean absent = entry.power() == DesiredGuest.Power.ABSENT;
    boolean isNew =
        !absent
            && !(entry.origin() instanceof Origin.Existing)
            && (known == null
                || !known.mayBeNamed(entry.hostname())
                || history.of(vmid).destroyed() != null);
    if (isNew || (absent && known == null)) {
      return null;
    }
    // The restore or re-creation that has destroyed it is about to bring it back.
    if (DiskKeeper.of(vmid, seen) != null || context.requests().restores().containsKey(vmid)) {
      return null;
    }
    return new GuestMatch(
        vmid,
        new Judgement(SameGuest.missing(vmid, seen), ""),
        known == null || known.seen() == null ? GuestIdentity.of(entry) : known);
  }

  /** Says how an entry's guest has ended, if only the history knows; otherwise null. */
  private @Nullable String recordedEnd(DesiredGuest entry) {
    if (entry.power() == DesiredGuest.Power.ABSENT
        && history.of(entry.vmid()).destroyed() != null) {
      return "PIVM destroyed the earlier one";
    }
    return history.isLost(entry.vmid())
        ? "it has the VMID of " + entry.hostname() + ", which was lost with the former cluster"
        : null;
  }

  /**
   * True if PIVM has made the guest from its entry. Another machine's journal can't be read, but
   * then the guest is just what the entry would create.
   */
  private boolean isRecreated(DesiredGuest entry, GuestIdentity known, ObservedGuest guest) {
    GuestConfig config = guest.config();
    String name = GuestDiff.nameOf(guest);
    if (config == null
        || guest.type() != entry.type()
        || entry.origin() instanceof Origin.Existing
        || !(name.equalsIgnoreCase(entry.hostname()) || known.mayBeNamed(name))) {
      return false;
    }
    if (isMadeHere(known, guest)) {
      return true;
    }
    return entry.power() != DesiredGuest.Power.ABSENT
        && new GuestDiff(entry.compared(), config, seen, before, guest.running())
            .differences()
            .isEmpty();
  }

  /**
   * Leaves out the entries of replaced guests, whose health checks would judge their successors.
   */
  public static DesiredState withoutReplaced(
      PipelineContext context, DesiredState all, Inventory seen) {
    var identities = in(context, seen);
    return new DesiredState(
        all.guests().stream()
            .filter(entry -> {
              GuestMatch match = identities.of(entry);
              return match == null || match.fate() != Fate.REPLACED;
            })
            .toList(),
        all.promises());
  }

  private boolean isMadeHere(GuestIdentity known, ObservedGuest guest) {
    Run.StepRecord step = history.creation(guest.vmid());
    if (step == null) {
      return false;
    }
    Instant sent = step.sent().at();
    Instant made = VmidHistory.taskStart(step);
    GuestTasks since =
        made == null ? GuestTasks.UNREAD : reader.tasks(guest.vmid(), sent).after(made);
    boolean unseenSince = known.seen() == null || sent.isAfter(known.seen());
    boolean replacedHere =
        reader.tasks(guest.vmid(), known.seen()).events().stream()
            .anyMatch(one -> one.action() == GuestTasks.Action.DESTROY);
    return (unseenSince || (replacedHere && since.gap().isEmpty()))
        && SameGuest.judge(GuestIdentity.named(guest.type(), null).at(sent), guest, () -> since)
            .fate()
            .isSame();
  }

  /** Returns the VMIDs whose holds were set on earlier guests. */
  public static Set<Integer> replaced(
      PipelineContext context, Collection<Hold> holds, Inventory seen) {
    var reader = new IdentityReader(context.proxmox(), seen, context.time().now());
    return holds.stream()
        .filter(hold ->
            hold.guest() != null && reader.judge(hold.vmid(), hold.guest()).fate() == Fate.REPLACED)
        .map(Hold::vmid)
        .collect(Collectors.toSet());
  }
}
