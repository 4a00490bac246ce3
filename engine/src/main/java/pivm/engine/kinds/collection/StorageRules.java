package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ImageOperation;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.RequiredPrivileges;
import pivm.engine.model.plan.SetupHandOver;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Protects the volumes on storages, and lets new guests use a storage created by the same plan. */
final class StorageRules implements CollectionRules {
  private static final Set<String> CONTENT =
      Set.of("images", "rootdir", "vztmpl", "iso", "backup", "snippets", "import", "none");

  /** The types that are always shared (pve-storage, {@code SHARED_STORAGE} in Plugin.pm). */
  private static final Set<String> SHARED =
      Set.of("iscsi", "nfs", "cifs", "rbd", "cephfs", "iscsidirect", "zfs", "pbs");

  /** The changeable fields that determine where the volumes are stored. */
  private static final List<String> LOCATION =
      List.of(
          "pool",
          "namespace",
          "monhost",
          "subdir",
          "fs-name",
          "content-dirs",
          "mountpoint",
          "shared");

  static boolean hasPassword(Json.Obj storage) {
    return storage.has("username")
        && Set.of("pbs", "cifs", "esxi").contains(storage.text("type", ""));
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    return CollectionField.words(entry.value("content")).stream()
        .filter(word -> !CONTENT.contains(word))
        .map(word ->
            "content includes '"
                + word
                + "', which is not one of "
                + String.join(", ", new TreeSet<>(CONTENT)))
        .toList();
  }

  @Override
  public void dropDerived(String id, SortedMap<String, String> values, DesiredState guests) {
    if (SHARED.contains(values.getOrDefault("type", ""))) {
      values.remove("shared");
    }
  }

  @Override
  public List<ApiCall> reads(ObjectDifference change, Inventory inventory) {
    return change.removes()
        ? holders(change, inventory).stream()
            .filter(inventory::online)
            .map(node -> content(change, node))
            .toList()
        : List.of();
  }

  private static ApiCall content(ObjectDifference change, String node) {
    return ApiCall.get("/nodes/" + node + "/storage/" + change.id() + "/content");
  }

  /** Returns the nodes that must be queried to list all of a storage's volumes. */
  private static List<String> holders(ObjectDifference change, Inventory inventory) {
    List<String> nodes = nodes(change.before(), inventory);
    return isShared(change.before()) && nodes.stream().anyMatch(inventory::online)
        ? nodes.stream().filter(inventory::online).limit(1).toList()
        : nodes;
  }

  private static List<String> nodes(Map<String, String> values, Inventory inventory) {
    Set<String> named = CollectionField.words(values.get("nodes"));
    return inventory.nodes().keySet().stream()
        .filter(node -> named.isEmpty() || named.contains(node))
        .toList();
  }

  private static boolean isShared(Map<String, String> values) {
    return "1".equals(values.get("shared")) || SHARED.contains(values.getOrDefault("type", ""));
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {
      volumes(change, facts, review);
      return;
    }
    if (change.written().containsKey("nodes")) {
      CollectionField.words(change.after().get("nodes")).stream()
          .filter(node -> facts.inventory().node(node) == null)
          .forEach(node -> review.block("there is no node " + node));
    }
    if (change.action() == ChangeAction.CHANGE) {
      narrowing(change, facts.inventory(), review);
      BackupRetention.review(change, review);
    }
  }

  private static void volumes(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    var volumes = new TreeSet<String>();
    for (String node : holders(change, facts.inventory())) {
      if (facts.inventory().online(node)) {
        facts
            .answer(content(change, node), "its content on " + node, review)
            .objects()
            .forEach(one -> volumes.add(one.text("volid", "")));
      } else {
        review.block(node + " is offline and may have volumes on it");
      }
    }
    if (!volumes.isEmpty()) {
      review.block(
          "it holds "
              + (volumes.size() == 1 ? "" : volumes.size() + " volumes, such as ")
              + volumes.first());
    }
    if ("pbs".equals(change.before().get("type"))) {
      // pve-storage, on_delete_hook in PBSPlugin.pm
      review.risk("delete the cluster's copy of its {}", "password and encryption key");
    }
  }

  /** Without this privilege, Proxmox leaves the volumes of some guests out of the list. */
  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return change.removes()
        ? List.of(
            RequiredPrivileges.on(
                "/storage/" + change.id(), "see all of its volumes", "Datastore.Allocate"))
        : List.of();
  }

  private static void narrowing(ObjectDifference change, Inventory inventory, ObjectReview review) {
    SortedMap<String, String> after = change.after();
    List<String> remainingNodes =
        "1".equals(after.get("disable")) ? List.of() : nodes(after, inventory);
    if (!"1".equals(change.before().get("disable"))) {
      nodes(change.before(), inventory).stream()
          .filter(node -> !remainingNodes.contains(node))
          .forEach(node -> review.risk("make volumes unusable on {}", node));
    }
    Set<String> content = CollectionField.words(after.get("content"));
    CollectionField.words(change.before().get("content")).stream()
        .filter(one -> !content.contains(one) && !one.equals("none"))
        .forEach(one -> review.risk("make content of the type {} unusable", one));
    LOCATION.stream()
        .filter(change::changes)
        .forEach(field -> review.risk("look for volumes in another place ({})", field));
  }

  @Override
  public Inventory provide(ObjectDifference change, Inventory inventory) {
    SortedMap<String, String> values = change.after();
    Storage known = inventory.storage(change.id());
    var use = new TreeMap<String, Storage.Use>();
    nodes(values, inventory).forEach(node -> use.put(node, new Storage.Use(true, null, null)));
    if (known != null) {
      known
          .use()
          .forEach((node, present) ->
              use.computeIfPresent(node, (_, assumed) -> known.onNode(node) ? present : assumed));
    }
    String type = values.getOrDefault("type", "");
    var storages = new TreeMap<>(inventory.storages());
    storages.put(
        change.id(),
        new Storage(
            change.id(),
            type,
            new TreeSet<>(
                List.copyOf(
                    CollectionField.words(values.getOrDefault("content", usualContent(type))))),
            isShared(values),
            !"1".equals(values.get("disable")),
            new TreeSet<>(List.copyOf(CollectionField.words(values.get("nodes")))),
            use,
            known == null ? new TreeMap<>() : known.volumes(),
            values));
    return inventory.withStorages(storages);
  }

  /** From {@code plugindata} of each plugin in pve-storage. */
  private static String usualContent(String type) {
    return switch (type) {
      case "dir", "btrfs", "lvmthin", "zfspool" -> "images,rootdir";
      case "pbs", "cephfs" -> "backup";
      case "esxi" -> "import";
      default -> "images";
    };
  }

  @Override
  public boolean isNeededBy(String id, Operation operation) {
    return switch (operation) {
      case Operation.Create create -> isNamed(id, create.parameters());
      case Operation.Configure configure -> isNamed(id, configure.set());
      case Operation.Clone clone -> id.equals(clone.storage());
      case Operation.MoveDisk move -> id.equals(move.storage());
      case ImageOperation image -> id.equals(image.storage());
      case SetupHandOver setup -> id.equals(setup.storage());
      default -> false;
    };
  }

  private static boolean isNamed(String id, Map<String, Setting> settings) {
    Pattern volume = Pattern.compile("(?:^|[=,])" + Pattern.quote(id) + ":");
    return Setting.of(id).equals(settings.get("storage"))
        || Setting.values(settings).values().stream()
            .anyMatch(value -> volume.matcher(value).find());
  }
}
