package pivm.engine.memory.observed;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.RedactedValue;

/**
 * A change that was made outside PIVM, between two readings. A guest's power and its node each get
 * a change of their own, so that an undo of its settings leaves them alone.
 *
 * @param id such as {@code x3f9a1c2}, which is neither a VMID nor a run
 * @param name the object's name at that time: {@code lxc 101 wiki}
 * @param identity the guest's identity afterwards, or before its removal; null if it is unknown
 * @param fields for an added or removed object, all values that were read
 * @param after the last time at which the old values were seen
 * @param seen the first time at which the new values were seen
 * @param author null if no log tells
 */
public record ObservedChange(
    String id,
    ObjectKey object,
    String name,
    @Nullable String identity,
    Action action,
    List<Field> fields,
    Instant after,
    Instant seen,
    @Nullable Author author) {
  private static final Pattern ID = Pattern.compile("x[0-9a-f]{7}");

  /** What has happened to the object. A replaced guest is removed and added. */
  public enum Action {
    ADDED,
    CHANGED,
    REMOVED
  }

  /**
   * A field with its values as Proxmox writes them; null if it isn't set.
   *
   * @param name for a guest a config key (with its pending value, if any), {@code type}, {@code
   *     node}, {@code power}, {@code pool} or {@code ha.KEY}; for a firewall one of the {@link
   *     FirewallParts}, whose values are a {@link FirewallFile} with only that part
   */
  public record Field(String name, @Nullable String from, @Nullable String to) {
    /** True if a value wasn't recorded whole, because it is a note or may hold a secret. */
    public boolean isHidden() {
      return RedactedValue.isMasked(from + " " + to);
    }

    /** Returns it in the form that plans and runs have. Its effect on the object isn't known. */
    public FieldChange asChange() {
      return new FieldChange(name, from, to);
    }
  }

  /**
   * The entry in Proxmox's logs that made a change.
   *
   * @param task its UPID; empty if it has none
   * @param certain false if the entry only shows that the user edited this object
   * @param pivm true if the entry is that of a run on another machine
   */
  public record Author(String user, Instant at, String task, boolean certain, boolean pivm) {}

  public ObservedChange {
    fields = List.copyOf(fields);
  }

  /**
   * The id doesn't depend on {@code seen}, so a change that is found again after a kill keeps it.
   */
  public static ObservedChange of(
      ObjectKey object,
      String name,
      @Nullable String identity,
      Action action,
      List<Field> fields,
      Instant after,
      Instant seen) {
    var digest = new TextDigest().add(object.kind()).add(object.id()).add(action + " " + after);
    fields.forEach(field -> digest.add(field.name() + "=" + field.to()));
    return new ObservedChange(
        "x" + digest.hex(4).substring(1),
        object,
        name,
        identity,
        action,
        fields,
        after,
        seen,
        null);
  }

  public static boolean isId(String word) {
    return ID.matcher(word).matches();
  }

  /** Returns the time of the change if a log has it, and otherwise when it was seen. */
  public Instant at() {
    return author == null ? seen : author.at();
  }

  /** True if a log has the time of the change. Otherwise only its span is known. */
  public boolean isDated() {
    return author != null && author.certain();
  }

  public Instant earliest() {
    return isDated() ? at() : after;
  }

  public Instant latest() {
    return isDated() ? at() : seen;
  }

  /** Finds a field, also by one of its parts such as {@code net0.tag}. */
  public @Nullable Field field(String path) {
    return fields.stream()
        .filter(one -> path.equals(one.name()) || path.startsWith(one.name() + "."))
        .findFirst()
        .orElse(null);
  }

  /** Returns null unless the object is a guest. */
  public @Nullable GuestType guestType() {
    return !object.isGuest()
        ? null
        : name.startsWith(GuestType.LXC.manifestName()) ? GuestType.LXC : GuestType.QEMU;
  }

  /** Returns the last value that each of its fields has had. */
  public Map<String, String> values() {
    var values = new HashMap<String, String>();
    fields.forEach(one ->
        values.put(one.name(), Objects.toString(one.to() == null ? one.from() : one.to(), "")));
    return values;
  }

  /** Returns the changed parts of a firewall, with {@link Field#from} or {@link Field#to}. */
  public FirewallConfig firewall(Function<Field, @Nullable String> side) {
    return FirewallFile.stored(
        fields.stream().flatMap(one -> Objects.toString(side.apply(one), "").lines()).toList());
  }

  public ObservedChange with(List<Field> some, @Nullable Author by) {
    return new ObservedChange(id, object, name, identity, action, some, after, seen, by);
  }
}
