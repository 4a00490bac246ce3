package pivm.engine.procedures.node;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.VoteReader;
import pivm.engine.rails.review.HostPreflight;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Restarts a node and waits until it is back, healthy and part of the quorum. The API is enough for
 * that; with a shell, PIVM also sees the services that Proxmox doesn't list.
 *
 * @param healthChecks commands on the node that exit with 0 if it is healthy
 * @param minutes time limit for the restart
 * @param again what to do if the node doesn't come back, as the end of a sentence
 */
public record NodeRestart(NodeSession node, List<String> healthChecks, int minutes, String again) {
  /** The checkpoint that is recorded right before the request, followed by the boot id. */
  public static final String BOOT = "restarting from boot ";

  private static final String PENDING_NETWORK =
      "it has pending network changes that a restart would activate; apply or revert them first";
  private static final Duration PAUSE = Duration.ofSeconds(5);
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration STORAGES = Duration.ofMinutes(5);

  /**
   * A node reports that it is shutting down about two seconds after the request (pve-manager,
   * API2/Nodes.pm).
   */
  private static final Duration GRACE = Duration.ofSeconds(30);

  /**
   * A node's state right before its restart.
   *
   * @param boot its boot id; empty if it was read without a shell
   * @param at the time on the node's own clock; may be null if there is a boot id
   * @param failed services that had already failed
   * @param services Proxmox's services that were running
   * @param storages the active storages
   */
  public record Before(
      String boot,
      @Nullable Instant at,
      List<String> failed,
      List<String> services,
      List<String> storages) {

    /** True if the node has started since. */
    public boolean hasRestarted(Proxmox proxmox, String node) {
      return at != null
          && Duration.between(at, HostReader.time(proxmox, node))
                  .compareTo(HostReader.uptime(proxmox, node))
              > 0;
    }
  }

  /**
   * Returns the reasons not to restart a node.
   *
   * @param otherwise the alternative to a QDevice
   */
  public static List<String> obstacles(HostPreflight node, String otherwise) {
    List<String> reasons = new ArrayList<>();
    if (node.pendingNetwork().equals(Reading.of(true))) {
      reasons.add(PENDING_NETWORK);
    }
    if (node.quorumRisk() != null) {
      reasons.add(
          "%s while it restarts: %s; %s, or %s"
              .formatted(
                  node.quorumRisk(),
                  node.quorum(),
                  node.keepsQuorum() == null
                      ? "check that PIVM has Sys.Audit on /"
                      : "add a QDevice",
                  otherwise));
    }
    return reasons;
  }

  private WorkContext context() {
    return node.context();
  }

  /**
   * Restarts the node, unless the cluster has come to depend on its vote.
   *
   * @param goOn the command that resumes the run after PIVM's own node has restarted; null on other
   *     nodes
   * @param record receives the node's state before the restart
   */
  public WorkEnd run(@Nullable String goOn, Consumer<Before> record)
      throws IOException, InterruptedException {
    Proxmox proxmox = context().proxmox();
    HostFacts facts = node.shell().reaches(node.name()) ? node.readFacts() : null;
    HostPreflight now =
        HostReader.preflight(
            node.name(),
            new HostReader.Report(facts, "", facts == null),
            VoteReader.read(proxmox),
            context().observer().outline(),
            context().now());
    if (now.quorumRisk() != null) {
      return WorkEnd.refused(
          node.name() + " was not restarted, because " + now.quorumRisk() + ": " + now.quorum());
    }
    // Somebody may have edited the network during the drain.
    if (facts == null
        ? HostReader.pendingNetwork(proxmox, node.name()).equals(Reading.of(true))
        : facts.pendingNetwork()) {
      return WorkEnd.refused(node.name() + " was not restarted: " + PENDING_NETWORK);
    }
    var before =
        new Before(
            facts == null ? "" : facts.boot(),
            HostReader.time(proxmox, node.name()),
            facts == null ? List.of() : facts.failed(),
            HostReader.services(proxmox, node.name()),
            storages());
    if (goOn != null) {
      node.once(LIMIT, "onboot", goOn);
    }
    record.accept(before);
    context().mark(BOOT + before.boot());
    if (!request() && !isGoingDown(before)) {
      request();
    }
    return back(before, goOn != null);
  }

  /** Returns false if the answer was lost, which also happens if the node is shutting down. */
  private boolean request() {
    try {
      context()
          .proxmox()
          .call(ApiCall.post("/nodes/" + node.name() + "/status").with("command", "reboot"));
      return true;
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable lost) {
      context().log(String.valueOf(lost.getMessage()));
      return false;
    }
  }

  /** True if the node is shutting down, or has restarted. */
  public boolean isGoingDown(Before before) {
    return context()
            .await(
                Wait.upTo(GRACE).every(PAUSE),
                () -> {
                  try {
                    HostFacts now = state(before);
                    // The API answers for as long as the node shuts its guests down.
                    return hasRestarted(before, now)
                            || (now == null ? node.runsTask("stopall") : now.stopping())
                        ? null
                        : "";
                  } catch (IOException
                      | ProxmoxException.Unreachable
                      | ProxmoxException.NodeUnreachable silent) {
                    return null;
                  }
                })
        == null;
  }

  /** Returns null if only the API is used. */
  private @Nullable HostFacts state(Before before) throws IOException, InterruptedException {
    return before.boot().isEmpty() || !node.shell().reaches(node.name()) ? null : node.state();
  }

  private boolean hasRestarted(Before before, @Nullable HostFacts now) {
    return now == null
        ? before.hasRestarted(context().proxmox(), node.name())
        : !now.boot().equals(before.boot());
  }

  /**
   * Determines the result of a restart whose run was interrupted.
   *
   * @param before null if the restart hasn't been recorded
   * @param forget called if the recorded restart didn't take place
   */
  public CallSettlement settle(@Nullable Before before, Runnable forget) {
    if (before == null || !isGoingDown(before)) {
      if (before != null) {
        forget.run();
      }
      return new CallSettlement.NotDone(node.name() + " was not restarted");
    }
    WorkEnd end = back(before);
    return end.status() == StepStatus.DONE
        ? new CallSettlement.Done(end.message(), List.of())
        : new CallSettlement.Failed(end.message(), "not back", List.of());
  }

  /** Waits until the node has restarted. */
  public WorkEnd back(Before before) {
    return back(before, false);
  }

  private WorkEnd back(Before before, boolean own) {
    // PIVM's own node can't shut down while PIVM's service is waiting for it to come back.
    Wait wait = Wait.upTo(Duration.ofMinutes(minutes)).every(PAUSE);
    String problem =
        context()
            .<@Nullable String, RuntimeException>await(
                own ? wait.unlessStopped() : wait,
                () -> problem(before),
                found -> found == null ? null : node.name() + ": " + found);
    if (problem != null) {
      return own && context().stopping()
          ? WorkEnd.unsettled(node.name() + " is restarting; the run continues afterwards")
          : WorkEnd.failed(
              node.name()
                  + " was restarted, but "
                  + problem
                  + " within "
                  + minutes
                  + " minutes; "
                  + again);
    }
    context()
        .awaitDespiteErrors(
            wait.unlessStopped(),
            () ->
                StartAll.isUnfinished(context().proxmox(), node.name())
                    ? node.name() + " starts its guests"
                    : null);
    // A guest that isn't back yet may serve one of the storages, so this is no reason to fail.
    String inactive =
        context()
            .awaitDespiteErrors(
                Wait.upTo(STORAGES).every(PAUSE),
                () ->
                    missing("these storages are not active: ", before.storages(), this::storages));
    if (inactive != null) {
      context().remark(node.name() + ": " + inactive);
    }
    return WorkEnd.done(node.name() + " is back, healthy and part of the quorum");
  }

  private List<String> storages() {
    return context()
        .proxmox()
        .call(ApiCall.get("/nodes/" + node.name() + "/storage"))
        .objects()
        .stream()
        .filter(one -> one.flag("active"))
        .map(one -> one.text("storage", ""))
        .toList();
  }

  private static @Nullable String missing(
      String heading, List<String> before, Supplier<List<String>> now) {
    var missing = new TreeSet<>(before);
    if (!missing.isEmpty()) {
      now.get().forEach(missing::remove);
    }
    return missing.isEmpty() ? null : heading + String.join(", ", missing);
  }

  /** The reason why the node is not ready yet; null if it is. */
  private @Nullable String problem(Before before) throws InterruptedException {
    try {
      HostFacts now = state(before);
      if (!hasRestarted(before, now)) {
        return "it has not come back up";
      }
      if (!node.inQuorum()) {
        return "it is not part of the quorum";
      }
      String services =
          now == null ? null : missing("these services failed: ", now.failed(), before::failed);
      if (services == null) {
        services =
            missing(
                "these services did not start: ",
                before.services(),
                () -> HostReader.services(context().proxmox(), node.name()));
      }
      if (services != null) {
        return services;
      }
      for (String check : healthChecks) {
        try {
          node.once(LIMIT, "check", check);
        } catch (IOException failure) {
          return "its health check is failing (" + failure.getMessage() + ")";
        }
      }
      return null;
    } catch (IOException | ProxmoxException silent) {
      return "it is not responding (" + silent.getMessage() + ")";
    }
  }
}
