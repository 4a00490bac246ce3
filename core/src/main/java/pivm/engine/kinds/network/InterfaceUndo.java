package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.plan.FieldChange;

/**
 * Declares an interface as it was before a change in Proxmox. Settings that have been changed again
 * stay.
 *
 * @param fields they include the type if the interface was added or removed
 */
public record InterfaceUndo(String name, List<FieldChange> fields) {
  private static final String TYPE = "type";
  private static final Place NOWHERE = new Place("undo", 1, 1);

  /**
   * @param stays is told what stays, and why
   */
  public DesiredNetwork.OfNode wanted(NodeNetwork network, Consumer<String> stays) {
    DesiredInterface former = former(network.interfaces().get(name), stays);
    return new DesiredNetwork.OfNode(
        NOWHERE, former == null ? List.of() : List.of(former), null, List.of());
  }

  private @Nullable DesiredInterface former(
      @Nullable NetworkInterface now, Consumer<String> stays) {
    FieldChange type = type();
    if (type == null && now != null) {
      List<FieldChange> back = new ArrayList<>();
      for (FieldChange one : fields) {
        String present = now.setting(one.path());
        if (Objects.equals(present, one.to()) || Objects.equals(present, one.from())) {
          back.add(one);
        } else {
          stays.accept(
              one.path()
                  + " stays "
                  + Objects.toString(present, "unset")
                  + ": it has been changed since");
        }
      }
      return declaring(now.type(), back, new TreeSet<>());
    }
    if (type == null) {
      stays.accept("it has been removed since");
      return null;
    }
    String removed = type.from();
    if (now != null && !has(now, removed == null ? FieldChange::to : FieldChange::from)) {
      stays.accept(
          removed == null
              ? "it is not removed, because it has been changed since"
              : "another interface with this name has been created since");
      return null;
    }
    return removed == null
        ? new DesiredInterface(
            NOWHERE, name, null, true, new TreeMap<>(), new TreeSet<>(), Set.of())
        : declaring(removed, settings(), new TreeSet<>(Set.of("autostart")));
  }

  /** A comment may not have been recorded. */
  private boolean has(NetworkInterface now, Function<FieldChange, @Nullable String> side) {
    var others = new TreeMap<>(now.settings());
    boolean same = true;
    for (FieldChange one : settings()) {
      same &= Objects.equals(others.remove(one.path()), side.apply(one));
    }
    return same && Set.of("comments").containsAll(others.keySet());
  }

  private DesiredInterface declaring(String type, List<FieldChange> back, SortedSet<String> unset) {
    var set = new TreeMap<String, String>();
    for (FieldChange one : back) {
      set.compute(one.path(), (_, _) -> one.from());
      unset.add(one.path());
    }
    unset.removeAll(set.keySet());
    return new DesiredInterface(NOWHERE, name, type, false, set, unset, Set.of());
  }

  /** Returns the edits, as {@code FIELD=VALUE}, for an entry that has adopted the change. */
  public List<String> edits(DesiredInterface entry) {
    FieldChange type = type();
    if (type != null && type.from() == null) {
      return entry.absent() ? List.of() : List.of("state=absent");
    }
    if (type != null) {
      var former = new TreeMap<String, @Nullable String>();
      settings().forEach(one -> former.put(one.path(), one.from()));
      NetworkInterface removed =
          NetworkInterface.create(name, String.valueOf(type.from())).with(former);
      return entry.absent()
          ? Stream.concat(
                  Stream.of("state="), NetworkImport.fields(removed, NetworkKeys.ALL).stream())
              .toList()
          : List.of();
    }
    List<String> edits =
        fields.stream()
            .filter(one -> declares(entry, one))
            .map(one -> NetworkImport.field(one.path(), one.from()))
            .toList();
    return edits.isEmpty()
        ? edits
        : Stream.concat(Stream.of(TYPE + "=" + entry.type()), edits.stream()).toList();
  }

  private static boolean declares(DesiredInterface entry, FieldChange change) {
    String value = entry.set().get(change.path());
    return value == null
        ? change.to() == null && entry.unset().contains(change.path())
        : Objects.equals(NetworkKeys.normal(change.path(), value), change.to());
  }

  private @Nullable FieldChange type() {
    return fields.stream().filter(one -> one.path().equals(TYPE)).findFirst().orElse(null);
  }

  private List<FieldChange> settings() {
    return fields.stream().filter(one -> !one.path().equals(TYPE)).toList();
  }
}
