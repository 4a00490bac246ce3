package pivm.server.page;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.image.ImagePlace;
import pivm.engine.kinds.image.ImageState.State;
import pivm.engine.model.action.Action;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.GuestState;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;
import pivm.server.service.ImagesView;
import pivm.server.service.ImagesView.Image;
import pivm.server.service.ImagesView.Location;
import pivm.server.service.PageRequest;

/** The images page: the locations of each image, and the pending downloads. */
public final class ImagesPage {

  public static Html of(ImagesView seen) {
    if (seen.images().isEmpty() && seen.partial()) {
      return new Html(
          "<header class=\"lead\"><h1>There are no images that you can see</h1></header>");
    }
    if (seen.images().isEmpty()) {
      return Html.of(
          """
          <header class="lead"><h1>No images declared</h1>
          <p>Declare ISO images, container templates and disk images in <code>{}</code>.</p></header>
          """,
          ResourceKinds.IMAGES.path());
    }
    return Html.of(
        """
        <header class="lead"><h1>{}</h1><p>Declared in <code>{}</code>. Sources were checked {} ago.</p></header>
        <section class="panel padded slide" tabindex="0" aria-label="Images"><table class="images"><thead>{}<tr><th scope="col">Image</th><th scope="col">Version</th>{}<th scope="col" class="num">Size</th><th scope="col">Used by</th><th scope="col">State</th></tr></thead><tbody>{}</tbody></table></section>
        <p class="legend wide"><span>{} present</span><span>{} missing</span><span>{} unknown</span></p>
        <div class="tiles">{}{}</div>
        """,
        title(seen),
        ResourceKinds.IMAGES.path(),
        SpelledTime.passed(Duration.ofSeconds(seen.asked())),
        storages(seen.places()),
        Html.each(seen.places(), ImagesPage::place),
        Html.all(
            seen.images().stream()
                .sorted(Comparator.comparing(ImagesPage::isPresent))
                .map(image -> row(image, seen.places()))
                .toList()),
        Icons.icon("ok", "good"),
        Icons.icon("add", "stir"),
        Icons.icon("wait", ""),
        fetch(seen.missing()),
        obsolete(seen.obsolete()));
  }

  private static boolean isPresent(Image image) {
    return image.spots().stream().allMatch(spot -> spot.state() == State.PRESENT);
  }

  private static String title(ImagesView seen) {
    long blocked =
        seen.images().stream()
            .filter(
                image -> image.spots().stream().anyMatch(spot -> spot.state() == State.IMPOSSIBLE))
            .count();
    return CountedNouns.of(seen.images().size(), "image")
        + ": "
        + (seen.missing() == 0
            ? "none is missing"
            : CountedNouns.of(seen.missing(), "file") + " to fetch")
        + (blocked == 0 ? "" : ", " + blocked + " blocked");
  }

  /** Groups the columns by storage. */
  private static Html storages(List<ImagePlace> places) {
    Map<String, Integer> widths = new LinkedHashMap<>();
    places.forEach(place -> widths.merge(place.storage(), 1, Integer::sum));
    return Html.of(
        "<tr><th colspan=\"2\"></th>{}<th colspan=\"3\"></th></tr>",
        Html.each(
            widths,
            (storage, width) ->
                Html.of("<th colspan=\"{}\" class=\"span\">{}</th>", width, storage)));
  }

  private static Html place(ImagePlace place) {
    return Html.of(
        "<th scope=\"col\" class=\"at\">{}</th>", place.shared() ? "shared" : place.node());
  }

  private static Html row(Image image, List<ImagePlace> places) {
    return Html.of(
        """
        <tr><td><strong>{}</strong><small class="soft cut">{}</small></td><td>{}{}</td>{}<td class="num">{}</td><td class="soft">{}</td><td>{}<small class="soft">{}</small></td></tr>
        """,
        image.name(),
        image.file(),
        image.version(),
        image.newest().equals(image.version()) || image.newest().isEmpty()
            ? Html.NONE
            : Html.of("<small>newest: <strong>{}</strong></small>", image.newest()),
        Html.each(places, place -> cell(image, place)),
        image.size() == 0 ? "" : SpelledNumbers.roughly(image.size()),
        String.join(", ", image.usedBy()),
        state(image),
        image.note());
  }

  private static Html cell(Image image, ImagePlace place) {
    Html mark = new Html("<span class=\"hide\">not declared there</span>");
    for (Location location : image.spots()) {
      if (place.equals(location.place())) {
        Html sign =
            switch (location.state()) {
              case PRESENT -> Icons.icon("ok", "good");
              case MISSING, OUTDATED -> Icons.icon("add", "stir");
              case IMPOSSIBLE -> Icons.icon("no", "loss");
              case OBSOLETE, UNKNOWN -> Icons.icon("wait", "");
            };
        mark = Html.of("{}<span class=\"hide\">{}</span>", sign, location.state().word());
      }
    }
    return Html.of("<td class=\"at\">{}</td>", mark);
  }

  private static Html state(Image image) {
    List<State> states = image.spots().stream().map(Location::state).toList();
    if (states.contains(State.IMPOSSIBLE)) {
      return Html.of("{}<span>Blocked</span>", Icons.swatch(GuestState.BLOCKED));
    }
    if (image.spots().stream().anyMatch(Location::isDue)) {
      return Html.of("{}<span>Differs</span>", Icons.swatch(GuestState.DIFFERS));
    }
    return states.contains(State.UNKNOWN)
        ? new Html("<span>Unknown</span>")
        : new Html("<span class=\"soft\">In sync</span>");
  }

  private static Html obsolete(List<Image> old) {
    return Html.ifAny(
        "<section class=\"panel padded\"><h2>Obsolete</h2><ul class=\"list tight\">{}</ul></section>",
        Html.each(
            old,
            image ->
                Html.of(
                    "<li class=\"done two\"><div><strong>{}</strong> <span class=\"soft\">{},"
                        + " {}</span></div><span class=\"soft\">{}</span></li>",
                    image.file(),
                    String.join(
                        ", ",
                        image.spots().stream()
                            .map(spot -> Objects.toString(spot.place(), ""))
                            .toList()),
                    SpelledNumbers.roughly(image.size()),
                    image.note())));
  }

  private static Html fetch(long missing) {
    return missing == 0
        ? Html.NONE
        : Html.of(
            "<section class=\"panel padded\"><h2>Fetch now</h2><p class=\"with-note\"><a class=\"button\""
                + " href=\"{}\">Fetch {}</a><small>Shows the download sources first. No guests are changed.</small></p></section>",
            new PageRequest(Action.FETCH_IMAGES, "", "").address(),
            CountedNouns.of(missing, "file"));
  }

  private ImagesPage() {}
}
