package pivm.engine.kinds.datacenter.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.datacenter.storage.BackupRetention;
import pivm.engine.model.backup.Retention;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.config.BooleanText;

/**
 * Validates values that Proxmox would accept without checking. What a job's change means for the
 * guests is among the plan's consequences.
 */
final class BackupJobRules implements CollectionRules {
  private static final List<String> FOR_ALL_GUESTS = List.of("all", "exclude");

  @Override
  public List<String> faults(DesiredObject entry) {
    boolean all = "1".equals(entry.value("all")) || entry.value("exclude") != null;
    long selectionCount =
        Stream.of(all, entry.value("pool") != null, entry.value("vmid") != null)
            .filter(isSet -> isSet)
            .count();
    if (selectionCount > 1) {
      return List.of(
          "it selects guests in more than one way; use only one of these fields: all (with exclude), pool or vmid");
    }
    // Proxmox takes a lone 0 for no value, and then refuses it because it isn't a list.
    if ("0".equals(entry.value("exclude-path"))) {
      return List.of(
          "Proxmox doesn't accept 0 as the only exclude-path; write it as a path, such as /0");
    }
    return "0".equals(entry.value("all")) && all
        ? List.of("exclude needs \"all\": true")
        : List.of();
  }

  /**
   * The id of a job in vzdump.cron is that file's digest and a number (pve-guest-common, {@code
   * parse_vzdump_cron_config}).
   */
  @Override
  public List<String> renamed(ObjectDifference change, ObjectFacts facts) {
    if (change.id().indexOf(':') < 0) {
      return List.of();
    }
    String digest = change.id().replaceFirst("\\d+$", "");
    return facts.objects().keySet().stream()
        .filter(id ->
            id.matches("\\p{XDigit}{40}:\\d+")
                && !id.equals(change.id())
                && id.replaceFirst("\\d+$", "").equals(digest))
        .toList();
  }

  @Override
  public void dropDerived(String id, SortedMap<String, String> values) {
    // In Proxmox, the pool takes precedence over the other selection methods (pve-manager,
    // get_included_guests in PVE/VZDump.pm).
    if (values.containsKey("pool")) {
      values.keySet().removeAll(FOR_ALL_GUESTS);
    }
  }

  @Override
  public SortedMap<String, DesiredObject> complete(
      SortedMap<String, DesiredObject> declared, DesiredState guests, ObjectFacts facts) {
    return BackupJobMembers.complete(declared, guests, facts);
  }

  /** Proxmox rewrites the jobs of a guest that it destroys, which would outdate their changes. */
  @Override
  public boolean precedes(ObjectDifference change, Operation other, Inventory inventory) {
    return other instanceof Operation.Destroy destroy
        && destroy.purges()
        && listed(change.before()).contains(Integer.toString(destroy.vmid()))
        // A new member may have to be created first, and that may wait for the destruction.
        && listed(change.after()).stream()
            .filter(vmid -> !listed(change.before()).contains(vmid))
            .allMatch(vmid -> inventory.guest(Integer.parseInt(vmid)) != null);
  }

  private static List<String> listed(Map<String, String> job) {
    return Stream.of("vmid", "exclude")
        .flatMap(field -> CollectionField.words(job.get(field)).stream())
        .toList();
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    SortedMap<String, String> after = change.after();
    if (!change.removes()) {
      targets(change, facts, review);
      usableStorages(change, facts, review);
      listed(after)
          .forEach(
              vmid -> review.waitFor(BackupJobMembers.creating(Integer.parseInt(vmid), facts)));
    }
    if (!seesAllGuests(change, facts.inventory().rights())) {
      unseenGuests(change, review);
    }
  }

  /** Without Pool.Audit, Proxmox doesn't say which pool a guest is in. */
  private static boolean seesAllGuests(ObjectDifference change, AccessRights rights) {
    return rights.seesAllGuests()
        && Stream.of(change.before().get("pool"), change.after().get("pool"))
            .allMatch(pool -> pool == null || rights.has("/pool/" + pool, "Pool.Audit"));
  }

  /** The consequences for guests that PIVM can't see can only be guessed from the job itself. */
  private static void unseenGuests(ObjectDifference change, ObjectReview review) {
    BackupJob before = BackupJob.of(change.id(), change.before());
    BackupJob after = BackupJob.of(change.id(), change.after());
    String guests = "guests that PIVM can't see";
    if (change.action() != ChangeAction.CREATE && !after.selection().includes(before.selection())) {
      review.risk("perhaps leave {} without a backup job", guests);
    }
    boolean spreads =
        change.action() == ChangeAction.CREATE
            || change.changes("storage")
            || change.changes("remove")
            || !before.selection().includes(after.selection());
    if (spreads
        && !change.removes()
        && after.enabled()
        && after.prunes()
        && !Retention.KEEP_ALL.equals(Retention.read(after.fields().get(Retention.FIELD)))) {
      review.risk("perhaps let the next backups delete older ones of {}", guests);
    } else {
      BackupRetention.review(change, review);
    }
  }

  /** True if the value of {@code fleecing} turns it on; otherwise its storage isn't used. */
  static boolean fleeces(String value) {
    Map<String, String> parts = CollectionField.parts(value);
    return BooleanText.isOn(parts.getOrDefault("enabled", parts.getOrDefault("", "")));
  }

  /** Proxmox accepts such a job, and its hook script may enable the storage for each run. */
  private static void usableStorages(
      ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    Map<String, String> job = change.after();
    if (!facts.isPlanned()
        || "0".equals(job.get("enabled"))
        || Stream.of("storage", "fleecing", "enabled", "node")
            .noneMatch(name -> change.written().containsKey(name))) {
      return;
    }
    String fleecing = job.getOrDefault("fleecing", "");
    var needed = new TreeMap<>(Map.of("backup", job.getOrDefault("storage", "")));
    if (fleeces(fleecing)) {
      needed.put("images", CollectionField.parts(fleecing).getOrDefault("storage", ""));
    }
    String node = job.get("node");
    needed.forEach((content, id) -> {
      Storage storage = facts.inventory().storage(id);
      if (storage == null) {
        return;
      }
      if (!storage.enabled()) {
        review.risk("let its backups fail while {} is disabled", "storage " + id);
      } else if (node != null && !storage.onNode(node)) {
        review.risk("let its backups fail while " + node + " lacks {}", "storage " + id);
      } else if (!storage.allows(content)) {
        review.risk(
            "let its backups fail while {} doesn't allow the content type " + content,
            "storage " + id);
      }
    });
  }

  private static void targets(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    SortedMap<String, String> after = change.after();

    if (!"1".equals(after.get("all")) && !after.containsKey("pool") && !after.containsKey("vmid")) {
      review.block(
          "it would not back up any existing guest, and Proxmox rejects such jobs; set all,"
              + " pool or vmid, or set a guest's backup_job to this job");
    }
    Storage storage =
        change.written().get("storage") instanceof Setting.Value(String id)
            ? facts.inventory().storage(id)
            : null;
    if (storage != null && !storage.allows("backup")) {
      review.block("storage " + storage.id() + " doesn't allow the content type backup");
    }
    if (change.before().containsKey("dumpdir") && !facts.inventory().rights().everything()) {
      review.block(
          "only root@pam may change a job that has a dumpdir; change it as root on a node or over ssh");
    }
  }

  /**
   * From {@code assert_param_permission_update} and its callers in pve-manager, PVE/API2/Backup.pm.
   */
  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    if (change.removes()) {
      return List.of();
    }
    List<RequiredPrivileges> needs = new ArrayList<>();
    (change.action() == ChangeAction.CREATE
            ? Stream.of(change.after())
            : Stream.of(change.before(), change.after()))
        .map(job -> job.getOrDefault("storage", "local"))
        .distinct()
        .forEach(id ->
            needs.add(
                RequiredPrivileges.on(
                    "/storage/" + id, "let a backup job use it", "Datastore.Allocate")));
    if (change.written().get("pool") instanceof Setting.Value(String pool)) {
      needs.add(RequiredPrivileges.on("/pool/" + pool, "back up its guests", "VM.Backup"));
    }
    String fleecing =
        CollectionField.parts(Setting.values(change.written()).getOrDefault("fleecing", ""))
            .get("storage");
    if (fleecing != null) {
      needs.add(
          RequiredPrivileges.on(
              "/storage/" + fleecing, "use it for fleecing", "Datastore.AllocateSpace"));
    }
    return List.copyOf(needs);
  }

  @Override
  public List<String> omissions(DesiredObject declared, ObjectDifference change) {
    var skipped = new TreeSet<String>();
    for (String field : List.of("vmid", "exclude")) {
      SortedSet<String> listed = CollectionField.words(declared.value(field));
      listed.removeAll(CollectionField.words(change.after().get(field)));
      skipped.addAll(listed);
    }
    return skipped.isEmpty() || change.removes()
        ? List.of()
        : List.of(
            "there is no guest "
                + String.join(", ", skipped)
                + "; the job only names a VMID once its guest exists");
  }
}
