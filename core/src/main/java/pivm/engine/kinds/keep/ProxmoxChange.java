package pivm.engine.kinds.keep;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Side;

/**
 * A change that was made in Proxmox, and what a folder that keeps such changes does about it.
 *
 * @param name the object as {@code pivm import} takes it: {@code 101}, {@code storage/nas}
 * @param remark a clause that says why it isn't written, or what else can be done; may be empty
 * @param origin when and by whom it was made, as far as that is known
 */
public record ProxmoxChange(
    Difference difference, String name, Treatment treatment, String remark, Source origin) {
  /** When a change is written to the manifests. */
  public enum Treatment {
    /** With any apply by a person. */
    KEEP,
    /** Only after a question, because an entry is lost, or it may not be meant to last. */
    OFFER,

    /**
     * Only with an import that names its object, since it may be an intruder's or hold a secret.
     */
    BY_NAME,
    /** Not now. */
    LEAVE
  }

  /**
   * The time and user are null if they are unknown.
   *
   * @param exact false if the change was made at some point after that time
   */
  public record Source(@Nullable Instant time, boolean exact, @Nullable String user) {
    public static final Source UNKNOWN = new Source(null, true, null);
  }

  public static ProxmoxChange of(Difference difference, String name) {
    return new ProxmoxChange(difference, name, Treatment.KEEP, "", Source.UNKNOWN);
  }

  public static ProxmoxChange created(Subject about, String name) {
    return existence(about, name, Difference.PRESENT, Difference.ABSENT);
  }

  public static ProxmoxChange deleted(Subject about, String name) {
    return existence(about, name, Difference.ABSENT, Difference.PRESENT);
  }

  private static ProxmoxChange existence(
      Subject about, String name, String actual, String declared) {
    return of(
        new Difference(
            about, Difference.EXISTENCE, actual, declared, Side.PROXMOX, true, List.of()),
        name);
  }

  public ProxmoxChange with(Treatment other, String why) {
    return new ProxmoxChange(difference, name, other, why, origin);
  }

  public ProxmoxChange from(Source known) {
    return new ProxmoxChange(difference, name, treatment, remark, known);
  }

  public Address address() {
    return difference.about().address();
  }

  /** Returns the object's id in its manifest. */
  public String id() {
    return name.substring(name.indexOf('/') + 1);
  }

  /** Returns the key that has changed: {@code net0} for {@code net0.tag}. */
  public String key() {
    return FieldSelection.key(
        difference.paths().isEmpty() ? difference.field() : difference.paths().getFirst());
  }

  public boolean isNew() {
    return difference.field().equals(Difference.EXISTENCE)
        && Difference.PRESENT.equals(difference.actual());
  }

  public boolean isDeleted() {
    return difference.field().equals(Difference.EXISTENCE)
        && Difference.ABSENT.equals(difference.actual());
  }

  /** True if the entry has changed too, or may have. */
  public boolean isConflict() {
    return difference.side() != Side.PROXMOX;
  }

  /** Returns the change after a person has chosen the value in Proxmox. */
  public ProxmoxChange resolved() {
    return new ProxmoxChange(
        new Difference(
            difference.about(),
            difference.field(),
            difference.actual(),
            difference.declared(),
            Side.PROXMOX,
            true,
            difference.paths()),
        name,
        treatment,
        remark,
        origin);
  }

  /**
   * True if a later reading still shows this very change.
   *
   * @param applied the edits that were applied in between, which may concern other parts of its
   *     value
   */
  public boolean isStill(ProxmoxChange later, List<Difference> applied) {
    Difference now = later.difference;
    return address().equals(later.address())
        && (!isNew() || difference.about().equals(now.about()))
        && difference.field().equals(now.field())
        && difference.paths().equals(now.paths())
        && treatment == later.treatment
        && Objects.equals(difference.declared(), now.declared())
        && (Objects.equals(difference.actual(), now.actual())
            || applied.stream()
                .anyMatch(one ->
                    one.about().address().equals(address()) && one.field().equals(now.field())));
  }
}
