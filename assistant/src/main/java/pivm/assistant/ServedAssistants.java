package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.RightsQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.orders.Manager;
import pivm.engine.orders.assistant.ClientTokens.Token;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.records.AssistantClients;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.manager.AssistantProvider;
import pivm.server.service.AccessRefused;
import pivm.server.service.ServiceUnavailable;

/**
 * Provides the tools through PIVM's web server. Each token has the permissions of a Proxmox user,
 * so PIVM only reads and changes what that user could read and change in Proxmox.
 */
public final class ServedAssistants implements AssistantProvider {

  @Override
  public Session open(Workspace workspace, String version) {
    return new ClusterSession(workspace, version, TimeSource.system());
  }

  private static final class ClusterSession implements Session {
    /** The maximum delay before the revocation of a user's rights takes effect. */
    private static final Duration FRESH = Duration.ofSeconds(30);

    /**
     * The limit applies to each token, so that one client can't block the server for other clients
     * or use up the agent's memory.
     */
    private static final int MOST_CALLS = 16;

    private final Map<String, Semaphore> open = new ConcurrentHashMap<>();
    private final Workspace workspace;
    private final ManagerCaller caller;
    private final TimeSource time;
    private final AssistantTools assistant;
    private final Map<String, CachedRights> known = new ConcurrentHashMap<>();
    private @Nullable ClusterRecords records;
    private @Nullable RuntimeException away;
    private Instant askedAt = Instant.MIN;

    private record CachedRights(AccessRights rights, Instant at) {}

    ClusterSession(Workspace workspace, String version, TimeSource time) {
      this.workspace = workspace;
      this.caller =
          new ManagerCaller(new Actor.Assistant("server"), version, NetworkConfirmation.NOBODY);
      this.time = time;
      this.assistant = new AssistantTools(workspace, version, time);
    }

    @Override
    public String client(String token) {
      return pass(token).client();
    }

    private Token pass(String token) {
      Token pass;
      try {
        pass = records().ask(AssistantClients.owner(token, time.now())).orElse(null);
      } catch (StoreUnavailable unusable) {
        // The caller isn't known yet, and so doesn't learn the database's address.
        throw new ServiceUnavailable(
            "PIVM's database can't be used at the moment. Try again later.", unusable);
      }
      if (pass == null) {
        throw new AccessRefused(true, "This token is invalid or has expired.");
      }
      return pass;
    }

    /**
     * Locating the store requires a connection to the cluster. While the cluster is unreachable,
     * the connection is only retried at intervals, so that repeated calls don't block other
     * clients.
     */
    private synchronized ClusterRecords records() {
      ClusterRecords existing = records;
      if (existing != null) {
        return existing;
      }
      RuntimeException why = away;
      if (why != null && askedAt.plus(FRESH).isAfter(time.now())) {
        throw why;
      }
      try (Manager manager = Manager.open(workspace, caller)) {
        existing = manager.records();
        records = existing;
        return existing;
      } catch (PivmException | ProxmoxException unreachable) {
        away = unreachable;
        askedAt = time.now();
        throw unreachable;
      }
    }

    @Override
    public ToolResult call(String token, String tool, String arguments, String page) {
      Token pass = pass(token);
      Semaphore room = open.computeIfAbsent(pass.digest(), _ -> new Semaphore(MOST_CALLS));
      if (!room.tryAcquire()) {
        return toResult(
            ToolAnswer.error(
                    "needs: retry\n"
                        + MOST_CALLS
                        + " of your calls are still running. Wait for their results, then try"
                        + " again.")
                .with(PlanData.needs(Needs.RETRY)));
      }
      try {
        return call(pass, tool, arguments, page);
      } finally {
        room.release();
      }
    }

    private ToolResult call(Token pass, String tool, String arguments, String page) {
      AccessRights rights = rights(pass.user());
      if (!new Visibility(rights).seesEverything()) {
        return toResult(
            ToolAnswer.of(
                    "needs: right\n"
                        + pass.user()
                        + " can't read the whole cluster, which assistants need: grant PVEAuditor"
                        + " on /.")
                .with(PlanData.needs(Needs.RIGHT)));
      }
      Json.Obj parsedArguments = JsonText.read(arguments).asObject();
      try {
        var behalf =
            new CallerRights(new UserRights(pass.user(), rights), page, ToolCalls.Progress.none());
        return toResult(assistant.call(pass.client(), tool, parsedArguments, behalf));
      } catch (InterruptedException ended) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("the server ends", ended);
      }
    }

    @Override
    public int done(String token, String plan) {
      pass(token);
      return assistant.done(plan);
    }

    private static ToolResult toResult(ToolAnswer answer) {
      return new ToolResult(answer.text(), answer.error(), JsonText.write(answer.data()));
    }

    /** A user whose account is disabled or has expired has no rights. */
    private AccessRights rights(String user) {
      Instant now = time.now();
      CachedRights before = known.get(user);
      if (before != null && before.at().plus(FRESH).isAfter(now)) {
        return before.rights();
      }
      try (Manager manager = Manager.open(workspace, caller)) {
        AccessRights rights = manager.ask(new RightsQuery(user, now)).orElse(null);
        if (rights == null) {
          throw new AccessRefused(
              true, user + " is disabled, or PIVM can't read their permissions.");
        }
        known.put(user, new CachedRights(rights, now));
        return rights;
      } catch (ProxmoxException gone) {
        throw new AccessRefused(
            true, "Proxmox didn't return the permissions of " + user + ": " + gone.getMessage());
      } catch (InterruptedException ended) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("the server ends", ended);
      }
    }

    @Override
    public void close() {
      assistant.close();
    }
  }
}
