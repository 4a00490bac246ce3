package pivm.engine.kinds.datacenter.ha;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.Ownership;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.GuestReplication;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.proxmox.json.Json;

/** Lets a guest's entry declare all its replication jobs. */
final class ReplicatedGuests extends Ownership {
  private static final List<String> NODES = List.of("replicate");
  private static final List<String> SCHEDULE = List.of("replicate_schedule");

  ReplicatedGuests() {
    super(List.of(NODES, SCHEDULE));
  }

  @Override
  public List<String> named(DesiredGuest guest) {
    return declares(guest) ? List.of(guest.vmid() + "-*") : List.of();
  }

  static boolean declares(@Nullable DesiredGuest guest) {
    return guest != null
        && guest.replication().declared()
        && (guest.power() != DesiredGuest.Power.ABSENT || guest.replication().nodes().isEmpty());
  }

  @Override
  public String group(String id) {
    return ReplicationJob.guestOf(id) + "-*";
  }

  @Override
  public String advice(String id) {
    return "Change its replicate or replicate_schedule. To set other fields such as rate, first run pivm guest set "
        + ReplicationJob.guestOf(id)
        + " replicate= replicate_schedule= (the jobs stay). To remove all its jobs: pivm guest set "
        + ReplicationJob.guestOf(id)
        + " replicate=null";
  }

  /** A new guest is placed away from the targets of its jobs. */
  @Override
  public Inventory anticipate(
      DesiredObjects declared,
      DesiredState guests,
      RequestedObjects requested,
      Inventory inventory) {
    List<ReplicationJob> present = inventory.cluster().replication().orElse(List.of());
    List<ReplicationJob> coming =
        declared.objects().values().stream()
            .filter(job ->
                job.value("target") != null
                    && !job.absent()
                    && inventory.guest(ReplicationJob.guestOf(job.id())) == null)
            .map(job -> ReplicationJob.of(job.id(), job::value))
            .toList();
    return !inventory.cluster().replication().isKnown() || coming.isEmpty()
        ? inventory
        : inventory.withCluster(
            inventory
                .cluster()
                .withReplication(Stream.concat(present.stream(), coming.stream()).toList()));
  }

  @Override
  public Map<String, FieldSelection> requested(
      @Nullable DesiredGuest was, DesiredGuest now, DesiredObjects declared) {
    GuestReplication before =
        was != null && declares(was) ? was.replication() : GuestReplication.UNDECLARED;
    if (!declares(now) || before.equals(now.replication())) {
      return Map.of();
    }
    boolean sameNodes = before.declared() && before.nodes().equals(now.replication().nodes());
    return Map.of(
        group(now.vmid() + "-0"),
        sameNodes ? FieldSelection.of(List.of("schedule")) : FieldSelection.ALL);
  }

  @Override
  public List<Finding> contradictions(DesiredState guests, DesiredObjects declared) {
    List<Finding> found = new ArrayList<>();
    var targets = new HashMap<String, String>();
    for (DesiredObject job : declared.objects().values()) {
      int vmid = ReplicationJob.guestOf(job.id());
      DesiredGuest guest = guests.guest(vmid);
      String target = job.value("target");
      if (guest != null && declares(guest)) {
        found.add(
            Finding.error(
                guest.place(),
                guest.subject(),
                "it has replicate, and its replication job "
                    + job.id()
                    + " has an entry at "
                    + job.place()
                    + "; declare it in one place only"));
      } else if (target != null && targets.putIfAbsent(vmid + " " + target, job.id()) != null) {
        String first = targets.get(vmid + " " + target);
        found.add(
            Finding.error(
                job.place(),
                HaRows.REPLICATION_JOBS.subject(job.id()),
                "the job "
                    + first
                    + " has the same target; a guest can only have one job for each node"));
      }
    }
    return found;
  }

  @Override
  public List<EntryEdit> adopting(
      DesiredGuest guest, String field, SortedMap<String, SortedMap<String, String>> present) {
    boolean targets = field.equals(Difference.EXISTENCE);
    List<Json> values =
        GuestReplicas.jobsOf(guest.vmid(), present).values().stream()
            .map(job -> job.getOrDefault(targets ? "target" : field, ""))
            .distinct()
            .sorted()
            .<Json>map(text -> text.isEmpty() ? Json.Null.NULL : Json.of(text))
            .toList();
    if (targets) {
      return List.of(
          new EntryEdit(
              guest.vmid(), NODES, values.isEmpty() ? Json.Null.NULL : Json.array(values)));
    }
    return field.equals("schedule") && values.size() == 1
        ? List.of(new EntryEdit(guest.vmid(), SCHEDULE, values.getFirst()))
        : List.of();
  }

  @Override
  public List<EntryEdit> following(
      DesiredGuest guest,
      SortedMap<String, DesiredObject> changed,
      SortedMap<String, SortedMap<String, String>> present) {
    Collection<DesiredObject> own = GuestReplicas.jobsOf(guest.vmid(), changed).values();
    if (own.isEmpty() || !declares(guest)) {
      return List.of();
    }
    GuestReplication declared = guest.replication();
    var nodes = new TreeSet<>(declared.nodes());
    var jobs = new TreeSet<>(GuestReplicas.jobsOf(guest.vmid(), present).keySet());
    String schedule = declared.schedule();
    for (DesiredObject job : own) {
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
    if (!left.equals(declared.nodes())) {
      edits.add(
          new EntryEdit(guest.vmid(), NODES, left.isEmpty() ? Json.Null.NULL : Json.texts(left)));
    }
    if (!schedule.equals(declared.schedule())) {
      edits.add(
          new EntryEdit(
              guest.vmid(), SCHEDULE, schedule.isEmpty() ? Json.Null.NULL : Json.of(schedule)));
    }
    return List.copyOf(edits);
  }
}
