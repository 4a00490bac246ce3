package pivm.proxmox;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/**
 * A node's versions, processor and memory. Whatever it doesn't report is null or empty.
 *
 * @param version such as {@code pve-manager/9.2.11/5ad1f0c2}
 */
public record NodeStatus(
    @Nullable Duration uptime,
    @Nullable String version,
    @Nullable String kernel,
    Cpu cpu,
    Memory memory) {
  public record Cpu(String vendor, String model, String threads, List<String> flags) {}

  /** In bytes. */
  public record Memory(@Nullable Long total, @Nullable Long used, @Nullable Long available) {}

  public static NodeStatus read(Proxmox proxmox, String node) {
    Json.Obj status = proxmox.call(ApiCall.get("/nodes/" + node + "/status")).asObject();
    Json.Obj cpu = status.get("cpuinfo").asObject();
    Json.Obj memory = status.get("memory").asObject();
    String release = status.get("current-kernel").asObject().text("release");
    return new NodeStatus(
        status.has("uptime") ? Duration.ofSeconds(status.integer("uptime", 0)) : null,
        status.text("pveversion"),
        release == null ? status.text("kversion") : release,
        new Cpu(
            cpu.text("vendor", ""),
            cpu.text("model", ""),
            cpu.text("cpus", ""),
            WordList.split(cpu.text("flags"))),
        new Memory(memory.integer("total"), memory.integer("used"), memory.integer("available")));
  }
}
