package pivm.cli.gitops;

import java.util.Comparator;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.NameList;
import pivm.engine.report.TextTable;
import pivm.engine.store.RecordCodec;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.fleet.Roster;
import pivm.proxmox.json.Json;

/** {@code pivm managers}: lists the managers that share a database, and their clusters. */
final class ManagersCommand implements Command {
  private static final int MOST_NAMED = 6;

  @Override
  public void declare(CommandOptions options) {
    options.connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    Roster roster = Roster.of(call.workspace());
    if (roster == null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "This machine shares its clusters with no other manager, because store.url isn't set.",
          "To list its clusters: pivm gitops status");
    }

    List<String> names =
        new ManagedClusters(call.workspace())
            .selected().stream().map(ManagedCluster::name).toList();
    List<String> unassigned =
        names.stream().filter(name -> roster.managerOf(name).isEmpty()).toList();
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("format", 1)
                  .put("managers", Json.array(roster.managers(), one -> form(one, roster)))
                  .put("unassigned", RecordCodec.COMMON.json(unassigned))
                  .build());
    } else {
      call.output().line(headline(roster, names, unassigned));
      table(call, roster);
    }
    return unassigned.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }

  private static String headline(Roster roster, List<String> names, List<String> unassigned) {
    if (roster.managers().isEmpty()) {
      return "No manager is running. To start one: pivm serve";
    }
    if (!unassigned.isEmpty()) {
      return "No manager has " + NameList.some(unassigned, MOST_NAMED) + " at the moment.";
    }
    return names.size() == 1
        ? names.getFirst() + " is with " + roster.managerOf(names.getFirst()) + "."
        : CountedNouns.of(roster.managers().size(), "manager has", "managers share")
            + " "
            + CountedNouns.of(names.size(), "cluster")
            + ".";
  }

  private static void table(CommandCall call, Roster roster) {
    if (roster.managers().isEmpty()) {
      return;
    }
    TextTable.Builder table = TextTable.of("Manager", "Version", "Since", "Page", "Clusters");
    roster.managers().stream()
        .sorted(Comparator.comparing(Roster.Manager::name))
        .forEach(one -> {
          List<String> own = roster.clustersOf(one);
          table.row(
              one.name(),
              one.version(),
              call.output().dates().moment(one.since()),
              one.page(),
              own.isEmpty() ? "none" : NameList.some(own, MOST_NAMED));
        });
    call.output().line("");
    call.output().table(table.build());
  }

  private static Json form(Roster.Manager manager, Roster roster) {
    return Json.object()
        .put("name", manager.name())
        .put("version", manager.version())
        .put("since", manager.since().toString())
        .put("zone", manager.zone())
        .put("page", manager.page())
        .put("clusters", RecordCodec.COMMON.json(roster.clustersOf(manager)))
        .build();
  }
}
