package pivm.assistant;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.network.live.NetworkConfirmation;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;
import pivm.engine.workspace.Workspace;
import pivm.gitops.plan.CallLog;
import pivm.gitops.plan.PlanRuns;
import pivm.gitops.plan.UserRights;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The tools for AI assistants. Plans and runs are identified by ids, so the tools don't need
 * sessions. Only {@code apply_plan} changes a cluster, and no tool argument counts as approval.
 */
public final class AssistantTools implements ToolCalls, AutoCloseable {
  /** Tools that compare the cluster with its manifests. */
  private static final Set<String> COMPARING =
      Set.of("cluster_status", "list_guests", "show_guest", "show_infrastructure", "list_changes");

  /**
   * The tools that operate on an existing plan. They may wait for a run to finish or for a person's
   * approval.
   */
  private static final Set<String> LONG = Set.of(ToolCatalog.APPLY, ToolCatalog.SHOW);

  /** Some clients time out after a minute, so calls must return before then. */
  private static final Duration PATIENCE = Duration.ofSeconds(50);

  private static final int LONGEST_ERROR = 600;

  private final Workspace workspace;
  private final String version;
  private final TimeSource time;
  private final PlanRuns runs;
  private final LongCalls calls;
  private final ToolCatalog offer = new ToolCatalog(false);

  /**
   * @param version the PIVM version to record
   */
  public AssistantTools(Workspace workspace, String version, TimeSource time) {
    this(workspace, version, time, PATIENCE);
  }

  AssistantTools(Workspace workspace, String version, TimeSource time, Duration patience) {
    this.calls = new LongCalls(time, patience);
    this.workspace = workspace;
    this.version = version;
    this.time = time;
    this.runs = new PlanRuns(time);
  }

  @Override
  public ToolAnswer call(From from, String tool, Json.Obj arguments, Progress progress)
      throws InterruptedException {
    var callerRights = new CallerRights(UserRights.ofProxmox(), from.server(), progress);
    return call(from.client(), tool, arguments, callerRights);
  }

  /**
   * Calls a tool.
   *
   * @param client the assistant's own name
   */
  ToolAnswer call(String client, String tool, Json.Obj arguments, CallerRights callerRights)
      throws InterruptedException {
    Json.Obj known =
        offer.tools().stream()
            .filter(one -> one.text("name", "").equals(tool))
            .findFirst()
            .orElse(null);
    if (known == null) {
      return ToolAnswer.error("There is no tool " + UntrustedText.value(tool) + ".");
    }
    String flaw = ArgumentSchemas.flaw(known.get("inputSchema").asObject(), arguments, tool);
    if (flaw != null) {
      return ToolAnswer.error(flaw);
    }
    if (tool.equals("read_docs")) {
      return DocsTool.answer(
          arguments.text("topic", ""), arguments.text("find", ""), arguments.text("cursor", ""));
    }
    if (!LONG.contains(tool)) {
      return call(client, tool, arguments, callerRights, time.now());
    }
    String plan = arguments.text("plan", "");
    var progress = new CallerRights.Heard(callerRights.progress());
    var heard = new CallerRights(callerRights.user(), callerRights.page(), progress);
    Instant begun = time.now();
    try {
      ToolAnswer answer =
          calls.answer(
              String.join(" ", tool, plan, client, callerRights.user().user()),
              () -> call(client, tool, arguments, heard, begun));
      return answer == null ? ToolPlanText.stillPlanning(plan) : answer;
    } finally {
      progress.end();
    }
  }

  /**
   * Calls a tool whose name and arguments have already been validated.
   *
   * @param begun when the client started to wait
   */
  private ToolAnswer call(
      String client, String tool, Json.Obj arguments, CallerRights callerRights, Instant begun)
      throws InterruptedException {
    var caller =
        new ManagerCaller(
            new Actor.Assistant(UntrustedText.name(client)), version, NetworkConfirmation.NOBODY);
    try (var context =
        COMPARING.contains(tool)
            ? ToolContext.counting(workspace, caller, time.now())
            : new ToolContext(workspace, caller)) {
      ToolAnswer answer;
      try {
        var plans = new PlanTools(context, caller, runs, time, callerRights, begun);
        answer = call(context, plans, tool, arguments);
      } catch (PivmException | ProxmoxException | UncheckedIOException refused) {
        answer = refusal(refused);
      } catch (InterruptedException cancelled) {
        // Any runs that the call has started continue in the background.
        note(context, client, tool, arguments, callerRights, "cancelled");
        throw cancelled;
      }
      note(context, client, tool, arguments, callerRights, answer.text());
      return answer;
    } catch (PivmException | ProxmoxException | UncheckedIOException away) {
      return refusal(away);
    }
  }

  /** Records the call. If the disk is full, the assistant still gets its answer. */
  private void note(
      ToolContext context,
      String client,
      String tool,
      Json.Obj arguments,
      CallerRights callerRights,
      String answer) {
    try {
      new CallLog(context.store())
          .add(
              new CallLog.Entry(
                  time.now(),
                  UntrustedText.name(client),
                  callerRights.user().user(),
                  tool,
                  JsonText.write(arguments),
                  answer));
    } catch (UncheckedIOException full) {
      workspace.remark("warning: an assistant's call can't be recorded: " + full.getMessage());
    }
  }

  private static ToolAnswer refusal(RuntimeException why) {
    return ToolAnswer.error(
        cut(
            why instanceof PivmException told
                ? String.join("\n", told.lines())
                : String.valueOf(why.getMessage())));
  }

  private static String cut(String text) {
    String shown = PrintableText.text(text);
    return shown.length() <= LONGEST_ERROR ? shown : shown.substring(0, LONGEST_ERROR) + "…";
  }

  private static ToolAnswer call(ToolContext context, PlanTools plans, String tool, Json.Obj said)
      throws InterruptedException {
    String cursor = said.text("cursor", "");
    return switch (tool) {
      case "cluster_status" ->
          said.has("if_down")
              ? new OutageTool(context).answer(said.text("if_down", ""))
              : new StatusTool(context).answer(said.text("node", ""));
      case "list_guests" -> new GuestListTool(context).list(said);
      case "show_guest" ->
          new GuestTools(context).show(guest(context, said), said.text("part", "summary"));
      case "show_infrastructure" ->
          new InfrastructureTool(context)
              .answer(said.text("kind", ""), said.text("id", ""), cursor);
      case "plan_change" -> plans.change(said);
      case "plan_task" -> plans.task(said);
      case "apply_plan" -> plans.apply(said.text("plan", ""));
      case "show_plan" -> plans.show(said.text("plan", ""), said.flag("wait"));
      case "list_changes" ->
          said.text("field", "").isEmpty()
              ? new ChangesTool(context)
                  .answer(said.text("since", ""), said.text("find", ""), cursor)
              : new ChangesTool(context).reason(said.text("find", ""), said.text("field", ""));
      case "read_untrusted" ->
          new UntrustedTool(context).answer(said.text("source", ""), said.text("id", ""), cursor);
      default -> throw new IllegalArgumentException(tool + " has no code");
    };
  }

  private static int guest(ToolContext context, Json.Obj said) {
    if (said.has("vmid") == said.has("name")) {
      throw new PivmException(ExitCode.WRONG_USAGE, "show_guest needs either vmid or name.");
    }
    return said.has("vmid")
        ? (int) said.integer("vmid", 0)
        : context.manager().guest(said.text("name", ""));
  }

  /** Returns the number of finished steps of a plan; -1 if this process isn't running it. */
  int done(String plan) {
    Integer done = runs.done(plan);
    return done == null ? -1 : done;
  }

  /** Waits until all started runs have finished. */
  @Override
  public void close() {
    runs.close();
  }
}
