package pivm.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.report.TextTable;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;

/** Implements {@code --all-clusters}, which runs a read-only command on all clusters at once. */
final class AllClusters {
  private static final int AT_ONCE = 16;
  private static final Duration USUAL_LIMIT = Duration.ofMinutes(1);

  /**
   * If this much time passes without a response from any remaining cluster, the results received so
   * far are shown.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final CommandCall call;
  private final CommandEntry entry;
  private final Function<String, ParsedArguments> arguments;
  private final ClusterAnswerPrinter printer;

  /**
   * @param arguments returns the command's arguments for the cluster with the given name
   */
  AllClusters(CommandCall call, CommandEntry entry, Function<String, ParsedArguments> arguments) {
    this.call = call;
    this.entry = entry;
    this.arguments = arguments;
    this.printer = new ClusterAnswerPrinter(call, entry.name());
  }

  ExitCode run() throws InterruptedException {
    List<ManagedCluster> clusters = clusters();
    Duration limit =
        Objects.requireNonNullElse(call.parsed().time(CommandOptions.CLUSTER_TIMEOUT), USUAL_LIMIT);
    BlockingQueue<ClusterAnswer> arrived = new LinkedBlockingQueue<>();
    var places = new Semaphore(AT_ONCE, true);
    var open = new TreeSet<String>();
    for (ManagedCluster cluster : clusters) {
      open.add(cluster.name());
      ParsedArguments parsed = arguments.apply(cluster.name());
      Thread.ofVirtual()
          .start(() -> {
            places.acquireUninterruptibly();
            try {
              arrived.add(within(limit, cluster, parsed));
            } finally {
              places.release();
            }
          });
    }
    List<ExitCode> exits = new ArrayList<>();
    List<ClusterAnswer> unshown = new ArrayList<>();
    while (!open.isEmpty()) {
      ClusterAnswer answer =
          unshown.isEmpty() || call.output().json()
              ? arrived.take()
              : arrived.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      if (answer == null) {
        show(unshown);
        call.printProgress("Waiting for " + String.join(", ", open) + ".");
      } else {
        open.remove(answer.cluster());
        exits.add(answer.exit());
        unshown.add(answer);
      }
    }
    show(unshown);
    return ExitCode.of(exits);
  }

  private void show(List<ClusterAnswer> answers) {
    answers.sort(Comparator.comparing(ClusterAnswer::cluster));
    printer.print(answers);
    answers.clear();
  }

  private List<ManagedCluster> clusters() {
    Stream.concat(
            call.parsed().places().keySet().stream().sorted(),
            Stream.of("--html", "--save", "--try", "--if-down").filter(call.parsed()::has))
        .findFirst()
        .ifPresent(option -> {
          throw call.parsed()
              .usage(
                  option
                      + " selects one cluster, so it can't be used with "
                      + CommandOptions.ALL_CLUSTERS);
        });
    List<ManagedCluster> clusters = new ManagedClusters(call.workspace()).all();
    if (clusters.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          "No cluster on this machine follows a git repository, so there is nothing to run the command on.",
          "To add one: pivm gitops enable URL --name NAME --endpoint https://NODE:8006 --token file:PATH");
    }
    return clusters;
  }

  private ClusterAnswer within(Duration limit, ManagedCluster cluster, ParsedArguments parsed) {
    var task = new FutureTask<>(() -> ask(cluster, parsed));
    Thread.ofPlatform().daemon().name("cluster " + cluster.name()).start(task);
    try {
      return task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | InterruptedException late) {
      task.cancel(true);
      return ClusterAnswer.failed(
          cluster.name(),
          new PivmException(
              ExitCode.UNREACHABLE,
              "No response within "
                  + limit.toSeconds()
                  + " s. To wait longer: "
                  + CommandOptions.CLUSTER_TIMEOUT));
    } catch (ExecutionException failed) {
      return ClusterAnswer.failed(
          cluster.name(),
          ErrorReporter.explain(Objects.requireNonNullElse(failed.getCause(), failed)));
    }
  }

  /** The command runs in the cluster's own folder, so that it reads the manifests from git. */
  private ClusterAnswer ask(ManagedCluster cluster, ParsedArguments parsed)
      throws IOException, InterruptedException {
    CommandEnvironment outer = call.shell();
    Terminal terminal = outer.terminal();
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    Map<String, String> environment = cluster.settings().environment();
    var shell =
        new CommandEnvironment(
            cluster.settings().directory(),
            outer.home(),
            outer.shipped(),
            environment,
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            new Terminal(
                false,
                terminal.out(),
                false,
                terminal.width(),
                terminal.colour(),
                terminal.unicode(),
                false));
    List<TextTable> tables = new ArrayList<>();
    var own = new CommandCall(shell, parsed, printer.joinsTables() ? tables::add : null);
    ExitCode exit = entry.command().get().run(own);
    shell.out().flush();
    shell.err().flush();
    return new ClusterAnswer(
        cluster.name(),
        exit,
        out.toString(StandardCharsets.UTF_8),
        tables,
        err.toString(StandardCharsets.UTF_8),
        null);
  }
}
