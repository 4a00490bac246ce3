package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.edit.NetworkEditor;
import pivm.engine.model.manifest.read.NetworkReader;
import pivm.engine.model.manifest.schema.NetworkFields;
import pivm.engine.model.plan.FieldChange;

/**
 * Finds the edits after which the manifest declares a node's interfaces as they are.
 *
 * @param leftOut is told what no entry can declare
 */
public record NetworkImport(String node, NodeNetwork network, Consumer<UnreadPart> leftOut) {
  private static final Set<String> FLAGS = Set.of("autostart", "bridge_vlan_aware");

  /**
   * @param declared the node's entries, with those for all nodes; they only get the fields that
   *     differ
   */
  public List<ManifestChange.SetNetwork> changes(List<DesiredInterface> declared) {
    List<ManifestChange.SetNetwork> changes = new ArrayList<>();
    for (NetworkInterface one : network.interfaces().values()) {
      DesiredInterface entry =
          declared.stream()
              .filter(own -> network.resolve(own.name()).equals(one.name()))
              .findFirst()
              .orElse(null);
      List<String> fields = entry == null ? adding(one) : updating(one, entry);
      if (!fields.isEmpty()) {
        changes.add(
            new ManifestChange.SetNetwork(
                node + "/" + (entry == null ? one.name() : entry.name()), fields));
      }
    }
    return changes;
  }

  /** Returns the edits after which some entries agree with the network, also on what exists. */
  public List<ManifestChange.SetNetwork> following(List<DesiredInterface> entries) {
    List<ManifestChange.SetNetwork> changes = new ArrayList<>();
    for (DesiredInterface entry : entries) {
      NetworkInterface one = network.interfaces().get(network.resolve(entry.name()));
      List<String> fields =
          one == null
              ? (entry.absent() ? List.of() : List.of("state=absent"))
              : entry.absent()
                  ? Stream.concat(Stream.of("state="), fields(one, NetworkKeys.ALL).stream())
                      .toList()
                  : updating(one, entry);
      if (!fields.isEmpty()) {
        changes.add(new ManifestChange.SetNetwork(node + "/" + entry.name(), fields));
      }
    }
    return changes;
  }

  private List<String> adding(NetworkInterface one) {
    if (one.type().equals("eth") && Set.of("autostart").containsAll(one.settings().keySet())) {
      return List.of();
    }
    String id = node + "/" + one.name();
    List<String> fields = fields(one, NetworkKeys.ALL);
    String problem =
        one.type().startsWith("OVS") ? "PIVM doesn't manage Open vSwitch" : problem(id, fields);
    if (problem != null) {
      leftOut.accept(new UnreadPart(id, problem));
      return List.of();
    }
    return fields;
  }

  private static @Nullable String problem(String id, List<String> fields) {
    try {
      return NetworkReader.read(id, NetworkEditor.set(NetworkEditor.EMPTY, id, fields))
          .findings()
          .stream()
          .filter(Finding::isError)
          .map(Finding::message)
          .findFirst()
          .orElse(null);
    } catch (IllegalArgumentException unknown) {
      return unknown.getMessage();
    }
  }

  private List<String> updating(NetworkInterface one, DesiredInterface entry) {
    NetworkInterface target = new InterfaceTarget(network).of(entry).target();
    List<FieldChange> differences =
        target == null ? List.of() : InterfaceTarget.fields(one, target);
    return differences.isEmpty()
        ? List.of()
        : Stream.concat(
                Stream.of("type=" + one.type()),
                differences.stream().map(field -> field(field.path(), field.from())))
            .toList();
  }

  /** Returns the fields of a new entry that has some of an interface's settings. */
  static List<String> fields(NetworkInterface one, List<String> keys) {
    List<String> fields = new ArrayList<>(List.of("type=" + one.type()));
    for (String key : keys) {
      String value = one.setting(key);
      if (key.equals("autostart")
          || (value != null && !(key.startsWith("vlan-") && one.name().contains(".")))) {
        fields.add(field(key, value));
      }
    }
    return fields;
  }

  static String field(String key, @Nullable String value) {
    if (FLAGS.contains(key)) {
      return key + "=" + (value != null);
    }
    if (value == null && NetworkFields.INTERFACE_FIELDS.get(key).nullable()) {
      return key + "=null";
    }
    return key
        + "="
        + (key.equals("bridge_ports") || key.equals("slaves")
            ? String.join(",", NetworkKeys.names(value))
            : Objects.requireNonNullElse(value, ""));
  }
}
