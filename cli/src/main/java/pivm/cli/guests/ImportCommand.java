package pivm.cli.guests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.adopt.AppliedEntries;
import pivm.engine.kinds.guest.adopt.EntryUpdate;
import pivm.engine.kinds.guest.adopt.GuestAdoption;
import pivm.engine.kinds.guest.adopt.GuestImport;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.approval.DeclaredStore;
import pivm.engine.manager.connection.NewerKeys;
import pivm.engine.manager.edit.FirewallAdoption;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.manager.kind.Adoption;
import pivm.engine.manager.kind.KindContract;
import pivm.engine.manager.query.NamedGuest;
import pivm.engine.memory.FieldSet;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.report.SameReasons;
import pivm.engine.run.history.SyncedValues;
import pivm.engine.store.Store;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.ManifestEditLock;
import pivm.engine.workspace.ManifestVersions;
import pivm.engine.workspace.Workspace;
import pivm.gitops.proposal.GitProposals;

/**
 * {@code pivm import}: adds existing guests and other objects to manifests. Changes nothing on
 * Proxmox.
 */
public final class ImportCommand implements Command {
  private final FollowedCluster followed;

  public ImportCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST|KIND[/ID]",
            0,
            Integer.MAX_VALUE,
            "guests, kinds of resources or .fw files to import or update (default: all guests that aren't in a manifest)")
        .flag(ObjectsImport.ALL, "also import firewall, " + ClusterCollections.words())
        .flag("--minimal", "only write names, VMIDs and sizes")
        .flag("--print --dry-run", "only print the entries")
        .value(
            TerraformHandover.OPTION,
            "STATE",
            "import the guests in this Terraform or OpenTofu state")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    TerraformHandover terraform = TerraformHandover.of(call);

    GitProposals git = call.parsed().has("--print") ? null : followed.proposals(call);
    if (git != null) {
      if (terraform != null || call.parsed().has("--minimal")) {
        throw new PivmException(
            ExitCode.WRONG_USAGE,
            List.of(
                "This cluster follows git. Run this command in a clone of the repository, then commit and push the changed files."),
            null);
      }
      return propose(call, git);
    }
    // Check the manifests first: guests in an invalid manifest would otherwise be imported again.
    call.declared();
    if (!call.parsed().has("--print")) {
      GuestManifests.of(call.workspace()).main();
    }
    Inventory inventory;
    Store store;
    SortedSet<Integer> named;
    ObjectsImport objects;
    List<Adoption> kinds;
    try (ClusterManager manager = call.manager()) {
      store = manager.context().store();
      objects = ObjectsImport.of(call, manager);

      SortedSet<Integer> words = manager.guests(objects.guestWords());
      inventory = new FirewallAdoption(manager).observe(new ObservationRequest(words, true, null));
      VisibilityNote.warn(call, inventory, manager.connection().user());
      named = terraform == null ? words : terraform.guests(inventory);
      kinds =
          objects.read(
              manager,
              inventory,
              objects.withGuests() ? newcomers(inventory, call.workspace(), named) : List.of());
    }
    var report = new ImportReport();
    kinds.forEach(one -> report.objects(one.kind().word(), one.ids()));
    ExitCode exit = exit(kinds);
    objects.write(kinds.stream().filter(ObjectsImport::precedesGuests).toList());
    if (exit == ExitCode.DONE && !objects.withGuests() && !report.hasObjects()) {
      call.printProgress("Nothing to import.");
    }
    if (objects.withGuests()) {
      exit =
          ExitCode.of(
              List.of(
                  exit,
                  ManifestEditLock.withLock(
                      call.workspace(), () -> adopt(call, store, inventory, named, report))));
    }
    objects.write(kinds.stream().filter(one -> !ObjectsImport.precedesGuests(one)).toList());
    if (call.parsed().has("--print")) {
      return exit;
    }
    // No undo may take an import for the edit that its request has applied.
    new ManifestVersions(call.workspace())
        .add(ManifestVersion.Event.of(ManifestVersion.Cause.COMPARISON, FieldSet.ALL));
    exit = terraform == null ? exit : terraform.prove(named);
    if (call.output().json()) {
      call.output().json(report.form(terraform == null ? null : terraform.form()));
    }
    return exit;
  }

  /** Returns the guests that this import gives their first entry. */
  private static List<ObservedGuest> newcomers(
      Inventory inventory, Workspace workspace, SortedSet<Integer> named) throws IOException {
    Set<Integer> declared = GuestListCommand.declared(workspace);
    return chosen(inventory, declared, named).stream()
        .filter(guest -> !declared.contains(guest.vmid()) && notNow(guest) == null)
        .toList();
  }

  /** If the cluster follows git, changes are possible only through the repository. */
  private static ExitCode propose(CommandCall call, GitProposals git)
      throws IOException, InterruptedException {
    Workspace newest = git.newest();
    var guests = new TreeSet<Integer>();
    boolean withGuests;
    List<Adoption> kinds;
    try (ClusterManager manager = ClusterManager.open(newest, call.caller())) {
      ObjectsImport objects = ObjectsImport.of(call, manager);

      withGuests = objects.withGuests();
      SortedSet<Integer> named = manager.guests(objects.guestWords());
      Inventory inventory =
          manager.connection().observer().observe(ObservationRequest.everything());
      VisibilityNote.warn(call, inventory, manager.connection().user());
      kinds =
          objects.read(
              manager, inventory, withGuests ? newcomers(inventory, newest, named) : List.of());

      for (ObservedGuest guest :
          withGuests
              ? chosen(inventory, GuestListCommand.declared(newest), named)
              : List.<ObservedGuest>of()) {
        String reason = notNow(guest);
        if (reason == null) {
          guests.add(guest.vmid());
        } else {
          call.shell().err().println("left out: " + guest.subject() + ": " + reason);
        }
      }
      Adoption ofGuests =
          KindContract.of(ResourceKinds.GUESTS)
              .adopt(
                  manager,
                  new Adoption.Scope(
                      inventory,
                      guests.stream().map(String::valueOf).collect(Collectors.joining(",")),
                      Adoption.Depth.VALUES,
                      true,
                      List.of(),
                      false));
      kinds = Stream.concat(Stream.of(ofGuests), kinds.stream()).toList();
    }
    Predicate<Adoption> copies =
        one -> one.changes().stream().anyMatch(ManifestChange.AddFile.class::isInstance);
    if (kinds.stream().anyMatch(copies)) {
      call.shell()
          .err()
          .println(
              "left out: the nodes' files, which you should read before others can; import them in a clone of the repository");
    }
    List<Adoption> found =
        kinds.stream().filter(copies.negate().and(one -> !one.ids().isEmpty())).toList();
    if (found.isEmpty()) {
      if (exit(kinds) == ExitCode.DONE) {
        call.output()
            .line(
                withGuests
                    ? "Nothing to import: every visible guest is in git."
                    : "Nothing to import.");
      }
      return exit(kinds);
    }
    call.printProgress(
        "This cluster follows a git repository, so the import is proposed as a change to that repository:");
    List<ManifestChange> changes = new ArrayList<>();
    found.stream()
        .sorted(Comparator.comparing(one -> !ObjectsImport.precedesGuests(one)))
        .forEach(one -> changes.addAll(one.changes()));
    String title =
        "Import " + found.stream().map(Adoption::count).collect(Collectors.joining(", "));
    return ExitCode.of(
        List.of(
            exit(kinds),
            new ProposalPrinter(call)
                .send(git, git.draft(changes, title, Actors.of(call.shell())))));
  }

  private static ExitCode exit(List<Adoption> kinds) {
    return kinds.stream().allMatch(Adoption::complete) ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  /** Reads the manifests again, because another import may have finished in the meantime. */
  private static ExitCode adopt(
      CommandCall call,
      Store store,
      Inventory inventory,
      SortedSet<Integer> named,
      ImportReport report)
      throws IOException {
    Set<Integer> declared = GuestListCommand.declared(call.workspace());
    var taken = new TreeSet<Integer>();
    var left = new ArrayList<String>();
    for (ObservedGuest guest : chosen(inventory, declared, named)) {
      String reason = notNow(guest);
      if (reason == null) {
        taken.add(guest.vmid());
      } else {
        left.add(guest.subject() + ": " + reason);
        report.left(guest.vmid(), reason);
      }
    }
    left.forEach(line -> call.shell().err().println("left out: " + line));
    var texts = new ManifestTexts(call.workspace(), _ -> inventory);
    texts.apply(new ManifestChange.AsItRuns(taken, call.parsed().has("--minimal")));
    if (!call.parsed().has("--print")) {
      texts.write();
    }
    for (var updated : texts.updates().entrySet()) {
      printUpdated(
          call, texts, Objects.requireNonNull(inventory.guest(updated.getKey())), updated, report);
    }
    GuestAdoption adoption = texts.adoption();
    if (texts.updates().isEmpty() || adoption != null) {
      printAdopted(
          call,
          store,
          adoption == null
              ? new GuestAdoption(List.of(), inventory, GuestImport.Form.COMPLETE)
              : adoption,
          report);
    }
    return left.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private static void printUpdated(
      CommandCall call,
      ManifestTexts texts,
      ObservedGuest guest,
      Map.Entry<Integer, EntryUpdate.Result> updated,
      ImportReport report)
      throws IOException {
    EntryUpdate.Result result = updated.getValue();
    if (call.parsed().has("--print")) {
      call.output().text(result.text());
      return;
    }
    Path file = Objects.requireNonNull(texts.declaring(guest.vmid()));
    result
        .left()
        .forEach(path ->
            call.printProgress("warning: " + guest.subject() + ": " + path + " still differs"));
    report.updated(file, guest.vmid(), result);
    if (call.output().json()) {
      return;
    }
    call.output()
        .line(
            result.changed().isEmpty()
                ? guest.subject()
                    + (result.left().isEmpty()
                        ? " already matches its entry."
                        : " keeps its entry as it is.")
                : "Updated "
                    + guest.subject()
                    + " in "
                    + call.shell().relative(file)
                    + ": "
                    + String.join(", ", result.changed()));
  }

  /** Returns the reason why a guest can't be imported now; null if it can. */
  private static @Nullable String notNow(ObservedGuest guest) {
    if (guest.isBeingCreated()) {
      return "it has the lock \""
          + guest.lock()
          + "\", so it is still being created; import it when its task has finished";
    }
    int ownerVmid = DiskKeeper.ownerVmid(guest);
    if (ownerVmid != 0 && DiskKeeper.isInRestore(guest)) {
      return "it is left over from an interrupted restore; to finish that: pivm resume";
    }
    if (ownerVmid != 0) {
      return "it is left over from an interrupted re-creation; to finish re-creating it: pivm guest recreate "
          + ownerVmid;
    }
    return guest.config() == null ? "its configuration could not be read" : null;
  }

  private static List<ObservedGuest> chosen(
      Inventory inventory, Set<Integer> declared, SortedSet<Integer> named) {
    if (named.isEmpty()) {
      return inventory.guests().values().stream()
          .filter(guest -> !declared.contains(guest.vmid()) && !guest.rehearsalCopy())
          .toList();
    }
    var chosen = new ArrayList<ObservedGuest>();
    for (int vmid : named) {
      chosen.add(NamedGuest.in(inventory, vmid));
    }
    return chosen;
  }

  /**
   * Records that the imported entries describe their guests completely. Without this record, if a
   * value is deleted from an entry, the next plan asks before removing it from the guest.
   */
  private static void remember(CommandCall call, Store store, GuestAdoption adoption) {
    try {
      new DeclaredStore(store).change(before -> AppliedEntries.imported(before, adoption.guests()));
      SyncedValues.record(store, adoption.guests(), List.of());
    } catch (UncheckedIOException unwritable) {
      call.printProgress("warning: " + unwritable.getMessage() + ".");
    }
  }

  private static void printAdopted(
      CommandCall call, Store store, GuestAdoption adoption, ImportReport report)
      throws IOException {
    SameReasons.ofLines(adoption.notes()).forEach(note -> call.printProgress("note: " + note));
    if (call.parsed().has("--print")) {
      call.output().text(adoption.standaloneManifest());
      return;
    }
    Path file = GuestManifests.of(call.workspace()).main();
    String next =
        "pivm plan, which shows no differences for "
            + (adoption.guests().size() == 1 ? "this guest" : "these guests");
    if (!adoption.guests().isEmpty()) {
      remember(call, store, adoption);
      GuestAdoption.Result result =
          adoption.readBack(Files.readString(file), NewerKeys.of(call.workspace()));
      SameReasons.ofLines(result.kept()).forEach(line -> call.printProgress("warning: " + line));
      SameReasons.ofLines(result.differing())
          .forEach(line -> call.printProgress("warning: " + line));
      next = result.differing().isEmpty() ? next : "pivm plan, to see the differences";
    }
    report.imported(file, adoption.guests());
    if (!call.output().json()) {
      call.output()
          .line(
              adoption.guests().isEmpty()
                  ? (report.hasObjects() ? "No guest" : "Nothing")
                      + " to import: every visible guest is in a manifest. To update an existing entry, name its guest or kind."
                  : "Imported "
                      + CountedNouns.of(adoption.guests().size(), "guest")
                      + " into "
                      + call.shell().relative(file)
                      + ". Next: "
                      + next
                      + ".");
    }
  }
}
