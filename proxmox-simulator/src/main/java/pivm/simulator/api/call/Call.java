package pivm.simulator.api.call;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.simulator.schema.Checker;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Task;

/** An API call with its user and its validated parameters. */
public final class Call {
  private final Cluster cluster;
  private final String entryNode;
  private final String authId;
  private final Map<String, Object> parameters;
  private final Map<String, Object> extraFields = new LinkedHashMap<>();

  public Call(Cluster cluster, String entryNode, String authId, Map<String, Object> parameters) {
    this.cluster = cluster;
    this.entryNode = entryNode;
    this.authId = authId;
    this.parameters = new LinkedHashMap<>(parameters);
  }

  public Cluster cluster() {
    return cluster;
  }

  /** The node that received the request. */
  public String entryNode() {
    return entryNode;
  }

  /** {@code user@realm}, followed by {@code !token} for a token; empty without a login. */
  public String authId() {
    return authId;
  }

  public boolean isRoot() {
    return authId.equals("root@pam");
  }

  public Permissions permissions() {
    return new Permissions(cluster, authId);
  }

  public boolean has(String name) {
    return parameters.containsKey(name);
  }

  public @Nullable String get(String name) {
    var value = parameters.get(name);
    return value == null ? null : Checker.text(value);
  }

  public String get(String name, String otherwise) {
    var value = get(name);
    return value == null ? otherwise : value;
  }

  /** Returns a required parameter. */
  public String need(String name) {
    var value = get(name);
    if (value == null) {
      throw ApiError.parameter(name, "property is missing and it is not optional");
    }
    return value;
  }

  public boolean flag(String name) {
    return "1".equals(get(name));
  }

  public long number(String name, long otherwise) {
    var value = get(name);
    return value == null ? otherwise : Long.parseLong(value);
  }

  public String node() {
    String named = need("node");
    return named.equals("localhost") ? entryNode() : named;
  }

  public int vmid() {
    return Integer.parseInt(need("vmid"));
  }

  /**
   * Removes a parameter and returns its value. Callers remove parameters this way until only
   * configuration keys remain.
   */
  public @Nullable String take(String name) {
    var value = get(name);
    parameters.remove(name);
    return value;
  }

  public boolean takeFlag(String name) {
    return "1".equals(take(name));
  }

  /** Returns the remaining parameters as text. */
  public Map<String, String> rest() {
    Map<String, String> rest = new LinkedHashMap<>();
    parameters.forEach((name, value) -> rest.put(name, Checker.text(value)));
    return rest;
  }

  /** Returns the original parameters: text, numbers, booleans or lists. */
  public Map<String, Object> values() {
    return parameters;
  }

  /**
   * Returns a copy of the parameters with the given one added. Also adds {@code force} if
   * requested.
   */
  public Map<String, Object> parametersWith(String name, String value, boolean force) {
    Map<String, Object> more = new LinkedHashMap<>(parameters);
    more.put(name, value);
    if (force) {
      more.put("force", "1");
    }
    return more;
  }

  /** Splits a list as Proxmox does. */
  public static List<String> list(@Nullable String text) {
    List<String> items = new ArrayList<>();
    if (text != null) {
      for (String item : text.split("[,;\\s\\x00]+")) {
        if (!item.isEmpty()) {
          items.add(item);
        }
      }
    }
    return items;
  }

  /** Adds a member to the answer, next to {@code data}. */
  public void extraFields(String name, Object value) {
    extraFields.put(name, value);
  }

  public Map<String, Object> extraFields() {
    return extraFields;
  }

  /** Starts a task on the guest's node and returns its UPID. */
  public String task(String type, Guest guest, Task.Work work) {
    return task(guest.node(), type, Integer.toString(guest.vmid()), work);
  }

  public String task(String node, String type, String id, Task.Work work) {
    return cluster.tasks().start(node, type, id, authId, work).upid();
  }
}
