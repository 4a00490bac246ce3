package pivm.engine.orders.keep;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.kind.Adoption;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.keep.KeepRules;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.manifests.ManifestVersions;
import pivm.engine.memory.FieldSet;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Side;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.KindEntries;
import pivm.engine.plan.pipeline.EntryIdentities;
import pivm.engine.request.Request;

/** The edits of a folder that no import may overwrite, because they are yet to be applied. */
public record UnappliedEdits(ClusterSession manager, List<Difference> differences) {

  /**
   * Compares some kinds and guests with their entries. On a cluster that follows git, a proposal
   * that would revert a commit is refused instead.
   */
  public static UnappliedEdits of(
      ClusterSession manager,
      Collection<? extends ResourceKind<?>> kinds,
      Collection<Integer> guests) {
    Request.Reconcile request =
        manager.workspace().settings().text(GitKeys.URL) == null
            ? request(manager, kinds, guests)
            : null;
    try {
      return new UnappliedEdits(
          manager, request == null ? List.of() : manager.base().compare(request));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new PivmException(ExitCode.FAILED, interrupted, "Interrupted. Nothing was changed.");
    }
  }

  /** Returns null if none of them has an entry. */
  private static Request.@Nullable Reconcile request(
      ClusterSession manager,
      Collection<? extends ResourceKind<?>> kinds,
      Collection<Integer> guests) {
    var declared = new TreeSet<>(guests);
    declared.removeIf(vmid -> manager.declared().guests().guest(vmid) == null);
    var compared = new TreeSet<ResourceKind<?>>(kinds);
    compared.removeIf(kind ->
        !kind.planned()
            || kind.equals(ResourceKinds.GUESTS)
            || kind.equals(ResourceKinds.IMAGES)
            || isEmpty(manager, kind));
    // The guests' rules are imported with the firewall.
    boolean all = kinds.contains(ResourceKinds.FIREWALL);
    if (all || !declared.isEmpty()) {
      compared.add(ResourceKinds.GUESTS);
    }
    return compared.isEmpty()
        ? null
        : new Request.Reconcile(compared, all ? new TreeSet<>() : declared).keeping(true);
  }

  private static <T> boolean isEmpty(ClusterSession manager, ResourceKind<T> kind) {
    return kind.format().isEmpty().test(manager.declared().ifValid(kind));
  }

  /** Whoever imports an object wants it declared, so a removed entry or key isn't among these. */
  public List<Difference> edits() {
    return differences.stream()
        .filter(one ->
            one.side() == Side.MANIFEST
                && !one.field().equals(Difference.EXISTENCE)
                && !isUndeclared(one))
        .toList();
  }

  private boolean isUndeclared(Difference one) {
    DesiredGuest entry = manager.declared().guests().guest(one.about().address().vmid());
    return entry != null
        && one.declared() == null
        && entry.others() != DesiredGuest.Others.REMOVE
        && one.paths().stream()
            .map(FieldSelection::key)
            .noneMatch(GuestValues.declared(entry)::containsKey);
  }

  private boolean isIn(ObjectName object, Difference edit) {
    return !object.id().isEmpty()
        ? object.equals(name(manager, edit))
        : object.kind().word().equals(edit.about().address().kind())
            || (object.kind().equals(ResourceKinds.FIREWALL)
                && edit.concerns(DeclaredFirewall.FIELD));
  }

  /** Returns a copy for a person who wants the edits overwritten. */
  public UnappliedEdits discarded() {
    return new UnappliedEdits(
        manager, differences.stream().filter(one -> one.side() != Side.MANIFEST).toList());
  }

  /** Returns all other fields. */
  public ImportedFields rest() {
    return new ImportedFields(
        RequestedFields.ALL,
        fields(manager, edits(), one -> FieldSelection.of(one.paths())),
        FolderKeys.keeps(manager.workspace().settings()));
  }

  /**
   * Limits an import to them. If the one object that it names was deleted in Proxmox, its entry
   * goes.
   */
  public Adoption sparing(ObjectName object, Adoption found, Inventory seen) {
    List<ManifestChange> changes = new ArrayList<>(rest().limit(found.changes()));
    for (Difference one : differences) {
      if (found.complete() && one.side() != Side.MANIFEST && isIn(object, one)) {
        changes.add(
            new ManifestChange.EditEntries(
                new AdoptionEdits(manager, seen)
                    .ofGuestEnd(ProxmoxChange.of(one, String.valueOf(name(manager, one))))));
      }
    }
    boolean deleted =
        found.complete()
            && !object.kind().equals(ResourceKinds.FIREWALL)
            && differences.stream()
                .anyMatch(one ->
                    one.side() == Side.PROXMOX
                        && ProxmoxChange.of(one, "").isDeleted()
                        && object.equals(name(manager, one)));
    return new Adoption(
        found.kind(),
        (deleted ? "deleted " : "") + found.noun(),
        deleted ? List.of(object.id()) : found.ids(),
        deleted
            ? List.of(new ManifestChange.ForgetObject(object.kind().word(), object.id()))
            : changes,
        found.text(),
        found.leftOut(),
        found.complete());
  }

  /** A guest that has got a deleted one's VMID must not inherit its template, setup or checks. */
  public List<ManifestChange> removals(SortedSet<Integer> vmids) {
    List<DesiredGuest> entries =
        vmids.isEmpty() ? List.of() : manager.declared().guests().only(vmids).guests();
    if (entries.isEmpty()) {
      return new ArrayList<>();
    }
    var identities = EntryIdentities.read(manager.context(), vmids);
    var replaced = new TreeSet<Integer>();
    for (DesiredGuest entry : entries) {
      GuestMatch match = identities.of(entry);
      if (match != null && match.fate() == Fate.REPLACED && KeepRules.hadGuest(entry, match)) {
        replaced.add(entry.vmid());
        manager
            .workspace()
            .remark(
                "note: "
                    + entry.asSubject()
                    + " was deleted, so its entry makes way for the guest that has its VMID now.");
      }
    }
    return new AdoptionEdits(manager, identities.seen()).removals(replaced);
  }

  /** Names the edits of some objects and guests, with a sentence for each. */
  public List<String> sentences(List<ObjectName> objects, Set<Integer> guests) {
    Map<Subject, Set<String>> fields = new LinkedHashMap<>();
    edits().stream()
        .filter(one ->
            guests.contains(one.about().address().vmid())
                || objects.stream().anyMatch(object -> isIn(object, one)))
        .forEach(one -> fields.computeIfAbsent(one.about(), _ -> new TreeSet<>()).add(one.field()));
    return fields.entrySet().stream()
        .map(one ->
            one.getKey()
                + " keeps your unapplied edit of "
                + String.join(", ", one.getValue())
                + ".")
        .toList();
  }

  /**
   * After a disaster, the entries may be all that is left of a cluster. Its new nodes can still be
   * prepared.
   *
   * @throws PivmException if an import would overwrite entries with another cluster's values
   */
  public void requireOwnCluster(Collection<Integer> guests) {
    boolean overwrites =
        guests.stream().anyMatch(vmid -> manager.declared().guests().guest(vmid) != null)
            || differences.stream()
                .anyMatch(one ->
                    !one.about().address().kind().equals(Address.NETWORK)
                        && !one.field().equals(Difference.EXISTENCE));
    if ((overwrites || (!guests.isEmpty() && FolderKeys.keeps(manager.workspace().settings())))
        && !manager.identityCheck().former().isEmpty()) {
      manager.identityCheck().check(Request.Reconcile.usual(), manager.context().actor());
    }
  }

  /** Records that the imported entries agree with the cluster, apart from the edits. */
  public void imported() {
    manager.declared().forget();

    // No undo may take an import for the edit that its request has applied.
    new ManifestVersions(manager.workspace())
        .add(
            new ManifestVersion.Event(
                ManifestVersion.Cause.COMPARISON, FieldSet.ALL, FieldSet.of(rest().kept()), ""));
  }

  static RequestedFields fields(
      ClusterSession manager,
      List<Difference> some,
      Function<Difference, FieldSelection> selection) {
    Map<ObjectKind, Map<String, FieldSelection>> kinds = new HashMap<>();
    for (Difference one : some) {
      ObjectName name = name(manager, one);
      if (name != null) {
        kinds
            .computeIfAbsent(name.kind().object(), _ -> new HashMap<>())
            .merge(name.id(), selection.apply(one), FieldSelection::and);
      }
    }
    return kinds.entrySet().stream()
        .map(one -> RequestedFields.of(one.getKey(), one.getValue()))
        .reduce(RequestedFields.NONE, RequestedFields::and);
  }

  /** Returns the object as its manifest names it; null if it is of no known kind. */
  static @Nullable ObjectName name(ClusterSession manager, Difference difference) {
    Address address = difference.about().address();
    ResourceKind<?> kind = ResourceKinds.planned(address.kind());
    return kind == null
        ? null
        : new ObjectName(kind, KindEntries.of(kind).id(address, manager.declared()));
  }

  public static Query<UnappliedEdits> of(
      Collection<? extends ResourceKind<?>> kinds, Collection<Integer> guests) {
    return (cluster, _) -> of(cluster, kinds, guests);
  }
}
