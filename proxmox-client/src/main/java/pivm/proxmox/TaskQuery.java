package pivm.proxmox;

import java.time.Instant;
import java.util.List;

/** Selects from a node's tasks. The node lists the newest first, and 50 unless a limit is set. */
public record TaskQuery(ApiCall call) {
  public static TaskQuery ended(String node) {
    return new TaskQuery(ApiCall.get("/nodes/" + node + "/tasks"));
  }

  /** This may include tasks that have just ended. */
  public static TaskQuery active(String node) {
    return ended(node).with("source", "active");
  }

  public static TaskQuery all(String node) {
    return ended(node).with("source", "all");
  }

  public TaskQuery type(String type) {
    return with("typefilter", type);
  }

  public TaskQuery guest(int vmid) {
    return with("vmid", vmid);
  }

  /** Takes the earliest start, by the node's clock. */
  public TaskQuery since(Instant start) {
    return with("since", start.getEpochSecond());
  }

  public TaskQuery limit(int most) {
    return with("limit", most);
  }

  public TaskQuery with(String parameter, Object value) {
    return new TaskQuery(call.with(parameter, value.toString()));
  }

  public List<TaskEntry> read(Proxmox proxmox) {
    return TaskEntry.of(proxmox.call(call));
  }

  public List<Upid> running(Proxmox proxmox) {
    return read(proxmox).stream().filter(TaskEntry::running).map(TaskEntry::upid).toList();
  }
}
