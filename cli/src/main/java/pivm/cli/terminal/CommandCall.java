package pivm.cli.terminal;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.Query;
import pivm.engine.connect.NewerKeys;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.settings.Settings;
import pivm.engine.orders.Manager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.report.WrappedText;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.json.Json;

/** One invocation of a command, with its arguments, environment and output. */
public final class CommandCall {

  /** The output formats. */
  public enum Format {
    TABLE,
    JSON,
    MARKDOWN
  }

  /** What these commands set up outlasts a person's login, and needs a connection of its own. */
  private static final Set<String> INSTALLING = Set.of("setup", "uninstall", "gitops enable");

  /** These commands work for others, whoever has started them. */
  private static final Set<String> SERVICES =
      Set.of("serve", "mcp", "gitops run", "assistant run-scheduled", "assistant connect");

  private final CommandEnvironment shell;
  private final ParsedArguments parsed;
  private final Format format;
  private final Workspace workspace;

  /** A command may read the manifests several times, and says each of their warnings once. */
  private final Set<String> warnings = ConcurrentHashMap.newKeySet();

  private @Nullable TypedLines input;
  private final @Nullable Consumer<TextTable> tables;

  public CommandCall(CommandEnvironment shell, ParsedArguments parsed) {
    this(shell, parsed, null);
  }

  /**
   * @param tables receives the result's tables, which are then not printed; null to print them
   */
  public CommandCall(
      CommandEnvironment shell, ParsedArguments parsed, @Nullable Consumer<TextTable> tables) {
    this.tables = tables;
    this.shell = shell;
    this.parsed = parsed;
    this.format = format(parsed);
    var local =
        new Workspace(
            shell.directory(),
            shell.home(),
            shell.shipped(),
            shell.environment(),
            parsed.places(),
            this::printRemark);
    if (!SERVICES.contains(parsed.command())) {
      local = ofPerson(local, shell).forRequest();
    }
    this.workspace =
        ManagedClusters.chosen(
            INSTALLING.contains(parsed.command())
                    && !parsed.has("--token-only")
                    && !parsed.has("--ssh")
                ? SavedLogin.ignoredIn(local)
                : local);
  }

  private void printRemark(String remark) {
    if (remark.startsWith(Workspace.ERROR)) {
      printReason(remark);
    } else if (!remark.startsWith("warning: ")
        || SERVICES.contains(parsed.command())
        || warnings.add(remark)) {
      printProgress(remark);
    }
  }

  private static Format format(ParsedArguments parsed) {
    String otherwise =
        parsed.has("--json") ? "json" : parsed.has("--markdown") ? "markdown" : "table";
    String text = parsed.text("--output", otherwise);
    try {
      return Format.valueOf(text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException unknown) {
      throw parsed.usage("--output is " + text + "; it must be table, json or markdown");
    }
  }

  public CommandEnvironment shell() {
    return shell;
  }

  /** All prompts share one reader, because it may have read ahead. */
  TypedLines typedLines() {
    if (input == null) {
      input = new TypedLines(shell.in());
    }
    return input;
  }

  public ParsedArguments parsed() {
    return parsed;
  }

  public Format format() {
    return format;
  }

  public boolean isDryRun() {
    return parsed.has(CommandOptions.DRY_RUN);
  }

  /**
   * Ends a dry run just before the command's first change.
   *
   * @param action follows "This would"
   */
  public void stopIfDryRun(String action) {
    if (isDryRun()) {
      if (format == Format.JSON) {
        output().json(Json.object().put("would", action).build());
      } else {
        output().line("This would " + action + ". Nothing was changed.");
      }
      throw new DryRunEnded(ExitCode.DONE);
    }
  }

  public boolean quiet() {
    return parsed.has("--quiet");
  }

  /** Writes a result. */
  public CommandOutput output() {
    return new CommandOutput(shell, format, tables, hints());
  }

  private ClusterHints hints() {
    return new ClusterHints(parsed.places().get(Workspace.CLUSTER));
  }

  /** Prints a progress message, unless {@code --quiet} was given. */
  public void printProgress(String message) {
    if (!quiet()) {
      String sentence = hints().in(message);
      Terminal terminal = shell.terminal();
      shell.err().println(terminal.err() ? WrappedText.fit(sentence, terminal.width()) : sentence);
    }
  }

  /**
   * Prints the reason why nothing was done. With {@code --quiet}, the reason is still printed, but
   * on a single line.
   */
  public void printReason(String message) {
    if (quiet()) {
      shell.err().println(message.strip().lines().findFirst().orElse(""));
    } else {
      printProgress(message);
    }
  }

  /** Names what a listing couldn't read, and returns the listing's exit code. */
  public ExitCode printUnread(List<UnreadPart> unread) {
    SameReasons.unread(unread).forEach(this::printReason);
    return unread.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  /** Returns the workspace of the call, with its settings and manifests. */
  public Workspace workspace() {
    return workspace;
  }

  /** Returns the workspace with the login's personal token, for a service that a person started. */
  public Workspace personalWorkspace() {
    return ofPerson(workspace, shell);
  }

  private static Workspace ofPerson(Workspace workspace, CommandEnvironment shell) {
    return Actors.of(shell) instanceof Actor.Human
        ? workspace.personalIf(() -> !Schedulers.started(shell))
        : workspace;
  }

  /** Returns the call's access to the repository that its cluster follows. */
  public FollowedCluster followed() {
    return new FollowedCluster(this);
  }

  /**
   * Returns the workspace to connect with. If the settings name no cluster, it has those of the
   * cluster that this machine manages from git.
   *
   * @throws PivmException if there are several such clusters, or if the call has its own manifests,
   *     which may be meant for another cluster
   */
  public Workspace connected() {
    var clusters = new ManagedClusters(workspace);
    ManagedCluster implied = workspace.hasOwnManifests() ? clusters.implied() : null;
    if (implied != null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "No connection to Proxmox VE is configured for these manifests.",
          "Set PIVM_ENDPOINT, PIVM_TOKEN and PIVM_FINGERPRINT. For the cluster that follows git, add "
              + Workspace.CLUSTER
              + " "
              + implied.name());
    }
    return clusters.withImplied();
  }

  /**
   * Variant of {@link #connected} for a command that doesn't use the current folder's manifests.
   */
  public Workspace connectedFromAnyFolder() {
    var clusters = new ManagedClusters(workspace);
    return clusters.withAgentsFiles(clusters.withImplied());
  }

  /**
   * Opens the cluster's manager.
   *
   * @throws PivmException if the settings do not define how to reach a cluster
   */
  public Manager manager() {
    return Manager.open(connected(), caller());
  }

  /** Connects for a single question, which starts from the list of nodes, guests and storages. */
  public <R> R ask(Function<Inventory, Query<R>> question) throws InterruptedException {
    try (Manager manager = manager()) {
      return manager.ask(question.apply(manager.ask(InventoryQuery.OUTLINE)));
    }
  }

  /** Returns PIVM's version, which the build writes into the jar. */
  public static String version() {
    String version = CommandCall.class.getPackage().getImplementationVersion();
    return version == null ? "unpackaged" : version;
  }

  /** Returns the caller on whose behalf the manager acts. */
  public ManagerCaller caller() {
    return new ManagerCaller(Actors.of(shell), version(), TypedWord.of(this))
        .skippingBackups(parsed.has(WithoutBackup.OPTION));
  }

  /**
   * Returns the settings from options, environment, {@code variables.json} and defaults.
   *
   * @throws PivmException if a value is invalid
   */
  public Settings settings() {
    return workspace.settings();
  }

  /**
   * Returns the declared guests.
   *
   * @throws PivmException if a manifest has errors; the exception lists all of them
   */
  public DesiredState declared() throws IOException {
    return GuestManifests.desired(workspace, NewerKeys.of(workspace));
  }
}
