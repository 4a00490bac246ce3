package pivm.engine.kinds.datacenter.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldSelection;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.json.Json;

/**
 * Combines the guests listed in a backup job's entry with the guests whose own entries name the
 * job.
 */
public final class BackupJobMembers extends Membership {

  /** Explains what removing {@code backup_job} from a guest's entry doesn't do. */
  public static final String STILL_LISTED =
      "the entry has no backup_job, but a job that selects the guest by VMID, by pool or with all still backs it up. To end that, change the job's vmid or exclude.";

  BackupJobMembers() {
    super(List.of("backup_job"), "vmid", "exclude");
  }

  /** Returns the guests whose entries name a backup job, grouped by the job's id. */
  private static SortedMap<String, List<DesiredGuest>> byJob(DesiredState guests) {
    var named = new TreeMap<String, List<DesiredGuest>>();
    for (DesiredGuest guest : guests.guests()) {
      if (!guest.backupJob().id().isEmpty() && guest.power() != DesiredGuest.Power.ABSENT) {
        named.computeIfAbsent(guest.backupJob().id(), _ -> new ArrayList<>()).add(guest);
      }
    }
    return named;
  }

  /**
   * Returns an error for each guest whose membership is declared both in its own entry and in the
   * job's.
   */
  @Override
  public List<Finding> contradictions(DesiredState guests, DesiredObjects jobs) {
    List<Finding> faults = new ArrayList<>();
    byJob(guests)
        .forEach((id, members) -> {
          DesiredObject job = jobs.objects().get(id);
          for (DesiredGuest guest : members) {
            String other = job == null ? null : contradiction(job, guest);
            if (job != null && other != null) {
              faults.add(
                  Finding.error(
                      guest.place(),
                      guest.subject(),
                      "backup_job is "
                          + id
                          + ", and the job's entry at "
                          + job.place()
                          + " "
                          + other
                          + "; declare it in one place only: "
                          + leaving(guest, List.of(id))));
            }
          }
        });
    return faults;
  }

  /**
   * Returns the edits that add guests to a job. Membership is declared in one place only, so a
   * guest that the job's entry names is handled there.
   *
   * @param job null if it has no entry
   */
  public static List<ManifestChange> joining(
      String id, @Nullable DesiredObject job, SortedSet<Integer> vmids, DesiredState guests) {
    SortedSet<String> excluded = CollectionField.words(job == null ? null : job.value("exclude"));
    Set<String> listed = CollectionField.words(job == null ? null : job.value("vmid"));
    var others = new TreeSet<>(vmids);
    others.removeIf(vmid -> listed.contains(vmid.toString()) || excluded.contains(vmid.toString()));
    List<ManifestChange> changes = new ArrayList<>();
    // An entry names one job, and a guest must not leave that one.
    List<Integer> elsewhere =
        guests.only(others).guests().stream()
            .filter(guest -> !List.of("", id).contains(guest.backupJob().id()))
            .map(DesiredGuest::vmid)
            .filter(others::contains)
            .toList();
    if (!elsewhere.isEmpty()) {
      if (job == null || !job.settings().containsKey("vmid")) {
        throw new PivmException(
            ExitCode.FAILED,
            "The entry of guest "
                + elsewhere.getFirst()
                + " names another backup_job. To back it up with both, add it to the vmid of "
                + id
                + ".");
      }
      others.removeAll(elsewhere);
      changes.add(listing(job, elsewhere));
    }
    changes.add(new ManifestChange.SetFields(others, List.of("backup_job=" + id)));
    if (excluded.removeAll(vmids.stream().map(String::valueOf).toList())) {
      changes.add(
          new ManifestChange.SetObject(
              BackupRows.BACKUP_JOBS.word(),
              id,
              List.of("all=true", "exclude=" + String.join(",", excluded))));
    }
    return changes;
  }

  /**
   * Returns a job's {@code vmid} with the guests whose entries name the job; nothing if it selects
   * its guests in another way.
   */
  public static Map<String, String> listed(
      String id, Map<String, String> job, DesiredState guests) {
    SortedSet<String> vmids = CollectionField.words(job.get("vmid"));
    byJob(guests).getOrDefault(id, List.of()).forEach(one -> vmids.add(String.valueOf(one.vmid())));
    return BooleanText.isOn(job.get("all")) || job.containsKey("pool") || job.containsKey("exclude")
        ? Map.of()
        : Map.of("vmid", CollectionField.set(vmids));
  }

  /**
   * Splits an edit whose {@code vmid} is a job's whole {@linkplain #listed list} between the job's
   * entry and those of its guests.
   */
  public static List<ManifestChange> relisting(ManifestChange.SetObject edit, DesiredState guests) {
    String list =
        edit.fields().stream().filter(one -> one.startsWith("vmid=")).findAny().orElse(null);
    if (list == null || !edit.collection().equals(BackupRows.BACKUP_JOBS.word())) {
      return List.of(edit);
    }
    SortedSet<String> vmids = CollectionField.words(list.substring("vmid=".length()));
    var leaving = new TreeSet<Integer>();
    for (DesiredGuest guest : byJob(guests).getOrDefault(edit.id(), List.of())) {
      if (!vmids.remove(Integer.toString(guest.vmid()))) {
        leaving.add(guest.vmid());
      }
    }
    List<String> fields = new ArrayList<>(edit.fields());
    fields.set(fields.indexOf(list), "vmid=" + CollectionField.set(vmids));
    var job = new ManifestChange.SetObject(edit.collection(), edit.id(), fields);
    return leaving.isEmpty()
        ? List.of(job)
        : List.of(job, new ManifestChange.SetFields(leaving, List.of("backup_job=")));
  }

  private static ManifestChange listing(DesiredObject job, List<Integer> more) {
    SortedSet<String> vmids = CollectionField.words(job.value("vmid"));
    more.forEach(vmid -> vmids.add(vmid.toString()));
    return new ManifestChange.SetObject(
        BackupRows.BACKUP_JOBS.word(), job.id(), List.of("vmid=" + String.join(",", vmids)));
  }

  private static @Nullable String contradiction(DesiredObject job, DesiredGuest guest) {
    String vmid = Integer.toString(guest.vmid());
    if (job.absent()) {
      return "removes the job";
    }
    return Stream.of("vmid", "exclude")
        .filter(field -> CollectionField.words(job.value(field)).contains(vmid))
        .map(field -> "has " + vmid + " in " + field)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the entries of all jobs that are declared in the manifest or named in a guest's entry,
   * each with its complete selection of guests.
   */
  static SortedMap<String, DesiredObject> complete(
      SortedMap<String, DesiredObject> declared, DesiredState guests, ObjectFacts facts) {
    SortedMap<String, List<DesiredGuest>> named = byJob(guests);
    var jobs = new TreeMap<>(declared);
    named.forEach((id, members) ->
        jobs.putIfAbsent(
            id, new DesiredObject(members.getFirst().place(), id, false, new TreeMap<>())));
    jobs.replaceAll(
        (id, job) -> job.absent() ? job : complete(job, named.getOrDefault(id, List.of()), facts));
    return jobs;
  }

  private static DesiredObject complete(
      DesiredObject declared, List<DesiredGuest> named, ObjectFacts facts) {
    Map<String, String> seen = facts.objects().getOrDefault(declared.id(), new TreeMap<>());
    DesiredObject job = exclusive(declared);
    List<String> vmids = named.stream().map(guest -> Integer.toString(guest.vmid())).toList();
    if ("1".equals(effective(job, seen, "all"))) {
      SortedSet<String> excluded = CollectionField.words(effective(job, seen, "exclude"));
      excluded.removeAll(vmids);
      return with(job, "exclude", excluded, seen, facts);
    }
    if (effective(job, seen, "pool") != null) {
      return job;
    }
    SortedSet<String> listed = CollectionField.words(effective(job, seen, "vmid"));
    listed.addAll(vmids);
    return with(job, "vmid", listed, seen, facts);
  }

  /**
   * As in Proxmox, a job selects its guests in only one way, so setting one selection method clears
   * the others.
   */
  private static DesiredObject exclusive(DesiredObject job) {
    var none = new Setting.Unset();
    if (job.value("pool") != null) {
      return job.with("all", none).with("exclude", none).with("vmid", none);
    } else if ("1".equals(job.value("all")) || job.value("exclude") != null) {
      return job.with("all", Setting.of("1")).with("pool", none).with("vmid", none);
    } else if (job.settings().containsKey("vmid")) {
      return job.with("all", none).with("exclude", none).with("pool", none);
    }
    return job.settings().containsKey("all") ? job.with("exclude", none) : job;
  }

  private static @Nullable String effective(
      DesiredObject job, Map<String, String> seen, String field) {
    return job.settings().containsKey(field) ? job.value(field) : seen.get(field);
  }

  /**
   * Skips VMIDs that don't belong to any guest. Proxmox removes a destroyed guest from its jobs,
   * and a VMID that is listed in a job isn't available for a new guest. So a job neither gains nor
   * loses a guest that the plan destroys.
   */
  private static DesiredObject with(
      DesiredObject job,
      String field,
      SortedSet<String> vmids,
      Map<String, String> seen,
      ObjectFacts facts) {
    Set<String> present = CollectionField.words(seen.get(field));
    vmids.removeIf(word -> {
      int vmid = Integer.parseInt(word);
      return !present.contains(word)
          && (isPurged(vmid, facts)
              || (facts.inventory().guest(vmid) == null && facts.inventory().wouldShow(vmid)))
          && creating(vmid, facts).isEmpty();
    });
    vmids.addAll(present.stream().filter(word -> isPurged(Integer.parseInt(word), facts)).toList());
    return job.with(
        field, vmids.isEmpty() ? new Setting.Unset() : Setting.of(CollectionField.set(vmids)));
  }

  private static boolean isPurged(int vmid, ObjectFacts facts) {
    return !facts
        .steps(vmid, one -> one instanceof Operation.Destroy destroy && destroy.purges())
        .isEmpty();
  }

  /** Returns the steps that create a guest. */
  static List<String> creating(int vmid, ObjectFacts facts) {
    return facts.steps(vmid, Operation::makesGuest);
  }

  @Override
  public List<String> named(DesiredGuest guest) {
    return guest.backupJob().id().isEmpty() || guest.power() == DesiredGuest.Power.ABSENT
        ? List.of()
        : List.of(guest.backupJob().id());
  }

  @Override
  protected @Nullable EntryEdit edit(DesiredGuest guest, List<String> ids) {
    return ids.size() > 1
        ? null
        : new EntryEdit(
            guest.vmid(), fields().getFirst(), ids.isEmpty() ? null : Json.of(ids.getFirst()));
  }

  @Override
  protected String member(DesiredGuest guest) {
    return Integer.toString(guest.vmid());
  }

  @Override
  public int fewest(Map<String, String> job) {
    return "1".equals(job.get("all")) || job.containsKey("exclude") || job.containsKey("pool")
        ? 0
        : 1;
  }

  @Override
  public List<String> unmet(DesiredState guests, RequestedObjects requested, ObjectFacts then) {
    List<String> unmet = new ArrayList<>();
    byJob(guests)
        .forEach((id, members) -> {
          String pool = then.objects().getOrDefault(id, new TreeMap<>()).get("pool");
          FieldSelection asked = requested.asked(id);
          boolean selects = requested.row().alternatives().stream().anyMatch(asked::has);
          for (DesiredGuest guest : members) {
            ObservedGuest seen = then.inventory().guest(guest.vmid());
            if (pool != null
                && (selects || asked.has("vmid." + guest.vmid()))
                && !pool.equals(
                    guest.pool() != null || seen == null ? guest.pool() : seen.pool())) {
              unmet.add(
                  guest.subject()
                      + " is assigned to the backup job "
                      + id
                      + ", which only backs up the pool "
                      + pool
                      + "; add the guest to this pool, or choose another job");
            }
          }
        });
    return unmet;
  }
}
