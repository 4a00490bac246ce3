package pivm.engine.kinds.guest.adopt;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The guests in a Terraform or OpenTofu state, identified by the resource types of the providers
 * bpg/proxmox and Telmate/proxmox. Everything else in the state is ignored, as it may contain
 * secrets.
 *
 * @param others number of other resources of these providers, by type
 * @param program {@code terraform} or {@code tofu}
 */
public record TerraformState(
    List<Resource> guests, SortedMap<String, Integer> others, String program) {

  private static final long VERSION = 4;

  private static final Map<String, GuestType> TYPES =
      Map.of(
          "proxmox_virtual_environment_vm", GuestType.QEMU,
          "proxmox_virtual_environment_vm2", GuestType.QEMU,
          "proxmox_vm", GuestType.QEMU,
          "proxmox_virtual_environment_cloned_vm", GuestType.QEMU,
          "proxmox_cloned_vm", GuestType.QEMU,
          "proxmox_virtual_environment_container", GuestType.LXC,
          "proxmox_vm_qemu", GuestType.QEMU,
          "proxmox_lxc", GuestType.LXC,
          "proxmox_lxc_guest", GuestType.LXC);

  /** Matches {@code provider["registry.terraform.io/bpg/proxmox"]} and the bare address. */
  private static final Pattern PROVIDER = Pattern.compile("/proxmox(\"|$)");

  /** Both providers use ids that end with the VMID: {@code 100}, {@code pve-1/qemu/100}. */
  private static final Pattern ID = Pattern.compile("(?:.*/)?(\\d{3,9})");

  /**
   * A guest in a state.
   *
   * @param address the address as {@code state rm} expects it
   * @param name the name as recorded in the state; empty if missing
   */
  public record Resource(String address, int vmid, GuestType type, String name) {

    /** Returns why the existing guest with this VMID is not the one in the state; null if it is. */
    public @Nullable String mismatch(@Nullable ObservedGuest seen) {
      if (seen == null) {
        return "guest " + vmid + " doesn't exist, or PIVM can't see it";
      }
      boolean same =
          seen.type() == type
              && (name.isEmpty() || seen.name().isEmpty() || name.equals(seen.name()));
      return same
          ? null
          : "the state has "
              + Subject.guest(type, vmid, name).text()
              + ", but the cluster has "
              + seen.subject();
    }
  }

  public TerraformState {
    guests = List.copyOf(guests);
  }

  /**
   * Parses a state file, the output of {@code state pull}, or the output of {@code show -json} (for
   * a state or a saved plan).
   *
   * @throws IllegalArgumentException if the text is none of these; the message doesn't quote the
   *     text, as it may contain secrets
   */
  public static TerraformState read(String text) {
    Json.Obj state;
    try {
      state = JsonText.read(text).asObject();
    } catch (JsonText.Malformed noJson) {
      throw new IllegalArgumentException("it is not JSON");
    }
    var collector = new Collector();
    Json.Obj shown = state.has("prior_state") ? state.get("prior_state").asObject() : state;
    if (state.integer("version", 0) == VERSION && state.has("resources")) {
      for (Json.Obj resource : state.get("resources").objects()) {
        for (Json.Obj instance : resource.get("instances").objects()) {
          collector.add(
              resource,
              resource.text("provider", ""),
              address(resource, instance),
              instance,
              instance.get("attributes").asObject());
        }
      }
    } else if (state.has("format_version") && shown.has("values")) {
      module(shown.get("values").asObject().get("root_module").asObject(), collector);
    } else {
      throw new IllegalArgumentException("it is not a Terraform state of version " + VERSION);
    }
    return new TerraformState(collector.guests, collector.others, collector.program);
  }

  /**
   * Reads a module from {@code show -json}: each instance is a resource, and modules are nested.
   */
  private static void module(Json.Obj module, Collector collector) {
    for (Json.Obj resource : module.get("resources").objects()) {
      collector.add(
          resource,
          resource.text("provider_name", ""),
          resource.text("address", ""),
          resource,
          resource.get("values").asObject());
    }
    module.get("child_modules").objects().forEach(child -> module(child, collector));
  }

  /** Collects the results while a state is read. */
  private static final class Collector {
    private final List<Resource> guests = new ArrayList<>();
    private final SortedMap<String, Integer> others = new TreeMap<>();
    private String program = "terraform";

    /**
     * Adds an instance of a resource.
     *
     * @param instance shows whether the instance has been replaced and is waiting to be destroyed
     */
    void add(
        Json.Obj resource,
        String provider,
        String address,
        Json.Obj instance,
        Json.Obj attributes) {
      if (!resource.text("mode", "").equals("managed") || !PROVIDER.matcher(provider).find()) {
        return;
      }
      program = provider.contains("registry.opentofu.org") ? "tofu" : program;
      String kind = resource.text("type", "");
      GuestType type = TYPES.get(kind);
      Integer vmid = vmid(attributes);
      boolean replaced = instance.has("deposed") || instance.has("deposed_key");
      if (type == null || vmid == null || replaced) {
        others.merge(kind, 1, Integer::sum);
      } else {
        guests.add(new Resource(address, vmid, type, name(attributes)));
      }
    }
  }

  private static @Nullable Integer vmid(Json.Obj attributes) {
    Matcher id = ID.matcher(attributes.text("id", ""));
    return id.matches() ? Integer.valueOf(id.group(1)) : null;
  }

  private static String address(Json.Obj resource, Json.Obj instance) {
    String module = resource.text("module", "");
    Json index = instance.get("index_key");
    return (module.isEmpty() ? "" : module + ".")
        + resource.text("type", "")
        + "."
        + resource.text("name", "")
        + (index.isNull() ? "" : "[" + JsonText.write(index) + "]");
  }

  /** The provider bpg/proxmox keeps a container's name in the block {@code initialization}. */
  private static String name(Json.Obj attributes) {
    for (Json.Obj block : attributes.get("initialization").objects()) {
      String name = block.text("hostname", "");
      if (!name.isEmpty()) {
        return name;
      }
    }
    return attributes.text("name", attributes.text("hostname", ""));
  }
}
