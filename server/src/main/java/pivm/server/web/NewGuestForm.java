package pivm.server.web;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.manifest.edit.NewGuestDefaults;
import pivm.server.service.AccessRefused;

/** Turns the submitted form for a new guest into the fields of its entry. */
final class NewGuestForm {
  private NewGuestForm() {}

  static List<String> fields(FormData form) {
    // A declared image comes as a volume that tells its kind, and its name.
    String template = form.text("template");
    if (template.matches("(lxc|vm)/\\d+")) {
      return cloned(form, template.split("/", 2));
    }
    boolean container = template.contains(":vztmpl/");
    // A cloud image has no installer, so the login credentials must be set here.
    boolean cloud = NewGuestDefaults.usesCloudInit(template);
    String address = address(form);
    if (!container && !cloud && isStatic(form)) {
      throw new AccessRefused(
          false, "This image asks for its address itself, so leave the address empty.");
    }
    String tag = form.text("vlan").isBlank() ? "" : ",tag=" + form.text("vlan").strip();
    String bridge = "bridge=" + form.text("bridge") + tag;
    List<String> fields = new ArrayList<>();
    fields.add("type=" + (container ? "lxc" : "vm"));
    put(fields, "hostname", form.text("hostname"));
    put(fields, "template", template.replaceFirst("^\\S+ (?=[\\w.+-]+$)", ""));
    put(fields, "memory", form.text("memory"));
    put(fields, "cores", form.text("cores"));
    if (!form.text("storage").isEmpty() && !form.text("disk").isBlank()) {
      put(fields, "storage", form.text("storage") + ":" + form.text("disk").strip());
    }
    put(fields, "net0", container ? "name=eth0," + bridge + "," + address : "virtio," + bridge);
    put(fields, "node", form.text("node"));
    fields.add("state=running");
    if (container) {
      // Without this setting, systemd delays each login by 25 seconds.
      fields.add("options.features=nesting=1");
      put(fields, "ssh_keys", form.text("key"));
    } else if (cloud) {
      fields.add("cloud_init.enable=true");
      fields.add("cloud_init.user=admin");
      fields.add("cloud_init.ipconfig0=" + address);
      put(fields, "cloud_init.sshkeys", form.text("key"));
    }
    return fields;
  }

  private static String address(FormData form) {
    String address = form.text("address").strip();
    String gateway = form.text("gateway").strip();
    if (!isStatic(form)) {
      if (!gateway.isEmpty()) {
        throw new AccessRefused(
            false, "A gateway needs a static IP address. Enter one, or leave both empty for DHCP.");
      }
      return "ip=dhcp";
    }
    if (!address.contains("/")) {
      throw new AccessRefused(
          false,
          "The IP address needs its network's length, such as "
              + address
              + (address.contains(":") ? "/64." : "/24."));
    }
    String family = address.contains(":") ? "6=" : "=";
    return "ip" + family + address + (gateway.isEmpty() ? "" : ",gw" + family + gateway);
  }

  private static boolean isStatic(FormData form) {
    return !form.text("address").strip().matches("(?i)(dhcp)?");
  }

  private static void put(List<String> fields, String name, String value) {
    if (!value.isBlank()) {
      fields.add(name + "=" + value.strip());
    }
  }

  /**
   * A clone keeps its template's sizes and network cards, so the form's are ignored.
   *
   * @param source the template's type and VMID
   */
  private static List<String> cloned(FormData form, String[] source) {
    List<String> fields = new ArrayList<>(List.of("type=" + source[0], "template=" + source[1]));
    put(fields, "hostname", form.text("hostname"));
    put(fields, "node", form.text("node"));
    fields.add("state=running");
    String address = address(form);
    if (source[0].equals("vm")) {
      put(fields, "cloud_init.ipconfig0", form.text("address").isBlank() ? "" : address);
      put(fields, "cloud_init.sshkeys", form.text("key"));
    } else if (isStatic(form) || !form.text("key").isBlank()) {
      throw new AccessRefused(
          false,
          "A container's clone keeps its template's address and keys, so leave both empty. You can change the address afterwards.");
    }
    return fields;
  }
}
