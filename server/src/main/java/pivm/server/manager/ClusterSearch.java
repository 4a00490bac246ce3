package pivm.server.manager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.answers.GuestSearch;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.load.GuestLoad;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.observe.SlowGuestReader;
import pivm.engine.report.GuestState;
import pivm.engine.report.LoadText;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.Subnet;
import pivm.server.manager.cache.BackgroundReadings;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.ClusterIndex;
import pivm.server.manager.cache.RunIndex;
import pivm.server.service.Count;
import pivm.server.service.DestroyedGuest;
import pivm.server.service.GuestLine;
import pivm.server.service.GuestSelection;
import pivm.server.service.GuestView.RestorePoint;
import pivm.server.service.Overview.GuestGroup;
import pivm.server.service.Overview.NodeView;
import pivm.server.service.RunLine;
import pivm.server.service.SearchQuery;
import pivm.server.service.SearchResult;
import pivm.server.service.SearchResult.Other;
import pivm.server.service.StateCount;

/** Finds guests, nodes and runs by search terms. */
final class ClusterSearch {
  private static final int MOST_RUNS = 8;

  /** Finding addresses takes one request for each guest. */
  private static final int MOST_ASKED = 500;

  private static final Pattern ADDRESS =
      Pattern.compile("(?=.*[.:])[0-9a-f]*[.:][0-9a-f.:]*", Pattern.CASE_INSENSITIVE);

  private final ClusterCache cache;

  private final ClusterIndex index;
  private final BackgroundReadings side;
  private final ImageApi images;
  private final GuestApi guests;
  private final ProposalApi proposals;

  ClusterSearch(
      ClusterCache cache,
      ClusterIndex index,
      ImageApi images,
      ProposalApi proposals,
      GuestApi guests) {
    this.guests = guests;
    this.index = index;
    this.side = index.side();
    this.cache = cache;
    this.images = images;
    this.proposals = proposals;
  }

  SearchResult find(
      GuestOverview overview, RunIndex runIndex, AccessRights rights, SearchQuery search) {
    List<String> words = words(search);
    List<GuestLine> fitting = overview.listed(rights);
    for (String word : words) {
      fitting = fitting.stream().filter(test(overview, rights, word)).toList();
    }
    List<GuestLine> found =
        fitting.stream()
            .filter(guest -> search.state() == null || guest.state() == search.state())
            .sorted(order(overview, search.order()))
            .toList();
    int pages = Math.max(1, (found.size() + SearchResult.ROWS - 1) / SearchResult.ROWS);
    int page = Math.clamp(search.page(), 1, pages);
    List<GuestLine> shown =
        found.stream().skip((page - 1L) * SearchResult.ROWS).limit(SearchResult.ROWS).toList();
    List<ObservedGuest> existing =
        shown.stream()
            .flatMap(
                one -> Stream.ofNullable(overview.view().planned().inventory().guest(one.vmid())))
            .toList();
    return new SearchResult(
        search,
        states(fitting),
        found.size(),
        page,
        pages,
        shown,
        addresses(overview.view(), existing),
        consoles(existing, rights),
        loads(overview.view(), shown),
        overview.view().isLarge()
            ? List.of()
            : List.copyOf(
                new TroubleReadings(cache, index, overview.view()).risks(rights).failedBackups()),
        GuestSelection.of(
            found.size() > GuestSelection.MOST
                ? List.of()
                : found.stream().filter(one -> !one.planned()).map(GuestLine::vmid).toList()),
        words.isEmpty() ? List.of() : nodes(overview, rights, words),
        page > 1 || words.isEmpty() || found.isEmpty() ? List.of() : map(overview, rights, found),
        words.isEmpty() || search.state() != null ? List.of() : runs(runIndex, rights, words),
        words.isEmpty() || search.state() != null
            ? List.of()
            : others(overview.view(), rights, words),
        ProposalApi.mayCreate(rights));
  }

  /**
   * Shows the nodes of the matching guests; the map is omitted if all of these guests are on one
   * node.
   */
  private static List<NodeView> map(
      GuestOverview overview, AccessRights rights, List<GuestLine> found) {
    if (found.stream().map(GuestLine::node).distinct().count() < 2) {
      return List.of();
    }
    Set<Integer> hits = new HashSet<>();
    found.forEach(guest -> hits.add(guest.vmid()));
    return overview.found(rights, hits).stream()
        .map(node -> node.with(stopped(node, found)))
        .toList();
  }

  /** Returns the URLs of the consoles that the user may open. */
  List<SearchResult.Address> consoles(List<ObservedGuest> existing, AccessRights rights) {
    return existing.stream()
        .filter(one -> one.running() && rights.has("/vms/" + one.vmid(), "VM.Console"))
        .map(one -> new SearchResult.Address(one.vmid(), guests.console(one)))
        .filter(one -> !one.text().isEmpty())
        .toList();
  }

  private static Comparator<GuestLine> fullDisksFirst(GuestOverview overview) {
    Set<Integer> full =
        overview.view().planned().inventory().guests().values().stream()
            .filter(ObservedGuest::diskFull)
            .map(ObservedGuest::vmid)
            .collect(Collectors.toSet());
    return full.isEmpty()
        ? (_, _) -> 0
        : Comparator.comparing(guest -> !full.contains(guest.vmid()));
  }

  private Comparator<GuestLine> order(GuestOverview overview, SearchQuery.Order order) {
    return switch (order) {
      case ATTENTION -> fullDisksFirst(overview);
      case VMID -> Comparator.comparingInt(GuestLine::vmid);
      case NAME -> Comparator.comparing(GuestLine::name, String.CASE_INSENSITIVE_ORDER);
      case NODE -> Comparator.comparing(GuestLine::node);
      case POWER -> Comparator.comparing(GuestLine::power);
      case MEMORY ->
          Comparator.comparingDouble((GuestLine guest) -> memoryShare(overview, guest))
              .thenComparingLong(GuestLine::memory)
              .reversed();
      case LOAD -> {
        Map<Integer, Double> cpus = cpus(overview.view());
        yield Comparator.comparingDouble(
            guest -> guest.running() ? -cpus.getOrDefault(guest.vmid(), 0.0) : 1);
      }
    };
  }

  /** Returns the share of its memory that a guest uses; -1 if it doesn't run. */
  private static double memoryShare(GuestOverview overview, GuestLine line) {
    ObservedGuest guest = overview.view().planned().inventory().guest(line.vmid());
    return guest == null || !guest.running() || guest.maxMemory() == 0
        ? -1
        : (double) guest.usedMemory() / guest.maxMemory();
  }

  /** One call returns the CPU usage of all guests. It is repeated with each observation. */
  Map<Integer, Double> cpus(ClusterCache.View view) {
    return Objects.requireNonNullElse(
        side.last(view, "cpus", view.dates().now(), manager -> manager.ask(new GuestSearch.Cpus())),
        Map.of());
  }

  private List<SearchResult.Load> loads(ClusterCache.View view, List<GuestLine> shown) {
    SlowGuestReader.Result pressure = new TroubleReadings(cache, index, view).load(Duration.ZERO);
    Map<Integer, Double> cpus = cpus(view);
    List<SearchResult.Load> loads = new ArrayList<>();
    for (GuestLine line : shown) {
      ObservedGuest guest = view.planned().inventory().guest(line.vmid());
      Double cpu = cpus.get(line.vmid());
      if (cpu != null
          && guest != null
          && guest.running()
          && guest.maxMemory() > 0
          && line.unseen() == null) {
        GuestLoad slow = pressure == null ? null : pressure.slow().get(line.vmid());
        loads.add(
            new SearchResult.Load(
                line.vmid(),
                Math.round(100 * cpu),
                SpelledNumbers.percent(guest.usedMemory(), guest.maxMemory()),
                view.limits().isMemoryFull(guest),
                slow == null ? "" : Objects.toString(new LoadText(view.dates()).shortage(slow), ""),
                guest.diskFull()));
      }
    }
    return loads;
  }

  /** Stopped guests are included in the count, although they use no memory. */
  private static GuestGroup stopped(NodeView node, List<GuestLine> found) {
    long number =
        found.stream()
            .filter(guest -> !guest.running() && guest.node().equals(node.name()))
            .count();
    return new GuestGroup(null, true, 0, (int) number);
  }

  private static List<String> words(SearchQuery search) {
    return List.of(search.words().strip().toLowerCase(Locale.ROOT).split("\\s+")).stream()
        .filter(word -> !word.isEmpty())
        .toList();
  }

  static List<StateCount> states(Collection<GuestLine> guests) {
    Map<GuestState, Integer> counts = new EnumMap<>(GuestState.class);
    guests.forEach(guest -> counts.merge(guest.state(), 1, Integer::sum));
    return GuestState.URGENT_FIRST.stream()
        .map(state -> new StateCount(state, counts.getOrDefault(state, 0)))
        .toList();
  }

  /** The most frequent tags. */
  static List<Count> tags(Collection<GuestLine> guests, int most) {
    Map<String, Integer> counts = new TreeMap<>();
    guests.forEach(guest -> guest.tags().forEach(tag -> counts.merge(tag, 1, Integer::sum)));
    return counts.entrySet().stream()
        .map(one -> new Count(one.getKey(), one.getValue()))
        .sorted(Comparator.comparingInt(Count::number).reversed())
        .limit(most)
        .toList();
  }

  private Predicate<GuestLine> test(GuestOverview overview, AccessRights rights, String word) {
    if (word.startsWith("node:")) {
      return guest -> guest.node().equalsIgnoreCase(word.substring(5));
    }
    if (word.startsWith("tag:")) {
      return guest -> guest.tags().contains(word.substring(4));
    }
    if (word.startsWith("pool:")) {
      return line -> {
        ObservedGuest guest = overview.view().planned().inventory().guest(line.vmid());
        return guest != null
            && word.substring(5).equalsIgnoreCase(guest.pool())
            && rights.has("/pool/" + guest.pool(), "Pool.Audit");
      };
    }
    if (word.startsWith("vmid:")) {
      Set<Integer> listed = GuestSelection.parse(word.substring(5)).vmids();
      return guest -> listed.contains(guest.vmid());
    }
    if (word.startsWith("job:")) {
      Set<Integer> members = new DatacenterApi(cache).inJob(word.substring(4), rights);
      return guest -> members.contains(guest.vmid());
    }
    Subnet subnet = Subnet.parse(word);
    if (subnet != null) {
      SortedMap<Integer, List<String>> known = addresses(overview);
      Predicate<String> fits =
          subnet.equals(subnet.network())
              ? subnet::holds
              : one -> subnet.address().equals(Subnet.address(one));
      return guest -> known.getOrDefault(guest.vmid(), List.of()).stream().anyMatch(fits);
    }
    if (ADDRESS.matcher(word).matches()) {
      SortedMap<Integer, List<String>> known = addresses(overview);
      return guest ->
          guest.name().toLowerCase(Locale.ROOT).contains(word)
              || known.getOrDefault(guest.vmid(), List.of()).stream()
                  .anyMatch(one -> one.toLowerCase(Locale.ROOT).startsWith(word));
    }
    boolean number = Character.isDigit(word.charAt(0));
    return guest ->
        guest.name().toLowerCase(Locale.ROOT).contains(word)
            || (number && String.valueOf(guest.vmid()).startsWith(word))
            || guest.node().equalsIgnoreCase(word)
            || guest.tags().contains(word);
  }

  /**
   * Returns the addresses in the guests' configurations and, in small clusters, also the addresses
   * that the guests report.
   */
  private SortedMap<Integer, List<String>> addresses(GuestOverview overview) {
    Collection<ObservedGuest> guests = overview.view().planned().inventory().guests().values();
    return cache.get(
        "addresses",
        ClusterCache.SLOWLY,
        manager -> {
          var all = new TreeMap<Integer, List<String>>();
          List<ObservedGuest> running = guests.stream().filter(ObservedGuest::running).toList();
          if (running.size() <= MOST_ASKED) {
            all.putAll(manager.ask(new GuestSearch.Addresses(running)));
          }
          guests.forEach(guest -> all.merge(guest.vmid(), declared(guest), ClusterSearch::both));
          return all;
        });
  }

  private static List<String> both(List<String> some, List<String> others) {
    List<String> both = new ArrayList<>(some);
    both.addAll(others);
    return both;
  }

  /** Returns the configured addresses. Guests without one are asked in the background. */
  List<SearchResult.Address> addresses(ClusterCache.View view, List<ObservedGuest> guests) {
    List<ObservedGuest> asked =
        guests.stream().filter(one -> one.running() && declared(one).isEmpty()).toList();
    Map<Integer, List<String>> reported =
        asked.isEmpty()
            ? null
            : side.last(
                view,
                List.of(
                    "addresses", new TreeSet<>(asked.stream().map(ObservedGuest::vmid).toList())),
                view.dates().now().getEpochSecond() / ClusterCache.SLOWLY.toSeconds(),
                manager -> manager.ask(new GuestSearch.Addresses(asked)));
    return guests.stream()
        .flatMap(guest ->
            both(
                    declared(guest),
                    reported == null ? List.of() : reported.getOrDefault(guest.vmid(), List.of()))
                .stream()
                .map(one -> new SearchResult.Address(guest.vmid(), one)))
        .toList();
  }

  private static List<String> declared(ObservedGuest guest) {
    return NetworkCard.of(guest.config()).stream()
        .flatMap(card -> card.networks().stream())
        .map(own -> Subnet.shortened(own.address()))
        .distinct()
        .toList();
  }

  private List<Other> others(ClusterCache.View view, AccessRights rights, List<String> words) {
    Predicate<String> fits =
        name -> words.stream().allMatch(name.toLowerCase(Locale.ROOT)::contains);
    List<Other> others = new ArrayList<>(images.find(rights, fits));
    others.addAll(proposals.find(rights, fits));
    if (!view.isLarge() && words.stream().noneMatch(word -> word.contains(":"))) {
      for (DestroyedGuest one : BackupsApi.destroyed(cache, view, rights)) {
        String notes =
            one.backups().stream().map(RestorePoint::note).collect(Collectors.joining(" "));
        if (fits.test(one.vmid() + " " + one.name() + " " + notes)) {
          others.add(new Other("Destroyed, with a backup", one.name(), "/guests/" + one.vmid()));
        }
      }
    }
    return others;
  }

  private static List<String> nodes(
      GuestOverview overview, AccessRights rights, List<String> words) {
    return overview.view().planned().inventory().nodes().keySet().stream()
        .filter(node -> new Visibility(rights).seesFigures(node))
        .filter(
            node -> words.stream().allMatch(word -> node.toLowerCase(Locale.ROOT).contains(word)))
        .toList();
  }

  private static List<RunLine> runs(RunIndex runIndex, AccessRights rights, List<String> words) {
    return runIndex.seenBy(rights).stream()
        .filter(run -> {
          String text = (run.id() + " " + run.by() + " " + run.what()).toLowerCase(Locale.ROOT);
          return words.stream().allMatch(text::contains);
        })
        .limit(MOST_RUNS)
        .toList();
  }
}
