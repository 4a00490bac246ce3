package pivm.engine.plan.stored;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.Worded;

/**
 * A change to the manifests as somebody has asked for it.
 *
 * @param kind as in {@link pivm.engine.kinds.ResourceKind#entry}
 * @param id the object; for guests, VMIDs with commas once the order is complete
 * @param set {@code FIELD=VALUE}, or the names of fields to ignore
 * @param packages the packages for a new guest
 * @param port the port on which a new guest is healthy if it answers; 0 for none
 * @param files the texts of the files that its fields name, if it writes them
 */
public record Edit(
    Verb verb,
    String kind,
    String id,
    List<String> set,
    List<String> packages,
    int port,
    List<ManifestChange.WriteFile> files) {

  public static final String GUEST = "guest";

  /** What is done to the object's entry. */
  public enum Verb implements Worded {
    CREATE,
    CHANGE,
    REMOVE,
    RESET_TO_GIT,
    UPDATE_GIT,
    IGNORE;

    /** True for the three answers to a manual change. */
    public boolean answersDifference() {
      return this == RESET_TO_GIT || this == UPDATE_GIT || this == IGNORE;
    }
  }

  public Edit {
    set = List.copyOf(set);
    packages = List.copyOf(packages);
    files = List.copyOf(files);
  }

  public Edit(
      Verb verb, String kind, String id, List<String> set, List<String> packages, int port) {
    this(verb, kind, id, set, packages, port, List.of());
  }

  public Edit(Verb verb, String kind, String id, List<String> set) {
    this(verb, kind, id, set, List.of(), 0);
  }

  /**
   * Returns the change of an owner's firewall. A guest's is part of its entry.
   *
   * @param set see {@link pivm.engine.model.manifest.edit.FirewallAssignment}
   */
  public static Edit ofFirewall(FirewallScope owner, List<String> set) {
    return owner.vmid() == 0
        ? new Edit(Verb.CHANGE, ResourceKinds.FIREWALL.entry(), owner.word(), set)
        : new Edit(
            Verb.CHANGE,
            GUEST,
            owner.id(),
            set.stream().map(field -> DeclaredFirewall.FIELD + "." + field).toList());
  }

  public Edit with(Verb other) {
    return new Edit(other, kind, id, set, packages, port, files);
  }

  public Edit with(List<String> fields) {
    return new Edit(verb, kind, id, fields, packages, port, files);
  }

  public Edit writing(List<ManifestChange.WriteFile> others) {
    return new Edit(verb, kind, id, set, packages, port, others);
  }

  public Edit on(Collection<Integer> vmids) {
    return on(vmids.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  public Edit on(String other) {
    return new Edit(verb, kind, other, set, packages, port, files);
  }

  /** Returns the fields that it writes into an entry that can be absent. */
  public List<String> written() {
    return verb == Verb.REMOVE ? List.of("state=absent") : set;
  }

  /** Returns the field with which an entry ignores this edit's fields, besides some others. */
  public String ignoring(Set<String> others) {
    var all = new TreeSet<>(others);
    all.addAll(set);
    return SchemaFields.IGNORE + "=" + String.join(",", all);
  }

  public boolean isOfGuests() {
    return kind.equals(GUEST);
  }

  /** True if it adds or changes a script that a node runs. */
  public boolean declaresScript() {
    return kind.equals(SystemRows.SCRIPTS.kind().entry())
        && !verb.answersDifference()
        && !removes();
  }

  public boolean createsGuest() {
    return isOfGuests() && verb == Verb.CREATE;
  }

  public boolean dropsField() {
    return set.stream().anyMatch(word -> word.equals(field(word) + "="));
  }

  /** True if it removes its objects, by its verb or by {@code state=absent}. */
  public boolean removes() {
    return verb == Verb.REMOVE || set.contains("state=absent");
  }

  public boolean removesGuests() {
    return isOfGuests() && removes();
  }

  /** Returns the VMIDs of a complete edit; empty for other kinds. */
  public SortedSet<Integer> guests() {
    return isOfGuests() ? GuestChoice.plain(List.of(id.split(","))) : new TreeSet<>();
  }

  /** Returns the names of the fields that it sets. */
  public List<String> fields() {
    return set.stream().map(Edit::field).toList();
  }

  /** Returns the name in {@code FIELD=VALUE}. */
  public static String field(String assignment) {
    return assignment.replaceFirst("(?s)=.*", "");
  }

  /** {@code backup job}. */
  public String kindWords() {
    return kind.replace('_', ' ');
  }

  /** {@code change guest 106: memory=512}. */
  String words() {
    return verb.word().replace('_', ' ')
        + " "
        + kindWords()
        + (id.isEmpty() ? "" : " " + id)
        + (set.isEmpty() ? "" : ": " + String.join(" ", set));
  }
}
