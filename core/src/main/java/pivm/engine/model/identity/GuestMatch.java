package pivm.engine.model.identity;

import java.util.Collection;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;

/**
 * What has become of an entry's guest.
 *
 * @param earlier the guest as it was last seen, or else as its entry declares it
 * @param elsewhere the VMID under which it seems to have been restored; null if there is none
 */
public record GuestMatch(
    int vmid, Fate fate, String reason, GuestIdentity earlier, @Nullable Integer elsewhere) {
  /** The reason for an entry that would create a guest, and was never seen to have one. */
  private static final String TAKEN = "its name differs";

  public GuestMatch(int vmid, Judgement found, GuestIdentity earlier) {
    this(vmid, found.fate(), found.reason(), earlier, null);
  }

  /**
   * Applies {@link SameGuest} to an entry.
   *
   * @param known the guest that the entry last had; null if that isn't known
   */
  public static GuestMatch of(
      DesiredGuest entry,
      @Nullable GuestIdentity known,
      ObservedGuest guest,
      Supplier<GuestTasks> tasks) {
    if (known == null
        || known.type() != entry.type()
        || guest.isRemnant()
        || (known.seen() == null && !known.gone())) {
      return unknown(entry.compared(), known, guest, tasks);
    }
    Judgement found = SameGuest.judge(known, guest, tasks);
    boolean rewritten =
        found.fate().mayBeAnother()
            && isRewritten(GuestIdentity.of(entry), known, GuestIdentity.of(guest, null));
    return new GuestMatch(entry.vmid(), rewritten ? Judgement.SAME : found, known);
  }

  /** True if the entry has been given the present guest's marks, such as by an import elsewhere. */
  private static boolean isRewritten(
      GuestIdentity declared, GuestIdentity known, GuestIdentity present) {
    return declared.type() == present.type()
        && declared.mayBeNamed(present.name())
        && (!declared.isMarked() || declared.sharesMark(present))
        && (!known.mayBeNamed(declared.name())
            || (declared.isMarked() && !declared.sharesMark(known)));
  }

  /**
   * @param named has the name that entry and guest last shared, if nothing else is known
   */
  private static GuestMatch unknown(
      DesiredGuest entry,
      @Nullable GuestIdentity named,
      ObservedGuest guest,
      Supplier<GuestTasks> tasks) {
    boolean adopted = entry.origin() instanceof Origin.Existing;
    GuestIdentity declared =
        adopted ? GuestIdentity.of(entry) : GuestIdentity.named(entry.type(), entry.hostname());
    String name = GuestIdentity.of(guest, null).name();
    if (named != null && named.name().equals(name)) {
      declared =
          new GuestIdentity(
              declared.type(), name, declared.uuid(), "", declared.macs(), null, false);
    }
    Judgement found = SameGuest.judge(declared, guest, tasks);
    boolean otherName =
        guest.config() != null && !guest.isBeingCreated() && !declared.mayBeNamed(name);
    if (entry.power() == DesiredGuest.Power.ABSENT) {
      if (otherName
          && !found.fate().isSame()
          && tasks.get().first(GuestTasks.Action.DESTROY) != null) {
        return new GuestMatch(
            entry.vmid(), new Judgement(Fate.REPLACED, found.reason()), declared.asGone());
      }
    } else if (otherName && !adopted && found.fate() != Fate.REPLACED) {
      found = new Judgement(Fate.IN_DOUBT, TAKEN);
    }
    return new GuestMatch(entry.vmid(), found, declared);
  }

  /** False if the entry may simply have the wrong VMID. */
  public boolean hadGuest() {
    return earlier.seen() != null || earlier.gone();
  }

  /** True if a person should be asked. A new entry more likely has a wrong VMID. */
  public boolean isQuestion() {
    return fate == Fate.IN_DOUBT && !reason.equals(TAKEN);
  }

  /** Looks for the guest among others: by its marks, or by its name after a unique restore. */
  public GuestMatch lookingIn(Collection<ObservedGuest> others) {
    Integer found =
        Stream.concat(
                others.stream().filter(one -> earlier.sharesMark(GuestIdentity.of(one, null))),
                others.stream()
                    .filter(one ->
                        one.type() == earlier.type()
                            && !earlier.name().isEmpty()
                            && earlier.name().equals(GuestIdentity.of(one, null).name())))
            .map(ObservedGuest::vmid)
            .findFirst()
            .orElse(null);
    return new GuestMatch(vmid, fate, reason, earlier, found);
  }

  /** Says why the entry isn't applied to the guest with its VMID, and what to do. */
  public String refusal(ObservedGuest guest) {
    if (reason.equals(TAKEN)) {
      return "VMID %d is taken by '%s' on %s; to manage and rename that guest, set \"template\" to \"EXISTING\"; otherwise, give the entry another vmid"
          .formatted(
              vmid,
              Objects.toString(guest.config() == null ? null : guest.config().name(), guest.name()),
              guest.node());
    }
    String owner = "VMID " + vmid + " belongs to " + guest.subject() + " on " + guest.node();
    boolean sameType = guest.type() == earlier.type();
    if (!sameType && !hadGuest()) {
      return owner
          + ", which is a different type of guest; use another vmid in the entry ('pivm next-id' prints a free one)";
    }
    if (fate == Fate.IN_DOUBT) {
      return "%s, which may be another guest: %s. Say whether it is the same one (pivm guest identify %d --same) or not (pivm guest identify %<d --other)"
          .formatted(owner, reason, vmid);
    }
    return "%s, which is another guest: %s. Drop the old entry (pivm guest forget %d)"
            .formatted(owner, reason, vmid)
        + (sameType ? ", or declare the new guest in its place (pivm import " + vmid + ")" : "")
        + (elsewhere == null
            ? "; a backup of the old guest can come back beside it (pivm guest restore "
                + vmid
                + " --as next)"
            : "; the old guest " + whereNow());
  }

  String whereNow() {
    return "seems to be guest %d now (pivm import %<d)".formatted(elsewhere);
  }
}
