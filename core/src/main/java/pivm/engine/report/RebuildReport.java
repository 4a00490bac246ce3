package pivm.engine.report;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.rebuild.GuestForecast;
import pivm.engine.rails.rebuild.GuestForecast.Result;
import pivm.engine.rails.rebuild.GuestSource;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.rails.rebuild.RebuildForecast.ManualStep;
import pivm.engine.rails.rebuild.RebuildForecast.Remark;
import pivm.engine.rails.rebuild.RebuildTime;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;

/**
 * A {@link RebuildForecast} in words, for the command line, the page and assistants.
 *
 * @param sections those that aren't empty, worst first
 */
public record RebuildReport(
    String headline, List<Section> sections, String time, List<ManualStep> steps) {
  private static final int MOST_NAMES = 12;

  /**
   * @param alarming true if its findings call for action
   */
  public record Section(String title, boolean alarming, List<Remark> rows) {}

  public static RebuildReport of(RebuildForecast forecast) {
    List<Remark> unknown =
        new ArrayList<>(rows(forecast.with(Result.UNKNOWN), GuestForecast::missing));
    SameReasons.groups(forecast.unread(), UnreadPart::reason)
        .forEach(same ->
            unknown.add(
                new Remark(
                    NameList.some(same.stream().map(UnreadPart::subject).toList(), MOST_NAMES),
                    same.getFirst().reason())));
    List<Section> sections =
        Stream.of(
                new Section("Stops the rebuild", true, forecast.blockers()),
                new Section(
                    "Would not come back",
                    true,
                    rows(forecast.with(Result.LOST), GuestForecast::missing)),
                new Section(
                    "Would come back incomplete",
                    true,
                    rows(forecast.with(Result.INCOMPLETE), GuestForecast::missing)),
                new Section("Not known", true, unknown),
                new Section("Not in the repository", true, forecast.undeclared()),
                new Section("Set up on the nodes before their guests", false, forecast.systems()),
                new Section(
                    "Where the data would come from",
                    false,
                    rows(forecast.guests(), one -> origin(one, forecast.at()))),
                new Section(
                    "Different afterwards", false, rows(forecast.guests(), GuestForecast::notes)),
                new Section("Assumed to be outside the cluster", false, forecast.assumed()))
            .filter(section -> !section.rows().isEmpty())
            .toList();
    return new RebuildReport(headline(forecast), sections, time(forecast.time()), forecast.steps());
  }

  public static String headline(RebuildForecast forecast) {
    return "If "
        + Objects.requireNonNullElse(forecast.node(), "the cluster")
        + " were lost now, "
        + result(forecast)
        + ".";
  }

  /** {@code 38 of 41 guests would come back}, with what qualifies that. */
  public static String result(RebuildForecast forecast) {
    List<String> others =
        Stream.of(Result.INCOMPLETE, Result.UNKNOWN)
            .filter(result -> !forecast.with(result).isEmpty())
            .map(result ->
                forecast.with(result).size()
                    + (result == Result.INCOMPLETE ? " more in part" : " unknown"))
            .toList();
    return forecast.with(Result.COMES_BACK).size()
        + " of "
        + CountedNouns.of(
            forecast.guests().size(), forecast.node() == null ? "guest" : "affected guest")
        + " would come back"
        + (others.isEmpty() ? "" : " (" + String.join(", ", others) + ")")
        + (forecast.blockers().isEmpty()
            ? ""
            : "; "
                + CountedNouns.of(forecast.blockers().size(), "problem")
                + " would stop the rebuild")
        + (forecast.unread().isEmpty() ? "" : "; not everything could be read");
  }

  /** Guests with the same finding share a row. */
  private static List<Remark> rows(
      List<GuestForecast> guests, Function<GuestForecast, List<String>> findings) {
    var names = new LinkedHashMap<String, List<String>>();
    for (GuestForecast one : guests) {
      String name =
          (one.guest().vmid() + " " + one.guest().name()).strip()
              + (one.guest().template() ? " (template)" : "");
      findings
          .apply(one)
          .forEach(text -> names.computeIfAbsent(text, _ -> new ArrayList<>()).add(name));
    }
    return names.entrySet().stream()
        .map(one -> new Remark(NameList.some(one.getValue(), MOST_NAMES), one.getKey()))
        .toList();
  }

  private static List<String> origin(GuestForecast one, Instant now) {
    Instant from = one.dataFrom();
    String age =
        from == null
            ? ""
            : ", "
                + SpelledTime.age(from.isAfter(now) ? Duration.ZERO : Duration.between(from, now))
                + " old";
    return switch (one.source()) {
      case GuestSource.Backup backup ->
          List.of("a backup on " + backup.volume().id().split(":", 2)[0] + age);
      case GuestSource.Disks _ ->
          List.of(
              one.replica() == null ? "surviving disks" : "a replica on " + one.replica() + age);
      case GuestSource.Nothing _, GuestSource.Unknown _ -> List.of();
    };
  }

  private static String time(RebuildTime time) {
    if (time.restores() == 0) {
      return "No backup would be restored.";
    }
    String work =
        "Restoring "
            + CountedNouns.of(time.restores(), "backup")
            + " ("
            + SpelledNumbers.roughly(time.bytes())
            + ")";
    Duration total = time.total();
    if (total == null) {
      return work + " takes an unknown time. To measure it: pivm rehearse";
    }
    return work
        + " one after another takes about "
        + SpelledTime.took(total)
        + (time.rehearsed() == time.restores()
            ? ", as rehearsed"
            : ", estimated by size from " + CountedNouns.of(time.rehearsed(), "rehearsal"))
        + ". Your own steps add to that.";
  }
}
