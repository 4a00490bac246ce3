package pivm.cli.terminal;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import pivm.engine.manifests.Workspace;
import pivm.engine.rails.backup.WithoutBackup;

/**
 * Declares a command's options in code. Picocli's annotations aren't used, because reading them
 * would slow down every start.
 */
public final class CommandOptions {
  public static final String APPLY = "--apply";
  public static final String CONFIRM = "--confirm";
  public static final String DRY_RUN = "--dry-run";
  public static final String ALL_CLUSTERS = "--all-clusters";
  public static final String CLUSTER_TIMEOUT = "--cluster-timeout";

  private final CommandSpec spec;
  private final boolean showsCommonOptions;

  private List<String> listed = List.of();
  private String label = "";
  private int least;
  private int most;
  private boolean takesCommand;
  private Predicate<String> fields = _ -> false;

  /**
   * @param showsCommonOptions true if the help should include the common options
   */
  private CommandOptions(CommandSpec spec, boolean showsCommonOptions) {
    this.spec = spec;
    // Commands declare their important options first.
    spec.usageMessage().sortOptions(false);
    this.showsCommonOptions = showsCommonOptions;
  }

  /**
   * Returns a command's options, including the common ones. The command's help only shows its own
   * options.
   */
  public static CommandOptions of(Command command, CommandSpec spec) {
    var options = new CommandOptions(spec, false);
    command.declare(options);
    return options.always();
  }

  /** Returns the common options, for the help text that explains them. */
  public static CommandSpec common() {
    CommandSpec spec = CommandSpec.create();
    new CommandOptions(spec, true).manifest().connection().allClusters().always();
    return spec;
  }

  /** Returns the options of the commands that change the cluster, for the same help text. */
  public static CommandSpec ofRuns() {
    CommandSpec spec = CommandSpec.create();
    new CommandOptions(spec, true).run();
    return spec;
  }

  /** A switch. */
  public CommandOptions flag(String names, String help) {
    spec.addOption(flagSpec(names, help));
    return this;
  }

  /** Adds {@code --dry-run}, unless the command has described it in its own words. */
  public CommandOptions dryRun() {
    return spec.optionsMap().containsKey(DRY_RUN)
        ? this
        : flag(DRY_RUN, "only show what would be done");
  }

  /** An option with a value. */
  public CommandOptions value(String names, String label, String help) {
    spec.addOption(valueSpec(names, label, help));
    return this;
  }

  /**
   * Adds an option that the last release documents, but that has no effect. Help omits it.
   *
   * @param values 0 for a switch, or 1
   */
  public CommandOptions ignored(String name, int values) {
    spec.addOption(hidden(values == 0 ? flagSpec(name, "") : valueSpec(name, "VALUE", "")));
    return this;
  }

  /** An option that may be given several times. */
  public CommandOptions values(String names, String label, String help) {
    spec.addOption(valuesSpec(names, label, help));
    return this;
  }

  /** Declares the positional parameters. */
  public CommandOptions parameters(String label, int least, int most, String help) {
    this.label = label;
    this.least = least;
    this.most = most;
    String many = most > label.split(" ").length ? label + "…" : label;
    spec.addPositional(
        PositionalParamSpec.builder()
            .index("0..*")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .arity("0..*")
            .paramLabel(least == 0 ? "[" + many + "]" : many)
            .hideParamSyntax(true)
            .description(escape(help))
            .build());
    return this;
  }

  /**
   * Returns the label of the parameter at an index; the last label also applies to any further
   * parameters.
   */
  public String label(int index) {
    String[] labels = label.split(" ");
    return labels[Math.min(index, labels.length - 1)];
  }

  /** Returns an error message if the number of parameters is wrong; otherwise null. */
  @Nullable
  public String fault(List<String> parameters) {
    if (parameters.size() < least) {
      return label.replaceFirst(" \\[.*", "") + " is missing";
    }
    return parameters.size() > most ? "too many arguments: " + parameters.get(most) : null;
  }

  /** Leaves the words after {@code --} exactly as they are, as a command for a guest. */
  public CommandOptions guestCommand() {
    takesCommand = true;
    return this;
  }

  public boolean takesCommand() {
    return takesCommand;
  }

  /** Names the fields that {@code FIELD=VALUE} takes, so that they also work as options. */
  public CommandOptions fields(Predicate<String> known) {
    fields = known;
    return this;
  }

  public boolean isField(String name) {
    return fields.test(name);
  }

  /**
   * Adds the options of all commands that change the cluster.
   *
   * @param important those that the command's help lists besides {@code --dry-run} and {@code
   *     --yes}
   */
  public CommandOptions run(String... important) {
    listed = List.of(important);
    dryRun();
    flag("-y --yes", "don't ask about changes that need no approval; required without a terminal");
    common(
        valuesSpec(CONFIRM, "ID", "approve a change by giving the id that an earlier run printed"));
    common(
        flagSpec(
            WithoutBackup.OPTION,
            "make no safety backup in this run; needs a person's approval for each guest"));
    common(
        flagSpec(
            "--skip-blocked",
            "skip blocked changes without asking; exits with 5 if any were skipped"));
    common(flagSpec("--atomic", "apply all changes or none"));
    common(flagSpec("--commands", "also print the equivalent Proxmox commands"));
    common(
        flagSpec("--no-wait", "give up if another run is in progress, instead of waiting for it"));
    common(
        valueSpec("--parallel", "N", "number of steps to run in parallel on a node (default 4)"));
    return ignored(Prompt.BACKUP_FIRST, 0);
  }

  /** Adds the options for connecting to Proxmox. */
  public CommandOptions connection() {
    common(
        valueSpec(
            Workspace.CLUSTER,
            "NAME",
            "the cluster to use if there are several; pivm gitops status lists them"));
    common(
        valueSpec(
            "--endpoint",
            "URL",
            "Proxmox VE address, such as https://pve-01:8006; separate several with commas"
                + " (or PIVM_ENDPOINT)"));
    common(
        valueSpec(
            "--token",
            "REFERENCE",
            "API token: env:NAME, file:PATH or systemd:NAME (or the token itself in"
                + " PIVM_TOKEN)"));
    common(
        valueSpec(
            "--fingerprint",
            "SHA256",
            "trust the certificate with this fingerprint (or PIVM_FINGERPRINT)"));
    common(
        valueSpec(
            "--pmxcfs",
            "PATH",
            "read the cluster file system from this folder: /etc/pve on a node, or a copy of it"));
    common(
        valueSpec(
            "--via",
            "WAY",
            "how to reach Proxmox: 'api' (default), or 'cli' to use this node's command-line tools"));
    return this;
  }

  /** Lets a read-only command run on all clusters at once. */
  public CommandOptions allClusters() {
    flag(ALL_CLUSTERS, "run the command on every cluster that this machine's git agent manages");
    common(
        valueSpec(
            CLUSTER_TIMEOUT,
            "TIME",
            "with --all-clusters, the time limit for each cluster (default: 1m)"));
    return this;
  }

  /** Adds the options that select manifests. */
  public CommandOptions manifest() {
    common(
        valueSpec(
            "--manifest",
            "PATH",
            "a manifest or a folder of manifests (default: the manifests in this folder)"));
    return this;
  }

  private CommandOptions always() {
    common(valueSpec("--variables", "FILE", "use another variables.json"));
    common(valueSpec("--output", "FORMAT", "table, json or markdown"));
    common(flagSpec("--json", "same as --output json"));
    common(flagSpec("-q --quiet", "only print results and errors"));
    common(flagSpec("--debug", "show stack traces of errors"));
    common(flagSpec("-h --help", "show help"));
    return this;
  }

  private void common(OptionSpec option) {
    boolean shown = showsCommonOptions || listed.contains(option.longestName());
    spec.addOption(shown ? option : hidden(option));
  }

  private static OptionSpec hidden(OptionSpec option) {
    return OptionSpec.builder(option).hidden(true).build();
  }

  /**
   * A flag may be repeated, because a wrapper script may add a flag that the user has also given.
   */
  private static OptionSpec flagSpec(String names, String help) {
    return OptionSpec.builder(names.split(" "))
        .type(boolean[].class)
        .arity("0")
        .description(escape(help))
        .build();
  }

  private static OptionSpec valuesSpec(String names, String label, String help) {
    return OptionSpec.builder(names.split(" "))
        .type(List.class)
        .auxiliaryTypes(String.class)
        .paramLabel(label)
        .description(escape(help))
        .build();
  }

  private static OptionSpec valueSpec(String names, String label, String help) {
    return OptionSpec.builder(names.split(" "))
        .type(String.class)
        .paramLabel(label)
        .description(escape(help))
        .build();
  }

  /** Picocli treats descriptions as printf format strings. */
  public static String escape(String text) {
    return text.replace("%", "%%");
  }
}
