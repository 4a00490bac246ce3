package pivm.engine.plan.edit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionEditor;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.EntryAliases;
import pivm.engine.kinds.collection.MemberEdits;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.kinds.collection.Ownership;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.ha.AffinityMembers;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.kinds.guest.adopt.EntryUpdate;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.kinds.guest.adopt.GuestImport;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.manifests.FileEdits;
import pivm.engine.manifests.FolderTexts;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.ManifestVersions;
import pivm.engine.manifests.UserFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.edit.FirewallEditor;
import pivm.engine.model.manifest.edit.GuestLikeness;
import pivm.engine.model.manifest.edit.ImageEditor;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.engine.model.manifest.edit.NetworkEditor;
import pivm.engine.model.manifest.edit.NewGuestDefaults;
import pivm.engine.model.manifest.edit.RenamedNeeds;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.report.PrintableText;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/**
 * The text of the manifests in a folder, with edits applied. All other text is preserved, and
 * nothing is written until {@link #write} is called.
 *
 * <p>{@link #apply} is the only way to apply a {@link ManifestChange}, whether to the folder
 * itself, to the copy that a plan is made from, or to the manifests of a commit.
 */
public final class ManifestTexts {

  private static final ScopedValue<Watcher> WATCHER = ScopedValue.newInstance();

  private final Workspace workspace;
  private final KnownKeys keys;
  private final GuestManifests guests;
  private final Function<ObservationRequest, Inventory> cluster;
  private final EditedTexts texts;
  private final GuestTexts entries;
  private final KindTexts kinds;
  private final SortedMap<Integer, EntryUpdate.Result> updates = new TreeMap<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private @Nullable GuestAdoption adoption;

  /**
   * Opens the manifests of a workspace.
   *
   * @param cluster observes guests, for {@link ManifestChange.AsItRuns}
   */
  public ManifestTexts(Workspace workspace, Function<ObservationRequest, Inventory> cluster) {
    this.workspace = workspace;
    this.cluster = cluster;
    this.keys = NewerKeys.of(workspace);
    this.guests = GuestManifests.of(workspace);
    this.texts = new EditedTexts(workspace);
    this.entries = new GuestTexts(workspace, guests, keys, texts);
    this.kinds = new KindTexts(workspace, texts);
  }

  /** Opens the manifests of a workspace for changes that don't need a connection to the cluster. */
  public ManifestTexts(Workspace workspace) {
    this(
        workspace,
        _ -> {
          throw new IllegalStateException("this change needs a connection to the cluster");
        });
  }

  /**
   * Applies changes to the manifest folder and writes them, making sure that no other process edits
   * the folder at the same time.
   *
   * @return the files that were written
   * @throws PivmException if a change is refused, in which case nothing is written
   */
  public static FileEdits write(Workspace workspace, Collection<? extends ManifestChange> changes)
      throws IOException {
    return ManifestEditLock.withLock(
        workspace, () -> new ManifestTexts(workspace).apply(changes).write());
  }

  /** Like {@link #write(Workspace, Collection)}, for the edits that follow an action. */
  public static FileEdits writeFollowUp(Workspace workspace, ManifestChange change)
      throws IOException {
    return ManifestEditLock.withLock(
        workspace,
        () ->
            new ManifestTexts(workspace)
                .apply(List.of(change))
                .write(ManifestVersion.Event.of(ManifestVersion.Cause.FOLLOW_UP)));
  }

  /** Sees edits just before they are written, and may refuse them. */
  public interface Watcher {
    /**
     * @param before the guests' entries without the edits
     */
    void beforeWrite(DesiredState before, ManifestTexts edited) throws IOException;
  }

  /** Returns a scope in which a watcher sees each write. */
  public static ScopedValue.Carrier watchedBy(Watcher watcher) {
    return ScopedValue.where(WATCHER, watcher);
  }

  /** Applies changes in their order. */
  public ManifestTexts apply(Collection<? extends ManifestChange> changes) {
    for (ManifestChange change : changes) {
      apply(change);
    }
    entries.requireNeeded();
    return this;
  }

  /**
   * Applies a change.
   *
   * @throws PivmException if it can't be applied
   */
  public void apply(ManifestChange change) {
    try {
      switch (change) {
        case ManifestChange.SetFields(var vmids, var fields, boolean repeatable) ->
            set(vmids, withKeys(fields), repeatable);
        case ManifestChange.SetFirewalls(var fields) -> firewalls(fields);
        case ManifestChange.AddGuest added -> add(added);
        case ManifestChange.RemoveGuests(var vmids) -> remove(vmids);
        case ManifestChange.RemoveDestroyed(var names) -> {
          kinds.unlink(Address.GUESTS, entries.desired().wordsFor(names));
          remove(new TreeSet<>(names.keySet()));
        }
        case ManifestChange.AsItRuns(var vmids, boolean minimal, var fields) ->
            asItRuns(vmids, minimal, fields);
        case ManifestChange.ForgetGuest(int vmid, boolean purged) -> {
          kinds.forgetGuest(entries.desired().wordsFor(Map.of(vmid, "")), purged);
          remove(new TreeSet<>(List.of(vmid)));
        }
        case ManifestChange.ForgetObject(String kind, String id) -> forget(kind, id);
        case ManifestChange.Ignore(var vmids, var fields) -> ignore(vmids, fields);
        case ManifestChange.EditEntries(var edits) -> edit(edits);
        case ManifestChange.AddImage(String os, var fields) ->
            kinds.image(text -> ImageEditor.add(text, os, fields));
        case ManifestChange.SetImage(String os, var fields) ->
            kinds.image(text -> ImageEditor.set(text, os, fields));
        case ManifestChange.RemoveImage(String os) -> removeImage(os);
        case ManifestChange.SetNetwork(String id, var fields) ->
            kinds.edit(
                ResourceKinds.NETWORK,
                NetworkEditor.EMPTY,
                text -> NetworkEditor.set(text, id, fields));
        case ManifestChange.SetObject(String word, String id, var fields) -> {
          ClusterCollection row = ClusterCollections.get(word);
          requireOwnEntry(row, id);
          kinds.object(row, entryId(row, id), fields);
          if (fields.contains("state=absent")) {
            leave(row, id);
          }
        }
        case ManifestChange.SetSecret secret -> {
          ClusterCollection row = ClusterCollections.get(secret.collection());
          kinds.edit(row, text -> CollectionEditor.set(row, text, secret));
        }
        case ManifestChange.RemoveSecret secret -> {
          ClusterCollection row = ClusterCollections.get(secret.collection());
          kinds.edit(row, text -> CollectionEditor.remove(row, text, secret));
        }
        case ManifestChange.AddFile(String path, String text) ->
            texts.add(kinds.folder().resolve(path), text);
        case ManifestChange.WriteFile(String path, String text, String replaces) ->
            texts.rewrite(kinds.folder().resolve(path), text, replaces);
        case ManifestChange.SetUpdates(boolean nodes, var fields) -> kinds.updates(nodes, fields);
        case ManifestChange.DeclareObjects(
                String word,
                var objects,
                boolean update,
                var fields) -> {
          ClusterCollection row = ClusterCollections.get(word);
          kinds.edit(row, text -> CollectionImport.into(row, text, objects, update, fields));
        }
      }
    } catch (IllegalArgumentException wrong) {
      throw refused(
          ExitCode.WRONG_USAGE, (wrong.getMessage() + ".").replaceFirst("\\?\\.$", "?"), "");
    }
  }

  private void forget(String kind, String id) {
    if (kind.equals(Address.NETWORK)) {
      kinds.edit(
          ResourceKinds.NETWORK, NetworkEditor.EMPTY, text -> NetworkEditor.without(text, id));
      return;
    }
    ClusterCollection row = ClusterCollections.get(kind);
    List<String> ids = List.of(entryId(row, id));
    kinds.edit(row, text -> CollectionEditor.without(row, text, ids));
    leave(row, id);
  }

  /** An entry that names a removed HA rule or backup job would make the manifests invalid. */
  private void leave(ClusterCollection row, String id) {
    List<EntryEdit> edits =
        row.guestEnd() instanceof Membership
            ? new MemberEdits(row, entries.desired()).leaveAll(id).ofGuests()
            : List.of();
    if (!edits.isEmpty()) {
      edit(edits);
    }
  }

  /** An entry may name a declared guest where the edit has its path, or the other way round. */
  private String entryId(ClusterCollection row, String id) {
    if (row.compositeId() == null) {
      return id;
    }
    DesiredObjects declared = kinds.current(ResourceKinds.of(row)).orElse(DesiredObjects.NONE);
    DesiredState guests = entries.desired();
    return new EntryAliases(row, declared, () -> guests, List.of())
        .among(declared.objects().keySet(), row.rules().normalId(id));
  }

  /** A second declaration of an object would make the manifests invalid. */
  private void requireOwnEntry(ClusterCollection row, String id) {
    if (row.guestEnd() instanceof Ownership owners && owners.declares(id, entries.desired())) {
      throw refused(
          ExitCode.WRONG_USAGE,
          "A guest's entry declares the " + row.subject(id) + ".",
          owners.advice(id));
    }
  }

  /**
   * Returns the refusal of an edit.
   *
   * @param next what to do instead; may be empty
   */
  public static PivmException refused(ExitCode exit, String why, String next) {
    String first = why + " Nothing was changed.";
    return new PivmException(exit, next.isEmpty() ? List.of(first) : List.of(first, next), null);
  }

  private void set(SortedSet<Integer> vmids, List<String> fields, boolean repeatable) {
    for (var place : declared(vmids).entrySet()) {
      if (repeatable) {
        EntryFields.requireAbsolute(texts.text(place.getKey()), place.getValue(), fields);
      }
      editEntries(place, text -> EntryFields.set(text, place.getValue(), fields));
      noteLogins(place.getValue(), fields);
      if (fields.stream().anyMatch(field -> field.startsWith("cloud_init.enable="))) {
        dropCloudInitDrives(place, fields);
      }
    }
  }

  /** Somebody who replaces a key must not take the old one for revoked. */
  private void noteLogins(SortedSet<Integer> vmids, List<String> fields) {
    for (String field : List.of("ssh_keys", "password")) {
      if (fields.stream().anyMatch(one -> one.matches("(?s)" + field + "[.=].*"))) {
        for (DesiredGuest guest : entries.desired().only(vmids).guests()) {
          String why = EffectTable.atCreation(guest, field);
          notes.addAll(
              why == null ? List.of() : List.of(field + " of " + guest.subject() + " " + why));
        }
      }
    }
  }

  /**
   * An import declares the drive among the options, where it would outlast turning cloud-init off.
   */
  private void dropCloudInitDrives(Map.Entry<Path, SortedSet<Integer>> place, List<String> fields) {
    for (DesiredGuest guest : entries.desired().only(place.getValue()).guests()) {
      for (String key : CloudInitDrive.keys(Setting.values(guest.settings()))) {
        if (guest.surplusDrive() == DesiredGuest.SurplusDrive.REMOVE
            && fields.stream().noneMatch(field -> field.startsWith("options." + key + "="))) {
          entries.edit(
              place.getKey(),
              text -> ManifestEditor.unset(text, guest.vmid(), List.of("options", key)));
        }
      }
    }
  }

  private void firewalls(Map<FirewallScope, List<String>> fields) {
    var ofGuests = new TreeMap<Integer, List<String>>();
    for (var one : fields.entrySet()) {
      if (one.getKey().vmid() == 0) {
        kinds.edit(
            ResourceKinds.FIREWALL,
            FirewallEditor.EMPTY,
            text -> FirewallEditor.shared(text, one.getKey(), one.getValue()));
      } else {
        ofGuests.put(one.getKey().vmid(), one.getValue());
      }
    }
    for (var place : declared(ofGuests.navigableKeySet()).entrySet()) {
      var own = new TreeMap<>(ofGuests);
      own.keySet().retainAll(place.getValue());
      editEntries(place, text -> FirewallEditor.guests(text, own));
    }
  }

  /**
   * Edits the entries of some guests in a file, and notes the edits that have no effect, or prune
   * snapshots.
   */
  private void editEntries(Map.Entry<Path, SortedSet<Integer>> place, UnaryOperator<String> edit) {
    // Reading all entries takes time, and few of them ignore anything or have a schedule.
    String text = texts.text(place.getKey());
    DesiredState before =
        text.contains("\"ignore\"") || text.contains(SnapshotSchedule.FIELD)
            ? entries.desired()
            : null;
    entries.edit(place.getKey(), edit);
    if (before != null) {
      for (DesiredGuest now : entries.desired().only(place.getValue()).guests()) {
        DesiredGuest was = before.guest(now.vmid());
        notes.addAll(was == null ? List.of() : IgnoredEdits.between(was, now));
        if (was != null) {
          Optional.ofNullable(now.keepSnapshots().lossAfter(was.keepSnapshots()))
              .ifPresent(notes::add);
        }
      }
    }
  }

  /** Returns what a user should know about the edits, as sentences without a full stop. */
  public List<String> notes() {
    return List.copyOf(notes);
  }

  /** Returns the {@link #notes} as lines to print. */
  public List<String> warnings() {
    return notes.stream().map(note -> "warning: " + note + ".").toList();
  }

  /** Returns the guests, grouped by the file that declares them. */
  private SortedMap<Path, SortedSet<Integer>> declared(SortedSet<Integer> vmids) {
    SortedMap<Path, SortedSet<Integer>> places = new TreeMap<>();
    SortedMap<Integer, Path> declaring = entries.declaring(vmids);
    for (int vmid : vmids) {
      Path file = declaring.get(vmid);
      if (file == null) {
        throw refused(
            // Selecting several guests counts as a usage error if one of them isn't declared.
            vmids.size() > 1 ? ExitCode.WRONG_USAGE : ExitCode.FAILED,
            "Guest " + vmid + " is not in any manifest.",
            "Import it first: pivm import "
                + vmid
                + "; or, to make a one-off change: pivm guest set "
                + vmid
                + " FIELD=VALUE --direct");
      }
      places.computeIfAbsent(file, _ -> new TreeSet<>()).add(vmid);
    }
    return places;
  }

  private void add(ManifestChange.AddGuest added) {
    int vmid = added.vmid();
    Path declaring = declaring(vmid);
    if (declaring != null) {
      throw refused(
          ExitCode.FAILED,
          "Guest " + vmid + " is already in " + workspace.relative(declaring) + ".",
          "Change it with: pivm guest set " + vmid + " FIELD=VALUE");
    }
    try {
      EntryFields.requireAbsolute(added.fields());
    } catch (IllegalArgumentException signed) {
      throw refused(ExitCode.BAD_MANIFEST, signed.getMessage() + ".", "");
    }
    List<String> fields = withKeys(added.fields());
    DesiredGuest source = source(added);
    entries.edit(
        guests.main(),
        text -> {
          List<String> kept =
              source == null ? List.of() : NewGuestDefaults.in(text).keeping(source);
          return EntryFields.set(
              ManifestEditor.add(text, added.entry()),
              vmid,
              source == null
                  ? NewGuestDefaults.in(text).withStorage(fields)
                  : Stream.concat(kept.stream(), fields.stream()).toList());
        });
    DesiredGuest entry = sketched().guest(vmid);
    if (entry != null) {
      entries.complete(entry, fields, source);
    }
  }

  /** Returns the entry of the guest that a new guest is cloned from; null if there is none. */
  private @Nullable DesiredGuest source(ManifestChange.AddGuest added) {
    String template = field(added, "template");
    if (Origin.Named.is(template)) {
      TemplateNames names = templates(Map.of());
      GuestType type = field(added, "type").equals("vm") ? GuestType.QEMU : GuestType.LXC;
      template = names.find(template, names.typeOf(template, type), field(added, "node")).sample();
    }
    return NewGuestDefaults.isClone(template)
        ? entries.desired().guest(Integer.parseInt(template))
        : null;
  }

  private static String field(ManifestChange.AddGuest added, String name) {
    return added.fields().stream()
        .filter(field -> field.startsWith(name + "="))
        .map(field -> field.substring(name.length() + 1))
        .findFirst()
        .orElse(added.entry().text(name, ""));
  }

  private TemplateNames templates(Map<Integer, ObservedGuest> existing) {
    return new TemplateNames(
        entries.desired(),
        kinds.current(ResourceKinds.IMAGES).orElse(DesiredImages.NONE),
        existing);
  }

  /** Returns the {@link #guests}, {@linkplain TemplateNames#sketched with their templates}. */
  public DesiredState sketched() {
    return sketched(Map.of());
  }

  private DesiredState sketched(Map<Integer, ObservedGuest> existing) {
    DesiredState declared = entries.desired();
    return TemplateNames.areUsed(declared) ? templates(existing).sketched() : declared;
  }

  private void removeImage(String os) {
    DesiredState before = sketched();
    kinds.image(text -> ImageEditor.remove(text, os));
    for (DesiredGuest now : sketched().guests()) {
      DesiredGuest was = before.guest(now.vmid());
      if (was != null
          && now.origin() instanceof Origin.Named
          && !was.origin().equals(now.origin())) {
        notes.add(
            now.subject() + " still has " + os + " as its template, so it can't be created anew");
      }
    }
  }

  private List<String> withKeys(List<String> fields) {
    List<String> expanded = new ArrayList<>();
    for (String field : fields) {
      expanded.add(
          GuestLikeness.takesKeys(field)
              ? GuestLikeness.withKeys(field, entries.desired())
              : field);
    }
    return expanded;
  }

  private void remove(SortedSet<Integer> vmids) {
    for (int vmid : vmids) {
      Path file = declaring(vmid);
      if (file != null) {
        entries.restate(file, text -> ManifestEditor.remove(text, vmid));
      }
    }
  }

  private void asItRuns(SortedSet<Integer> vmids, boolean minimal, ImportedFields fields) {
    SortedMap<Integer, Path> places = entries.declaring(vmids);

    boolean declared =
        places.keySet().containsAll(vmids)
            && entries.desired().only(vmids).guests().stream()
                .allMatch(one -> RawLines.declared(one) == null);
    Inventory inventory =
        cluster.apply(declared ? ObservationRequest.of(vmids) : ObservationRequest.whole(vmids));
    DesiredState before = sketched(inventory.guests());
    Map<FirewallScope, List<String>> rules =
        inventory.firewall() == null
            ? Map.of()
            : fields.firewalls(FirewallImport.ofDeclared(inventory, before, vmids));
    firewalls(rules);
    var adopted = new ArrayList<ObservedGuest>();
    for (int vmid : vmids) {
      ObservedGuest guest = inventory.guest(vmid);
      if (guest == null || guest.config() == null || guest.isBeingCreated()) {
        throw refused(
            ExitCode.WRONG_USAGE,
            guest == null ? NamedGuest.missing(vmid) : guest.subject() + " can't be read now.",
            "");
      }
      Path declaring = places.get(vmid);
      if (declaring == null) {
        adopted.add(guest);
      } else {
        EntryUpdate.Result result =
            new EntryUpdate(
                    guest,
                    inventory,
                    keys,
                    UserFiles.of(workspace)::text,
                    fields.ofGuest(vmid),
                    Optional.ofNullable(before.guest(vmid)).map(DesiredGuest::origin).orElse(null))
                .in(texts.text(declaring));
        updates.put(
            vmid,
            rules.containsKey(FirewallScope.guest(vmid))
                ? result.with(DeclaredFirewall.FIELD)
                : result);
        entries.restate(declaring, _ -> result.text());
        if (result.changed().contains(EntryUpdate.NOTES_IGNORED)) {
          notes.add(guest.subject() + ": " + GuestImport.SECRET_NOTES);
        }
      }
    }
    followNames(before.only(new TreeSet<>(places.keySet())), before);
    if (!adopted.isEmpty()) {
      var taken =
          new GuestAdoption(
              adopted,
              withoutListedMembers(inventory),
              minimal ? GuestImport.Form.MINIMAL : GuestImport.Form.COMPLETE,
              fields);
      entries.restate(guests.first(), text -> taken.into(text, keys));
      adoption = taken;
      notes.addAll(taken.warnings());
    }
  }

  /**
   * Lets {@code needs} and {@code template} follow those of some entries that have got another
   * name.
   */
  private void followNames(DesiredState some, DesiredState before) {
    if (some.guests().isEmpty()) {
      return;
    }
    DesiredState after = entries.desired();
    var renamed = new TreeMap<Integer, String>();
    for (DesiredGuest was : some.guests()) {
      DesiredGuest now = after.guest(was.vmid());
      if (now != null && !Objects.equals(was.hostname(), now.hostname())) {
        renamed.put(
            was.vmid(), Objects.requireNonNullElse(now.hostname(), Integer.toString(was.vmid())));
      }
    }
    List<EntryEdit> edits = RenamedNeeds.following(renamed, before);
    if (!edits.isEmpty()) {
      edit(edits);
      edits.forEach(one ->
          notes.add("the entry of guest " + one.vmid() + " follows the new name: " + one.words()));
    }
  }

  /** A new entry doesn't name the HA rules whose own entries list its guest, or remove them. */
  private Inventory withoutListedMembers(Inventory inventory) {
    return kinds
        .current(ResourceKinds.of(HaRows.RULES))
        .map(rules -> AffinityMembers.undeclared(inventory, rules))
        .orElse(inventory);
  }

  private void ignore(SortedSet<Integer> vmids, List<String> fields) {
    DesiredState desired = entries.desired();
    var edits = new ArrayList<EntryEdit>();
    for (int vmid : vmids) {
      DesiredGuest guest = desired.guest(vmid);
      if (guest == null) {
        throw refused(
            ExitCode.WRONG_USAGE,
            "Guest " + vmid + " is not in any manifest, so there is nothing to compare it with.",
            "");
      }
      var ignored = new TreeSet<>(guest.ignored());
      fields.forEach(field -> ignored.add(EntryFieldNames.ofDrift(field)));
      edits.add(
          new EntryEdit(
              vmid, List.of("ignore"), Json.array(ignored.stream().<Json>map(Json::of).toList())));
    }
    edit(edits);
  }

  private void edit(List<EntryEdit> edits) {
    for (Path file : entries.files()) {
      entries.restate(file, text -> EntryEdit.apply(text, edits));
    }
  }

  /** Returns the file that declares a guest; null if there is none. */
  public @Nullable Path declaring(int vmid) {
    return entries.declaring(new TreeSet<>(List.of(vmid))).get(vmid);
  }

  /** Returns the guests' entries with the edits so far. */
  public DesiredState guests() {
    return entries.desired();
  }

  /** Returns the same for another kind; empty if its manifest wasn't edited. */
  public <T> Optional<T> edited(ResourceKind<T> kind) {
    return kinds.edited(kind);
  }

  public EditedTexts texts() {
    return texts;
  }

  /** Returns the updated entries by VMID. */
  public SortedMap<Integer, EntryUpdate.Result> updates() {
    return updates;
  }

  /** Returns the adopted guests; null if there are none. */
  public @Nullable GuestAdoption adoption() {
    return adoption;
  }

  /**
   * Returns the changed texts, keyed by path within the workspace's folder.
   *
   * @throws PivmException if one of them has an error
   */
  public SortedMap<String, String> changed() {
    return texts.changed();
  }

  /**
   * Writes each edited text to its file, unless the file already has that content.
   *
   * @throws PivmException if any text has an error, in which case nothing is written
   */
  public FileEdits write() throws IOException {
    return write(ManifestVersion.Event.of(ManifestVersion.Cause.EDIT));
  }

  /**
   * @throws PivmException if the edits give the folder an error, such as between two manifests
   */
  public ManifestTexts requireNoNewErrors() {
    FolderTexts folder = FolderTexts.of(workspace);
    if (folder == null || texts.files().isEmpty()) {
      return this;
    }
    var edited = new HashMap<String, String>();
    for (Path file : texts.files()) {
      edited.put(folder.name(file), texts.text(file));
    }
    for (Finding error : ManifestEdits.errors(folder.supposing(Map.of(), edited))) {
      String words = ManifestEdits.withoutPlace(error);
      if (ManifestEdits.errors(workspace).stream()
          .map(ManifestEdits::withoutPlace)
          .noneMatch(words::equals)) {
        throw refused(ExitCode.BAD_MANIFEST, PrintableText.ended(words), "");
      }
    }
    return this;
  }

  FileEdits write(ManifestVersion.Event event) throws IOException {
    if (adoption != null) {
      guests.main(); // Prevents writing to PIVM's own sources.
    }
    if (WATCHER.isBound() && !changed().isEmpty()) {
      WATCHER.get().beforeWrite(guests.read(keys).value(), this);
    }
    FileEdits written = new ManifestVersions(workspace).writing(event, texts::write);
    warnings().forEach(workspace::remark);
    return written;
  }
}
