package pivm.engine.model.access;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds where holders have some privileges, and why. Holders that are alike are evaluated once. */
public final class AccessSearch {
  private final AccessEvaluator evaluator;
  private final Administrators administrators;
  private final AccessObjects objects;
  private final AccessRegions regions;
  private final @Nullable List<String> wanted;
  private final Map<Object, List<AccessGrant>> known = new HashMap<>();
  private final Map<Administrators.Route, BitSet> ofMembers = new HashMap<>();

  /**
   * @param wanted the privileges of which any one is enough; null for all that are of use
   */
  public AccessSearch(
      AccessEvaluator evaluator, AccessObjects objects, @Nullable List<String> wanted) {
    this.evaluator = evaluator;
    this.objects = objects;
    this.wanted = wanted;
    administrators = new Administrators(evaluator);
    regions = new AccessRegions(objects, List.of(evaluator));
  }

  public List<AccessGrant> of(AccessHolder holder) {
    return known.computeIfAbsent(
        evaluator.profile(holder), _ -> wanted == null ? search(holder) : withManaged(holder));
  }

  /** Adds what a holder can only do as a member of a group that it manages. */
  private List<AccessGrant> withManaged(AccessHolder holder) {
    List<AccessGrant> grants = new ArrayList<>(search(holder));
    BitSet covered = covered(grants.stream());
    GroupManagers managers = administrators.managers();
    for (Administrators.Route route : managers.routes(holder)) {
      BitSet theirs =
          ofMembers.computeIfAbsent(
              route,
              _ ->
                  covered(
                      managers.behind(route).stream().flatMap(member -> search(member).stream())));
      BitSet more = AccessObjects.without(theirs, covered);
      if (!more.isEmpty()) {
        covered.or(more);
        grants.add(
            indirect(
                more,
                "can issue the tokens of somebody who can",
                evaluator.on(holder, route.path()),
                route.privilege()));
      }
    }
    return grants;
  }

  private static BitSet covered(Stream<AccessGrant> grants) {
    var all = new BitSet();
    grants.forEach(grant -> all.or(grant.objects()));
    return all;
  }

  private List<AccessGrant> search(AccessHolder holder) {
    Administrators.Route route = wanted == null ? null : administrators.route(holder);
    var grants = new LinkedHashMap<String, AccessGrant>();
    for (BitSet region : regions.of(holder)) {
      AccessGrant grant = grant(holder, region, route);
      if (grant != null) {
        grants
            .computeIfAbsent(grant.reason() + grant.privileges(), _ -> grant)
            .objects()
            .or(region);
      }
    }
    return List.copyOf(grants.values());
  }

  private @Nullable AccessGrant grant(
      AccessHolder holder, BitSet region, Administrators.@Nullable Route route) {
    String path = objects.first(region);
    EffectiveAccess access = evaluator.on(holder, path);
    List<String> held =
        wanted == null
            ? AccessPaths.usable(access.privileges(), path)
            : wanted.stream().filter(access.privileges()::contains).toList();
    if (!held.isEmpty()) {
      List<AccessEntry> entries = evaluator.giving(access, held);
      return new AccessGrant(
          region, held, entries.isEmpty() ? "always" : AccessEntry.text(entries), entries, false);
    }
    if (route != null) {
      return indirect(
          region,
          "can become administrator with " + route.text(),
          evaluator.on(holder, route.path()),
          route.privilege());
    }
    return access.privileges().contains(Administrators.GRANTS)
        ? indirect(region, "can grant it to themselves", access, Administrators.GRANTS)
        : null;
  }

  private AccessGrant indirect(
      BitSet region, String how, EffectiveAccess access, String privilege) {
    List<AccessEntry> entries = evaluator.giving(access, List.of(privilege));
    return new AccessGrant(
        region, List.of(), how + " (" + AccessEntry.text(entries) + ")", entries, true);
  }
}
