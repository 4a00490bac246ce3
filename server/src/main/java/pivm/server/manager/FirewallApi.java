package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.AccessQueries;
import pivm.engine.answers.PromiseReport;
import pivm.engine.answers.ReachQuery;
import pivm.engine.answers.VisibleNetwork;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ConnectionMap;
import pivm.engine.model.reach.ConnectionMap.Group;
import pivm.engine.model.reach.Host;
import pivm.engine.model.reach.Party;
import pivm.engine.model.reach.ReachFinder;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.orders.Manager;
import pivm.engine.report.ConnectionPicture;
import pivm.engine.report.FirewallSummary;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.BackgroundReadings;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.AccessRefused;
import pivm.server.service.FirewallView;
import pivm.server.service.FirewallView.Search;
import pivm.server.service.GuestAccess;
import pivm.server.service.ReasonTable;

/** Answers all users from one reading of the firewall, each from the part that they may see. */
record FirewallApi(ClusterCache cache, BackgroundReadings side) {
  private static final String KEY = "firewall";
  private static final Duration FRESH = Duration.ofMinutes(1);
  private static final Duration GUEST_PAGE_WAIT = Duration.ofMillis(150);

  /** In larger clusters, a guest's page isn't worth reading the rules of all guests. */
  private static final int MOST_READ = 300;

  private record Reading(Instant at, Inventory inventory, List<PromiseResult> promises) {}

  /**
   * @param picture the first page of all groups
   */
  private record Evaluation(
      Reading reading,
      List<Group> groups,
      ConnectionPicture picture,
      boolean isPartial,
      FirewallSummary summary,
      List<PromiseResult> promises) {}

  FirewallView firewall(AccessRights rights, Search search) {
    var reader = new Visibility(rights);
    Evaluation all = evaluation(reading(cache.view()), reader);
    boolean asks = !(search.from() + search.to() + search.port()).isBlank();
    ConnectionPicture picture = all.picture;
    List<ReasonTable> answers = List.of();
    String problem = "";
    if (asks || search.page() != 1) {
      ClusterNetwork network = VisibleNetwork.of(all.reading.inventory, reader);
      List<Group> groups = all.groups;
      try {
        if (asks) {
          ReachQuestion question = question(search);
          answers = answer(question, network);
          groups = around(question, groups, network);
        }
      } catch (PivmException wrong) {
        problem = String.join(" ", wrong.lines());
      }
      picture = ConnectionPicture.of(groups, network, search.page());
    }
    var rules = new VisibleRules(all.reading.inventory, reader.rights());
    return new FirewallView(
        all.summary,
        picture,
        all.promises,
        answers,
        rules.rules(),
        rules.mayAdd(),
        problem,
        all.isPartial,
        all.reading.at);
  }

  FirewallView.RuleChoices ruleChoices(AccessRights rights) {
    return new VisibleRules(reading(cache.view()).inventory, rights).choices();
  }

  private static ReachQuestion question(Search search) {
    if ((search.from() + search.to()).isBlank()) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, "Fill in From, To or both, such as internet and guests.");
    }
    return search.from().isBlank()
        ? ReachQuestion.of(search.to(), "", search.port())
        : ReachQuestion.of(search.from(), search.to(), search.port());
  }

  private static List<ReasonTable> answer(ReachQuestion question, ClusterNetwork network) {
    List<Host> named = Party.of(question.from(), network).hosts();
    return ReasonRows.of(
        ReachFinder.answer(question, network),
        named.size() == 1 && question.from().matches("\\d+")
            ? named.getFirst().subject().name()
            : question.from());
  }

  /** Returns the groups of the hosts that a question names; all groups if it names none. */
  private static List<Group> around(
      ReachQuestion question, List<Group> groups, ClusterNetwork network) {
    Set<Subject> named =
        question.ends().stream()
            .flatMap(word -> Party.of(word, network).hosts().stream())
            .map(Host::subject)
            .collect(Collectors.toSet());
    return groups.stream()
        .filter(one -> named.isEmpty() || one.members().hosts().stream().anyMatch(named::contains))
        .toList();
  }

  private Reading reading(ClusterCache.View view) {
    Inventory seen = view.planned().inventory();
    ClusterCache.Reading<Reading> source =
        manager -> {
          Inventory read = manager.ask(new ReachQuery.Everything(seen));
          return new Reading(
              view.dates().now(), read, PromiseReport.connections(manager.workspace(), () -> read));
        };
    // With this key, a reading of an outdated observation isn't used once that has been replaced.
    List<Object> key = List.of(KEY, cache.asOf() == null || cache.isAway());
    if (seen.guests().size() > MOST_READ) {
      return cache.lasting(key, source);
    }
    Reading known = cache.get(key, FRESH, source);
    if (known.at.isBefore(view.dates().now())) {
      cache.drop(key);
      return cache.get(key, FRESH, source);
    }
    return known;
  }

  private Evaluation evaluation(Reading reading, Visibility reader) {
    List<Object> key = List.of(KEY, reader);
    Evaluation known = cache.keep(key, ClusterCache.SLOWLY, () -> evaluated(reading, reader));
    return known.reading.equals(reading)
        ? known
        : cache.keep(key, Duration.ZERO, () -> evaluated(reading, reader));
  }

  private static Evaluation evaluated(Reading reading, Visibility reader) {
    ClusterNetwork network = VisibleNetwork.of(reading.inventory, reader);
    List<Group> groups = ConnectionMap.of(network);
    return new Evaluation(
        reading,
        groups,
        ConnectionPicture.of(groups, network, 1),
        !new Visibility(network.inventory().rights()).seesAllGuests(),
        FirewallSummary.of(groups, network),
        VisibleNetwork.isWhole(reader) ? reading.promises : List.of());
  }

  GuestAccess guest(AccessRights rights, int vmid) {
    var reader = new Visibility(rights);
    ClusterCache.View view = cache.view();
    if (!reader.seesGuest(vmid) || view.planned().inventory().guest(vmid) == null) {
      return new GuestAccess(List.of(), false);
    }
    List<ReasonTable> answers =
        side.value(
            view,
            List.of(KEY, vmid, reader),
            view.dates().now(),
            GUEST_PAGE_WAIT,
            manager ->
                Stream.concat(
                        orUnknown("Connections", manager, _ -> connections(view, reader, vmid)),
                        orUnknown(
                            "Permissions", manager, open -> permissions(open, view, reader, vmid)))
                    .toList());
    return new GuestAccess(answers == null ? List.of() : answers, answers == null);
  }

  private List<ReasonTable> connections(ClusterCache.View view, Visibility reader, int vmid) {
    if (view.planned().inventory().guests().size() > MOST_READ) {
      return List.of();
    }
    ClusterNetwork network = VisibleNetwork.of(reading(view).inventory, reader);
    String guest = Integer.toString(vmid);
    return Party.of(guest, network).isEmpty()
        ? List.of()
        : answer(ReachQuestion.of(guest, "", ""), network);
  }

  private static List<ReasonTable> permissions(
      Manager manager, ClusterCache.View view, Visibility reader, int vmid)
      throws InterruptedException {
    return reader.seesPermissions()
        ? List.of(
            ReasonRows.of(
                manager.ask(
                    new AccessQueries.WhoCan(
                        view.planned().inventory(), Integer.toString(vmid), null),
                    reader)))
        : List.of();
  }

  /** An error's own text may be about any guest. */
  private static Stream<ReasonTable> orUnknown(
      String title, Manager manager, ClusterCache.Reading<List<ReasonTable>> tables)
      throws InterruptedException {
    try {
      return tables.read(manager).stream();
    } catch (PivmException | ProxmoxException | AccessRefused unanswered) {
      return Stream.of(
          new ReasonTable(title, List.of(), List.of("Unknown: they couldn't be read.")));
    }
  }
}
