package pivm.cli.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.KeepFlow;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.kind.Adoption;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.Importing;
import pivm.engine.orders.Keeping;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.orders.keep.UnappliedEdits;

/**
 * {@code pivm import}: adds existing guests and other objects to manifests. Changes nothing on
 * Proxmox.
 */
public final class ImportCommand implements Command {
  private static final String DISCARD = "--discard-edits";

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST|KIND[/ID]",
            0,
            Integer.MAX_VALUE,
            "guests, kinds of resources or .fw files to import or update (default: all guests that aren't in a manifest; at a terminal, all changes in Proxmox)")
        .flag(ObjectsImport.ALL, "also import firewall, " + ClusterCollections.words())
        .flag(
            "-y --yes", "without names: also write changes in Proxmox to existing entries, unasked")
        .flag(DISCARD, "also overwrite the named entries' edits that aren't applied yet")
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
    if (call.parsed().has(DISCARD) && call.parsed().parameters().isEmpty()) {
      throw call.parsed().usage(DISCARD + " needs the names of guests or objects");
    }
    TerraformHandover terraform = TerraformHandover.of(call);

    ManifestHome git = call.parsed().has("--print") ? null : call.followed().proposals();
    if (git != null) {
      if (terraform != null || call.parsed().has("--minimal")) {
        throw new PivmException(
            ExitCode.WRONG_USAGE,
            "This cluster follows git. Run this command in a clone of the repository, then commit and push the changed files.");
      }
      try (Manager manager = git.open()) {
        return write(call, manager, null, git);
      }
    }
    // Check the manifests first: guests in an invalid manifest would otherwise be imported again.
    call.declared();
    if (!call.parsed().has("--print")) {
      GuestManifests.of(call.workspace()).main();
    }
    try (Manager manager = call.manager()) {
      if (!isPlain(call)
          || call.output().json()
          || !(new Prompt(call).present() || call.parsed().has("--yes"))
          || declaresNothing(manager)
          || !manager.ask(Keeping.POSSIBLE)) {
        return write(call, manager, terraform, null);
      }
      boolean keeps = FolderKeys.keeps(call.settings());
      // Other folders get their new guests without a question.
      boolean hasNew =
          !keeps
              && manager.ask(new InventoryQuery.Listed()).stream()
                  .anyMatch(one -> manager.declared().guests().guest(one.vmid()) == null);
      ExitCode exit = hasNew ? write(call, manager, null, null) : ExitCode.DONE;
      ExitCode rest = KeepFlow.catchUp(call, manager, keeps);
      if (rest == null && !hasNew) {
        call.output().line("Nothing to import: no change in Proxmox is waiting for the manifests.");
      }
      return rest == null ? exit : ExitCode.of(List.of(exit, rest));
    }
  }

  static boolean isPlain(CommandCall call) {
    return call.parsed().parameters().isEmpty()
        && call.parsed().given(TerraformHandover.OPTION) == null
        && Stream.of(ObjectsImport.ALL, "--minimal", "--print").noneMatch(call.parsed()::has);
  }

  static boolean declaresNothing(Manager manager) {
    return manager.declared().guests().guests().isEmpty()
        && ResourceKinds.COLLECTIONS.stream()
            .allMatch(kind -> manager.declared().ifValid(kind).isEmpty());
  }

  /**
   * @param git set if the import is proposed
   */
  private static ExitCode write(
      CommandCall call,
      Manager manager,
      @Nullable TerraformHandover terraform,
      @Nullable ManifestHome git)
      throws IOException, InterruptedException {
    var report = new ImportReport();
    var guests = new GuestsImport(call, manager, report);
    ObjectsImport objects = ObjectsImport.of(call, manager);
    SortedSet<Integer> words = guests.named(objects.guestWords());
    ObservationRequest wanted = objects.needs(words);
    Inventory inventory =
        git != null
            ? manager.ask(new InventoryQuery(wanted))
            : manager.ask(
                FirewallAdoption.observing(terraform == null ? wanted : wanted.andOthers()));
    VisibilityNote.warn(call, inventory, manager);
    SortedSet<Integer> named = terraform == null ? words : terraform.guests(inventory);
    boolean byName = !named.isEmpty() || !objects.guestWords().isEmpty();
    List<ObservedGuest> ready =
        objects.withGuests() ? guests.ready(inventory, byName ? named : null) : List.of();
    var vmids = new TreeSet<>(ready.stream().map(ObservedGuest::vmid).toList());
    List<ResourceKind<?>> updated =
        objects.named().stream().<ResourceKind<?>>map(ObjectName::kind).toList();
    UnappliedEdits found = manager.ask(UnappliedEdits.of(updated, vmids));
    // A handover proves that the entries match their guests.
    UnappliedEdits edits =
        call.parsed().has(DISCARD) || terraform != null ? found.discarded() : found;
    boolean prints = call.parsed().has("--print");

    if (!prints && git == null) {
      found.requireOwnCluster(vmids);
    }
    List<Adoption> kinds = objects.read(manager, inventory, newcomers(manager, ready), edits);
    if (git != null) {
      return propose(call, git, objects.withGuests() ? vmids : null, kinds);
    }
    kinds.forEach(one -> report.objects(one.kind().word(), one.ids()));
    if (exit(kinds) == ExitCode.DONE && !objects.withGuests() && !report.hasObjects()) {
      call.printProgress("Nothing to import.");
    }
    // What is committed at once gets no notes that nobody has asked for.
    ImportedFields fields =
        !byName && FolderKeys.commits(call.settings())
            ? edits.rest().withoutNotes(vmids)
            : edits.rest();
    Importing.Result result =
        manager.carryOut(
            new Importing(
                inventory,
                edits,
                kinds,
                objects.withGuests()
                    ? new ManifestChange.AsItRuns(vmids, call.parsed().has("--minimal"), fields)
                    : null,
                byName,
                !prints));
    objects.print(kinds.stream().filter(Importing::precedesGuests).toList(), result);
    if (objects.withGuests()) {
      guests.print(result, inventory, byName, fields);
    }
    objects.print(kinds.stream().filter(one -> !Importing.precedesGuests(one)).toList(), result);
    ExitCode exit = ExitCode.of(List.of(exit(kinds), guests.exit()));
    if (prints) {
      return exit;
    }
    edits
        .sentences(objects.named(), vmids)
        .forEach(
            one -> call.printProgress("note: " + one + " To overwrite it, add " + DISCARD + "."));

    exit = terraform == null ? exit : terraform.prove(named);
    if (call.output().json()) {
      call.output().json(report.form(terraform == null ? null : terraform.form()));
    }
    return exit;
  }

  /** Returns the guests that this import gives their first entry. */
  private static List<ObservedGuest> newcomers(Manager manager, List<ObservedGuest> ready) {
    return ready.stream()
        .filter(one -> manager.declared().guests().guest(one.vmid()) == null)
        .toList();
  }

  /**
   * If the cluster follows git, changes are possible only through the repository.
   *
   * @param guests null if the command concerns none
   */
  private static ExitCode propose(
      CommandCall call, ManifestHome git, @Nullable SortedSet<Integer> guests, List<Adoption> kinds)
      throws InterruptedException {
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
    List<String> counts = new ArrayList<>(found.stream().map(Adoption::count).toList());
    List<ManifestChange> changes = new ArrayList<>();
    found.stream().filter(Importing::precedesGuests).forEach(one -> changes.addAll(one.changes()));
    if (guests != null && !guests.isEmpty()) {
      counts.addFirst(CountedNouns.of(guests.size(), "guest"));
      changes.add(new ManifestChange.AsItRuns(guests));
    }
    found.stream()
        .filter(one -> !Importing.precedesGuests(one))
        .forEach(one -> changes.addAll(one.changes()));
    if (counts.isEmpty()) {
      if (exit(kinds) == ExitCode.DONE) {
        call.output()
            .line(
                guests != null
                    ? "Nothing to import: every visible guest is in git."
                    : "Nothing to import.");
      }
      return exit(kinds);
    }
    call.printProgress(
        "This cluster follows a git repository, so the import is proposed as a change to that repository:");
    String title = "Import " + String.join(", ", counts);
    return ExitCode.of(List.of(exit(kinds), new ProposalPrinter(call).send(git, changes, title)));
  }

  private static ExitCode exit(List<Adoption> kinds) {
    return kinds.stream().allMatch(Adoption::complete) ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }
}
