package pivm.engine.procedures.node;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.LoadReader;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.run.workers.script.ScriptAnswer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.GuestType;
import pivm.proxmox.NodeEntry;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** The state of one node during its update or its maintenance. */
public final class NodeSession {
  /**
   * An upgrade may restart the node's SSH server and API, so the node may not respond for some
   * time.
   */
  private static final Duration SILENCE = Duration.ofMinutes(5);

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final HostScript script;
  private final WorkContext context;
  private final String node;

  public NodeSession(HostScript script, WorkContext context, String node) {
    this.script = script;
    this.context = context;
    this.node = node;
  }

  public String name() {
    return node;
  }

  public NodeShell shell() {
    return script.shell();
  }

  public WorkContext context() {
    return context;
  }

  /** Runs a subcommand without retries. */
  public String once(Duration limit, String... words) throws IOException, InterruptedException {
    return script.run(node, limit, words);
  }

  /** Reads the node's state, retrying until the node responds. */
  public HostFacts readFacts() throws IOException, InterruptedException {
    return HostFacts.parse(repeated(() -> script.run(node, LIMIT, "look")));
  }

  public HostFacts state() throws IOException, InterruptedException {
    return HostFacts.parse(script.run(node, LIMIT, "state"));
  }

  /**
   * Runs a subcommand of the upgrade script. It can be retried safely, because the script is
   * idempotent.
   */
  public String patch(String... words) throws IOException, InterruptedException {
    return repeated(
        () -> script.other(node, LIMIT, GuestScript.upgradeText(), GuestScript.NAME, words));
  }

  private interface Query {
    String ask() throws IOException, InterruptedException;
  }

  private String repeated(Query query) throws IOException, InterruptedException {
    String[] output = {""};
    IOException silence =
        context.<@Nullable IOException, RuntimeException>await(
            Wait.upTo(SILENCE).every(PAUSE),
            () -> {
              try {
                output[0] = query.ask();
                return null;
              } catch (IOException failed) {
                return failed;
              }
            },
            failed -> failed == null ? null : failed.getMessage() + "; trying again");
    if (silence != null) {
      throw silence;
    }
    return output[0];
  }

  /**
   * Follows an upgrade; if the deadline passes first, returns a state that shows the upgrade as
   * still running.
   */
  public ScriptAnswer follow(String id, Instant deadline) throws IOException, InterruptedException {
    int[] seen = {0};
    return context.await(
        Wait.upTo(Duration.between(context.now(), deadline)).every(PAUSE),
        () -> {
          ScriptAnswer answer = ScriptAnswer.parse(patch("poll", id, Integer.toString(seen[0])));
          seen[0] += answer.log().size();
          answer.log().forEach(context::log);
          return answer;
        },
        answer -> answer.state() == ScriptAnswer.State.RUNNING ? "" : null);
  }

  /** Returns the node's guests without its templates, from the cluster's resource list. */
  public List<ObservedGuest> listed() {
    return context.observer().listed().stream()
        .filter(guest -> guest.node().equals(node) && !guest.template())
        .toList();
  }

  /**
   * Asks the node itself which guests aren't stopped, since the resource list can be ten seconds
   * old.
   */
  public SortedSet<Integer> running() {
    var running = new TreeSet<Integer>();
    for (GuestType type : GuestType.values()) {
      for (Json.Obj one :
          context.proxmox().call(ApiCall.get("/nodes/" + node + "/" + type.apiName())).objects()) {
        if (!"stopped".equals(one.text("status")) && !one.flag("template")) {
          running.add((int) one.integer("vmid", 0));
        }
      }
    }
    return running;
  }

  public String subjects(Collection<Integer> vmids) {
    return context.observer().listed().stream()
        .filter(guest -> vmids.contains(guest.vmid()))
        .map(ObservedGuest::subject)
        .collect(Collectors.joining(", "));
  }

  /** True if the cluster has a node with this name. */
  public boolean exists() {
    return nodes().contains(node);
  }

  /** Returns the names of all nodes of the cluster. */
  public List<String> nodes() {
    return NodeEntry.names(context.proxmox());
  }

  /** True while the node runs a task of a type, such as {@code stopall}. */
  boolean runsTask(String type) {
    return !TaskQuery.active(node).type(type).running(context.proxmox()).isEmpty();
  }

  /** True if the node is a member of the corosync cluster and the cluster has quorum. */
  boolean inQuorum() {
    try {
      ClusterStatus status = ClusterStatus.read(context.proxmox());
      return status.quorate() && status.online().stream().anyMatch(one -> one.name().equals(node));
    } catch (ProxmoxException away) {
      return false;
    }
  }

  /**
   * Waits for backups, restores and copies of disks, which Proxmox would cut off to restart the
   * node.
   *
   * @return the task that is still running; null if there is none
   */
  public @Nullable String awaitDiskTasks(int minutes) {

    return context.awaitDespiteErrors(
        Wait.upTo(Duration.ofMinutes(minutes)).every(PAUSE).unlessStopped(),
        () ->
            LoadReader.tasks(context.proxmox(), TaskQuery.active(node).limit(1000)).stream()
                .map(task ->
                    ("the task " + task.type() + " " + task.id()).strip() + " is running on it")
                .findFirst()
                .orElse(null));
  }
}
