package pivm.server.page;

import pivm.engine.model.inventory.VolumeName;
import pivm.engine.rails.SpelledNumbers;
import pivm.server.service.GuestView.RestorePoint;

/** Describes a snapshot or a backup. A backup is known by its time; its volume is the tooltip. */
final class RestorePointText {
  static Html of(RestorePoint point) {
    String time = point.at() == null ? "" : MomentText.past(point.at());
    Html note =
        Html.when(
            !point.note().isEmpty(), Html.of("<br><span class=\"soft\">{}</span>", point.note()));
    return point.snapshot()
        ? Html.of("{}{}{}", point.name(), time.isEmpty() ? "" : ", " + time, note)
        : Html.of(
            "<span title=\"{}\">{}, {} on {}</span>{}",
            point.name(),
            time,
            SpelledNumbers.roughly(point.size()),
            new VolumeName(point.name(), "").storage(),
            note);
  }

  private RestorePointText() {}
}
