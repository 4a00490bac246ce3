package pivm.engine.procedures.node;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.script.GuestScript;
import pivm.engine.kinds.script.ScriptAnswer;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** The state of one node during its update or its maintenance. */
public final class NodeUpdate {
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

  public NodeUpdate(HostScript script, WorkContext context, String node) {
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

  public TaskEnd task(ApiCall call) {
    return follow(Upid.parse(context.proxmox().call(call).asText()));
  }

  /**
   * @param upid null if the call has ended without a task
   */
  public TaskEnd follow(@Nullable Upid upid) {
    return upid == null ? new TaskEnd(true, "OK", List.of()) : context.follow(upid);
  }

  /**
   * A guest as it appears in the cluster's or a node's guest list.
   *
   * @param active false if it is known to be stopped
   * @param lock the guest's lock; null if not locked
   * @param ha true if HA manages it
   * @param memory the guest's memory in bytes
   */
  public record Guest(
      int vmid,
      boolean vm,
      String name,
      String node,
      boolean active,
      @Nullable String lock,
      boolean ha,
      long memory) {
    static Guest of(Json.Obj one) {
      return new Guest(
          (int) one.integer("vmid", 0),
          "qemu".equals(one.text("type")),
          one.text("name", ""),
          one.text("node", ""),
          !"stopped".equals(one.text("status")),
          one.text("lock"),
          !one.text("hastate", "ignored").equals("ignored"),
          one.integer("maxmem", 0));
    }

    public String path() {
      return "/nodes/" + node + "/" + (vm ? "qemu" : "lxc") + "/" + vmid;
    }

    public String subject() {
      return (vm ? "vm " : "lxc ") + vmid;
    }

    public boolean migrates() {
      return "migrate".equals(lock);
    }
  }

  private Stream<Json.Obj> listed() {
    return context
        .proxmox()
        .call(ApiCall.get("/cluster/resources").with("type", "vm"))
        .objects()
        .stream();
  }

  /**
   * Returns the guests on the node, excluding templates. The power states come from the node
   * itself, since the cluster's resource list can be up to ten seconds old.
   */
  public List<Guest> present() {
    var states = new HashMap<Long, String>();
    for (String type : List.of("qemu", "lxc")) {
      for (Json.Obj one :
          context.proxmox().call(ApiCall.get("/nodes/" + node + "/" + type)).objects()) {
        states.put(one.integer("vmid", 0), one.text("status", ""));
      }
    }
    return listed()
        .filter(one -> node.equals(one.text("node")) && !one.flag("template"))
        .map(one ->
            Guest.of(
                one.with(
                    "status", Json.of(states.getOrDefault(one.integer("vmid", 0), "unknown")))))
        .toList();
  }

  /** The guests running on the node. */
  public List<Guest> running() {
    return present().stream().filter(Guest::active).toList();
  }

  /** Asks the guest's node whether the guest is running. */
  public boolean runs(Guest guest) {
    return "running"
        .equals(
            context
                .proxmox()
                .call(ApiCall.get(guest.path() + "/status/current"))
                .asObject()
                .text("status"));
  }

  /** Finds a guest in the cluster; returns null if it doesn't exist. */
  public @Nullable Guest find(int vmid) {
    return find(List.of(vmid)).stream().findFirst().orElse(null);
  }

  /** Returns those of the given guests that exist. */
  public List<Guest> find(Collection<Integer> vmids) {
    return listed().map(Guest::of).filter(one -> vmids.contains(one.vmid())).toList();
  }

  public boolean anyMigrates(Collection<Integer> vmids) {
    return find(vmids).stream().anyMatch(Guest::migrates);
  }

  public String subjects(Collection<Integer> vmids) {
    return find(vmids).stream().map(Guest::subject).collect(Collectors.joining(", "));
  }

  /** True if the cluster has a node with this name. */
  public boolean exists() {
    return context.proxmox().call(ApiCall.get("/nodes")).objects().stream()
        .anyMatch(one -> node.equals(one.text("node")));
  }

  /** True if the node is a member of the corosync cluster and the cluster has quorum. */
  boolean inQuorum() {
    try {
      boolean here = false;
      boolean quorate = true;
      for (Json.Obj one : context.proxmox().call(ApiCall.get("/cluster/status")).objects()) {
        if ("cluster".equals(one.text("type"))) {
          quorate = one.flag("quorate");
        } else if (node.equals(one.text("name"))) {
          here = one.flag("online");
        }
      }
      return here && quorate;
    } catch (ProxmoxException away) {
      return false;
    }
  }
}
