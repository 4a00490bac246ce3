package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Troubles;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.ClusterHealth.Cause;
import pivm.engine.model.inventory.ClusterHealth.Risk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.report.LoadText;
import pivm.server.manager.cache.RunIndex;
import pivm.server.manager.run.RunDigest;
import pivm.server.service.Overview.Fact;
import pivm.server.service.Overview.Remedy;
import pivm.server.service.RunLine;

/**
 * Remembers the troubles of guests that a user was shown, so that one that is gone after a run is
 * named for a while.
 */
final class ResolvedTroubles {
  /** How long after its run a trouble is named. */
  private static final Duration SHOWN = Duration.ofMinutes(15);

  private static final int MOST = 100;

  private final Map<AccessRights, Map<Trouble, Sighting>> shown = new HashMap<>();

  /**
   * @param kind a {@link Cause} or a {@link BackupGap}
   */
  private record Trouble(Enum<?> kind, int vmid) {}

  /**
   * @param lastRun the last run before it was first shown; empty if there was none
   * @param inside true if only a look inside the guest can find it
   */
  private record Sighting(
      String words, String lastRun, boolean running, long uptime, boolean inside) {}

  /** Notes the present troubles, and returns those that are gone since a run on their guest. */
  synchronized List<Fact> update(
      Troubles troubles, RunIndex runs, AccessRights rights, Instant now) {
    if (shown.size() > MOST) {
      shown.clear();
    }
    Map<Trouble, Sighting> known = shown.computeIfAbsent(rights, _ -> new LinkedHashMap<>());
    RunLine last = runs.last(rights);
    Map<Trouble, Sighting> present = present(troubles, last == null ? "" : last.id());
    List<Fact> resolved = new ArrayList<>();
    for (Trouble trouble : List.copyOf(known.keySet())) {
      if (present.containsKey(trouble) || !isRead(trouble, troubles)) {
        continue;
      }
      Sighting then = Objects.requireNonNull(known.get(trouble));
      RunLine run = runAfter(then, trouble.vmid(), runs, rights);
      if (run == null
          || run.at().plus(SHOWN).isBefore(now)
          || isHidden(then, troubles.seen().guest(trouble.vmid()))) {
        known.remove(trouble);
      } else {
        resolved.add(
            Fact.headed(
                "Resolved: " + then.words(),
                "PIVM no longer finds this after the run “" + run.what() + "”.",
                "/guests/" + trouble.vmid(),
                List.of(new Remedy("See the run", "/run/" + run.id()))));
      }
    }
    present.entrySet().stream()
        .limit(Math.max(0, MOST - known.size()))
        .forEach(one -> known.putIfAbsent(one.getKey(), one.getValue()));
    return resolved.stream().distinct().toList();
  }

  private static Map<Trouble, Sighting> present(Troubles troubles, String lastRun) {
    Map<Trouble, String> words = new LinkedHashMap<>();
    Set<Trouble> inside = new HashSet<>();
    if (troubles.load() != null) {
      troubles
          .load()
          .slow()
          .forEach((vmid, one) ->
              words.put(
                  new Trouble(Cause.GUEST_SLOW, vmid),
                  LoadText.brief(one.shortages().getFirst().figure())));
    }
    for (Risk risk : troubles.risks()) {
      Cause cause = risk.cause();
      if (!cause.predicate().isEmpty() && cause.scope() == ClusterHealth.Scope.GUEST) {
        for (int vmid : risk.guests()) {
          words.put(new Trouble(cause, vmid), cause.predicate());
          if (!risk.inside().isEmpty()) {
            inside.add(new Trouble(cause, vmid));
          }
        }
      }
    }
    troubles
        .allGaps()
        .forEach((gap, guests) ->
            guests.forEach(one ->
                words.put(new Trouble(gap, one.guest().vmid()), "had a gap in its backups")));
    Map<Trouble, Sighting> present = new LinkedHashMap<>();
    words.forEach((trouble, predicate) -> {
      ObservedGuest guest = troubles.seen().guest(trouble.vmid());
      if (guest != null) {
        present.put(
            trouble,
            new Sighting(
                guest.nameOrVmid() + " " + predicate,
                lastRun,
                guest.running(),
                guest.uptime(),
                inside.contains(trouble)));
      }
    });
    return present;
  }

  /** True if all that could find the trouble was read. */
  private static boolean isRead(Trouble trouble, Troubles troubles) {
    if (trouble.kind() instanceof BackupGap) {
      return troubles.backups() != null && BackupsApi.unknown(troubles.backups()).isEmpty();
    }
    return trouble.kind() == Cause.GUEST_SLOW
        ? troubles.load() != null && !troubles.load().unchecked().contains(trouble.vmid())
        : troubles.nodesRead() && troubles.unread().isEmpty();
  }

  /** A stop hides most troubles, and a restart discards what a look inside has found. */
  private static boolean isHidden(Sighting then, @Nullable ObservedGuest guest) {
    return guest == null
        || guest.power() == PowerState.UNKNOWN
        || (then.running() && !guest.running())
        || (then.inside() && guest.uptime() < then.uptime());
  }

  private static @Nullable RunLine runAfter(
      Sighting then, int vmid, RunIndex runs, AccessRights rights) {
    return runs.digests(rights)
        .takeWhile(one -> !one.run().id().equals(then.lastRun()))
        .filter(one -> one.vmid() == vmid || one.scope().seen().contains(Address.guest(vmid)))
        .map(RunDigest::run)
        .findFirst()
        .orElse(null);
  }
}
