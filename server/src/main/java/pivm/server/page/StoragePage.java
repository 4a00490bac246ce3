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
    return Html.of(
        """
        <header class="lead"><h1>Storage {}</h1><p>{} {}</p></header>
        <section class="panel padded slide" tabindex="0" aria-label="Volumes"><table class="volumes"><thead><tr><th scope="col">Volume</th><th scope="col">Size</th><th scope="col">Node</th><th scope="col">Guest</th><th scope="col">Use</th><th scope="col">Since</th><th scope="col">Actions</th></tr></thead><tbody>{}</tbody></table></section>
        """,
        content.storage(),
        CountedNouns.of(content.items().size(), "volume") + ". " + content.spare(),
        content.gap().isEmpty() ? "" : "Warning: " + content.gap(),
        Html.all(
            content.items().stream()
                .sorted(Comparator.comparing(Item::use))
                .map(item -> row(item, offers.getOrDefault(item.target(), List.of())))
                .toList()));
  }

  private static Html row(Item item, List<PageRequest> offers) {
    Instant since = item.since();
    return Html.of(
        "<tr><th scope=\"row\">{}</th><td>{}</td><td>{}</td><td>{}</td><td{}>{}</td><td>{}</td><td>{}</td></tr>",
        item.volume(),
        SpelledNumbers.roughly(item.size()),
        item.node(),
        item.guest(),
        Html.when(item.use().isSpare(), new Html(" class=\"stir\"")),
        item.use() == StorageContent.Use.FILE ? item.kind() : item.use().words(),
        since == null ? "" : MomentText.past(since),
        ActionControls.links(offers, item.target()));
  }

  private StoragePage() {}
}
