package pivm.engine.plan.pipeline;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.FormerMemory;
import pivm.engine.rails.MemoryEffect;
import pivm.engine.rails.NodeMemory;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** Remembers the memory that guests give up, so that a later run can give it back. */
public record FormerMemories(Store store) {

  private static final String DOCUMENT = "former-memory";

  /** How long the memory of a guest that has been moved, shrunk or destroyed is remembered. */
  private static final Duration KEPT = Duration.ofDays(7);

  /** Returns the memory that may still be given back. */
  Map<FormerMemory.Key, FormerMemory> read(Inventory inventory, RailPolicy policy, Instant now) {
    Map<FormerMemory.Key, FormerMemory> all = valid(store.read(DOCUMENT), inventory, now);
    Map<String, NodeMemory> nodes = all.isEmpty() ? Map.of() : NodeMemory.all(inventory);
    all.values()
        .removeIf(one -> {
          ObservedGuest guest = inventory.guest(one.vmid());
          return (guest == null || !guest.running())
              && nodes.get(one.node()) instanceof NodeMemory.Known node
              && one.isTaken(node, policy, now);
        });
    return all;
  }

  private static Map<FormerMemory.Key, FormerMemory> valid(
      Json document, Inventory inventory, Instant now) {
    var all = new LinkedHashMap<FormerMemory.Key, FormerMemory>();
    for (FormerMemory one : RecordCodec.COMMON.list(FormerMemory.class, document)) {
      ObservedGuest guest = inventory.guest(one.vmid());
      if (one.since().plus(KEPT).isAfter(now) || (guest != null && !guest.running())) {
        all.put(one.key(), one);
      }
    }
    return all;
  }

  /** Call this before the steps run, so that it outlasts a kill. */
  void expect(List<Step> steps, Inventory inventory, Instant now) {
    Set<Integer> vmids =
        steps.stream()
            .filter(FormerMemories::mayRelease)
            .map(Step::vmid)
            .collect(Collectors.toCollection(HashSet::new));
    if (vmids.isEmpty()) {
      return;
    }
    // A run that gives a guest its former memory back may be interrupted before it has done so.
    Map<FormerMemory.Key, FormerMemory> earlier = valid(store.read(DOCUMENT), inventory, now);
    steps.stream()
        .filter(step -> step.memory() > 0)
        .flatMap(
            step -> Stream.ofNullable(earlier.get(new FormerMemory.Key(step.vmid(), step.node()))))
        .filter(one -> isAboveCurrent(one, inventory))
        .forEach(one -> vmids.remove(one.vmid()));
    List<FormerMemory> found = new ArrayList<>();
    for (NodeMemory memory : NodeMemory.all(inventory).values()) {
      NodeMemory.Known node = memory.allocations();
      if (node != null) {
        long allocated = node.committed();
        node.running()
            .forEach((vmid, bytes) -> {
              ObservedGuest guest = inventory.guest(vmid);
              if (guest != null && vmids.contains(vmid)) {
                found.add(
                    new FormerMemory(
                        vmid,
                        node.node(),
                        bytes,
                        allocated,
                        node.total(),
                        node.used(),
                        guest.usedMemory(),
                        now));
              }
            });
      }
    }
    add(found, inventory, now);
  }

  private static boolean isAboveCurrent(FormerMemory former, Inventory inventory) {
    ObservedGuest guest = inventory.guest(former.vmid());
    return guest != null
        && guest.node().equals(former.node())
        && former.bytes() > guest.maxMemory();
  }

  private static boolean mayRelease(Step step) {
    return MemoryEffect.stops(step)
        || step.memory() < 0
        || step.effect() == ChangeEffect.RESTART
        || step.operation() instanceof Operation.Migrate
        || (step.operation() instanceof Operation.SetHa ha && ha.stops());
  }

  /**
   * Guests that leave one by one can return in any order, so each gets its node's highest level.
   */
  public void add(List<FormerMemory> more, Inventory inventory, Instant now) {
    if (more.isEmpty()) {
      return;
    }
    store.change(
        DOCUMENT,
        document -> {
          Map<FormerMemory.Key, FormerMemory> all = valid(document, inventory, now);
          List<FormerMemory> both = Stream.concat(all.values().stream(), more.stream()).toList();
          Map<String, Long> allocated = highest(both, FormerMemory::allocated);
          Map<String, Long> used = highest(both, FormerMemory::nodeUse);
          for (FormerMemory one : more) {
            all.put(
                one.key(),
                new FormerMemory(
                    one.vmid(),
                    one.node(),
                    one.bytes(),
                    allocated.getOrDefault(one.node(), 0L),
                    one.total(),
                    one.nodeUse() == 0 ? 0 : used.getOrDefault(one.node(), 0L),
                    one.ownUse(),
                    one.since()));
          }
          return RecordCodec.COMMON.json(List.copyOf(all.values()));
        });
  }

  private static Map<String, Long> highest(
      List<FormerMemory> all, Function<FormerMemory, Long> level) {
    return all.stream().collect(Collectors.toMap(FormerMemory::node, level, Math::max));
  }
}
