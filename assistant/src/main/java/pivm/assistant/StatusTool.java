package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import pivm.engine.answers.GuestSearch;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.answers.cluster.NodeQuery.Part;
import pivm.engine.answers.cluster.NodeReport;
import pivm.engine.answers.cluster.StorageQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.action.Action;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.rails.NodeMemory;
import pivm.engine.report.ClusterConcern;
import pivm.engine.report.ClusterHeadline;
import pivm.engine.report.GuestState;
import pivm.engine.report.LoadJson;
import pivm.engine.report.NameList;
import pivm.engine.report.TroubleText;
import pivm.engine.text.SpelledNumbers;
import pivm.gitops.agent.GitStanding;
import pivm.gitops.status.ComparedGuests;
import pivm.gitops.status.StatusReport;
import pivm.proxmox.NodeStatus;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * {@code cluster_status}: reports the health of the cluster and anything that needs a person's
 * attention.
 */
record StatusTool(ToolContext context, Visibility reader) {
  private static final int MOST_PLANS = 5;
  private static final double BUSY = 0.9;

  ToolAnswer answer(String node) throws InterruptedException {
    StatusReport status =
        context.status(
            node.isEmpty()
                ? Set.of(StatusReport.Part.SLOW_CHECKS, StatusReport.Part.PROMISES)
                : Set.of(StatusReport.Part.SLOW_CHECKS));
    Inventory seen = status.guests().seen();
    ClusterHealth health =
        status
            .troubles()
            .health()
            .with(
                status.troubles().risks().stream().map(risk -> reader.shown(risk, seen)).toList());
    var assistants = context.manager().ask(StatusReport.Assistants.in(context.workspace()));
    if (!node.isEmpty()) {
      Node found =
          seen.nodes().values().stream()
              .filter(one -> one.name().equalsIgnoreCase(node))
              .findFirst()
              .orElse(null);
      if (found == null) {
        return ToolAnswer.error("There is no node " + UntrustedText.name(node) + ".");
      }
      List<NodeReport> one =
          context
              .manager()
              .ask(
                  new NodeQuery(
                      seen,
                      List.of(found.name()),
                      Part.HOUR,
                      Part.STATUS,
                      Part.STORAGES,
                      Part.MONTH));
      return ToolAnswer.of(one(one.getFirst(), health, seen))
          .with(data(health, seen, one, assistants));
    }
    List<NodeReport> nodes =
        context.manager().ask(new NodeQuery(seen, seen.nodes().keySet(), Part.HOUR));
    List<String> lines = new ArrayList<>();
    List<String> slow =
        nodes.stream()
            .filter(one -> one.shortage(context.dates()) != null)
            .map(NodeReport::name)
            .toList();
    lines.add(
        head(health)
            + (health.broken().isEmpty()
                ? ""
                : " "
                    + new ClusterHeadline()
                        .add(ClusterConcern.BROKEN, health.broken().size())
                        .text())
            + (slow.isEmpty() ? "" : " Slow now: " + String.join(", ", slow) + "."));
    lines.add("");
    lines.addAll(table(health, seen, nodes));
    lines.add("");
    health.risks().stream()
        .filter(risk -> risk.node() == null)
        .forEach(risk ->
            lines.add(
                (risk.cause().isBroken() ? "Broken: " : "At risk: ")
                    + risk(risk, seen)
                    + (next(risk).isEmpty() ? "" : ". Next: " + next(risk))));
    if (health.risks().stream()
        .anyMatch(risk -> risk.cause() == ClusterHealth.Cause.SERVICE_FAILED)) {
      lines.add("Why a service failed: read_untrusted node_log, NODE unit=SERVICE.");
    }
    seen.guests().values().stream()
        .flatMap(one -> GuestJobs.of(seen, one).failing().entrySet().stream())
        .distinct()
        .limit(MOST_PLANS)
        .forEach(job ->
            lines.add(
                UntrustedText.sentence(
                    "At risk: backup job "
                        + UntrustedText.name(job.getKey())
                        + ": "
                        + job.getValue(),
                    seen)));
    Objects.requireNonNull(status.troubles().promises())
        .problems()
        .forEach(one ->
            lines.add(
                UntrustedText.sentence(
                    "Promise " + one.status().word() + ": " + one.promise(), seen)));
    lines.addAll(UntrustedText.unread(health.unknown(), seen));
    if (health.inside().running() > 0) {
      lines.add(
          "Inside guests: " + new TroubleText(context.dates()).coverage(health.inside()) + ".");
    }
    seen.cluster()
        .outOfService()
        .forEach(name ->
            lines.add(
                "Out of service: "
                    + UntrustedText.name(name)
                    + ", until plan_task bring_back_node."));
    lines.addAll(busy(seen));
    lines.addAll(storages(context.manager().ask(new StorageQuery(seen))));
    String leftovers =
        status.leftovers() == null ? "" : status.leftovers().summary(context.dates());
    if (!leftovers.isEmpty()) {
      lines.add("Leftovers: " + leftovers + ". Only a person cleans: pivm clean");
    }
    lines.add(guests(status.guests()));
    lines.addAll(HoldNotes.of(status.guests(), _ -> true));
    if (status.git() != null) {
      lines.add(git(status.git()));
    }
    lines.addAll(waiting(assistants, seen));
    return ToolAnswer.of(lines).with(data(health, seen, nodes, assistants));
  }

  private String risk(ClusterHealth.Risk risk, Inventory seen) {
    return UntrustedText.sentence(risk.sentence(), seen)
        + UntrustedText.withNames(new TroubleText(context.dates()).before(risk), seen);
  }

  /** A node's row also has the risks of its guests, storages and tasks. */
  private static String ofNode(ClusterHealth.Risk risk, Inventory seen) {
    return UntrustedText.sentence(risk.sentence(), seen);
  }

  /** Lists the guests that use almost all of their cores. */
  private List<String> busy(Inventory seen) throws InterruptedException {
    List<String> busy = new ArrayList<>();
    try {
      context
          .manager()
          .ask(new GuestSearch.Cpus())
          .forEach((vmid, cpu) -> {
            ObservedGuest guest = seen.guest(vmid);
            if (guest != null && cpu >= BUSY) {
              busy.add(
                  GuestListTool.named(guest)
                      + " on "
                      + guest.node()
                      + " (CPU "
                      + Math.round(cpu * 100)
                      + " %)");
            }
          });
    } catch (ProxmoxException unavailable) {
      return List.of("The load of the guests is unknown.");
    }
    return busy.isEmpty() ? List.of() : List.of("Busy: " + NameList.some(busy, MOST_PLANS) + ".");
  }

  private static Json.Obj data(
      ClusterHealth health,
      Inventory seen,
      List<NodeReport> nodes,
      StatusReport.Assistants assistants) {
    // The schema promises a text, so a standalone node stands for its cluster.
    String name =
        Objects.requireNonNullElse(health.cluster(), String.join(", ", seen.nodes().keySet()));
    Json.Builder form = Json.object().put("cluster", name);
    Boolean quorate = health.quorate();
    if (quorate != null) {
      form.put("quorum", quorate);
    }
    List<Json> plans =
        assistants.plans().stream()
            .filter(PlanRecord::waitsForPerson)
            .map(one -> Json.of(one.id()))
            .toList();
    return form.put("nodes", Json.array(nodes, one -> node(one, health, seen)))
        .put("guests", seen.guests().size())
        .put("waiting", Json.array(plans))
        .put("may", assistants.policy().mode().word())
        .put("stopped", assistants.stopped())
        .build();
  }

  private static Json.Obj node(NodeReport node, ClusterHealth health, Inventory seen) {
    Json.Builder form = Json.object().put("name", node.name()).put("online", node.node().online());
    Double cpu = node.node().cpu();
    if (cpu != null) {
      form.put("cpu_percent", Math.round(cpu * 100));
    }
    NodeMemory.Known memory = node.memory();
    if (memory != null) {
      form.put("memory", memory.total())
          .put("memory_used", memory.used())
          .put("memory_allocated", memory.committed());
    }
    List<Json> risks =
        health.risks().stream()
            .filter(risk -> node.name().equals(risk.node()))
            .map(risk -> Json.of(ofNode(risk, seen)))
            .toList();
    Json.Obj figures = node.load() == null ? null : LoadJson.of(node.load());
    if (figures != null) {
      form.put("load", figures);
    }
    return form.put("risks", Json.array(risks)).build();
  }

  private static String head(ClusterHealth health) {
    Boolean quorate = health.quorate();
    int risks = health.nodesAtRisk().size();
    String name = health.cluster();
    return (name != null
            ? "Cluster " + UntrustedText.name(name)
            : health.nodesTotal() > 1 ? "Cluster" : "Standalone node")
        + ": "
        + health.nodesOnline()
        + " of "
        + CountedNouns.of(health.nodesTotal(), "node")
        + " online"
        + (quorate == null ? "" : quorate ? ", quorum" : ", **no quorum**")
        + ". "
        + (risks == 0
            ? Boolean.FALSE.equals(quorate)
                ? "Nothing can be changed or started."
                : health.unknown().isEmpty()
                    ? "No node is at risk."
                    : "No node is known to be at risk."
            : CountedNouns.of(risks, "node is", "nodes are")
                + " at risk: "
                + String.join(", ", health.nodesAtRisk())
                + ".");
  }

  private List<String> table(ClusterHealth health, Inventory seen, List<NodeReport> nodes) {
    List<String> rows =
        new ArrayList<>(
            List.of(
                "| Node | CPU | Memory used | allocated | |", "| --- | --- | --- | --- | --- |"));
    for (NodeReport node : nodes) {
      String risks =
          health.risks().stream()
              .filter(risk -> node.name().equals(risk.node()))
              .map(risk ->
                  (ofNode(risk, seen)
                          + UntrustedText.withNames(
                              new TroubleText(context.dates()).before(risk), seen))
                      .replace('|', '/'))
              .collect(Collectors.joining("; "));
      String shortage = node.shortage(context.dates());
      NodeMemory.Known memory = node.memory();
      Double cpu = node.node().cpu();
      rows.add(
          "| "
              + node.name()
              + " | "
              + (cpu == null ? "?" : Math.round(cpu * 100) + " %")
              + " | "
              + (memory == null ? "?" : share(memory.used(), memory.total()))
              + " | "
              + (memory == null ? "?" : share(memory.committed(), memory.total()))
              + " | "
              + (!node.node().online()
                  ? "**offline**"
                  : risks.isEmpty()
                      ? shortage == null ? memory == null ? "?" : "well" : "**" + shortage + "**"
                      : (health.broken().stream().anyMatch(risk -> node.name().equals(risk.node()))
                              ? "**broken**: "
                              : "**at risk**: ")
                          + risks
                          + (shortage == null ? "" : "; " + shortage))
              + " |");
    }
    return rows;
  }

  /** Summarizes storage usage, for example {@code Storages: ceph 61 %, local 20 to 34 %.} */
  private static List<String> storages(List<StoragePlace> places) {
    var full = new TreeMap<String, TreeSet<Long>>();
    for (StoragePlace place : places) {
      Double share = place.full();
      var known = full.computeIfAbsent(place.storage().id(), _ -> new TreeSet<>());
      if (share != null) {
        known.add(Math.round(share * 100));
      }
    }
    List<String> words = new ArrayList<>();
    full.forEach((id, shares) ->
        words.add(
            UntrustedText.name(id)
                + (shares.isEmpty()
                    ? " ?"
                    : " "
                        + (shares.size() == 1 ? "" : shares.getFirst() + " to ")
                        + shares.getLast()
                        + " %")));
    return words.isEmpty()
        ? List.of()
        : List.of("Storages used: " + String.join(", ", words) + ".");
  }

  private static String share(long part, long total) {
    return total == 0 ? "?" : Math.round(100.0 * part / total) + " %";
  }

  private static String guests(ComparedGuests compared) {
    List<String> counts = new ArrayList<>();
    for (GuestState state : GuestState.URGENT_FIRST) {
      int count = compared.names(state).size();
      if (count > 0 && state != GuestState.SYNC) {
        counts.add(count + " " + state.text(count));
      }
    }
    return CountedNouns.of(compared.seen().guests().size(), "guest")
        + ": "
        + (counts.isEmpty() ? "all in sync with git" : String.join(", ", counts))
        + ".";
  }

  /** The sentence of the status would contain the title of a commit. */
  private String git(GitStanding git) {
    String state = git.agent().status().state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return context.followsGit()
        ? "Follows git; the newest commit: " + state + "."
        : "Follows git, but a person has suspended that.";
  }

  private static boolean isOpen(PlanRecord plan) {
    return plan.state() == PlanRecord.State.OPEN;
  }

  /** Lists the ids of the newest plans, followed by the number of plans that aren't listed. */
  private static void plans(
      List<String> lines, String label, List<PlanRecord> all, Predicate<PlanRecord> which) {
    List<String> ids = all.stream().filter(which).map(PlanRecord::id).toList().reversed();
    if (!ids.isEmpty()) {
      int more = ids.size() - MOST_PLANS;
      lines.add(
          label
              + "plan "
              + String.join(", ", ids.subList(0, Math.min(MOST_PLANS, ids.size())))
              + (more > 0 ? " and " + more + " more" : "")
              + ".");
    }
  }

  private static List<String> waiting(StatusReport.Assistants assistants, Inventory seen) {
    List<PlanRecord> all = assistants.plans();
    List<String> lines = new ArrayList<>();
    plans(
        lines,
        "Approved, for apply_plan: ",
        all,
        one -> isOpen(one) && one.approved() && !one.isScheduled());
    assistants.scheduled().forEach(line -> lines.add(UntrustedText.sentence(line, seen)));
    plans(lines, "Needs a person's approval: ", all, PlanRecord::waitsForPerson);
    plans(
        lines,
        "Proposed in git (show_plan shows if it is merged): ",
        all,
        one -> one.state() == PlanRecord.State.PROPOSED);
    AssistantPolicy policy = assistants.policy();
    lines.add(
        "You may: "
            + policy.mode().word()
            + switch (policy.mode()) {
              case OBSERVE -> " (only look).";
              case PROPOSE -> " (a person approves each plan).";
              case OPERATE ->
                  policy.hasRead()
                      ? ", but untrusted text was read: a person approves each plan."
                      : " (apply what needs no approval).";
            }
            + (policy.limits().words().isEmpty() ? "" : " Only " + policy.limits().words() + ".")
            + (assistants.stopped() ? " **A person has stopped all assistants.**" : ""));
    return lines;
  }

  private List<String> one(NodeReport node, ClusterHealth health, Inventory seen)
      throws InterruptedException {
    List<String> lines = new ArrayList<>(table(health, seen, List.of(node)));
    lines.add("");
    NodeStatus status = node.status();
    if (status != null) {
      Instant booted =
          context.dates().now().minus(Objects.requireNonNullElse(status.uptime(), Duration.ZERO));
      lines.add(
          "Proxmox VE %s, kernel %s, up since %s. Its log: read_untrusted node_log."
              .formatted(
                  UntrustedText.value(
                      Objects.toString(status.version(), "?")
                          .replaceFirst("pve-manager/([^/]+).*", "$1")),
                  UntrustedText.value(Objects.toString(status.kernel(), "?")),
                  context.dates().moment(booted)));
    }
    NodeMemory.Known memory = node.memory();
    if (memory != null) {
      lines.add(
          "Memory: "
              + SpelledNumbers.size(memory.total())
              + ", "
              + SpelledNumbers.size(memory.committed())
              + " allocated.");
    }
    for (StoragePlace place : node.storages()) {
      Long free = place.free();
      lines.add(
          "storage "
              + place.storage().id()
              + ": "
              + String.join(", ", place.storage().content())
              + (free == null ? "" : "; " + SpelledNumbers.size(free) + " free"));
    }
    lines.add("Pending updates: " + new UpdatesText(context).node(node.name(), false) + ".");
    if (node.month() != null) {
      lines.add("Last four weeks, the oldest first: " + node.month().text() + ".");
    }
    return lines;
  }

  /** Returns the call that helps next; empty if there is none. */
  static String next(ClusterHealth.Risk risk) {
    if (!risk.inside().isEmpty()) {
      return "show_guest " + risk.guests().getFirst();
    }
    NodeTask task = risk.task();
    return task != null
        ? "read_untrusted task_log " + task.id() + ", if you need more"
        : risk.cause() == ClusterHealth.Cause.STALE_LOCK && !risk.next().isEmpty()
            ? "plan_task " + Action.UNLOCK.task()
            : "";
  }
}
