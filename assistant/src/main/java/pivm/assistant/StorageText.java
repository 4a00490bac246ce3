package pivm.assistant;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import pivm.engine.answers.cluster.StorageQuery;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.StorageContent;
import pivm.engine.report.StorageContent.Item;
import pivm.engine.text.SpelledNumbers;

/** Words the answers of {@code pivm storages} for the tools. */
record StorageText(ToolContext context) {

  /**
   * @param id empty for all storages
   * @param node empty for all nodes
   */
  List<String> lines(String id, String node) throws InterruptedException {
    Inventory seen = context.seen();
    var uses = new TreeMap<String, List<String>>();
    for (StoragePlace place : context.manager().ask(new StorageQuery(seen))) {
      if ((id.isEmpty() || id.equals(place.storage().id()))
          && (node.isEmpty() || place.storage().shared() || node.equals(place.node()))) {
        uses.computeIfAbsent(place.storage().id(), _ -> new ArrayList<>()).add(use(place));
      }
    }
    List<String> lines = new ArrayList<>();
    uses.forEach(
        (name, all) -> lines.add(UntrustedText.name(name) + " is " + String.join("; ", all)));
    if (id.isEmpty()) {
      lines.add(
          "With id STORAGE or NODE/STORAGE, this lists its volumes, orphaned and unused disks first.");
    } else if (!uses.isEmpty()) {
      StorageContent content = context.manager().ask(new StorageQuery.Content(seen, id));
      lines.addAll(volumes(node.isEmpty() ? content : content.on(node), seen));
    }
    return lines;
  }

  private static String use(StoragePlace place) {
    Double full = place.full();
    Long free = place.free();
    return (full == null || free == null
            ? "of unknown size"
            : Math.round(full * 100) + " % full (" + SpelledNumbers.size(free) + " free)")
        + (place.storage().shared() ? "" : " on " + place.node());
  }

  private List<String> volumes(StorageContent content, Inventory seen) {
    List<String> lines = new ArrayList<>();
    if (!content.gap().isEmpty()) {
      lines.add("Not known: " + content.gap());
    }
    if (!content.spare().isEmpty()) {
      lines.add(content.spare());
    }
    lines.add("Snapshots take space too: list_guests, show snapshots.");
    lines.add(CountedNouns.of(content.items().size(), "volume") + ", by use and nominal size:");
    content.items().stream()
        .sorted(
            Comparator.comparing(Item::use).thenComparing(Item::size, Comparator.reverseOrder()))
        .forEach(item -> lines.add(line(item, seen)));
    return lines;
  }

  private String line(Item item, Inventory seen) {
    return UntrustedText.value(item.volume())
        + " "
        + SpelledNumbers.roughly(item.size())
        + (item.node().isEmpty() ? "" : " on " + item.node())
        + ": "
        + (item.use() == StorageContent.Use.FILE ? item.kind() : item.use().words())
        + owner(item, seen);
  }

  private static String owner(Item item, Inventory seen) {
    if (item.guest().isEmpty()) {
      return "";
    }
    return seen.guest(item.vmid()) == null && seen.wouldShow(item.vmid())
        ? ", its guest " + item.vmid() + " no longer exists"
        : ", " + UntrustedText.sentence(item.guest(), seen);
  }
}
