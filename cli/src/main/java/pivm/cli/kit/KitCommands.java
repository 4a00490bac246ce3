package pivm.cli.kit;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.ReadOnlyStore;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.procedures.kit.KitDestination;
import pivm.engine.procedures.kit.KitRecord;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.kit.KitRun;

/** The commands of the recovery kit, and what they share. */
public final class KitCommands {
  private KitCommands() {}

  public static List<CommandEntry> entries() {
    return List.of(
        CommandEntry.of(
            "kit",
            "write the recovery kit, which a rebuild needs",
            "One file with backup keys, logins, the repository and the cluster's configuration, encrypted for the offline key of pivm secret init. Run it as root on a node or over ssh, and keep the file off the cluster.",
            KitCommand::new,
            "pivm kit --to backup@nas:kits",
            "write it over ssh",
            "pivm kit --sheet",
            "the sheet to print"),
        CommandEntry.of(
            "kit verify",
            "prove that your offline key opens a kit",
            "Checks every byte, in memory. It needs no cluster.",
            KitVerifyCommand::new,
            "pivm kit verify",
            "type the key from paper",
            "pivm kit verify /mnt/usb --key key.txt",
            "a kit in that folder"),
        CommandEntry.of(
            "kit renew",
            "write new kits if something has changed",
            "Covers every cluster that this machine manages. Once kit.to is set, pivm setup adds a timer that runs it.",
            KitRenewCommand::new,
            "pivm kit renew",
            "what the timer does"),
        CommandEntry.of(
            "kit unpack",
            "get the repository out of a kit",
            "Unpacks the manifests and their history, but not the cluster's secrets.",
            KitUnpackCommand::new,
            "pivm kit unpack /mnt/usb infra",
            "into the new folder infra"));
  }

  /** Returns the destinations of all clusters that this machine manages. */
  public static List<KitDestination> allDestinations(CommandCall call) {
    return Stream.concat(
            destinations(call, null).stream(),
            new ManagedClusters(call.workspace())
                .selected().stream().flatMap(one -> destinations(call, one).stream()))
        .distinct()
        .toList();
  }

  /** A cluster without destinations of its own uses this machine's. */
  static List<KitDestination> destinations(CommandCall call, @Nullable ManagedCluster followed) {
    List<KitDestination> own =
        KitDestination.of(
            followed == null ? call.settings() : followed.settings().uncheckedSettings());
    Workspace here = call.workspace();
    return !own.isEmpty()
        ? own
        : KitDestination.of(
            here.option(Workspace.CLUSTER) == null
                ? call.settings()
                : here.with(here.directory(), here.environment(), Map.of()).uncheckedSettings());
  }

  static KitRecord last(CommandCall call, String advice) {
    return ReadOnlyStore.of(call)
        .records()
        .ask(KitRun.LAST)
        .orElseThrow(() ->
            new PivmException(
                ExitCode.FAILED, "This machine knows no kit of the cluster.", advice));
  }
}
