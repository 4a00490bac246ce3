package pivm.engine.model.plan;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.settings.RailPolicy;

/**
 * The inputs that planning needs besides the manifests and the cluster's state.
 *
 * @param windowOpen true if the maintenance window is open now
 * @param shutdownTimeoutSeconds time after which a shutdown counts as failed
 * @param incoming images that other parts of the same plan provide
 * @param sides the base, and what to do about changes that were made in Proxmox
 * @param setups guests that PIVM created and whose setup has not started
 * @param fields the fields that may be changed
 * @param asked guests whose restart is planned, and then needs approval, although their entries
 *     don't allow it
 */
public record PlanOptions(
    RailPolicy policy,
    boolean windowOpen,
    int shutdownTimeoutSeconds,
    IncomingImages incoming,
    Sides sides,
    SortedSet<Integer> setups,
    RequestedFields fields,
    SortedSet<Integer> asked,
    ImageOffers images,
    GuestFileFacts files,
    GuestMatches guests) {

  public PlanOptions {
    setups = Collections.unmodifiableSortedSet(new TreeSet<>(setups));
  }

  public PlanOptions(RailPolicy policy, boolean windowOpen, int shutdownTimeoutSeconds) {
    this(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        IncomingImages.NOTHING,
        Sides.NONE,
        new TreeSet<>(),
        RequestedFields.ALL,
        new TreeSet<>(),
        ImageOffers.NONE,
        GuestFileFacts.NONE,
        GuestMatches.NONE);
  }

  PlanOptions with(IncomingImages others) {
    return changed(copy -> copy.incoming = others);
  }

  public Base before() {
    return sides.base();
  }

  public PlanOptions with(Base other) {
    return with(sides.with(other));
  }

  public PlanOptions with(Sides known) {
    return changed(copy -> copy.sides = known);
  }

  public PlanOptions withSetups(SortedSet<Integer> due) {
    return changed(copy -> copy.setups = due);
  }

  public PlanOptions with(RequestedFields only) {
    return changed(copy -> copy.fields = only);
  }

  public PlanOptions with(ImageOffers offers) {
    return changed(copy -> copy.images = offers);
  }

  public PlanOptions with(GuestFileFacts read) {
    return changed(copy -> copy.files = read);
  }

  public PlanOptions with(GuestMatches found) {
    return changed(copy -> copy.guests = found);
  }

  public PlanOptions asking(SortedSet<Integer> restarts) {
    return changed(copy -> copy.asked = restarts);
  }

  public static PlanOptions defaults() {
    return new PlanOptions(RailPolicy.defaults(), false, 180);
  }

  /** Says whether a guest is its entry's; by its marks alone if the caller hasn't found out. */
  public GuestMatch match(DesiredGuest entry, ObservedGuest guest) {
    GuestMatch found = guests.of(entry.vmid());
    if (found != null && found.fate() != Fate.GONE && found.fate() != Fate.UNSEEN) {
      return found;
    }
    GuestIdentity known = before().identity(entry.vmid());
    return GuestMatch.of(
        entry,
        known,
        guest,
        () -> known == null || known.seen() == null ? GuestTasks.NONE : GuestTasks.UNREAD);
  }

  private PlanOptions changed(Consumer<Copy> change) {
    var copy = new Copy();
    change.accept(copy);
    return new PlanOptions(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        copy.incoming,
        copy.sides,
        copy.setups,
        copy.fields,
        copy.asked,
        copy.images,
        copy.files,
        copy.guests);
  }

  private final class Copy {

    IncomingImages incoming = incoming();
    Sides sides = sides();
    SortedSet<Integer> setups = setups();
    RequestedFields fields = fields();
    SortedSet<Integer> asked = asked();
    ImageOffers images = images();
    GuestFileFacts files = files();
    GuestMatches guests = guests();
  }
}
