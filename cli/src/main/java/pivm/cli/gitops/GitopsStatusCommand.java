package pivm.cli.gitops;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.plan.books.GitSource;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.Following;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.agent.SyncStatus;
import pivm.gitops.cluster.ManagedCluster;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** {@code pivm gitops status}: shows the sync status of clusters. */
public final class GitopsStatusCommand implements Command {
  private static final int SHORT = 7;

  @Override
  public void declare(CommandOptions options) {
    options.connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    List<ManagedCluster> clusters = ClusterSelection.here(call).some();
    return clusters.size() == 1
        ? show(call, clusters.getFirst())
        : overview(call, clusters.stream().map(ClusterAgentState::of).toList());
  }

  /** A cluster and the state of its agent. The state is null if it can't be read. */
  private record ClusterAgentState(ManagedCluster cluster, @Nullable AgentState state) {
    static ClusterAgentState of(ManagedCluster cluster) {
      try {
        return new ClusterAgentState(cluster, cluster.records().ask(AgentState.stored()));
      } catch (ProxmoxException | PivmException away) {
        return new ClusterAgentState(cluster, null);
      }
    }

    SyncStatus status() {
      return state == null
          ? SyncStatus.of(SyncStatus.State.UNREACHABLE, "Not reached yet.", Instant.EPOCH)
          : cluster.records().ask(state.shown());
    }
  }

  private static ExitCode overview(CommandCall call, List<ClusterAgentState> all) {
    if (call.output().json()) {
      call.output().json(Json.array(all, one -> form(one.cluster(), one.status())));
    } else {
      TextTable.Builder table = TextTable.of("Cluster", "Stands", "Newest commit").spare("Stands");
      for (ClusterAgentState one : all) {
        table.row(one.cluster().name(), PrintableText.line(one.status().sentence()), newest(one));
      }
      long good =
          all.stream().filter(one -> ClusterSelection.exit(one.status()) == ExitCode.DONE).count();
      call.output().line(good + " of " + all.size() + " clusters are in sync with git.");
      call.output().line("");
      call.output().table(table.build());
    }
    return ExitCode.of(all.stream().map(one -> ClusterSelection.exit(one.status())).toList());
  }

  private static String newest(ClusterAgentState one) {
    String seen = one.state() == null ? null : one.state().seen();
    return seen == null ? "" : seen.substring(0, SHORT);
  }

  private static ExitCode show(CommandCall call, ManagedCluster cluster) {
    RepositorySettings repository = RepositorySettings.of(cluster.settings());
    ClusterRecords records = cluster.records();
    AgentState state = records.ask(AgentState.stored());
    SyncStatus status = records.ask(state.status(cluster.settings()));
    if (call.output().json()) {
      call.output().json(form(cluster, repository, state, status));
      return ClusterSelection.exit(status);
    }
    DateText dates = call.output().dates();
    print(call, cluster, status);
    call.output().line("");
    GitSource source = records.ask(Following.KNOWN_SOURCE).orElse(null);
    TextTable.Builder table =
        TextTable.of("", "")
            .row("Repository", repository.address().text())
            .row("Branch", repository.branch())
            .row("Applied", shown(state.carriedOut(), "nothing yet"))
            .row("Newest", shown(state.seen(), "not checked yet"));
    if (!status.since().equals(Instant.EPOCH)) {
      table.row("Since", dates.moment(status.since()));
    }
    if (source != null) {
      table.row("Followed since", dates.moment(source.since()) + " by " + source.by());
    }
    call.output().table(table.row("Settings", cluster.file().toString()).build());
    return ClusterSelection.exit(status);
  }

  static void print(CommandCall call, ManagedCluster cluster, SyncStatus status) {
    call.output().line(PrintableText.line(cluster.sentence(status.sentence())));
    status.details().forEach(one -> call.output().line("  " + PrintableText.line(one)));
  }

  private static Json form(
      ManagedCluster cluster, RepositorySettings repository, AgentState state, SyncStatus status) {
    return form(cluster, status).toBuilder()
        .put("repository", repository.address().text())
        .put("branch", repository.branch())
        .put("applied", state.carriedOut())
        .put("newest", state.seen())
        .build();
  }

  /** Converts a status to JSON. */
  static Json.Obj form(ManagedCluster cluster, SyncStatus status) {
    Json.Builder form = Json.object();
    if (!cluster.alone()) {
      form.put("cluster", cluster.name());
    }
    boolean declined = status.state() == SyncStatus.State.DECLINED;
    if (declined) {
      form.put("declined", true);
    }
    // Scripts know declined changes as ones that wait.
    return form.put(
            "state",
            (declined ? SyncStatus.State.WAITS : status.state()).name().toLowerCase(Locale.ROOT))
        .put("since", status.since().toString())
        .put("sentence", status.sentence())
        .put("details", Json.texts(status.details()))
        .build();
  }

  /** Shortens a commit hash, as git does. */
  private static String shown(@Nullable String commit, String none) {
    return commit == null ? none : commit.substring(0, Math.min(7, commit.length()));
  }
}
