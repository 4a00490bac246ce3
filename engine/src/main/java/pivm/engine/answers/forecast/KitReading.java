package pivm.engine.answers.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.observe.CreationTimes;
import pivm.engine.observe.GuestRoles;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.procedures.kit.KitRecord;
import pivm.engine.procedures.kit.KitSummary;
import pivm.engine.rails.rebuild.KitFacts;
import pivm.engine.rails.rebuild.Surroundings;
import pivm.engine.report.NameList;

/** Compares the record of the last recovery kit with the cluster. */
final class KitReading {
  /** The timer renews the kit every hour. */
  private static final Duration RENEWAL = Duration.ofHours(2);

  private static final int MOST_NAMES = 5;

  private final PipelineContext context;
  private final Inventory seen;
  private final @Nullable KitRecord last;
  private final boolean onNode;

  KitReading(ClusterSession manager, Inventory seen) {
    this.context = manager.context();
    this.seen = seen;
    this.last = KitRecord.read(manager.context().store());
    this.onNode = manager.connection().node() != null;
  }

  /** Returns the servers with the kit, unless it is in a folder too. */
  Stream<Surroundings.Service> services() {
    List<KitRecord.Copy> copies =
        last == null
            ? List.of()
            : last.copies().stream().filter(copy -> copy.risk() == null).toList();
    List<String> hosts =
        copies.stream()
            .map(copy -> GuestRoles.hostOf(copy.destination()))
            .filter(Objects::nonNull)
            .toList();
    return hosts.size() < copies.size()
        ? Stream.of()
        : Stream.of(
            new Surroundings.Service("kit", hosts, "keep it elsewhere: pivm kit --to PLACE"));
  }

  KitFacts facts() {
    if (last == null) {
      // Only the nodes share their records, so another machine can't rule out that they write a
      // kit.
      return onNode
          ? new KitFacts(Map.of(), List.of("there is no recovery kit: pivm kit"), List.of())
          : new KitFacts(
              null,
              List.of(
                  "this machine knows of no recovery kit; ask on a node, or write one: pivm kit"),
              List.of());
    }
    var keys = new TreeMap<String, String>();
    last.summary()
        .storages()
        .forEach(one -> Optional.ofNullable(one.key()).ifPresent(key -> keys.put(one.id(), key)));
    return new KitFacts(keys, problems(last), last.summary().provided());
  }

  private List<String> problems(KitRecord kit) {
    List<String> problems = new ArrayList<>();
    if (!kit.isOffCluster()) {
      problems.add(
          "it would be lost too"
              + kit.copies().stream()
                  .map(KitRecord.Copy::risk)
                  .filter(Objects::nonNull)
                  .findFirst()
                  .map(risk -> " (" + risk + ")")
                  .orElse("")
              + ": pivm kit --to PLACE");
    }
    List<String> lacking = lacking(kit.summary());
    if (!lacking.isEmpty()) {
      problems.add(
          "it lacks "
              + NameList.some(lacking, MOST_NAMES)
              + "; renew it as root on a node: pivm kit");
    }
    kit.summary().unread().forEach(what -> problems.add("it lacks " + what));
    return problems;
  }

  private List<String> lacking(KitSummary kit) {
    List<String> lacking = new ArrayList<>();
    seen.nodes().keySet().stream()
        .filter(node -> kit.nodes().stream().noneMatch(one -> one.name().equals(node)))
        .forEach(node -> lacking.add("the node " + node));
    for (Storage storage : seen.storages().values().stream().filter(Storage::enabled).toList()) {
      KitSummary.KeptStorage kept = kit.storage(storage.id());
      if (kept == null) {
        lacking.add("the storage " + storage.id());
      } else if (!kit.root()
          && !kept.password()
          && (storage.fields().containsKey("username")
              || storage.fields().containsKey("monhost"))) {
        lacking.add("the password of " + storage.id());
      }
    }
    lacking.addAll(newerGuests(kit.written()));
    return lacking;
  }

  /**
   * A kit is only renewed after changes, so its age alone doesn't show that the timer has stopped.
   */
  private List<String> newerGuests(Instant written) {
    Instant due = context.time().now().minus(RENEWAL);
    if (written.isAfter(due)) {
      return List.of();
    }
    Map<Integer, Instant> since =
        seen.guests().values().stream()
            .filter(one -> !one.rehearsalCopy())
            .collect(Collectors.toMap(ObservedGuest::vmid, _ -> written));
    return CreationTimes.read(context.proxmox(), seen, since).entrySet().stream()
        .filter(one -> one.getValue().isAfter(written) && one.getValue().isBefore(due))
        .map(one -> "the guest " + one.getKey())
        .sorted()
        .toList();
  }
}
