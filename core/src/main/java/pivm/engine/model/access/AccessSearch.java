package pivm.engine.model.access;

import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds where holders have some privileges, and why. Holders that are alike are evaluated once. */
public final class AccessSearch {
  private final AccessEvaluator evaluator;
  private final Administrators administrators;
  private final AccessObjects objects;
  private final AccessRegions regions;
  private final @Nullable List<String> wanted;
  private final Map<Object, List<AccessGrant>> known = new HashMap<>();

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
    return known.computeIfAbsent(evaluator.profile(holder), _ -> search(holder));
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
