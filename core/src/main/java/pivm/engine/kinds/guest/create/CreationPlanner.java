package pivm.engine.kinds.guest.create;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.CloudInitSetup;
import pivm.engine.kinds.guest.change.FilePlanner;
import pivm.engine.kinds.guest.change.FirstSetup;
import pivm.engine.kinds.guest.change.GuestPlan;
import pivm.engine.kinds.guest.change.PlacementPlanner;
import pivm.engine.kinds.guest.change.StorageLanes;
import pivm.engine.kinds.guest.change.TemplateSetup;
import pivm.engine.kinds.guest.compare.BootOrder;
import pivm.engine.kinds.guest.compare.NewGuestSettings;
import pivm.engine.kinds.guest.compare.RawLineComparison;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.boot.Logins;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredGuest.Power;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.DueWork;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ImageOffers;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.MarkedNote.Mark;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.move.NodePlacement;
import pivm.engine.rails.prediction.PredictedGuest;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Plans the creation of declared guests that don't exist. A single instance plans all guests of a
 * run, one after the other.
 */
public final class CreationPlanner {
  /**
   * Keys that Proxmox automatically sets on new guests (qemu-server, src/PVE/API2/Qemu.pm;
   * pve-container, src/PVE/API2/LXC.pm).
   */
  private static final List<String> GENERATED_KEYS =
      List.of("boot", "machine", "smbios1", "vmgenid", "swap");

  private static final String TAGS = "tags";

  private final Inventory inventory;
  private final PlanOptions options;
  private final NodeLimits limits;

  /** Memory allocated to the guests planned so far, in bytes by node. */
  private final Map<String, Long> promised = new HashMap<>();

  /** Number of guests that PIVM has chosen to place on each node. */
  private final Map<String, Integer> spread = new HashMap<>();

  /** The predicted state of the guests after this plan is applied, by VMID. */
  private final Map<Integer, Supplier<ObservedGuest>> predictions = new HashMap<>();

  /** Declared guests that this plan can't create. */
  private final Set<Integer> missing = new HashSet<>();

  public CreationPlanner(Inventory inventory, PlanOptions options) {
    this.inventory = inventory;
    this.options = options;
    this.limits = new NodeLimits(inventory);
  }

  /** Records the planned state of an existing guest. */
  public void altered(DesiredGuest guest, ObservedGuest observed, List<Step> steps) {
    // This is computed lazily, because most guests have no steps and are not clone sources.
    predictions.put(guest.vmid(), () -> PredictedGuest.changed(guest, observed, steps));
  }

  /** Returns the plan, or only its obstacles if the resulting guest would be inconsistent. */
  public GuestPlan checked(GuestPlan plan, DesiredGuest guest) {
    return plan.steps().isEmpty()
        ? plan
        : GuestConsistencyCheck.checked(plan, guest, predicted(guest.vmid()), inventory);
  }

  /** Predicts a guest's state after this plan; null if the plan doesn't include the guest. */
  private @Nullable ObservedGuest predicted(int vmid) {
    Supplier<ObservedGuest> outcome = predictions.get(vmid);
    return outcome == null ? null : outcome.get();
  }

  public GuestPlan plan(DesiredGuest guest) {
    boolean sourceless =
        SecretVariables.areIn(guest.settings()) && SecretVariables.in(guest.creation()).isEmpty();
    GuestPlan plan =
        sourceless
            ? GuestPlan.obstacle(
                guest.asSubject(),
                "its env has secrets whose sources its entry doesn't name; declare env as an object")
            : checked(planned(marked(SecretVariables.leftOut(guest))), guest);
    if (plan.steps().isEmpty()) {
      missing.add(guest.vmid());
    }
    return plan;
  }

  /** A template says in its description that it is unfinished until its setup has run. */
  private DesiredGuest marked(DesiredGuest guest) {
    if (!guest.isTemplateWithSetup()) {
      return guest;
    }
    ObservedGuest source = guest.origin() instanceof Origin.Clone clone ? source(clone) : null;
    return DueWork.TEMPLATE.declaredIn(guest, source == null ? null : source.value(DueWork.KEY));
  }

  private @Nullable ObservedGuest source(Origin.Clone origin) {
    ObservedGuest planned = predicted(origin.source());
    return planned == null ? inventory.guest(origin.source()) : DueWork.done(planned);
  }

  private static boolean starts(DesiredGuest guest) {
    return guest.power() == Power.RUNNING || guest.isTemplateWithSetup();
  }

  private GuestPlan planned(DesiredGuest guest) {
    return switch (guest.origin()) {
      case Origin.Existing _ -> lostAdoptedGuest(guest);
      case Origin.Clone clone -> clone(guest, clone);
      case Origin.ContainerTemplate(String volume) -> make(guest, volume);
      case Origin.Iso(String volume) -> make(guest, volume);
      case Origin.DiskImage(String volume) -> make(guest, volume);
      case Origin.Blank _ -> make(guest, null);
      case Origin.Image _ -> fromImage(guest);
      case Origin.Named named -> lacking(guest, named);
    };
  }

  private static GuestPlan lacking(DesiredGuest guest, Origin.Named named) {
    Origin.Named.Lack lack =
        Objects.requireNonNullElse(
            named.lack(),
            new Origin.Named.Lack("its template " + named.name() + " wasn't looked up", true));
    return lack.unread()
        ? GuestPlan.unknown(guest.asSubject(), lack.reason())
        : GuestPlan.obstacle(guest.asSubject(), lack.reason());
  }

  private GuestPlan fromImage(DesiredGuest guest) {
    String obstacle = options.images().obstacle(guest.vmid());
    if (obstacle != null) {
      return GuestPlan.obstacle(guest.asSubject(), obstacle);
    }
    ImageOffers.Offer offer = options.images().of(guest.vmid());
    if (!(offer instanceof ImageOffers.Current)) {
      return GuestPlan.unknown(
          guest.asSubject(),
          "its image can't be pulled now: "
              + (offer instanceof ImageOffers.Unanswered(String reason, _)
                  ? reason
                  : "its registry wasn't asked"));
    }
    return make(guest, null);
  }

  /**
   * Handles an adopted guest that no longer exists. Its entry doesn't contain an image or template
   * to create it from.
   */
  private GuestPlan lostAdoptedGuest(DesiredGuest guest) {
    String choice =
        "restore it from a backup, if there is one (pivm guest restore "
            + guest.vmid()
            + "), add a template to its entry, or remove the entry from the manifest (pivm guest"
            + " remove "
            + guest.vmid()
            + ")";
    var change =
        new Change(
            ObjectKind.GUESTS,
            guest.asSubject(),
            null,
            ChangeAction.GONE,
            "gone",
            List.of(),
            List.of(choice + options.guests().hint(guest.vmid())));
    return new GuestPlan(change, List.of(), List.of(), null);
  }

  private GuestPlan make(DesiredGuest guest, @Nullable String volume) {
    String storage =
        NewGuestSettings.choosesStorage(guest)
            ? DefaultStorage.of(guest, NewGuestSettings.DEFAULT_GIB * Size.GIB, inventory)
            : null;
    SortedMap<String, Setting> settings = NewGuestSettings.of(guest, storage);
    settings.remove(GuestConfig.RAW);
    var checks = new StorageChecks(guest, inventory);
    String awaited = volume == null ? null : options.incoming().awaited().get(volume);
    if (volume != null && awaited != null && checks.isMissing(volume)) {
      return GuestPlan.unknown(
          guest.asSubject(),
          "its image " + volume + " is declared but can't be downloaded now: " + awaited);
    }
    List<Obstacle> obstacles = checks.problems(settings, volume);
    if (!obstacles.isEmpty()) {
      return new GuestPlan(null, List.of(), obstacles, null);
    }
    long memory = memory(settings);
    NodeChoice choice = nodeChoice(guest).choose(settings, volume, starts(guest) ? memory : 0);
    if (choice.problem() != null) {
      return choice.problem();
    }
    var chain = new StepChain(guest.vmid(), choice.node());
    create(guest, settings, volume, chain);
    growImported(guest, settings, chain);
    complete(guest, settings, chain);
    List<FieldChange> fields = CreationFields.of(guest, settings);
    RawLineComparison.ofNew(guest, chain, fields, obstacles);
    ObservedGuest predicted =
        withRawLines(
            guest,
            PredictedGuest.created(guest, chain.node(), generatedSettings(guest.type()), settings));
    finish(guest, predicted, chain, memory, fields, obstacles);
    predictions.put(guest.vmid(), () -> predicted);
    List<MarkedNote> chosen =
        storage == null
            ? List.of()
            : List.of(
                MarkedNote.of(
                    "no storage declared: its disk goes to "
                        + storage
                        + ", which supports snapshots",
                    Mark.PROMINENT));
    return created(
        guest, choice, chain, fields, obstacles, awaiting(volume, choice.node()), chosen);
  }

  private void create(
      DesiredGuest guest,
      SortedMap<String, Setting> settings,
      @Nullable String volume,
      StepChain chain) {
    ContainerImageOperation.PullImage pull =
        options.images().of(guest.vmid()) instanceof ImageOffers.Current current
            ? options.images().pull(guest.vmid(), current)
            : null;
    var parameters =
        new CreationParameters(guest, inventory, settings)
            .parameters(pull == null ? volume : pull.archive());
    if (tagsLater(guest)) {
      parameters.remove(TAGS);
    }
    SortedMap<String, String> later = new TreeMap<>();
    if (pull != null) {
      chain.add("pull", pull, ChangeEffect.NONE);
      later.putAll(Setting.values(settings));
      later.keySet().retainAll(Set.of(ImageMark.ENV, "entrypoint", "cmode"));
      parameters.keySet().removeAll(later.keySet());
    }
    chain.add(
        "create",
        new Operation.Create(guest.type(), guest.vmid(), parameters),
        ChangeEffect.NONE,
        0,
        new StorageLanes(inventory, chain.node()).allocated(guest.type(), settings));
    if (pull != null) {
      chain.add(
          "mark-image",
          new ContainerImageOperation.MarkImage(guest.vmid(), pull.image(), later),
          ChangeEffect.NONE);
    }
  }

  /**
   * Returns placeholders for the settings that Proxmox adds to new guests, so that they can be
   * removed from a clone whose entry declares them as unset.
   */
  private static Map<String, String> generatedSettings(GuestType type) {
    return type == GuestType.LXC
        ? Map.of("swap", "512")
        : Map.of("boot", BootOrder.UNKNOWN, "smbios1", "uuid=00000000-0000-4000-8000-000000000000");
  }

  /** Returns the step that downloads the image; empty if the image is already on the storage. */
  private List<String> awaiting(@Nullable String volume, String node) {
    return volume == null || options.incoming().steps(volume, node).isEmpty()
        ? List.of()
        : List.of("created once " + volume + " exists");
  }

  /**
   * Adds a step that runs after the guest is created. The step removes any of Proxmox's default
   * keys that the entry declares as unset. For a VM, it also sets the password. Proxmox stores a
   * password in clear text if it is passed at creation, but as a hash if it is set later
   * (qemu-server, src/PVE/API2/Qemu.pm update_vm_api).
   */
  private void complete(DesiredGuest guest, Map<String, Setting> settings, StepChain chain) {
    var generatedKeys = new TreeSet<String>();
    for (String key : GENERATED_KEYS) {
      if (guest.settings().get(key) instanceof Setting.Unset) {
        generatedKeys.add(key);
      }
    }
    var set = new TreeMap<String, Setting>();
    Setting password = settings.get(CreationParameters.PASSWORD);
    if (password != null) {
      set.put(CreationParameters.PASSWORD, password);
    }
    Setting tags = settings.get(TAGS);
    if (tags != null && tagsLater(guest)) {
      set.put(TAGS, tags);
    }
    if (!generatedKeys.isEmpty() || !set.isEmpty()) {
      chain.add(
          "configure",
          new Operation.Configure(guest.type(), guest.vmid(), set, generatedKeys),
          ChangeEffect.NONE);
    }
  }

  /** Privileges on a pool only count for a guest's tags once the guest is in that pool. */
  private boolean tagsLater(DesiredGuest guest) {
    return !inventory.rights().has("/vms/" + guest.vmid(), "VM.Config.Options")
        && inventory.rights().hasOnAny("/pool", "VM.Config.Options");
  }

  /** An imported disk has the size of its image, so it is grown to the declared size afterwards. */
  private static void growImported(
      DesiredGuest guest, Map<String, Setting> settings, StepChain chain) {
    settings.forEach((name, setting) -> {
      if (setting instanceof Setting.Value(String text)
          && DiskSetting.isDisk(guest.type(), name)
          && DiskSetting.parse(guest.type(), name, text)
              instanceof DiskSetting.Import(_, Long bytes, _, _)
          && bytes != null) {
        chain.add(
            "grow-" + name,
            new Operation.Resize(guest.type(), guest.vmid(), name, bytes),
            ChangeEffect.NONE);
      }
    });
  }

  private GuestPlan clone(DesiredGuest guest, Origin.Clone origin) {
    if (missing.contains(origin.source())) {
      return GuestPlan.unknown(
          guest.asSubject(),
          "its template " + origin.source() + " is declared but can't be created now");
    }
    ObservedGuest source = source(origin);
    var cloning =
        new ClonePlanner(
            guest,
            origin,
            inventory,
            source == null || predicted(origin.source()) != null
                ? source
                : options.files().completed(source));
    List<Obstacle> obstacles = new ArrayList<>(cloning.problems());
    obstacles.addAll(new StorageChecks(guest, inventory).problems(guest.settings(), null));
    if (!obstacles.isEmpty()) {
      return new GuestPlan(null, List.of(), obstacles, null);
    }
    String sourceNode = cloning.sourceNode();
    if (sourceNode == null) {
      return GuestPlan.offline(
          guest.asSubject(), "the node of its template " + origin.source() + " is offline");
    }
    Setting declared = guest.settings().get("memory");
    long memory =
        declared == null
            ? cloning.sourceMemory()
            : memory(new TreeMap<>(Map.of("memory", declared)));
    NodeChoice choice =
        guest.node() != null || cloning.reachesOtherNodes()
            ? nodeChoice(guest)
                .choose(cloning.withInheritedDevices(), null, starts(guest) ? memory : 0)
            : nodeChoice(guest).only(sourceNode, cloning.withInheritedDevices());
    if (choice.problem() != null) {
      return choice.problem();
    }
    var chain = new StepChain(guest.vmid(), sourceNode);
    List<FieldChange> fields = new ArrayList<>();
    cloning.steps(chain, choice.node(), fields, obstacles);
    ObservedGuest predicted = cloning.predictClone(chain.node());
    finish(guest, predicted, chain, memory, fields, obstacles);
    predictions.put(guest.vmid(), () -> predicted);
    return created(guest, choice, chain, fields, obstacles, List.of(), cloning.notes(predicted));
  }

  private NodeChoice nodeChoice(DesiredGuest guest) {
    return new NodeChoice(
        guest,
        FilePlanner.withFilesOf(guest, inventory),
        options.policy(),
        placedSoFar(guest),
        limits);
  }

  private NodePlacement.Allocations placedSoFar(DesiredGuest guest) {
    return new NodePlacement.Allocations(
        promised, guest.nodePolicy() == DesiredGuest.NodePolicy.PACK ? Map.of() : spread);
  }

  private void finish(
      DesiredGuest guest,
      ObservedGuest predicted,
      StepChain chain,
      long memory,
      List<FieldChange> fields,
      List<Obstacle> obstacles) {
    var secrets = new TreeMap<String, Setting>(SecretVariables.missing(guest, null));
    if (!secrets.isEmpty()) {
      chain.add(
          "secrets",
          new Operation.Configure(guest.type(), guest.vmid(), secrets, new TreeSet<>()),
          ChangeEffect.NONE);
    }
    if (guest.power() == Power.TEMPLATE && !starts(guest)) {
      chain.add(
          "template",
          new Operation.ConvertToTemplate(guest.type(), guest.vmid()),
          ChangeEffect.NONE);
      fields.add(new FieldChange("template", null, "1"));
    }
    if (starts(guest)) {
      CloudInitSetup.plan(guest, predicted.config(), inventory, chain, obstacles);
    }
    new PlacementPlanner(guest, chain, inventory, fields, obstacles).keep();
    limits.place(guest, chain.node());
    if (guest.node() == null) {
      spread.merge(chain.node(), 1, Integer::sum);
    }
    if (starts(guest)) {
      chain.add(
          "start",
          new Operation.Start(guest.type(), guest.vmid()),
          ChangeEffect.NONE,
          memory,
          Set.of());
      if (guest.power() == Power.RUNNING) {
        fields.add(new FieldChange("power", null, "running"));
        promised.merge(chain.node(), memory, Long::sum);
      }
      FirstSetup.plan(guest, predicted.config(), chain, fields, obstacles);
    }
    if (guest.isTemplateWithSetup()) {
      fields.removeIf(field -> field.path().equals(DueWork.KEY));
      CreationFields.add(fields, DueWork.KEY, DueWork.finished(guest, null));
      TemplateSetup.finish(
          guest,
          Objects.requireNonNull(predicted.config()),
          memory,
          options,
          chain,
          fields,
          obstacles);
    }
  }

  private static GuestPlan created(
      DesiredGuest guest,
      NodeChoice choice,
      StepChain chain,
      List<FieldChange> fields,
      List<Obstacle> obstacles,
      List<String> first,
      List<MarkedNote> chosen) {
    List<String> notes = new ArrayList<>(first);
    List<MarkedNote> marked = new ArrayList<>(chosen);
    chosen.forEach(note -> notes.add(note.text()));
    if (!choice.reason().isEmpty()) {
      notes.add(choice.reason());
    }
    notes.addAll(lostVolumes(guest));
    if (guest.setup() != null
        && guest.power() != Power.RUNNING
        && guest.power() != Power.TEMPLATE) {
      notes.add(
          "not started, so its setup doesn't run; once the guest is running, run: pivm guest setup "
              + guest.vmid());
    }
    if (guest.isTemplateWithSetup()) {
      var once =
          MarkedNote.of(
              "it runs for its setup, and is then shut down and made a template", Mark.PROMINENT);
      notes.add(once.text());
      marked.add(once);
    }
    // Unlike a VM's, a container's console needs no login, so this is only a hint.
    if (guest.type() == GuestType.LXC && Logins.areMissing(guest)) {
      String hint = Logins.MISSING + "log in with 'pivm guest console " + guest.vmid() + "'";
      notes.add(hint);
      marked.add(
          new MarkedNote(hint, Logins.MISSING + "use pivm guest console", Set.of(Mark.PROMINENT)));
    }
    Change change =
        new Change(
            ObjectKind.GUESTS,
            guest.asSubject(),
            choice.node(),
            ChangeAction.CREATE,
            "declared",
            fields,
            notes,
            marked);
    return new GuestPlan(change, obstacles.isEmpty() ? chain.steps() : List.of(), obstacles, null);
  }

  /** Returns notes about the detached volumes that were destroyed along with the guest. */
  private static List<String> lostVolumes(DesiredGuest guest) {
    List<String> lost = new ArrayList<>();
    guest
        .settings()
        .forEach((key, setting) -> {
          if (key.startsWith("unused") && setting instanceof Setting.Value(String volume)) {
            lost.add(
                key
                    + " is not re-created, so the data on the detached volume "
                    + volume
                    + " will be lost");
          }
        });
    return lost;
  }

  private static long memory(Map<String, Setting> settings) {
    Long bytes =
        ConfiguredMemory.bytes(
            settings.get("memory") instanceof Setting.Value(String text) ? text : null);
    return bytes == null ? 0 : bytes;
  }

  private static ObservedGuest withRawLines(DesiredGuest guest, ObservedGuest made) {
    List<String> lines = RawLines.declared(guest);
    GuestConfig config = made.config();
    return lines == null || config == null ? made : made.withConfig(RawLines.in(config, lines));
  }
}
