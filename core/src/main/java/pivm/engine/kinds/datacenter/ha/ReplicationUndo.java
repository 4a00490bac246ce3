package pivm.engine.kinds.datacenter.ha;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestReplication;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.proxmox.json.Json;

/**
 * Makes a guest's entry agree with its replication jobs after an undo.
 *
 * @param present the fields of the guest's jobs, by id
 * @param reverted what the undo makes of some of them
 */
record ReplicationUndo(
    DesiredGuest guest,
    Map<String, SortedMap<String, String>> present,
    Collection<DesiredObject> reverted) {
  static final List<String> NODES = List.of("replicate");
  static final List<String> SCHEDULE = List.of("replicate_schedule");

  List<EntryEdit> edits() {
    GuestReplication declared = guest.replication();
    var nodes = new TreeSet<>(declared.nodes());
    var jobs = new TreeSet<>(present.keySet());
    String schedule = declared.schedule();
    for (DesiredObject job : reverted) {
      Map<String, String> now = present.getOrDefault(job.id(), new TreeMap<>());
      if (job.absent()) {
        jobs.remove(job.id());
        nodes.remove(now.getOrDefault("target", ""));
        continue;
      }
      jobs.add(job.id());
      Optional.ofNullable(job.value("target")).ifPresent(nodes::add);
      if (!schedule.isEmpty()
          && (now.isEmpty()
              || (job.settings().containsKey("schedule")
                  && schedule.equals(now.get("schedule"))))) {
        schedule = Objects.requireNonNullElse(job.value("schedule"), "");
      }
    }
    List<String> left = jobs.isEmpty() ? List.of() : List.copyOf(nodes);
    List<EntryEdit> edits = new ArrayList<>();
    if (!reverted.isEmpty() && !left.equals(declared.nodes())) {
      edits.add(
          new EntryEdit(
              guest.vmid(),
              NODES,
              left.isEmpty()
                  ? Json.Null.NULL
                  : Json.array(left.stream().<Json>map(Json::of).toList())));
    }
    if (!schedule.equals(declared.schedule())) {
      edits.add(
          new EntryEdit(
              guest.vmid(), SCHEDULE, schedule.isEmpty() ? Json.Null.NULL : Json.of(schedule)));
    }
    return edits;
  }
}
