package pivm.assistant;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.PlanRuns;
import pivm.engine.orders.assistant.CallLog;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.records.AssistantClients;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.config.SecretText;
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
  private static final Duration TIMEOUT = Duration.ofSeconds(50);

  private static final int LONGEST_ERROR = 600;
  private static final Pattern UNKNOWN_FIELD =
      Pattern.compile("unknown (?:field|key|option) (\\S+)");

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
    this(workspace, version, time, TIMEOUT);
  }

  AssistantTools(Workspace workspace, String version, TimeSource time, Duration timeout) {
    this.calls = new LongCalls(time, timeout);
    this.workspace = workspace;
    this.version = version;
    this.time = time;
    this.runs = new PlanRuns();
  }

  @Override
  public ToolAnswer call(CallOrigin origin, String tool, Json.Obj arguments, Progress progress)
      throws InterruptedException {
    var callerRights = new CallerRights(UserRights.ofProxmox(), origin.server(), progress);
    return call(origin.client(), tool, arguments, callerRights);
  }

  /**
   * Calls a tool.
   *
   * @param client the assistant's own name
   */
  ToolAnswer call(String client, String tool, Json.Obj given, CallerRights callerRights)
      throws InterruptedException {
    Json.Obj arguments = PlanTools.withoutSecrets(KindSchema.resolved(given));
    Json.Obj known =
        offer.accepted().stream()
            .filter(one -> one.text("name", "").equals(tool))
            .findFirst()
            .orElse(null);
    if (known == null) {
      return ToolAnswer.error(
          "There is no tool " + UntrustedText.value(tool) + "." + DocsTool.instead(tool));
    }
    String validationError =
        ArgumentSchemas.validate(known.get("inputSchema").asObject(), arguments, tool);
    if (validationError != null) {
      return ToolAnswer.error(
          Objects.requireNonNullElse(KindSchema.unresolved(arguments), validationError));
    }
    if (tool.equals("read_docs")) {
      return DocsTool.answer(
          arguments.text("topic", ""), arguments.text("find", ""), arguments.text("cursor", ""));
    }
    if (!LONG.contains(tool)) {
      return call(client, tool, arguments, callerRights, time.now());
    }
    String plan = arguments.text("plan", "");
    var progress = new CallerRights.ForwardingProgress(callerRights.progress());
    var forwardingRights = new CallerRights(callerRights.user(), callerRights.page(), progress);
    Instant begun = time.now();
    try {
      ToolAnswer answer =
          calls.answer(
              String.join(" ", tool, plan, client, callerRights.user().user()),
              () -> call(client, tool, arguments, forwardingRights, begun));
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
        COMPARING.contains(tool) || "file".equals(arguments.text("source")) || servesSharedCluster()
            ? ToolContext.counting(workspace, caller)
            : new ToolContext(workspace, caller)) {
      ToolAnswer answer;
      try {
        var plans = new PlanTools(context, caller, runs, time, callerRights, begun);
        answer =
            tool.equals("read_untrusted")
                ? new UntrustedTool(context, caller, callerRights.user())
                    .answer(
                        arguments.text("source", ""),
                        arguments.text("id", ""),
                        arguments.text("cursor", ""))
                : call(
                        context,
                        plans,
                        new Visibility(callerRights.user().rights()),
                        tool,
                        arguments)
                    .masked();
        answer = new TimeZoneNote(context).addedTo(answer);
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
    // A cancelled call's thread is interrupted, and such a thread can't write files.
    boolean cancelled = Thread.interrupted();
    try {
      context
          .manager()
          .carryOut(
              AssistantClients.log(
                  new CallLog.Entry(
                      time.now(),
                      UntrustedText.name(client),
                      callerRights.user().user(),
                      tool,
                      JsonText.write(arguments),
                      answer)));
    } catch (UncheckedIOException full) {
      workspace.remark("warning: an assistant's call can't be recorded: " + full.getMessage());
    } finally {
      if (cancelled) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static ToolAnswer refusal(RuntimeException why) {
    String text =
        why instanceof PivmException pivmException
            ? String.join("\n", pivmException.lines())
            : String.valueOf(why.getMessage());
    Matcher unknown = UNKNOWN_FIELD.matcher(text);
    return ToolAnswer.error(cut(text) + (unknown.find() ? DocsTool.instead(unknown.group(1)) : ""));
  }

  private static String cut(String text) {
    String shown = PrintableText.text(SecretText.masked(text));
    return shown.length() <= LONGEST_ERROR ? shown : shown.substring(0, LONGEST_ERROR) + "…";
  }

  private static ToolAnswer call(
      ToolContext context, PlanTools plans, Visibility reader, String tool, Json.Obj arguments)
      throws InterruptedException {
    String cursor = arguments.text("cursor", "");
    return switch (tool) {
      case "cluster_status" ->
          arguments.has("if_down")
              ? new OutageTool(context).answer(arguments.text("if_down", ""))
              : new StatusTool(context, reader).answer(arguments.text("node", ""));
      case "list_guests" -> new GuestListTool(context).list(arguments);
      case "show_guest" ->
          new GuestTools(context, reader)
              .show(guest(context, arguments), arguments.text("part", "summary"));
      case "show_infrastructure" ->
          new InfrastructureTool(context, reader)
              .answer(arguments.text("kind", ""), arguments.text("id", ""), cursor);
      case "plan_change" -> plans.change(arguments);
      case "plan_task" -> plans.task(arguments);
      case "apply_plan" -> plans.apply(arguments.text("plan", ""));
      case "show_plan" -> plans.show(arguments.text("plan", ""), arguments.flag("wait"));
      case "list_changes" ->
          arguments.text("field", "").isEmpty()
              ? new ChangesTool(context, reader)
                  .answer(arguments.text("since", ""), arguments.text("find", ""), cursor)
              : new ChangesTool(context, reader)
                  .reason(arguments.text("find", ""), arguments.text("field", ""));
      default -> throw new IllegalArgumentException(tool + " has no code");
    };
  }

  private static int guest(ToolContext context, Json.Obj arguments) {
    if (arguments.has("vmid") == arguments.has("name")) {
      throw new PivmException(ExitCode.WRONG_USAGE, "show_guest needs either vmid or name.");
    }
    return arguments.has("vmid")
        ? (int) arguments.integer("vmid", 0)
        : context.manager().guest(arguments.text("name", ""));
  }

  /** Returns the number of finished steps of a plan; -1 if this process isn't running it. */
  int done(String plan) {
    PlanRuns.Status status = runs.status(plan);
    return status == null ? -1 : status.done();
  }

  /** Waits until all started runs have finished. */
  @Override
  public void close() {
    runs.close();
  }

  /**
   * One of several managers may have no manifests of its own, and its plans must run on the others.
   */
  private boolean servesSharedCluster() {
    return workspace.usesDatabase()
        && workspace.directory().equals(ManagedClusters.folder(workspace));
  }
}
