package pivm.cli.guests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.collection.BackupJobMembers;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.NewerKeys;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.Workspace;
import pivm.gitops.proposal.GitProposals;
import pivm.gitops.proposal.Proposals;
import pivm.proxmox.ProxmoxException;

/**
 * {@code pivm guest add} and {@code guest set}: edit a guest's entry and leave the rest of the
 * manifest unchanged.
 */
public final class GuestAddCommand implements Command {
  public static final String FIELDS =
      "fields as in the manifest: memory=2048 storage=local-lvm:12 options.onboot=1;"
          + " memory=+256 adds to the declared value; FIELD= removes a field";

  private final boolean add;
  private final FollowedCluster followed;

  GuestAddCommand(boolean add, FollowedCluster followed) {
    this.add = add;
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters("VMID|NAME FIELD=VALUE", 1, Integer.MAX_VALUE, FIELDS);
    if (!add) {
      options.connection().manifest();
      return;
    }
    options
        .value("--image", "IMAGE", "create the guest now, from an image such as debian-13")
        .value(
            "--like",
            "GUEST",
            "create the guest now, copying the sizes, networks, setup and ssh keys of a declared guest")
        .flag("--vm", "with --image: create a VM instead of a container");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    if (add && !call.parsed().parameters().getFirst().matches("\\d+")) {
      return new NewGuest(call, followed.proposals(call)).make();
    }
    if (add && call.parsed().has("--like")) {
      throw call.parsed().usage("--like needs a name for the new guest, not a VMID");
    }
    if (fields(call).isEmpty()) {
      throw call.parsed().usage("FIELD=VALUE is missing");
    }
    List<String> guest = call.parsed().parameters().subList(0, 1);
    GitProposals git = followed.proposals(call);
    if (git != null) {
      return propose(call, git, guest);
    }
    if (add || GuestChoice.isPlain(guest)) {
      return edit(call, new TreeSet<>(List.of(call.parsed().vmid(0))));
    }
    SortedSet<Integer> chosen;
    try (ClusterManager manager = call.manager()) {
      chosen = manager.guests(guest);
    }
    return edit(call, chosen);
  }

  private ManifestChange change(CommandCall call, SortedSet<Integer> vmids) {
    return add
        ? new ManifestChange.AddGuest(vmids.first(), fields(call))
        : new ManifestChange.SetFields(vmids, fields(call));
  }

  /** If the cluster follows git, changes are possible only through the repository. */
  private ExitCode propose(CommandCall call, GitProposals git, List<String> guest)
      throws IOException, InterruptedException {
    Workspace newest = git.newest();
    SortedSet<Integer> vmids;
    try (ClusterManager manager = ClusterManager.open(newest, call.caller())) {
      vmids = add ? new TreeSet<>(List.of(call.parsed().vmid(0))) : manager.guests(guest);
    }
    String title = guest.getFirst() + ": " + String.join(" ", fields(call));
    Proposals.Draft draft =
        git.draft(
            List.of(change(call, vmids)),
            add ? "Add guest " + title : title,
            Actors.of(call.shell()));
    call.printProgress(
        "This cluster follows a git repository, so the change is proposed in that repository:");
    return new ProposalPrinter(call).send(git, draft);
  }

  /** Returns the command that copies a guest's current settings to the manifest. */
  static String adopting(@Nullable GitProposals git, int vmid) {
    return (git == null ? "pivm import " : "pivm gitops update ") + vmid;
  }

  private ExitCode edit(CommandCall call, SortedSet<Integer> vmids) throws IOException {
    List<ManifestChange> changes = actualTags(call, vmids);
    changes.add(change(call, vmids));
    ManifestTexts.write(call.workspace(), changes);
    int vmid = vmids.first();
    Path file = Objects.requireNonNull(GuestManifests.of(call.workspace()).declaring(vmid));
    call.output()
        .line(
            (add ? "Added to " : "Set in ")
                + call.shell().relative(file)
                + ". Next: pivm plan, then "
                + (followed.repository(call) == null
                    ? "pivm apply."
                    : "commit and push it, because the cluster follows git."));
    DesiredGuest entry =
        ManifestReader.read(file.toString(), Files.readString(file)).value().guest(vmid);
    if (!add && fields(call).contains("backup_job=")) {
      call.printProgress(BackupJobMembers.STILL_LISTED);
    }
    boolean moves = fields(call).stream().anyMatch(field -> field.startsWith("node="));
    if (!add && moves && entry != null && entry.node() != null && !entry.pinned()) {
      call.printProgress(
          "the \"node\" field only applies to new guests, so this guest stays where it is. To move it:"
              + " pivm guest migrate "
              + call.parsed().parameters().getFirst()
              + " "
              + entry.node());
    }
    return ExitCode.DONE;
  }

  public static List<String> fields(CommandCall call) {
    List<String> words = call.parsed().parameters();
    return words.subList(1, words.size());
  }

  /** Declares the tags that guests have, so that adding one doesn't remove the others. */
  private static List<ManifestChange> actualTags(CommandCall call, SortedSet<Integer> vmids) {
    List<ManifestChange> changes = new ArrayList<>();
    List<String> relative = fields(call).stream().filter(EntryFields::isRelative).toList();
    if (relative.isEmpty()) {
      return changes;
    }
    List<DesiredGuest> entries =
        GuestManifests.of(call.workspace())
            .read(NewerKeys.of(call.workspace()))
            .value()
            .only(vmids)
            .guests()
            .stream()
            .filter(entry -> EntryFields.needActualTags(entry, relative))
            .toList();
    if (entries.isEmpty()) {
      return changes;
    }
    try (ClusterManager manager = call.manager()) {
      for (DesiredGuest entry : entries) {
        ObservedGuest seen = manager.connection().observer().guest(entry.vmid());
        if (seen != null && !seen.tags().isEmpty()) {
          changes.add(
              new ManifestChange.SetFields(
                  entry.vmid(), List.of("options.tags=" + String.join(";", seen.tags()))));
        }
      }
    } catch (PivmException | ProxmoxException unread) {
      call.printReason(
          "warning: the guest's tags can't be read, so the next apply removes any that its entry lacks.");
    }
    return changes;
  }
}
