package pivm.cli.guests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.EditFlow;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.FirewallLikeness;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.CurrentValues;
import pivm.engine.model.manifest.edit.GuestLikeness;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.edit.NewGuestDefaults;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.EditRun;
import pivm.engine.orders.ManifestHome;
import pivm.engine.orders.assistant.AssistantEdits;
import pivm.engine.orders.edit.ManifestCopy;
import pivm.engine.plan.FoundImage;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.plan.stored.NextIdRange;
import pivm.engine.plan.stored.ReservedVmids;
import pivm.engine.rails.Actor;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.rule.AutoName;
import pivm.engine.request.Request;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * {@code pivm guest add web-1 --image debian-13}: creates a guest that the user can log in to,
 * given only a name and an image. The guest is added to the manifest once the user has agreed, and
 * is then created like any other.
 */
final class NewGuest {

  private static final String VMID = "[1-9]\\d{2,8}";
  private static final String NOT_ADDED = "It wasn't added to the manifest either.";

  private final CommandCall call;
  private final ManifestHome home;
  private final boolean byAssistant;
  private final boolean byVmid;
  private final List<String> typed;

  /** The VMID that the user has chosen; 0 for the next free one. */
  private final int chosen;

  /** The VMID that this command has reserved; 0 for none. */
  private int reserved;

  private String name;
  private GuestType type;

  /** The fields that are copied from another guest. */
  private final SequencedMap<String, String> copied = new LinkedHashMap<>();

  NewGuest(CommandCall call, ManifestHome home, String nameOrVmid, List<String> typed) {
    this.typed = new ArrayList<>(typed);
    this.call = call;
    this.home = home;
    this.byAssistant = Actors.of(call.shell()) instanceof Actor.Assistant;
    this.byVmid = nameOrVmid.matches(VMID);
    this.chosen = chosenVmid(byVmid ? nameOrVmid : null);
    String named = byVmid ? take("hostname=.+") : nameOrVmid;
    if (named == null) {
      throw call.parsed().usage("the new guest needs a name: add hostname=NAME");
    }
    this.name = named;
    this.type =
        call.parsed().has("--vm") || typed.contains("type=vm") ? GuestType.QEMU : GuestType.LXC;
    if (!name.matches("[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?")) {
      throw call.parsed().usage(name + " is neither a VMID nor a valid guest name");
    }
  }

  private int chosenVmid(@Nullable String first) {
    String vmid = first;
    for (String field; (field = take("(?i)vmid=.*")) != null; vmid = field) {
      if (!field.matches(VMID)) {
        throw call.parsed()
            .usage(
                "vmid must be a number from 100 to 999999999; leave it out for the next free one");
      }
      if (vmid != null && !vmid.equals(field)) {
        throw call.parsed()
            .usage("the new guest has two VMIDs, " + vmid + " and " + field + "; give only one");
      }
    }
    return vmid == null ? 0 : Integer.parseInt(vmid);
  }

  ExitCode make() throws IOException, InterruptedException {
    ExitCode exit = ExitCode.FAILED;
    try {
      exit = attempt();
      return exit;
    } finally {
      if (exit != ExitCode.DONE && reserved != 0 && !home.proposes() && !call.isDryRun()) {
        release();
      }
    }
  }

  /** The next attempt gets the same VMID, unless a guest or an entry has it by now. */
  private void release() {
    try (ClusterManager manager = call.manager()) {
      new ReservedVmids(manager.context().store()).release(reserved, TimeSource.system().now());
    } catch (PivmException | ProxmoxException | UncheckedIOException unreachable) {
      // The reservation expires by itself.
    }
  }

  private ExitCode attempt() throws IOException, InterruptedException {
    String word =
        call.parsed().has("--image") ? null : take("template=([^:]*[A-Za-z][^:]*|oci:.+)");
    String image = call.parsed().has("--image") ? call.parsed().text("--image") : word;
    String like = call.parsed().given("--like");
    String source = source();
    String file = image == null && like == null ? take("template=.+:.+\\..+") : null;
    if (image == null && like == null && source == null && file == null) {
      throw call.parsed()
          .usage(
              "adding a guest by name requires --image, such as --image debian-13, or template=VMID for a clone");
    }
    int vmid;
    boolean again;
    CloneSnapshot snapshot = null;
    FoundImage found;
    Workspace workspace = home.newest();
    if (!home.proposes()) {
      // Check the manifest before connecting to the cluster.
      GuestManifests.of(workspace).main();
    }
    try (ClusterManager manager = ClusterManager.open(workspace, call.caller())) {
      Inventory seen = seen(manager);
      Integer waiting = byAssistant && !home.proposes() ? waiting(manager, seen) : null;
      vmid = waiting == null ? free(manager, seen) : waiting;
      again = waiting != null;
      name = byAssistant ? AutoName.closest(name, vmid) : name;
      String template = like == null ? file : copy(manager, like);
      FoundImage named =
          source == null
              ? named(manager, seen, image == null ? template : word, image != null, workspace)
              : null;
      if (named != null && NewGuestDefaults.isClone(named.volume())) {
        source = named.volume();
      }
      if (source != null) {
        ObservedGuest cloned =
            NamedGuest.in(seen, Integer.parseInt(source), manager.connection().place());
        type = cloned.type();
        ObservedGuest read = manager.connection().observer().guest(cloned.vmid());
        GuestConfig config = read == null ? null : read.config();
        if (config != null) {
          typed.addAll(0, CurrentValues.forClone(config, typed));
          if (type == GuestType.LXC
              && read != null
              && read.running()
              && !byAssistant
              && !OwnSnapshot.forClone(vmid).equals(config.value("parent"))) {
            snapshot = new CloneSnapshot(call, cloned.vmid(), vmid);
          }
        }
        if (byAssistant && !cloned.tags().isEmpty()) {
          copied.putIfAbsent("options.tags", String.join(";", cloned.tags()));
        }
        found = named == null ? new FoundImage(source, null) : named;
      } else if (named != null) {
        found = named;
      } else if (image != null) {
        found = manager.image(image, type, node(workspace));
      } else if (template != null) {
        found = new FoundImage(template, null);
      } else {
        throw call.parsed()
            .usage(
                "the entry of "
                    + like
                    + " doesn't specify an image; add one, such as --image debian-13");
      }
    }
    List<ManifestChange> changes = changes(workspace, vmid, found, again);
    if (home.proposes()) {
      call.printProgress(
          "This cluster follows a git repository, so the new guest is proposed as a change to that repository:");
      return new ProposalPrinter(call).send(home, changes, "Add " + name);
    }
    if (snapshot == null) {
      return create(changes, vmid, found);
    }
    try (ManifestCopy draft = home.draft(changes)) {
      try (ClusterManager drafted = ClusterManager.open(draft.workspace(), call.caller())) {
        Optional<ExitCode> refused =
            snapshot.refusal(
                drafted, request(vmid, found, isOnNewVnet(drafted, entry(changes, vmid))));
        if (refused.isPresent()) {
          return refused.get();
        }
      }
    }
    ExitCode exit = snapshot.take();
    if (exit != ExitCode.DONE) {
      return exit;
    }
    try {
      exit = create(changes, vmid, found);
    } finally {
      if (!snapshot.delete() && exit == ExitCode.DONE) {
        exit = ExitCode.PARTLY_DONE;
      }
    }
    return exit;
  }

  /**
   * Returns null unless the word names a guest or a declared image, which then sets the type.
   *
   * @param asImage true if a stored or well-known image goes before all but a declared template
   */
  private @Nullable FoundImage named(
      ClusterManager manager,
      Inventory seen,
      @Nullable String word,
      boolean asImage,
      Workspace workspace)
      throws IOException {
    if (word == null || !Origin.Named.is(word)) {
      return null;
    }
    TemplateNames names = manager.declared().templates(seen.guests());
    GuestType suited =
        type == GuestType.LXC && !fields().contains("type=lxc") ? names.typeOf(word, type) : type;
    TemplateNames.Meaning meaning = names.find(word, suited, node(workspace));
    boolean declared =
        suited == type
            && (meaning instanceof TemplateNames.Image
                || (meaning instanceof TemplateNames.Source source
                    && source.declared()
                    && source.template()));
    if (asImage && !declared && !(meaning instanceof TemplateNames.Unknown)) {
      try {
        return manager.image(word, type, node(workspace));
      } catch (PivmException noSuchImage) {
        // Then the name has no other meaning.
      }
    }
    type = suited;
    return FoundImage.named(word, meaning);
  }

  private ExitCode create(List<ManifestChange> changes, int vmid, FoundImage found)
      throws IOException, InterruptedException {
    if (call.isDryRun()) {
      return EditFlow.preview(call, home, changes, List.of());
    }
    // A single file has no draft, and no timer. A person approves an assistant's guest by its
    // entry.
    boolean drafts =
        !byAssistant
            && new Prompt(call).present()
            && Files.isDirectory(call.workspace().selectedManifests());
    try (ClusterManager manager = call.manager();
        ManifestCopy draft = drafts ? home.draft(changes) : null) {
      boolean withSdn = isOnNewVnet(manager, entry(changes, vmid));
      var flow = new ApplyFlow(call, manager, request(vmid, found, withSdn)).silentOnSuccess();
      if (!withSdn) {
        flow.speltOut();
      }
      if (draft != null && !flow.agreesTo(draft)) {
        call.printProgress(NOT_ADDED);
        return flow.shown();
      }
      var edit =
          draft != null
              ? new EditRun(draft)
              : new EditRun(call.workspace(), changes, byAssistant && call.parsed().has("--yes"));
      try {
        return apply(flow.declaring(edit), manager, vmid);
      } finally {
        if (edit.isTakenBack()) {
          call.printProgress(NOT_ADDED);
        }
      }
    }
  }

  private DesiredGuest entry(List<ManifestChange> changes, int vmid) throws IOException {
    return Objects.requireNonNull(
        new ManifestTexts(call.workspace()).apply(changes).guests().guest(vmid));
  }

  /** Returns the guest that the same command has declared for approval; null if there is none. */
  private @Nullable Integer waiting(ClusterManager manager, Inventory seen) {
    DesiredState declared = manager.declared().guests();
    Set<Integer> edited = new AssistantEdits(manager.context().store()).open(declared).keySet();
    return declared.guests().stream()
        .filter(entry ->
            edited.contains(entry.vmid())
                && (chosen == 0 || chosen == entry.vmid())
                && seen.guest(entry.vmid()) == null
                && AutoName.closest(name, entry.vmid()).equals(entry.hostname()))
        .map(DesiredGuest::vmid)
        .findFirst()
        .orElse(null);
  }

  /**
   * Removes the typed field that matches a pattern, and returns its value; null if there is none.
   */
  private @Nullable String take(String pattern) {
    String field = typed.stream().filter(one -> one.matches(pattern)).findFirst().orElse(null);
    typed.removeIf(one -> one.equals(field));
    return field == null ? null : field.substring(field.indexOf('=') + 1);
  }

  /** Returns the VMID of the guest to clone; null if the command names none. */
  private @Nullable String source() {
    return typed.stream()
        .filter(field -> field.startsWith("template="))
        .map(field -> field.substring("template=".length()))
        .filter(NewGuestDefaults::isClone)
        .findFirst()
        .orElse(null);
  }

  /** Copies the fields of another guest, and returns its template; null if it has none. */
  private @Nullable String copy(ClusterManager manager, String like) {
    DesiredGuest model = manager.declared().guests().guest(manager.guest(like));
    if (model == null) {
      throw call.parsed()
          .usage(like + " is not in any manifest; import it first: pivm import " + like);
    }
    type = model.type();
    copied.putAll(GuestLikeness.of(model));
    copied.putAll(FirewallLikeness.of(manager, model));
    return copied.remove("template");
  }

  /** Returns the copied fields, followed by the fields given on the command line. */
  private List<String> fields() {
    List<String> fields = new ArrayList<>();
    copied.forEach((field, value) -> fields.add(field + "=" + value));
    fields.addAll(typed);
    return fields;
  }

  /** Returns null if the plan chooses the node. */
  private @Nullable String node(Workspace workspace) throws IOException {
    return fields().reversed().stream()
        .filter(field -> field.matches("node=.+"))
        .map(field -> field.substring("node=".length()))
        .findFirst()
        .orElse(GuestManifests.of(workspace).defaults().declared().get("node"));
  }

  /**
   * If no storage has the image yet, the image is declared too, so that the same run downloads it.
   */
  private List<ManifestChange> changes(
      Workspace workspace, int vmid, FoundImage image, boolean again) throws IOException {
    List<ManifestChange> changes = new ArrayList<>();
    if (again) {
      changes.add(new ManifestChange.RemoveGuests(vmid));
    }
    if (image.declaration() != null) {
      changes.add(ManifestChange.AddImage.of(image.declaration()));
    }
    NewGuestDefaults defaults = GuestManifests.of(workspace).defaults();
    Json.Obj entry =
        Json.object()
            .put("type", type.manifestName())
            .put("vmid", vmid)
            .put("hostname", name)
            .put("template", image.template())
            .put("state", "running")
            .build();
    List<String> fields = new ArrayList<>();
    SequencedMap<String, String> usual = defaults.of(type, image.volume(), fields());
    new DefaultLogin(call, type, image.volume(), fields(), defaults).addTo(usual);
    usual.forEach((field, value) -> fields.add(field + "=" + value));
    fields.addAll(fields());
    changes.add(new ManifestChange.AddGuest(entry, fields));
    if (byAssistant) {
      changes.add(new ManifestChange.SetFields(vmid, List.of("options.tags=+" + AutoName.TAG)));
    }
    return home.completed(workspace, changes, call.isDryRun());
  }

  private static Inventory seen(ClusterManager manager) {
    return manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
  }

  private int free(ClusterManager manager, Inventory seen) {
    VisibilityNote.requireFullVisibility(
        seen, manager.connection().user(), "No VMID can be assigned");
    Set<Integer> taken = new HashSet<>(seen.guests().keySet());
    taken.addAll(seen.cluster().claims().keySet());
    manager.declared().guests().guests().forEach(one -> taken.add(one.vmid()));
    if (taken.contains(chosen)) {
      throw new PivmException(
          byVmid ? ExitCode.FAILED : ExitCode.WRONG_USAGE,
          List.of(
              "VMID " + chosen + " is taken. Nothing was changed.", "For a free one: pivm next-id"),
          null);
    }
    if (chosen != 0) {
      return chosen;
    }
    NextIdRange range = NextIdRange.of(call.settings(), manager.connection().proxmox());
    Duration reservationTime = home.reservation(call.isDryRun());
    int vmid =
        new ReservedVmids(manager.context().store())
            .take(range, taken, TimeSource.system().now(), reservationTime);
    reserved = vmid;
    return vmid;
  }

  private Request request(int vmid, FoundImage image, boolean withSdn) {
    var resources = new TreeSet<ResourceKind<?>>(List.of(ResourceKinds.GUESTS));
    if (image.declaration() != null) {
      resources.add(ResourceKinds.IMAGES);
    }
    if (withSdn) {
      SdnRows.FAMILY.rows().forEach(row -> resources.add(ResourceKinds.of(row)));
    }
    return new Request.Reconcile(
        resources, new TreeSet<>(List.of(vmid)), SelectedResources.network(call));
  }

  private ExitCode apply(ApplyFlow flow, ClusterManager manager, int vmid)
      throws InterruptedException {
    Instant began = TimeSource.system().now();
    ExitCode exit = flow.apply();
    DesiredGuest guest =
        exit == ExitCode.DONE
            ? manager.declared().templates(Map.of()).sketched().guest(vmid)
            : null;
    if (guest == null) {
      return exit;
    }
    if (guest.power() == DesiredGuest.Power.RUNNING) {
      new FirstLogin(call, manager, guest).print(began);
    } else if (call.output().json()) {
      call.output().json(Json.object().put("vmid", vmid).build());
    } else {
      call.output().line(name + " was created as guest " + vmid + ", and isn't running.");
    }
    return exit;
  }

  /** True if the guest's network is declared, but doesn't exist yet. */
  private boolean isOnNewVnet(ClusterManager manager, DesiredGuest guest) {
    var reader =
        new CollectionReading(manager.connection().proxmox(), manager.connection().observer());
    return NetworkCard.of(type, Setting.values(guest.settings())).stream()
        .flatMap(card -> Stream.ofNullable(card.bridge()))
        .anyMatch(bridge ->
            manager.declared().of(ResourceKinds.of(SdnRows.VNETS)).objects().containsKey(bridge)
                && reader.object(SdnRows.VNETS, bridge) == null);
  }
}
