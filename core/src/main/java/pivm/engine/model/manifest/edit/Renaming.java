package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Promises;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.TextEdit;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Makes a manifest name the nodes and storages of a rebuilt cluster. Comments and layout stay, and
 * a second pass changes nothing.
 *
 * @param nodes new names by former ones; no new name may be a former one
 */
public record Renaming(Map<String, String> nodes, Map<String, String> storages) {
  private static final Set<String> NODE_FIELDS =
      Set.of("node", "nodes", "target", "replicate", "exitnodes", "exitnodes-primary");

  /** The lists whose ids are {@code NODE} or {@code NODE/NAME}. */
  private static final Set<String> NODE_LISTS =
      Set.of("nodes", "options", "dns", "hosts", "package_sources", "certificates");

  private static final Pattern VOLUME_FIELD =
      Pattern.compile(
          "storage|disk|rootfs|template|cloud_init|vmstatestorage|(mp|scsi|virtio|sata|ide|efidisk|tpmstate)\\d+");
  private static final Pattern FIRST_WORD =
      Pattern.compile("^((?:file=|volume=)?)([\\w.-]+)(?=$|[:,])");

  private static final Pattern LISTED_STORAGE =
      Pattern.compile("(?<=[, ]|storage=)[\\w.-]+(?=$|[, ])");
  private static final Pattern NAMED_NODE =
      Pattern.compile("(?<=[\\s,>]|node:|/nodes/)[\\w.-]+?(?=$|[\\s,]|->)");
  private static final String NODE_PATH = "/nodes/";

  private record Splice(int start, int end, String value) {}

  /**
   * @param dropped is told what a node's entry loses when it is merged with another's
   */
  public String in(String manifest, Consumer<String> dropped) {
    String text = manifest;
    for (String less = text;
        less != null;
        less = withoutOne(text, JsonTreeReader.read(text), "", dropped)) {
      text = less;
    }
    List<Splice> splices = new ArrayList<>();
    collect(JsonTreeReader.read(text), "", splices);
    var renamed = new StringBuilder();
    int at = 0;
    for (Splice one : splices) {
      renamed.append(text, at, one.start).append(JsonText.write(Json.of(one.value)));
      at = one.end;
    }
    return renamed.append(text, at, text.length()).toString();
  }

  /**
   * Removes the entry of a replaced storage, or makes one step in merging those of two nodes with
   * the same successor; null if nothing is left to do.
   */
  private @Nullable String withoutOne(
      String text, JsonTree tree, String field, Consumer<String> dropped) {
    List<JsonTree.Member> parts = parts(tree);
    List<String> names = parts.stream().map(JsonTree.Member::name).toList();
    for (int i = 0; i < parts.size(); i++) {
      String name = names.get(i);
      boolean goes =
          field.equals("storages")
              ? storages.containsKey(name)
              : (NODE_FIELDS.contains(field)
                      || field.equals("permissions")
                      || (NODE_LISTS.contains(field) && tree instanceof JsonTree.Arr))
                  && !node(name).equals(name)
                  && names.stream().filter(other -> node(other).equals(node(name))).count() > 1;
      if (goes && !field.equals("storages")) {
        int own = i;
        JsonTree heir =
            IntStream.range(0, parts.size())
                .filter(other -> other != own && node(names.get(other)).equals(node(name)))
                .mapToObj(parts::get)
                .min(Comparator.comparing(other -> !other.name().equals(node(name))))
                .orElseThrow()
                .value();
        String merged =
            EntryMerge.step(
                text, parts.get(i).value(), heir, what -> dropped.accept(what + " of " + name));
        if (merged != null) {
          return merged;
        }
      }
      String less =
          goes
              ? new TextEdit(text).remove(tree, i)
              : withoutOne(
                  text, parts.get(i).value(), tree instanceof JsonTree.Obj ? name : "", dropped);
      if (less != null) {
        return less;
      }
    }
    return null;
  }

  /** The elements of a list are named by their text or id. */
  private static List<JsonTree.Member> parts(JsonTree tree) {
    return switch (tree) {
      case JsonTree.Obj object -> object.members();
      case JsonTree.Arr list ->
          list.elements().stream().map(one -> new JsonTree.Member(0, 0, name(one), one)).toList();
      default -> List.of();
    };
  }

  /** A permission on a node is named like the node's other objects: {@code NODE/HOLDER}. */
  private static String name(JsonTree element) {
    if (!(element instanceof JsonTree.Obj entry)) {
      // An HA rule gives its nodes priorities.
      return Objects.toString(element.scalar(), "").replaceFirst(":\\d+$", "");
    }
    String path = member(entry, "path");
    return path.startsWith(NODE_PATH)
        ? path.substring(NODE_PATH.length())
            + "/"
            + member(entry, "user")
            + member(entry, "group")
            + member(entry, "token")
        : member(entry, "id");
  }

  private static String member(JsonTree.Obj entry, String name) {
    JsonTree.Member found = entry.find(name);
    return found == null ? "" : Objects.toString(found.value().scalar(), "");
  }

  private String renamed(String field, String value) {
    if (field.equals("path") && value.startsWith(NODE_PATH)) {
      return NODE_PATH + node(value.substring(NODE_PATH.length()));
    }
    if (field.equals(Promises.LIST) || value.matches("node:[\\w.-]+")) {
      return NAMED_NODE
          .matcher(value)
          .replaceAll(found -> Matcher.quoteReplacement(node(found.group())));
    }
    if (field.equals("fleecing") || field.equals("storage")) {
      return LISTED_STORAGE
          .matcher(volume(value))
          .replaceAll(found ->
              Matcher.quoteReplacement(storages.getOrDefault(found.group(), found.group())));
    }
    return NODE_FIELDS.contains(field)
        ? nodeList(value)
        : VOLUME_FIELD.matcher(field).matches() ? volume(value) : value;
  }

  private void collect(JsonTree tree, String field, List<Splice> splices) {
    switch (tree) {
      case JsonTree.Obj object ->
          object
              .members()
              .forEach(member -> {
                boolean ofNodes = field.equals("nodes");
                if (ofNodes && nodes.containsKey(member.name())) {
                  splices.add(new Splice(member.start(), member.nameEnd(), node(member.name())));
                }
                collect(
                    member.value(),
                    NODE_LISTS.contains(field) && member.name().equals("id")
                        ? "node"
                        : member.name(),
                    splices);
              });
      case JsonTree.Arr list -> list.elements().forEach(one -> collect(one, field, splices));
      case JsonTree.Text(int start, int end, String value) -> {
        String renamed = renamed(field, value);
        if (!renamed.equals(value)) {
          splices.add(new Splice(start, end, renamed));
        }
      }
      default -> {}
    }
  }

  private String node(String former) {
    String name = former.split("/", 2)[0];
    return nodes.getOrDefault(name, name) + former.substring(name.length());
  }

  /** Renames the nodes in {@code pve-1,pve-2}, which may have priorities: {@code pve-1:2}. */
  public String nodeList(String value) {
    var byNode = new LinkedHashMap<String, String>();
    boolean changed = false;
    for (String word : WordList.split(value)) {
      String name = word.split(":", 2)[0];
      changed |= !node(name).equals(name);
      byNode.putIfAbsent(node(name), node(name) + word.substring(name.length()));
    }
    return changed ? String.join(",", byNode.values()) : value;
  }

  private String volume(String value) {
    return FIRST_WORD
        .matcher(value)
        .replaceFirst(found ->
            found.group(1)
                + Matcher.quoteReplacement(storages.getOrDefault(found.group(2), found.group(2))));
  }
}
