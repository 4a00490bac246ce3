package pivm.engine.model.plan;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Base.SharedGuest;

/** Advances a {@link Base}. Only what was compared and agreed, or was applied, changes in it. */
public final class NextBase {
  private final Base base;

  public NextBase(Base from) {
    base =
        new Base(
            new HashMap<>(from.objects()),
            new HashSet<>(from.kinds()),
            new HashMap<>(from.identities()),
            new HashMap<>(from.shared()));
  }

  public Base base() {
    return base;
  }

  /**
   * Records the fields in which a plan found no difference.
   *
   * @param kinds those whose manifests were read. Guests' entries only declare a part of other
   *     objects
   */
  public NextBase compared(Plan plan, Set<String> kinds, boolean afterRun) {
    for (ComparedObject object : plan.comparison().objects()) {
      if (isOf(object, kinds) && object.isBasedOn(base.objects().get(object.key()))) {
        base.objects().put(object.key(), object.next(false, afterRun));
      }
    }
    return this;
  }

  /**
   * Records what is {@linkplain ObjectValues#assume assumed} of an object, unless more is known.
   */
  public void assume(ObjectValues values) {
    base.objects().putIfAbsent(values.key, Objects.requireNonNull(values.assumed).line("-"));
  }

  private static boolean isOf(ComparedObject object, Set<String> kinds) {
    return object.address().isGuest() || kinds.contains(Base.kind(object.key()));
  }

  /**
   * Records what a run has set, so that a change in Proxmox right afterwards isn't taken for an
   * unapplied edit.
   *
   * @param done the ids of the steps that have succeeded
   */
  public NextBase applied(Plan plan, Set<String> kinds, Set<String> done) {
    Map<Integer, List<Step>> steps =
        plan.steps().stream().collect(Collectors.groupingBy(Step::vmid));
    Map<Address, ChangeAction> applied = new HashMap<>();
    for (Change change : plan.changes()) {
      int vmid = change.about().address().vmid();
      List<Step> own =
          steps.getOrDefault(vmid, List.of()).stream().filter(change::includes).toList();
      if (!own.isEmpty() && own.stream().allMatch(step -> done.contains(step.id()))) {
        applied.put(change.about().address(), change.action());
      }
    }
    for (ComparedObject object : plan.comparison().objects()) {
      ChangeAction action = applied.get(object.address());
      if (action == ChangeAction.DESTROY || (action != null && isOf(object, kinds))) {
        base.objects().put(object.key(), object.next(true, true));
      }
    }
    return this;
  }

  /** Drops the objects that are no longer declared, after a plan for all entries of these kinds. */
  public NextBase covered(Plan plan, Set<String> kinds) {
    Set<String> keys = plan.comparison().keys();
    Set<String> read = new HashSet<>(kinds);
    Set<String> unsure = new HashSet<>();
    for (UnreadPart unseen : plan.coverage().unseen()) {
      Address address = unseen.about().address();
      if (address.isGuest()) {
        unsure.add(Base.key(address.vmid()));
      } else if (kinds.contains(address.kind())) {
        read.remove(address.kind());
      } else {
        plan.coverage().byKind().keySet().stream()
            .filter(kind -> !kind.equals(ObjectKind.GUESTS))
            .forEach(kind -> read.remove(kind.word()));
      }
    }
    for (Obstacle obstacle : plan.obstacles()) {
      Address address = obstacle.about().address();
      if (address.isGuest()) {
        unsure.add(Base.key(address.vmid()));
      } else {
        read.remove(address.kind());
      }
    }
    base.objects()
        .keySet()
        .removeIf(key ->
            !keys.contains(key) && read.contains(Base.kind(key)) && !unsure.contains(guestOf(key)));
    if (!base.objects().keySet().containsAll(unsure)) {
      read.remove(Address.GUESTS);
    }
    read.removeIf(base::knowsAll);
    base.kinds().addAll(read);
    return this;
  }

  private static String guestOf(String key) {
    int end = key.indexOf('/', Address.GUESTS.length() + 1);
    return end < 0 ? key : key.substring(0, end);
  }

  /** Drops the guests that have no entry. */
  public NextBase declaring(DesiredState entries) {
    Set<String> vmids = new HashSet<>();
    for (DesiredGuest entry : entries.guests()) {
      vmids.add(Integer.toString(entry.vmid()));
    }
    dropGuests(vmid -> !vmids.contains(vmid));
    return this;
  }

  private void dropGuests(Predicate<String> vmids) {
    String start = Base.key(Address.GUESTS, "");
    base.objects()
        .keySet()
        .removeIf(
            key -> key.startsWith(start) && vmids.test(guestOf(key).substring(start.length())));
    base.identities().keySet().removeIf(vmids);
  }

  /**
   * Records which guests the entries have.
   *
   * @param renews true to also record that an unchanged guest was seen again
   */
  public NextBase identified(Plan plan, Inventory seen, Instant now, boolean renews) {
    Set<String> unchanged = renews ? Set.of() : plan.comparison().unchanged();
    for (int vmid : plan.guests().entries().keySet()) {
      boolean own = base.identities().containsKey(Integer.toString(vmid));
      if (own && unchanged.contains(Base.key(vmid))) {
        continue;
      }
      GuestIdentity stored = base.identity(vmid);
      GuestIdentity next = plan.guests().toRemember(vmid, stored, seen, now);
      if (next != null && (renews || !own || stored == null || !stored.sameMarks(next))) {
        base.identities().put(Integer.toString(vmid), next.text());
      }
    }
    return this;
  }

  /** Records which guest an entry has, for all checkouts that don't know better. */
  public NextBase identify(int vmid, GuestIdentity identity) {
    base.identities().put(Integer.toString(vmid), identity.text());
    SharedGuest was = base.shared(vmid);
    base.shared().put(vmid, new SharedGuest(was.name(), identity.text(), was.whole(), was.parts()));
    return this;
  }

  /**
   * Updates what all checkouts know, after a run.
   *
   * @param changes those that the run was to make
   * @param seen the guests after the run
   */
  public NextBase share(DesiredState entries, List<Change> changes, Inventory seen) {
    for (Change change : changes) {
      Integer vmid = change.vmid();
      if (vmid != null && change.action() == ChangeAction.CREATE && seen.guest(vmid) != null) {
        complete(List.of(vmid));
      } else if (vmid != null
          && change.action() == ChangeAction.DESTROY
          && seen.guest(vmid) == null) {
        base.shared().remove(vmid);
      }
    }
    for (DesiredGuest entry : entries.guests()) {
      GuestIdentity identity =
          GuestIdentity.parseOrNull(base.identities().get(Integer.toString(entry.vmid())));
      SharedGuest was = base.shared(entry.vmid());
      if (identity != null) {
        boolean named =
            seen.guest(entry.vmid()) != null && identity.name().equalsIgnoreCase(entry.hostname());
        base.shared()
            .put(
                entry.vmid(),
                new SharedGuest(
                    named ? entry.hostname() : was.name(),
                    identity.text(),
                    was.whole(),
                    was.whole() ? Set.of() : parts(entry, was.parts())));
      }
    }
    return this;
  }

  private Set<String> parts(DesiredGuest entry, Set<String> earlier) {
    Agreement agreed =
        Agreement.parse(base.objects().getOrDefault(Base.key(entry.vmid()), Agreement.DOUBTED));
    Set<String> parts = agreed.parts();
    parts.removeIf(path ->
        path.startsWith("ha.")
            || path.startsWith("tags.")
            || path.endsWith(".storage")
            || path.endsWith(".size"));
    for (String path : earlier) {
      if (!agreed.of(path).actual().isEmpty() || agreed.isUnknown(path)) {
        parts.add(path);
      }
    }
    return parts;
  }

  /** Marks these guests' entries as whole. */
  public NextBase complete(Collection<Integer> vmids) {
    for (int vmid : vmids) {
      SharedGuest was = base.shared(vmid);
      base.shared().put(vmid, new SharedGuest(was.name(), was.identity(), true, Set.of()));
    }
    return this;
  }

  /** Ties entries to the guests that they were just written from. */
  public NextBase imported(Collection<ObservedGuest> guests, Instant now) {
    for (ObservedGuest guest : guests) {
      GuestIdentity identity = GuestIdentity.of(guest, now);
      base.shared().put(guest.vmid(), new SharedGuest(identity.name(), null, true, Set.of()));
      identify(guest.vmid(), identity);
    }
    return this;
  }

  /** Leaves nothing that would tie a later entry to these guests. */
  public NextBase forget(Collection<Integer> vmids) {
    dropGuests(vmids.stream().map(String::valueOf).collect(Collectors.toSet())::contains);
    vmids.forEach(vmid ->
        base.shared()
            .computeIfPresent(
                vmid, (_, was) -> new SharedGuest(null, null, was.whole(), was.parts())));
    return this;
  }
}
