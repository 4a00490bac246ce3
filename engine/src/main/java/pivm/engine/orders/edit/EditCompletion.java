package pivm.engine.orders.edit;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.kind.Differences;
import pivm.engine.answers.kind.NetworkContract;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.ListEdit;
import pivm.engine.kinds.collection.ObjectScope;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.backup.BackupJobMembers;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.edit.RepeatedFields;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.FoundImage;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;

/**
 * Checks an edit of a collection, a network or an image against the cluster and the manifests, and
 * fills in what it leaves out. Commands, tools and the web page all pass here, so adding never
 * changes an object, and changing never creates one.
 *
 * <p>This happens once, when the edit is asked for: a stored order is planned again after its own
 * run has created its objects.
 *
 * @param earlier the edits that come before it in the same plan
 */
public record EditCompletion(ClusterSession manager, List<Edit> earlier) {

  /**
   * Returns the complete edit.
   *
   * @throws PivmException if it is refused
   */
  public Edit of(Edit asked) throws InterruptedException {
    return of(asked, GuestType.LXC);
  }

  /**
   * @param imageFor decides which image is found if an edit only names its system
   */
  public Edit of(Edit asked, GuestType imageFor) throws InterruptedException {
    ResourceKind<?> kind = ResourceKinds.ofEntry(asked.kind());
    if (kind == null) {
      return asked;
    }
    if (asked.verb().answersDifference()) {
      return answer(asked);
    }
    ClusterCollection row = ClusterCollections.find(kind.word());
    boolean alwaysExists = row == null ? !kind.planned() : row.isPermanent();
    Edit edit =
        (alwaysExists && asked.verb() == Edit.Verb.CREATE ? asked.with(Edit.Verb.CHANGE) : asked)
            .with(RepeatedFields.of(asked.set(), name -> isList(kind, row, name)));
    if (!kind.planned()) {
      return edit;
    }
    edit =
        edit.with(
            edit.set().stream().map(one -> one.replaceFirst("^([^=]+=)null$", "$1")).toList());
    if (row != null) {
      return object(kind, row, row.isOnly() ? edit.on(ObjectKind.ONLY) : edit);
    }
    return kind.equals(ResourceKinds.IMAGES) ? image(edit, imageFor) : network(edit);
  }

  /** The editors of firewalls and of lists of lines join repeated fields themselves. */
  private static boolean isList(
      ResourceKind<?> kind, @Nullable ClusterCollection row, String name) {
    if (row != null) {
      CollectionField field = row.fields().get(name);
      return field != null && field.form() == CollectionField.Form.SET;
    }
    return name.equals("dns.servers")
        || (!kind.equals(ResourceKinds.FIREWALL)
            && RepeatedFields.isList(kind.format().fields(), name));
  }

  /** Without any fields, an object ignores those that differ. */
  private Edit answer(Edit asked) throws InterruptedException {
    ObjectListing listing = ObjectListing.read(manager, ObjectName.of(asked).kind());
    if (asked.verb() != Edit.Verb.IGNORE) {
      if (!asked.set().isEmpty()) {
        throw Order.refused(asked.verb().word() + " applies to the whole object; leave out set.");
      }
      return asked.on(ObjectName.of(asked).in(listing, manager).id());
    }
    Edit edit = asked.on(ObjectName.of(asked).one(listing).in(listing, manager).id());
    if (!listing.declared().containsKey(edit.id())) {
      throw Order.refused(
          "The " + ObjectName.of(edit).words() + " has no entry, so it isn't compared.");
    }
    List<String> fields =
        edit.set().isEmpty() ? Differences.of(manager, ObjectName.of(edit)).fields() : edit.set();
    if (fields.isEmpty()) {
      throw Order.refused(
          "The "
              + ObjectName.of(edit).words()
              + " has no field to ignore, since none is known to differ.");
    }
    return edit.with(fields);
  }

  private Edit object(ResourceKind<?> kind, ClusterCollection row, Edit edit) {
    if (edit.id().isEmpty()) {
      return edit;
    }
    if (row.isForEveryNode(edit.id())) {
      return forEveryNode(row, edit);
    }
    if (row.shape().needsShell()) {
      return onNode(kind, row, edit.on(row.rules().normalId(edit.id())));
    }
    ObjectListing listing = listing(kind);
    Edit checked = checked(kind, listing, edit.on(listing.listed(manager, kind, edit.id())));
    return checked.with(
        checked.set().stream().map(one -> wholeList(row, checked, listing, one)).toList());
  }

  /** An import names a single node, whose entry would override a new one for every node. */
  private Edit forEveryNode(ClusterCollection row, Edit edit) {
    List<String> entries =
        manager.declared().of(ResourceKinds.of(row)).objects().keySet().stream()
            .filter(id -> row.forEveryNode(id).equals(edit.id()))
            .toList();
    boolean isOverridden =
        edit.verb() != Edit.Verb.CREATE
            && entries.size() == 1
            && !entries.contains(edit.id())
            && nodes().equals(List.of(row.owner(entries.getFirst())));
    return isOverridden ? edit.on(entries.getFirst()) : edit;
  }

  private List<String> nodes() {
    return List.copyOf(manager.connection().observer().outline().nodes().keySet());
  }

  /** Resolves a {@link ListEdit}, and leaves other assignments as they are. */
  private String wholeList(
      ClusterCollection row, Edit edit, ObjectListing listing, String assignment) {
    ListEdit list = ListEdit.of(row, assignment);
    if (list == null) {
      return assignment;
    }
    if (Stream.concat(earlier.stream(), Stream.of(edit))
            .filter(one -> one.kind().equals(edit.kind()) && one.id().equals(edit.id()))
            .flatMap(one -> one.set().stream())
            .filter(one -> Edit.field(one).equals(list.field()))
            .count()
        > 1) {
      throw ManifestTexts.refused(
          ExitCode.WRONG_USAGE, "Give " + list.field() + " only once, as in +A,-B.", "");
    }
    DesiredObject entry = manager.declared().of(ResourceKinds.of(row)).entry(row, edit.id());
    Map<String, String> existing = listing.existing().get(edit.id());
    Set<String> actual =
        existing == null ? null : CollectionField.words(existing.get(list.field()));
    if (actual != null && row.guestEnd() instanceof BackupJobMembers) {
      // A guest whose own entry names the job must not be in the job's list too.
      manager.declared().guests().guests().stream()
          .filter(guest -> guest.backupJob().id().equals(edit.id()))
          .forEach(guest -> actual.remove(Integer.toString(guest.vmid())));
    }
    try {
      return list.whole(
          entry != null && entry.settings().containsKey(list.field())
              ? CollectionField.words(entry.value(list.field()))
              : null,
          actual);
    } catch (IllegalArgumentException unclear) {
      throw ManifestTexts.refused(ExitCode.WRONG_USAGE, String.valueOf(unclear.getMessage()), "");
    }
  }

  /**
   * A node has far more files, packages and sysctls than its lists show, so any of them can be
   * added, set or removed.
   */
  private Edit onNode(ResourceKind<?> kind, ClusterCollection row, Edit edit) {
    DesiredObjects declared = manager.declared().of(ResourceKinds.of(row));
    DesiredObject entry = declared.entry(row, edit.id());
    ObjectListing listing = ObjectListing.empty();
    if (entry != null && (entry.absent() || declared.objects().containsKey(edit.id()))) {
      listing.declared().put(edit.id(), !entry.absent());
    }
    if (edit.verb() != Edit.Verb.CREATE) {
      listing.existing().put(edit.id(), new TreeMap<>());
    }
    return checked(kind, listing, edit);
  }

  private Edit network(Edit edit) {
    boolean nameServers =
        edit.verb() == Edit.Verb.CHANGE
            && edit.fields().stream().allMatch(name -> name.startsWith("dns."));
    if (nameServers || edit.id().isEmpty() || edit.id().startsWith(ObjectScope.EVERY_NODE + "/")) {
      return edit;
    }
    ObjectListing listing = listing(ResourceKinds.NETWORK);
    List<String> nodes = edit.id().contains("/") ? List.of() : nodes();
    if (nodes.size() == 1
        && !nodes.contains(edit.id())
        && !edit.id().equals(ObjectScope.EVERY_NODE)) {
      return network(edit.on(nodes.getFirst() + "/" + edit.id()));
    }
    Edit checked = checked(ResourceKinds.NETWORK, listing, edit);
    NetworkContract.requireListPerNode(
        manager.declared(),
        Stream.concat(Stream.of(edit.id()), listing.ids().stream())
            .map(id -> id.split("/", 2)[0])
            .collect(Collectors.toSet()));
    String type = listing.existing().getOrDefault(edit.id(), new TreeMap<>()).get("type");
    return type == null
            || listing.declared().containsKey(edit.id())
            || edit.verb() == Edit.Verb.REMOVE
        ? checked
        : withDefaults(checked, List.of("type=" + type));
  }

  private Edit image(Edit edit, GuestType type) {
    if (edit.verb() == Edit.Verb.CREATE && edit.id().matches("(?i)https?://.+")) {
      String file = edit.id().replaceFirst("[?#].*", "").replaceFirst(".*/", "");
      return withDefaults(
          edit.on(file.replaceFirst("(?i)\\.(iso|img|qcow2|raw|vmdk|ova|tar)(\\.\\w+)?$", "")),
          List.of("url=" + edit.id()));
    }
    if (edit.verb() != Edit.Verb.CREATE
        || edit.id().isEmpty()
        || !Collections.disjoint(edit.fields(), List.of("url", "source_page"))) {
      return edit;
    }
    FoundImage found = manager.image(edit.id(), type, null);
    Json.Obj entry = found.declaration();
    if (entry == null) {
      throw ManifestTexts.refused(
          ExitCode.FAILED, edit.id() + " is already available as " + found.volume() + ".", "");
    }
    var image = ManifestChange.AddImage.of(entry);
    return withDefaults(edit.on(image.os()), image.fields());
  }

  private ObjectListing listing(ResourceKind<?> kind) {
    ObjectListing listing = ObjectListing.read(manager, kind);
    earlier.stream()
        .filter(one -> one.kind().equals(kind.entry()))
        .forEach(one -> listing.declared().put(one.id(), !one.removes()));
    return listing;
  }

  private static Edit checked(ResourceKind<?> kind, ObjectListing listing, Edit edit) {
    String id = edit.id();
    if (edit.verb() == Edit.Verb.CREATE) {
      if (listing.ids().contains(id)) {
        throw refused(
            kind,
            id,
            listing.existing().containsKey(id) ? "already exists" : "is already declared",
            "To change it",
            "FIELD=VALUE");
      }
      return listing.isAbsent(id) ? withDefaults(edit, List.of("state=present")) : edit;
    }
    listing.require(kind, id);
    if (edit.verb() == Edit.Verb.CHANGE
        && listing.isAbsent(id)
        && !edit.fields().contains("state")) {
      throw refused(kind, id, "is to be removed", "To keep it", "state=present");
    }
    return edit;
  }

  private static Edit withDefaults(Edit edit, List<String> fields) {
    return edit.with(
        Stream.concat(
                fields.stream().filter(one -> !edit.fields().contains(Edit.field(one))),
                edit.set().stream())
            .toList());
  }

  private static PivmException refused(
      ResourceKind<?> kind, String id, String reason, String purpose, String field) {
    return ManifestTexts.refused(
        ExitCode.FAILED,
        "The " + kind.noun() + " " + id + " " + reason + ".",
        purpose + ": pivm " + kind.command() + " set " + NodeCommand.quoted(id) + " " + field);
  }

  public static Query<Edit> of(Edit asked, List<Edit> earlier) {
    return (cluster, _) -> new EditCompletion(cluster, earlier).of(asked);
  }

  public static Query<Edit> of(Edit asked, GuestType type, List<Edit> earlier) {
    return (cluster, _) -> new EditCompletion(cluster, earlier).of(asked, type);
  }
}
