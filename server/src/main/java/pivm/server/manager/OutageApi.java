package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.cluster.OutageQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.Outage;
import pivm.engine.model.outage.OutageForecast;
import pivm.engine.report.OutageText;
import pivm.server.manager.cache.BackgroundReadings;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.plan.PlanFilter;
import pivm.server.service.AccessRefused;
import pivm.server.service.OutagesView;
import pivm.server.service.OutagesView.NamedGuest;
import pivm.server.service.OutagesView.OutcomeRow;
import pivm.server.service.OutagesView.Prediction;
import pivm.server.service.Overview.Fact;
import pivm.server.service.RunLine;

/** Predicts outages, using the same observation as the other pages. */
record OutageApi(ClusterCache cache) {
  private static final String KEY = "outages";
  private static final Duration FRESH = Duration.ofMinutes(1);
  private static final int MOST_NAMES = 30;
  private static final int MOST_READ = 300;

  /** Proxmox requires this privilege for reading votes and HA rules. */
  static boolean may(AccessRights rights) {
    return rights.has("/", "Sys.Audit");
  }

  OutagesView outages(AccessRights rights) {
    if (!may(rights)) {
      throw new AccessRefused(
          false,
          "You don't have permission to see outage predictions: this requires Sys.Audit on"
              + " /.");
    }
    ClusterCache.View view = cache.view();
    OutageForecast forecast = OutageQuery.seenBy(current(view), new Visibility(rights));
    List<String> unread = new ArrayList<>();
    forecast.unread().stream()
        .filter(one -> new Visibility(rights).sees(one.about().address()))
        .forEach(one -> unread.add(one.subject() + ": " + one.reason()));
    if (!new Visibility(rights).seesAllGuests()) {
      unread.add("Guests that you don't have permission to see are left out.");
    }
    var text = new OutageText(view.dates());
    var filter = new PlanFilter(view.planned(), rights);
    String risk = OutageText.risk(forecast);
    return new OutagesView(
        OutageText.headline(Collections.max(forecast.all(), Outage.BY_HARM))
            + (risk == null ? "" : " " + risk),
        forecast.all().stream().map(outage -> prediction(outage, text, filter)).toList(),
        unread,
        view.dates().now(),
        new RebuildApi(cache, view).details(rights));
  }

  /**
   * Returns the last forecast, or null if none exists yet, and refreshes the forecast in the
   * background.
   */
  @Nullable OutageForecast last(ClusterCache.View view, AccessRights rights) {
    Dated last = cache.shortly(KEY, ClusterCache.SLOWLY, dated(view));
    return last == null ? null : OutageQuery.seenBy(last.forecast(), new Visibility(rights));
  }

  /**
   * Describes the effects of the worst node failure and of a power cut, in one sentence each.
   *
   * @param run the last run; null if there is none
   * @return empty before the first forecast, or if the user may not see it
   */
  static List<Fact> facts(
      ClusterCache.View view, AccessRights rights, @Nullable RunLine run, BackgroundReadings side) {
    Collection<ObservedGuest> guests = view.planned().inventory().guests().values();
    if (!may(rights) || isCostly(view)) {
      return List.of();
    }
    int running =
        guests.stream()
            .filter(ObservedGuest::running)
            .mapToInt(guest -> Objects.hash(guest.vmid(), guest.node()))
            .reduce(0, (all, one) -> 31 * all + one);
    List<Fact> facts =
        side.last(
            view,
            List.of(KEY, rights),
            Arrays.asList(running, run),
            manager -> facts(manager.ask(query(view), new Visibility(rights))));
    return facts == null ? List.of() : facts;
  }

  /**
   * A forecast has to read every guest configuration that isn't loaded yet, and a summary isn't
   * worth thousands of API calls.
   */
  static boolean isCostly(ClusterCache.View view) {
    return view.planned().inventory().guests().values().stream()
            .filter(guest -> guest.config() == null)
            .count()
        > MOST_READ;
  }

  private static List<Fact> facts(OutageForecast forecast) {
    Stream<Outage> worst = forecast.nodes().stream().max(Outage.BY_HARM).stream();
    return Stream.concat(worst, Stream.of(forecast.powerCut()))
        .map(outage ->
            new Fact(
                OutageText.event(outage),
                OutageText.result(outage),
                "/outages#" + Objects.requireNonNullElse(outage.node(), "power-cut")))
        .toList();
  }

  private static OutageQuery query(ClusterCache.View view) {
    return new OutageQuery(view.planned().inventory());
  }

  private static Prediction prediction(Outage outage, OutageText text, PlanFilter filter) {
    List<OutcomeRow> rows = new ArrayList<>();
    for (OutageText.SameOutcome group : text.groups(outage)) {
      List<NamedGuest> first =
          group.guests().stream()
              .limit(MOST_NAMES)
              .map(guest -> new NamedGuest(guest.vmid(), guest.name()))
              .toList();
      rows.add(
          new OutcomeRow(
              group.kind(),
              group.outcome(),
              filter.text(group.reason()),
              first,
              group.guests().size()));
    }
    return new Prediction(
        outage.node(), OutageText.headline(outage), filter.texts(OutageText.remarks(outage)), rows);
  }

  /** A forecast, with the time of the observation that it was made from. */
  private record Dated(Instant observed, OutageForecast forecast) {}

  private static ClusterCache.Reading<Dated> dated(ClusterCache.View view) {
    return manager -> new Dated(view.dates().now(), manager.ask(query(view)));
  }

  /** A large cluster's first page after a change is still made from the earlier observation. */
  private OutageForecast current(ClusterCache.View view) {
    return cache.derivedIfLarge(view, KEY, ClusterCache.SLOWLY, () -> notBefore(view));
  }

  private OutageForecast notBefore(ClusterCache.View view) {
    Dated known = cache.get(KEY, FRESH, dated(view));
    if (known.observed().isBefore(view.dates().now())) {
      cache.drop(KEY);
      known = cache.get(KEY, FRESH, dated(view));
    }
    return known.forecast();
  }
}
