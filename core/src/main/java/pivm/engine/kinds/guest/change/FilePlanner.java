package pivm.engine.kinds.guest.change;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.RequestedEntry;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.SetupSnippet;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ComparedObject;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.GuestFileFacts;
import pivm.engine.model.plan.ManualChanges;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Step;
import pivm.proxmox.config.GuestConfig;

/**
 * Plans the files of one entry. They become ordinary values of {@code cicustom} and {@code
 * hookscript}, and are copied before anything else happens to the guest.
 */
public final class FilePlanner {
  private final DesiredGuest entry;
  private final @Nullable ObservedGuest guest;
  private final Inventory inventory;
  private final @Nullable String node;

  /**
   * @param entry without what it ignores
   * @param guest null if it doesn't exist
   */
  public FilePlanner(DesiredGuest entry, @Nullable ObservedGuest guest, Inventory inventory) {
    this.entry = entry;
    this.guest = guest;
    this.inventory = inventory;
    this.node =
        guest == null || (entry.pinned() && entry.node() != null) ? entry.node() : guest.node();
  }

  /** Returns the inventory as it is once the files of a {@link #resolved} entry are copied. */
  public static Inventory withFilesOf(DesiredGuest resolved, Inventory inventory) {
    Inventory after = inventory;
    for (GuestFile file : resolved.files().all()) {
      String volume =
          file.role().volumeIn(Setting.values(resolved.settings()).get(file.role().key()));
      after = volume == null ? after : after.withHosting(after.hosting().withSnippet(volume));
    }
    return after;
  }

  /** Returns the value that the guest has, or inherits as a clone. */
  private @Nullable String present(String key) {
    ObservedGuest model =
        guest == null && entry.origin() instanceof Origin.Clone clone
            ? inventory.guest(clone.source())
            : guest;
    GuestConfig config = model == null ? null : model.config();
    return config == null ? null : config.next(key);
  }

  /**
   * A file stays on its storage, even if a better one has been added, unless its guest serves that.
   */
  private @Nullable Storage storage(GuestFile file) {
    String volume = file.role().volumeIn(present(file.role().key()));
    Storage used =
        volume == null || FileRole.ownName(volume) == null
            ? null
            : inventory.storage(new VolumeName(volume, "").storage());
    if (used == null || !SnippetStorage.fits(used, node)) {
      return SnippetStorage.choose(inventory, guest, node);
    }
    return SnippetStorage.isServedBy(guest, used, inventory)
        ? Objects.requireNonNullElse(SnippetStorage.choose(inventory, guest, node), used)
        : used;
  }

  /** Returns why the files can't be planned; null if they can. */
  public @Nullable String obstacle() {
    for (GuestFile file : entry.files().all()) {
      if (file.digest().isEmpty()) {
        return "its "
            + file.role().shown()
            + " needs an entry in a manifest folder that has "
            + file.path();
      }
      if (storage(file) == null) {
        return "its " + file.role().shown() + " " + SnippetStorage.missing(inventory, node);
      }
    }
    return null;
  }

  /** Returns the entry with the settings that name its files. */
  public DesiredGuest resolved() {
    var settings = new TreeMap<>(entry.settings());
    for (String key : List.of(FileRole.CLOUD_INIT_KEY, FileRole.HOOK_KEY)) {
      List<GuestFile> files = entry.files().only(key::equals).all();
      List<FileRole> dropped = dropped().filter(role -> role.key().equals(key)).toList();
      if (files.isEmpty() && dropped.isEmpty()) {
        continue;
      }
      String value =
          settings.containsKey(key)
              ? Setting.values(settings).get(key)
              : entry.others() == DesiredGuest.Others.REMOVE ? null : present(key);
      for (FileRole role : dropped) {
        value = role.replacedIn(value, null);
      }
      for (GuestFile file : files) {
        value =
            file.role().replacedIn(value, file.volume(Objects.requireNonNull(storage(file)).id()));
      }
      settings.put(key, value == null ? new Setting.Unset() : Setting.of(value));
    }
    return entry.withSettings(settings);
  }

  /** Returns the roles in which the guest has a file of PIVM's that its entry takes away. */
  private Stream<FileRole> dropped() {
    return entry.files().removed().stream()
        .filter(role ->
            FileRole.ownName(role.volumeIn(present(role.key()))) != null
                && role.volumeIn(Setting.values(entry.settings()).get(role.key())) == null);
  }

  /** Returns options under which the dropped parts of {@code cicustom} are removed. */
  public PlanOptions dropping(PlanOptions options) {
    SortedSet<String> parts =
        dropped().map(FileRole::planned).collect(Collectors.toCollection(TreeSet::new));
    return parts.isEmpty()
        ? options
        : options.with(options.before().withParts(Map.of(entry.vmid(), parts)));
  }

  /** Returns the places of the files that the guest already names. */
  public List<HostingFacts.Listing> listings() {
    return entry.files().all().stream()
        .filter(this::isNamed)
        .flatMap(file -> Stream.ofNullable(storage(file)))
        .flatMap(storage -> places(storage).stream())
        .toList();
  }

  /** Returns a field for each file whose copy somebody has edited on a node. */
  public List<FieldChange> edited(GuestFileFacts facts) {
    List<FieldChange> fields = new ArrayList<>();
    for (GuestFile file : entry.files().all()) {
      Storage storage = isNamed(file) ? storage(file) : null;
      List<String> nodes = new ArrayList<>();
      for (HostingFacts.Listing place :
          storage == null ? List.<HostingFacts.Listing>of() : places(storage)) {
        GuestFileFacts.Copy copy =
            facts.snippets().get(place) instanceof Reading.Known(var held)
                ? held.get(file.name())
                : null;
        if (copy != null && !copy.holds(file)) {
          nodes.add("edited on " + place.node());
        }
      }
      if (!nodes.isEmpty()) {
        fields.add(new FieldChange(file.role().copy(), String.join(", ", nodes), file.path()));
      }
    }
    return fields;
  }

  private boolean isNamed(GuestFile file) {
    return guest != null && file.isIn(present(file.role().key()));
  }

  /**
   * Every node gets its copy, since a guest that has moved only misses a file at its next cold
   * start.
   */
  private List<HostingFacts.Listing> places(Storage storage) {
    return inventory.nodes().keySet().stream()
        .filter(one -> SnippetStorage.isWritable(storage, inventory, one))
        .sorted(Comparator.comparing(one -> !one.equals(node)))
        .limit(storage.shared() ? 1 : Long.MAX_VALUE)
        .map(one -> new HostingFacts.Listing(storage.id(), one, SetupSnippet.CONTENT))
        .toList();
  }

  /** Variant that leaves the edited copies which the folder keeps. */
  public GuestPlan added(GuestPlan plan, PlanOptions options, ComparedObject compared) {
    if (!plan.obstacles().isEmpty()
        || (plan.steps().isEmpty() && (guest == null || plan.unknown() != null))) {
      return plan;
    }
    var copies = new Copies(plan, options);
    for (GuestFile file : entry.files().all()) {
      Storage storage = Objects.requireNonNull(storage(file));
      boolean active =
          node == null
              ? !places(storage).isEmpty()
              : SnippetStorage.isWritable(storage, inventory, node);
      if (guest == null
          || (!file.volume(storage.id()).equals(file.role().volumeIn(present(file.role().key())))
              && attaches(plan, file))) {
        if (!active) {
          return GuestPlan.unknown(
              entry.asSubject(),
              file.path() + " can't be copied now, because " + storage.id() + " is not active");
        }
        copies.copy(
            file, storage, places(storage).stream().map(HostingFacts.Listing::node).toList());
      } else if (isNamed(file) && !compared.keeps(file.role().copy())) {
        copies.check(file, storage);
      }
    }
    return copies.result();
  }

  private static boolean attaches(GuestPlan plan, GuestFile file) {
    return plan.steps().stream()
        .anyMatch(step ->
            step.operation() instanceof Operation.Configure change
                && file.isIn(Setting.values(change.set()).get(file.role().key())));
  }

  /** Collects what the files add to a plan. */
  private final class Copies {
    private final GuestPlan plan;
    private final PlanOptions options;
    private final StepChain chain;
    private final List<FieldChange> fields = new ArrayList<>();
    private final List<MarkedNote> notes = new ArrayList<>();
    private @Nullable UnreadPart unread;

    Copies(GuestPlan plan, PlanOptions options) {
      this.plan = plan;
      this.options = options;
      this.unread = plan.unknown();
      this.chain =
          new StepChain(
              entry.vmid(), guest == null ? plan.steps().getFirst().node() : guest.node());
    }

    void copy(GuestFile file, Storage storage, List<String> nodes) {
      chain.add(
          "copy-" + file.role().field().getLast().replace('_', '-'),
          new GuestFileOperation.PutFile(
              entry.type(),
              entry.vmid(),
              Objects.requireNonNullElse(entry.hostname(), ""),
              storage.id(),
              file,
              nodes),
          ChangeEffect.NONE);
    }

    void check(GuestFile file, Storage storage) {
      // Offline nodes are reported for the whole plan.
      SnippetStorage.unwritable(storage, inventory)
          .filter(one -> storage.shared() ? one.equals(node) : inventory.online(one))
          .findFirst()
          .ifPresent(one -> unchecked(file, one, storage.id() + " is not active"));
      List<String> nodes = new ArrayList<>();
      List<String> faults = new ArrayList<>();
      for (HostingFacts.Listing place : places(storage)) {
        Reading<Map<String, GuestFileFacts.Copy>> reading = options.files().snippets().get(place);
        if (reading instanceof Reading.Unreadable(String reason, _)) {
          unchecked(file, place.node(), reason);
        } else if (reading instanceof Reading.Known(var held)) {
          GuestFileFacts.Copy copy = held.get(file.name());
          if (copy == null || !copy.holds(file)) {
            nodes.add(place.node());
            faults.add((copy == null ? "missing on " : "edited on ") + place.node());
          }
        }
      }
      if (nodes.isEmpty()) {
        return;
      }
      String path = file.role().copy();
      FieldSelection requested = options.fields().ofGuest(entry.vmid());
      if (RequestedEntry.isWhole(requested)
          || requested.has(path)
          || requested.has(file.role().planned())) {
        fields.add(new FieldChange(path, String.join(", ", faults), file.path()));
        copy(file, storage, nodes);
      } else {
        fields.add(ManualChanges.kept(path, String.join(", ", faults), file.path()));
      }
    }

    private void unchecked(GuestFile file, String where, String reason) {
      unread =
          unread != null
              ? unread
              : new UnreadPart(
                  entry.asSubject(),
                  "its copy of " + file.path() + " on " + where + " can't be checked: " + reason);
    }

    GuestPlan result() {
      List<Step> steps = new ArrayList<>(chain.steps());
      for (Step step : plan.steps()) {
        steps.add(
            chain.isEmpty() || !step.after().isEmpty()
                ? step
                : step.requiring(List.of(chain.steps().getLast().id())));
      }
      notes.addAll(FileNotes.of(steps, guest, inventory));
      return new GuestPlan(
          fields.isEmpty() && notes.isEmpty() ? plan.change() : change(), steps, List.of(), unread);
    }

    private Change change() {
      Change was =
          plan.change() != null
              ? plan.change()
              : new Change(
                  ObjectKind.GUESTS,
                  Objects.requireNonNull(guest).asSubject(),
                  chain.node(),
                  ChangeAction.REPORT,
                  "drift",
                  List.of(),
                  List.of());
      boolean onlyFiles = plan.steps().isEmpty() && !chain.isEmpty();
      return (onlyFiles ? was.asDrift() : was)
          .withFields(Stream.concat(was.fields().stream(), fields.stream()).toList())
          .withNotes(notes.stream().map(MarkedNote::text).toList(), notes);
    }
  }
}
