package pivm.server.page;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.StorageContent;
import pivm.engine.report.StorageContent.Item;
import pivm.engine.text.SpelledNumbers;
import pivm.server.service.PageRequest;
import pivm.server.service.StorageView;

/** Lists the volumes on a storage, starting with those that no guest uses. */
public final class StoragePage {
  public static final String PATH = "/storages/";

  public static Html of(StorageView view) {
    StorageContent content = view.content();
    Map<String, List<PageRequest>> offers =
        view.offers().stream().collect(Collectors.groupingBy(PageRequest::object));
    return TablePage.of(
        "Storage " + content.storage(),
        CountedNouns.of(content.items().size(), "volume")
            + ". "
            + content.spare()
            + (content.gap().isEmpty() ? "" : " Warning: " + content.gap()),
        List.of("Volume", "Size", "Node", "Guest", "Use", "Since", "Actions"),
        content.items().stream()
            .sorted(Comparator.comparing(Item::use))
            .map(item -> row(item, offers.getOrDefault(item.target(), List.of())))
            .toList(),
        List.of());
  }

  private static List<?> row(Item item, List<PageRequest> offers) {
    Instant since = item.since();
    String use = item.use() == StorageContent.Use.FILE ? item.kind() : item.use().words();
    return List.of(
        item.volume(),
        SpelledNumbers.roughly(item.size()),
        item.node(),
        item.guest(),
        item.use().isSpare() ? Html.of("<span class=\"stir\">{}</span>", use) : use,
        since == null ? "" : MomentText.past(since),
        ActionControls.links(offers, item.target()));
  }

  private StoragePage() {}
}
