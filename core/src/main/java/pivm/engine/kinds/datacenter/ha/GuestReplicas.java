package pivm.engine.kinds.datacenter.ha;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestReplication;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.Setting;

/**
 * Matches what is declared about a guest's replication with its jobs. After a guest moves to a
 * job's target, its former node becomes the target. A declared target that is the guest's own node
 * therefore matches any one other node.
 */
final class GuestReplicas {
  private final int vmid;
  private final ObjectFacts facts;
  private final @Nullable DesiredGuest entry;

  /** The guest's node after the plan; empty if there is no such guest. */
  private final String node;

  /** The target of each job, after the plan has moved the guest. */
  private final SortedMap<String, String> targets = new TreeMap<>();

  GuestReplicas(int vmid, @Nullable DesiredGuest entry, ObjectFacts facts) {
    this.vmid = vmid;
    this.entry = entry;
    this.facts = facts;
    ObservedGuest was = facts.inventory().guest(vmid);
    ObservedGuest will = facts.guest(vmid);
    this.node = will == null ? "" : will.node();
    jobsOf(vmid, facts.objects())
        .forEach((id, job) -> {
          String target = job.getOrDefault("target", "");
          targets.put(id, was != null && target.equals(node) ? was.node() : target);
        });
  }

  static <T> SortedMap<String, T> jobsOf(int vmid, SortedMap<String, T> all) {
    return all.subMap(vmid + "-", vmid + ".");
  }

  boolean hasTarget(String target) {
    return targets.containsValue(target);
  }

  /** Returns a job's own entry with its target resolved to the current one. */
  DesiredObject turned(DesiredObject job) {
    String target = job.value("target");
    Map<String, String> seen = facts.objects().get(job.id());
    if (target == null) {
      return job;
    }
    if (seen == null) {
      return target.equals(node) ? job.with("target", Setting.of(wayBack())) : job;
    }
    return target.equals(node) || hasTarget(target)
        ? job.with("target", Setting.of(seen.getOrDefault("target", target)))
        : job;
  }

  /** Returns the node that the guest must have come from; its own node if that is unknown. */
  private String wayBack() {
    String home = entry == null ? null : entry.node();
    if (home != null && !home.equals(node)) {
      return home;
    }
    List<String> others =
        facts.inventory().nodes().keySet().stream().filter(one -> !one.equals(node)).toList();
    return others.size() == 1 ? others.getFirst() : node;
  }

  /** Returns entries for all the jobs of a guest whose entry has {@code replicate}. */
  List<DesiredObject> entries(Place place, GuestReplication declared) {
    var missing = new TreeSet<>(declared.nodes());
    boolean turned = missing.remove(node);
    var settings = new TreeMap<String, Setting>(Map.of("disable", new Setting.Unset()));
    if (!declared.schedule().isEmpty()) {
      settings.put("schedule", Setting.of(declared.schedule()));
    }
    List<DesiredObject> jobs = new ArrayList<>();
    for (var job : targets.entrySet()) {
      boolean named = missing.remove(job.getValue());
      boolean kept = named || turned;
      turned &= named;
      jobs.add(new DesiredObject(place, job.getKey(), !kept, kept ? settings : new TreeMap<>()));
    }
    if (targets.containsValue(node)) {
      // After a failover, the job's new target is only known once Proxmox has turned it round.
      return jobs.stream()
          .map(job -> new DesiredObject(place, job.id(), false, new TreeMap<>()))
          .toList();
    }
    if (turned && (declared.nodes().size() == 1 || !declared.nodes().contains(wayBack()))) {
      missing.add(wayBack());
    }
    for (int number = 0; !missing.isEmpty(); number++) {
      String id = vmid + "-" + number;
      if (!targets.containsKey(id)) {
        jobs.add(
            new DesiredObject(place, id, false, settings)
                .with("target", Setting.of(missing.removeFirst())));
      }
    }
    return List.copyOf(jobs);
  }
}
