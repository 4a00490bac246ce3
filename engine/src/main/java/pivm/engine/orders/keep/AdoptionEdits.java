package pivm.engine.orders.keep;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.Adoption;
import pivm.engine.answers.kind.KindContract;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.MemberEdits;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.kinds.collection.Ownership;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.plan.ClusterSession;
import pivm.proxmox.config.WordList;

/** Translates changes in Proxmox into edits that leave every other difference as it is. */
public record AdoptionEdits(ClusterSession manager, Inventory seen) {

  public List<ManifestChange> of(List<ProxmoxChange> changes, List<Difference> all) {
    List<ManifestChange> edits =
        new ArrayList<>(removals(guests(changes, ProxmoxChange::isDeleted)));
    SortedSet<Integer> added = guests(changes, ProxmoxChange::isNew);
    Set<String> imported = new HashSet<>();
    // A guest's new entry depends on what its HA rules list.
    for (ProxmoxChange change : changes) {
      if (!change.address().isGuest()) {
        edits.addAll(ofObject(change, imported.add(change.name())));
      }
    }
    SortedSet<Integer> present = guests(changes, one -> !one.isDeleted());
    if (!present.isEmpty()) {
      edits.add(new ManifestChange.AsItRuns(present));
    }
    List<Difference> chosen = changes.stream().map(ProxmoxChange::difference).toList();
    List<Difference> others = new ArrayList<>(all);
    others.removeAll(new HashSet<>(chosen));
    return new ImportedFields(
            UnappliedEdits.fields(
                manager,
                chosen,
                one ->
                    one.field().equals(Difference.EXISTENCE)
                        ? FieldSelection.ALL
                        : FieldSelection.of(
                            one.paths().stream().map(FieldSelection::key).toList())),
            UnappliedEdits.fields(manager, others, one -> FieldSelection.of(one.paths())),
            true)
        .withoutNotes(added)
        .limit(edits);
  }

  private static SortedSet<Integer> guests(
      List<ProxmoxChange> changes, Predicate<ProxmoxChange> test) {
    return changes.stream()
        .filter(test.and(one -> one.address().isGuest()))
        .map(one -> one.address().vmid())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Removes the entries of deleted guests. A job that still lists one goes on doing so, since it
   * backs up the next guest with that VMID.
   */
  public List<ManifestChange> removals(SortedSet<Integer> vmids) {
    List<ManifestChange> edits = new ArrayList<>();
    if (vmids.isEmpty()) {
      return edits;
    }
    DesiredState gone = manager.declared().guests().only(vmids);
    Set<String> listed = new HashSet<>();
    for (ClusterCollection row : ClusterCollections.ALL) {
      DesiredObjects declared = manager.declared().of(ResourceKinds.of(row));
      if (row.guestEnd() instanceof Membership && !declared.isEmpty()) {
        var existing = existing(row);
        edits.addAll(new MemberEdits(row, gone).intoLists(declared, existing));
        row.links().stream()
            .filter(link -> link.kind().equals(Address.GUESTS))
            .forEach(link ->
                existing.forEach((id, values) -> listed.addAll(link.names().in(id, values))));
      }
    }
    vmids.forEach(
        vmid -> edits.add(new ManifestChange.ForgetGuest(vmid, !listed.contains(vmid.toString()))));
    return edits;
  }

  /**
   * @param first false if the object is being imported already
   */
  private List<ManifestChange> ofObject(ProxmoxChange change, boolean first) {
    ObjectName name = Objects.requireNonNull(UnappliedEdits.name(manager, change.difference()));
    ClusterCollection row = ClusterCollections.find(name.kind().word());
    List<ManifestChange> edits =
        new ArrayList<>(List.of(new ManifestChange.EditEntries(ofGuestEnd(change))));
    if (row != null && row.guestEnd().declares(name.id(), manager.declared().guests())) {
      return List.copyOf(edits);
    }
    if (change.isDeleted()) {
      return List.of(new ManifestChange.ForgetObject(name.kind().word(), name.id()));
    }
    if (row == null && change.address().id().equals("dns")) {
      return List.of(
          new ManifestChange.SetNetwork(
              change.address().scope(),
              List.of(
                  "dns."
                      + change.key()
                      + "="
                      + String.join(
                          ",",
                          WordList.split(Objects.toString(change.difference().actual(), ""))))));
    }

    // Guests can name an object that has no entry.
    if (first
        && (row == null
            || change.isNew()
            || manager.declared().of(ResourceKinds.of(row)).entry(row, name.id()) != null)) {
      Adoption found =
          name.contract()
              .adopt(
                  manager,
                  new Adoption.Scope(
                      seen, name.id(), Adoption.Depth.VALUES, true, List.of(), false));
      if (found.changes().isEmpty() && !found.leftOut().isEmpty()) {
        throw new PivmException(ExitCode.FAILED, found.leftOut().getFirst());
      }
      found.leftOut().stream()
          .filter(line -> line.startsWith(change.difference().about().text()))
          .forEach(line -> manager.workspace().remark("left out: " + line));
      edits.addAll(found.changes());
    }
    return List.copyOf(edits);
  }

  /** Returns the edits of the guests' entries that name or declare a changed object. */
  List<EntryEdit> ofGuestEnd(ProxmoxChange change) {
    ClusterCollection row = ClusterCollections.find(change.address().kind());
    DesiredState guests = manager.declared().guests();
    if (row != null
        && row.guestEnd() instanceof Ownership owners
        && owners.declares(change.id(), guests)) {
      return owners.adopting(
          owners.naming(change.id(), guests).getFirst(),
          change.difference().field(),
          existing(row));
    }
    return row != null && row.guestEnd() instanceof Membership ? leaving(row, change) : List.of();
  }

  /** Takes an object out of the entries of the guests that this change has taken out of it. */
  private List<EntryEdit> leaving(ClusterCollection row, ProxmoxChange change) {
    var members = new MemberEdits(row, manager.declared().guests());
    Optional.ofNullable(existing(row).get(change.id()))
        .ifPresent(values -> members.leaveUnlisted(change.id(), values));
    return members.ofGuests().stream()
        .filter(edit ->
            change.difference().paths().stream()
                .anyMatch(path -> path.matches(".*[.:]" + edit.vmid())))
        .toList();
  }

  private SortedMap<String, SortedMap<String, String>> existing(ClusterCollection row) {
    ObjectListing listing = KindContract.of(ResourceKinds.of(row)).list(manager, seen);
    if (!listing.unread().isEmpty()) {
      throw new PivmException(ExitCode.FAILED, "the " + row.kind().plural() + " can't be read");
    }
    return listing.existing();
  }
}
