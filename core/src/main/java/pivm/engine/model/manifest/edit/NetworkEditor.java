package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.schema.NetworkFields;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.ManifestFormatter;
import pivm.engine.text.TextEdit;
import pivm.proxmox.json.Json;

/** Edits the text of the network manifest without touching the parts that don't change. */
public final class NetworkEditor {
  public static final String EMPTY = "{ \"nodes\": {} }\n";

  private static final String NODES = "nodes";
  private static final String NAME = "iface";
  private static final String DNS = "dns";
  private static final ObjectFields INTERFACE = new ObjectFields(NetworkFields.INTERFACE_FIELDS);
  private static final ObjectFields SERVERS = new ObjectFields(NetworkFields.DNS);

  /** An entry that removes its interface can't have settings. */
  private static final List<String> REMOVAL =
      NetworkFields.INTERFACE_FIELDS.names().stream()
          .filter(name -> !List.of(NAME, "type").contains(name))
          .map(name -> name + (name.equals("state") ? "=absent" : "="))
          .toList();

  /**
   * Sets fields of an interface, or the name servers of a node. An interface that the manifest
   * doesn't declare yet is added.
   *
   * @param id {@code NODE/INTERFACE}, or {@code NODE} for its name servers
   * @throws IllegalArgumentException if the id, the text or a field is wrong
   */
  public static String set(String text, String id, List<String> fields) {
    String[] parts = id.split("/", 2);
    if (parts[0].isEmpty() || (parts.length == 2 && parts[1].isEmpty())) {
      throw new IllegalArgumentException(
          "an id is required: NODE/INTERFACE (such as pve-1/vmbr1) for an interface, or NODE to set dns.servers");
    }
    String edited =
        parts.length == 1
            ? setServers(text, id, fields)
            : setInterface(text, parts[0], parts[1], fields);
    // A new node would otherwise go on the same line as an empty list of nodes.
    return text.equals(EMPTY) ? ManifestFormatter.format(edited) : edited;
  }

  /** Takes an interface out of its node's own list, if it is there. */
  public static String without(String text, String id) {
    String[] parts = id.split("/", 2);
    JsonTree all = interfaces(JsonTreeReader.parse(text), parts[0]);
    JsonTree entry = ObjectFields.entry(all, NAME, parts[parts.length - 1]);
    return entry != null && all instanceof JsonTree.Arr list
        ? new TextEdit(text)
            .remove(
                list, list.elements().stream().map(JsonTree::start).toList().indexOf(entry.start()))
        : text;
  }

  private static String setInterface(String text, String node, String name, List<String> fields) {
    if (ObjectFields.entry(interfaces(JsonTreeReader.parse(text), node), NAME, name) != null) {
      return INTERFACE.set(
          text,
          root -> ObjectFields.entry(interfaces(root, node), NAME, name),
          fields.contains("state=absent") ? REMOVAL : fields);
    }
    var all = new ArrayList<>(List.of(NAME + "=" + name));
    all.addAll(fields);
    Json.Obj entry = INTERFACE.entry(all);
    JsonTree root = JsonTreeReader.parse(text);
    if (interfaces(root, node) instanceof JsonTree.Arr list) {
      return new TextEdit(text).append(list, List.of(entry));
    }
    if (ObjectFields.member(root, NODES) instanceof JsonTree.Obj nodes
        && nodes.find(node) == null) {
      return new TextEdit(text).insert(nodes, _ -> 0, node, Json.array(List.of(entry)));
    }
    if (node(root, node) instanceof JsonTree.Obj parts && parts.find("interfaces") == null) {
      return new TextEdit(text).insert(parts, _ -> 0, "interfaces", Json.array(List.of(entry)));
    }
    throw new IllegalArgumentException("the network manifest has no list for " + node);
  }

  private static @Nullable JsonTree interfaces(JsonTree root, String node) {
    JsonTree nodeEntry = root instanceof JsonTree.Arr ? root : node(root, node);
    return nodeEntry instanceof JsonTree.Obj
        ? ObjectFields.member(nodeEntry, "interfaces")
        : nodeEntry;
  }

  /** Finds where a field is declared; see {@link FieldSource#in}. */
  public static @Nullable FieldSource source(String text, String id, String field) {
    JsonTree root = JsonTreeReader.parse(text);
    String[] parts = id.split("/", 2);
    Function<String, @Nullable JsonTree> entry =
        node ->
            parts.length == 1
                ? node(root, node)
                : ObjectFields.entry(interfaces(root, node), NAME, parts[1]);
    FieldSource own = FieldSource.in(text, entry.apply(parts[0]), field, FieldSource.ENTRY);
    return own != null
        ? own
        : FieldSource.in(text, entry.apply("*"), field, FieldSource.EVERY_NODE);
  }

  private static String setServers(String text, String node, List<String> words) {
    List<String> fields = new ArrayList<>();
    for (String word : words) {
      if (!word.startsWith(DNS + ".")) {
        throw new IllegalArgumentException(
            "for a node, only dns.servers and dns.search can be set; for an interface, use"
                + " NODE/INTERFACE");
      }
      fields.add(word.substring(DNS.length() + 1));
    }
    JsonTree nodeEntry = node(JsonTreeReader.parse(text), node);
    if (nodeEntry == null) {
      if (!(ObjectFields.member(JsonTreeReader.parse(text), NODES) instanceof JsonTree.Obj map)) {
        throw new IllegalArgumentException("the network manifest doesn't list any nodes");
      }
      return new TextEdit(text)
          .insert(map, _ -> 0, node, Json.object().put(DNS, SERVERS.entry(fields)).build());
    }
    String open = nodeEntry instanceof JsonTree.Arr list ? asMember(text, list) : text;
    if (!(node(JsonTreeReader.parse(open), node) instanceof JsonTree.Obj parts)) {
      throw new IllegalArgumentException("the network manifest has no entry for " + node);
    }
    return parts.find(DNS) == null
        ? new TextEdit(open).insert(parts, _ -> 0, DNS, SERVERS.entry(fields))
        : SERVERS.set(open, root -> ObjectFields.member(node(root, node), DNS), fields);
  }

  private static @Nullable JsonTree node(JsonTree root, String node) {
    return ObjectFields.member(ObjectFields.member(root, NODES), node);
  }

  /** Wraps a plain list of interfaces in a JSON object, so that other members can be added. */
  private static String asMember(String text, JsonTree.Arr list) {
    return text.substring(0, list.start())
        + "{ \"interfaces\": "
        + text.substring(list.start(), list.end())
        + " }"
        + text.substring(list.end());
  }

  private NetworkEditor() {}
}
