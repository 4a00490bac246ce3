package pivm.engine.answers.forecast;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.SavedConfig;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.rails.rebuild.GuestForecasts.Wanted;
import pivm.engine.store.CachedDocument;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;

/**
 * Reads the configurations in backups. They never change, so each is remembered until a newer
 * backup replaces it.
 */
record BackupConfigs(PipelineContext context, Inventory seen) {
  /**
   * @param values only disks and what a start needs, so no passwords or notes
   */
  record Saved(String backup, Map<String, String> values) {}

  record Remembered(List<Saved> configs) {}

  /** Leaves out the configurations that can't be read, or for which there is no time. */
  Map<Storage.Volume, GuestConfig> read(
      List<Wanted> wanted,
      RebuildForecasts.Depth depth,
      boolean remember,
      List<UnreadPart> unread) {
    var document = new CachedDocument<>(context.store(), "forecast/backups", Remembered.class);
    var known = new HashMap<String, Saved>();
    Remembered before = depth == RebuildForecasts.Depth.FRESH ? null : document.read();
    if (before != null) {
      before.configs().forEach(one -> known.put(one.backup(), one));
    }
    Instant end =
        depth == RebuildForecasts.Depth.QUICK
            ? context.time().now().plus(RebuildForecasts.PATIENCE)
            : Instant.MAX;
    List<UnreadPart> problems = Collections.synchronizedList(unread);
    ParallelReads.mapSlow(
            wanted.stream().filter(one -> !known.containsKey(name(one))).toList(),
            one -> extract(one, end, problems))
        .forEach(found -> found.ifPresent(one -> known.put(one.backup(), one)));
    var configs = new HashMap<Storage.Volume, GuestConfig>();
    List<Saved> kept = new ArrayList<>();
    for (Wanted one : wanted) {
      Saved saved = known.get(name(one));
      if (saved != null) {
        kept.add(saved);
        configs.put(one.backup(), GuestConfig.of(one.type(), new TreeMap<>(saved.values())));
      }
    }
    if (remember && !kept.isEmpty()) {
      document.write(new Remembered(kept));
    }
    return configs;
  }

  /** A backup may no longer be readable once its storage has another key or server. */
  private String name(Wanted one) {
    Storage storage = seen.storage(one.backup().id().split(":", 2)[0]);
    return TextDigest.of(one.backup() + " " + (storage == null ? "" : storage.fields()), 12);
  }

  private Optional<Saved> extract(Wanted one, Instant end, List<UnreadPart> unread) {
    if (context.time().now().isAfter(end)) {
      unread.add(
          new UnreadPart(
              "new backups", "there are too many for a quick answer: pivm rebuild --dry-run"));
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(
              SavedConfig.read(context.proxmox(), one.backup().id(), one.type(), one.node()))
          .map(config -> new Saved(name(one), relevant(config)));
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      unread.add(new UnreadPart("backup of " + one.backup().owner(), ObjectReader.reason(refused)));
      return Optional.empty();
    }
  }

  private static Map<String, String> relevant(GuestConfig config) {
    List<String> needed = StartNeeds.of(config).items().stream().map(StartNeeds.Item::key).toList();
    var values = new TreeMap<>(config.values());
    values.keySet().removeIf(key -> !needed.contains(key) && !GuestDisk.isDisk(config.type(), key));
    values.computeIfPresent(
        GuestConfig.RAW,
        (_, raw) ->
            raw.lines()
                .filter(line -> line.startsWith("lxc.mount.entry"))
                .collect(Collectors.joining("\n")));
    return values;
  }
}
