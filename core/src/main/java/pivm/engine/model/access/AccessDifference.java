package pivm.engine.model.access;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares what everybody may do in two states. */
public final class AccessDifference {
  private static final int MOST_VERBS = 3;
  private static final int MOST_CLAUSES = 3;

  private record Side(AccessEvaluator evaluator, Administrators administrators) {
    Side(AccessEvaluator evaluator) {
      this(evaluator, new Administrators(evaluator));
    }

    AccessState state() {
      return evaluator.state();
    }
  }

  private record Part(BitSet objects, List<String> privileges, String verbs) {}

  private final Side before;
  private final Side after;
  private final AccessObjects objects;
  private final AccessRegions regions;
  private final Instant now;

  public AccessDifference(
      AccessEvaluator before, AccessEvaluator after, AccessObjects objects, Instant now) {
    this.before = new Side(before);
    this.after = new Side(after);
    this.objects = objects;
    this.now = now;
    regions = new AccessRegions(objects, List.of(before, after));
  }

  /** Returns the changes, each with the holders that share it. */
  public Map<AccessChange, List<AccessHolder>> changes() {
    return changes(holders());
  }

  /** Variant for some holders. */
  public Map<AccessChange, List<AccessHolder>> changes(Collection<AccessHolder> some) {
    var alike = new LinkedHashMap<List<Object>, List<AccessHolder>>();
    for (AccessHolder holder : some) {
      alike
          .computeIfAbsent(
              List.of(profile(before, holder), profile(after, holder)), _ -> new ArrayList<>())
          .add(holder);
    }
    var changes = new LinkedHashMap<AccessChange, List<AccessHolder>>();
    for (List<AccessHolder> holders : alike.values()) {
      List<BitSet> split = regions.of(holders.getFirst());
      for (boolean wider : List.of(true, false)) {
        Stream.of(false, true)
            .flatMap(later -> new Surplus(holders.getFirst(), wider, later).changes(split).stream())
            .forEach(
                change -> changes.computeIfAbsent(change, _ -> new ArrayList<>()).addAll(holders));
      }
    }
    changes
        .values()
        .forEach(holders ->
            holders.sort(
                Comparator.comparing(AccessHolder::isGroup).thenComparing(AccessHolder::id)));
    return changes;
  }

  /** An empty group is compared too, because a grant to it would otherwise go unnoticed. */
  private Set<AccessHolder> holders() {
    var holders = new LinkedHashSet<>(after.state().holders());
    holders.addAll(before.state().holders());
    var empty = new TreeSet<>(after.state().groups());
    after.state().users().values().forEach(user -> user.groups().forEach(empty::remove));
    empty.forEach(group -> holders.add(AccessHolder.group(group)));
    return holders;
  }

  private List<Object> profile(Side side, AccessHolder holder) {
    return List.of(
        side.evaluator().profile(holder),
        holder.isGroup(),
        String.valueOf(side.state().loginObstacle(holder, now)),
        side.state().end(holder));
  }

  /** What a holder may do in one of the states, but not in the other. */
  private final class Surplus {
    private final AccessHolder holder;
    private final boolean wider;
    private final Side more;
    private final Side less;

    /** True for what the holder has in both states, but for longer in one. */
    private final boolean later;

    /**
     * Why the holder has nothing at all in the other state, at least from some day on; otherwise
     * null.
     */
    private final @Nullable String absence;

    Surplus(AccessHolder holder, boolean wider, boolean later) {
      this.later = later;
      this.holder = holder;
      this.wider = wider;
      more = wider ? after : before;
      less = wider ? before : after;
      absence = later ? expiry() : absence();
    }

    private @Nullable String absence() {
      if (holder.isGroup()) {
        return null;
      }
      if (!less.state().exists(holder)) {
        return wider ? "is new" : "is removed";
      }
      if (more.state().inactivity(holder, now) != null) {
        return null;
      }
      String inactivity = less.state().inactivity(holder, now);
      return inactivity != null && wider ? "can log in again" : inactivity;
    }

    private @Nullable String expiry() {
      if (more.state().inactivity(holder, now) != null
          || less.state().inactivity(holder, now) != null) {
        return null;
      }
      long end = less.state().end(holder);
      return end >= more.state().end(holder)
          ? null
          : (wider ? "no longer expires at " : "once it expires at ")
              + Instant.ofEpochSecond(Math.min(end, Instant.MAX.getEpochSecond()));
    }

    List<AccessChange> changes(List<BitSet> split) {
      if (!more.state().exists(holder) || (later && absence == null)) {
        return List.of();
      }
      var byReason = new LinkedHashMap<String, List<Part>>();
      for (BitSet region : split) {
        String path = objects.first(region);
        Set<String> held = more.evaluator().on(holder, path).privileges();
        Set<String> kept =
            absence == null ? less.evaluator().on(holder, path).privileges() : Set.of();
        List<String> extra =
            kept.containsAll(held)
                ? List.of()
                : AccessPaths.usable(held, path).stream()
                    .filter(one ->
                        later ? less.evaluator().has(holder, path, one) : !kept.contains(one))
                    .toList();
        if (!extra.isEmpty()) {
          byReason
              .computeIfAbsent(reason(path, extra), _ -> new ArrayList<>())
              .add(new Part(region, extra, AccessVerb.describe(extra, kept, path, MOST_VERBS)));
        }
      }
      List<AccessChange> changes = new ArrayList<>();
      Administrators.Route route = route();
      if (route != null) {
        String reason = reason(route.path(), List.of(route.privilege()));
        changes.add(
            administration(
                route, reason, Objects.requireNonNullElse(byReason.remove(reason), List.of())));
      }
      byReason.forEach((reason, parts) ->
          changes.add(
              new AccessChange(wider, false, can() + clauses(parts), reason, privileges(parts))));
      return List.copyOf(changes);
    }

    private Administrators.@Nullable Route route() {
      boolean differs =
          less.administrators().route(holder) == null
              || (more.administrators().includes(holder)
                  && !less.administrators().includes(holder));
      return (later ? !differs : differs || absence != null)
          ? more.administrators().route(holder)
          : null;
    }

    private AccessChange administration(
        Administrators.Route route, String reason, List<Part> parts) {
      return new AccessChange(
          wider,
          true,
          can()
              + (more.administrators().includes(holder)
                  ? "administer the cluster"
                  : "become administrator with " + route.text()),
          reason,
          privileges(parts));
    }

    private String can() {
      String obstacle = more.state().loginObstacle(holder, now);
      if (obstacle == null) {
        return wider ? "can now " : "can no longer ";
      }
      boolean returns = !wider && after.state().inactivity(holder, now) == null;
      return (returns ? "" : "can't log in (" + obstacle + "), " + (wider ? "but " : "and "))
          + (wider ? "gets" : "loses")
          + " the permission to ";
    }

    private String reason(String path, List<String> privileges) {
      List<AccessEntry> deciding = more.evaluator().on(holder, path).entries();
      List<AccessEntry> giving =
          more.evaluator().giving(more.evaluator().on(holder, path), privileges);
      if (absence != null) {
        return wider && !giving.isEmpty()
            ? absence + ", with " + AccessEntry.text(giving)
            : absence;
      }
      List<AccessEntry> others = less.evaluator().on(holder, path).entries();
      List<AccessEntry> only = without(giving, others);
      // A token's entries never replace those of its user.
      return cause(
          giving,
          only,
          without(others, deciding).stream()
              .filter(other -> only.stream().anyMatch(one -> isOfToken(one) == isOfToken(other)))
              .toList());
    }

    /**
     * @param only the giving entries that don't decide in the other state
     * @param instead the entries that only decide in the other state
     */
    private String cause(
        List<AccessEntry> giving, List<AccessEntry> only, List<AccessEntry> instead) {
      if (less.evaluator().isSeparated(holder) && !more.evaluator().isSeparated(holder)) {
        return "privilege separation is turned " + (wider ? "off" : "on");
      }
      if (only.isEmpty()) {
        return giving.stream()
            .map(AccessEntry::role)
            .filter(role ->
                !more.evaluator().privileges(role).equals(less.evaluator().privileges(role)))
            .distinct()
            .sorted()
            .map(role -> "the role " + role + " changes")
            .collect(Collectors.joining(", "));
      }
      if (!instead.isEmpty()) {
        return AccessEntry.text(wider ? only : instead)
            + " replaces "
            + AccessEntry.text(wider ? instead : only);
      }
      return only.stream().map(this::event).distinct().sorted().collect(Collectors.joining(", "));
    }

    private String event(AccessEntry entry) {
      boolean moves =
          entry.holder().isGroup() && !less.state().groupsOf(holder).contains(entry.holder().id());
      return moves
          ? (wider ? "joins " : "leaves ") + entry.holder().id() + ": " + entry.grant()
          : entry.text() + (wider ? "" : " no longer applies");
    }
  }

  private static List<AccessEntry> without(List<AccessEntry> some, List<AccessEntry> others) {
    return some.stream()
        .filter(one ->
            others.stream()
                .noneMatch(other ->
                    other.holder().equals(one.holder()) && other.grant().equals(one.grant())))
        .toList();
  }

  private static boolean isOfToken(AccessEntry entry) {
    return entry.holder().type() == AccessHolder.Type.TOKEN;
  }

  private static Map<List<String>, BitSet> privileges(List<Part> parts) {
    return united(parts, Part::privileges);
  }

  private static <K> Map<K, BitSet> united(List<Part> parts, Function<Part, K> key) {
    var united = new LinkedHashMap<K, BitSet>();
    parts.forEach(
        part -> united.computeIfAbsent(key.apply(part), _ -> new BitSet()).or(part.objects()));
    return united;
  }

  /** A pool's future guests join the clause about its present ones. */
  private String clauses(List<Part> parts) {
    var clauses = new LinkedHashMap<String, String>();
    united(parts.stream().flatMap(this::withPoolItself).toList(), Part::verbs)
        .forEach((words, set) -> {
          String verbs = words.replace(AccessVerb.MEMBERS, "");
          clauses.merge(
              verbs,
              words.substring(verbs.length()) + " " + objects.text(set),
              (one, other) -> one + "," + other);
        });
    return clauses.entrySet().stream()
            .limit(MOST_CLAUSES)
            .map(one -> one.getKey() + one.getValue())
            .collect(Collectors.joining("; "))
        + (clauses.size() > MOST_CLAUSES ? "; and more" : "");
  }

  /** The words about a pool's guests leave out what can be done to the pool. */
  private Stream<Part> withPoolItself(Part part) {
    List<String> own = List.of("Pool.Allocate");
    return part.verbs().endsWith(AccessVerb.MEMBERS) && part.privileges().containsAll(own)
        ? Stream.of(
            part,
            new Part(part.objects(), own, AccessVerb.describe(own, Set.of(), "/pool", MOST_VERBS)))
        : Stream.of(part);
  }
}
