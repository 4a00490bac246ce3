package pivm.benchmarks;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.access.AccessObjects;
import pivm.engine.model.access.AccessQuestion;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ReachFinder;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.observe.AccessReader;
import pivm.engine.observe.FirewallReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.rails.GrantCommands;
import pivm.engine.report.AccessAnswer;
import pivm.proxmox.Proxmox;

/** Measures questions and plans about connections and access, and how their cost grows. */
record FirewallReport(Processes processes, int rounds) {
  private static final List<String> QUESTIONS =
      List.of("reach ct-1 ct-0 5432", "who-can delete ct-0");
  private static final List<String> WIDE_QUESTIONS = List.of("reach ct-0", "who-can delete ct-*");
  private static final String UNCHANGED = "a plan without changes";
  private static final String OWN_RULE = "a plan that changes one guest's rule";
  private static final String GROUP_RULE = "a plan that changes a rule for all guests";

  void measure() throws IOException, InterruptedException {
    afterReading();
    Map<String, Processes.Run> few = costs(1000, rounds);
    for (String question : QUESTIONS) {
      Rows.row(
          "CPU time of `"
              + question
              + "` with 1,000 guests, 5,000 rules and 200 users, including reading",
          Rows.milliseconds(cost(few, question).busy()),
          "",
          "");
    }
    for (String plan : List.of(OWN_RULE, GROUP_RULE)) {
      Rows.row(
          plan + ", minus " + UNCHANGED,
          Rows.milliseconds(cost(few, plan).seconds() - cost(few, UNCHANGED).seconds()),
          "1000 ms",
          "");
    }
    costs(10_000, 1)
        .forEach((name, many) ->
            Rows.row(
                "CPU time with ten times as much: " + name,
                String.format(
                    Locale.ROOT,
                    "%.1f × (%s vs. %s)",
                    many.busy() / cost(few, name).busy(),
                    Rows.milliseconds(many.busy()),
                    Rows.milliseconds(cost(few, name).busy())),
                "10 ×",
                ""));
  }

  /** Each question is asked once, so Java hasn't compiled its code yet. */
  private static void afterReading() throws IOException {
    try (var cluster = new FilteredCluster(1000)) {
      Proxmox proxmox = cluster.inProcess();
      Observer observer = Observer.overAsRoot(proxmox);
      Inventory seen =
          FirewallReader.completed(
              proxmox, observer, observer.observe(ObservationRequest.everything()), _ -> true);
      AccessState access = AccessReader.read(proxmox, seen, false);
      answering(
          "reach ct-1 ct-0 5432",
          () ->
              ReachFinder.answer(
                  ReachQuestion.of("ct-1", "ct-0", "5432"),
                  new ClusterNetwork(seen, Objects.requireNonNull(seen.firewall()))));
      answering(
          "who-can delete ct-0",
          () ->
              AccessAnswer.of(
                  AccessQuestion.parse("delete ct-0"),
                  null,
                  new AccessObjects(AccessQuestion.paths("ct-0", seen), seen),
                  access,
                  new GrantCommands(null, seen.rights(), null),
                  Instant.EPOCH));
    }
  }

  private static void answering(String question, Runnable answer) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadCpuTime();
    answer.run();
    Rows.row(
        "CPU time of `" + question + "` after reading",
        Rows.milliseconds((threads.getCurrentThreadCpuTime() - start) / 1e9),
        "1000 ms",
        "");
  }

  private static Processes.Run cost(Map<String, Processes.Run> all, String name) {
    return Objects.requireNonNull(all.get(name));
  }

  private Map<String, Processes.Run> costs(int guests, int times)
      throws IOException, InterruptedException {
    var runs = new LinkedHashMap<String, List<Processes.Run>>();
    try (var cluster = new FilteredCluster(guests)) {
      Path same = folder(cluster, 5432, 22);
      var plans =
          new TreeMap<>(
              Map.of(
                  UNCHANGED,
                  same,
                  OWN_RULE,
                  folder(cluster, 5433, 22),
                  GROUP_RULE,
                  folder(cluster, 5432, 2222)));
      processes.run(same, cluster.environment(), "plan", "--detailed-exitcode");
      for (int i = 0; i < times; i++) {
        for (String question :
            Stream.concat(QUESTIONS.stream(), WIDE_QUESTIONS.stream()).toList()) {
          runs.computeIfAbsent(question, _ -> new ArrayList<>())
              .add(processes.run(same, cluster.environment(), question.split(" ")));
        }
        for (var plan : plans.entrySet()) {
          Processes.Run run = processes.run(plan.getValue(), cluster.environment(), "plan");
          if (run.output().contains("closes tcp") == plan.getKey().equals(UNCHANGED)) {
            throw new IllegalStateException(plan.getKey() + " printed: " + run.output());
          }
          runs.computeIfAbsent(plan.getKey(), _ -> new ArrayList<>()).add(run);
        }
      }
    }
    var medians = new LinkedHashMap<String, Processes.Run>();
    runs.forEach((name, all) ->
        medians.put(
            name,
            all.stream()
                .sorted(Comparator.comparingDouble(Processes.Run::seconds))
                .toList()
                .get(times / 2)));
    return medians;
  }

  private Path folder(FilteredCluster cluster, int ownPort, int groupPort) throws IOException {
    Path folder =
        processes.manifest("filtered-" + ownPort + "-" + groupPort, cluster.guests(ownPort));
    SafeFile.write(folder.resolve("cluster/firewall.json"), FilteredCluster.firewall(groupPort));
    return folder;
  }
}
