package pivm.server.web;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import pivm.engine.model.boot.SystemImage;
import pivm.engine.model.manifest.edit.NewGuestDefaults;
import pivm.server.page.NewGuestPage;
import pivm.server.service.AccessRefused;
import pivm.server.service.CardAddress;
import pivm.server.service.LoggedInUser;
import pivm.server.service.ProposalService;

/** Turns the submitted form for a new guest into the fields of its entry. */
final class NewGuestForm {
  /** As in Proxmox's API schema for a new container. */
  private static final int SHORTEST_PASSWORD = 5;

  private NewGuestForm() {}

  static List<String> fields(FormData form) {
    // A declared image comes as a volume that tells its kind, and its name.
    String template = form.text("template");
    if (template.matches("(lxc|vm)/\\d+")) {
      return cloned(form, template.split("/", 2));
    }
    boolean container = isContainer(form);
    // A cloud image has no installer, so the login credentials must be set here.
    boolean cloud = NewGuestDefaults.usesCloudInit(template);
    String address = address(form).parts();
    if (!container && !cloud && address(form).isStatic()) {
      throw new AccessRefused(
          false, "This image asks for its address itself, so leave the address empty.");
    }
    if (!container && !cloud && (hasPassword(form) || !form.text("key").isBlank())) {
      throw new AccessRefused(
          false, "This image asks for a login itself, so leave out the key and the password.");
    }
    String tag = form.text("vlan").isBlank() ? "" : ",tag=" + form.text("vlan").strip();
    String bridge = "bridge=" + form.text("bridge") + tag;
    List<String> fields = new ArrayList<>();
    fields.add("type=" + (container ? "lxc" : "vm"));
    put(fields, "hostname", form.text("hostname"));
    put(fields, "template", template.replaceFirst("^\\S+ (?=[\\w.+-]+$)", ""));
    put(fields, "memory", form.text("memory"));
    put(fields, "cores", form.text("cores"));
    if (!form.text("storage").isEmpty() && form.fields().containsKey("disk")) {
      put(fields, "storage", form.text("storage") + ":" + form.text("disk").strip());
    }
    put(fields, "net0", container ? "name=eth0," + bridge + "," + address : "virtio," + bridge);
    put(fields, "node", form.text("node"));
    fields.add("state=running");
    put(fields, "options.onboot", form.text("onboot"));
    if (container) {
      // Without this setting, systemd delays each login by 25 seconds.
      fields.add("options.features=nesting=1");
      put(fields, "ssh_keys", form.text("key"));
      put(fields, "password.secret", password(form));
    } else if (cloud) {
      fields.add("cloud_init.enable=true");
      fields.add("cloud_init.user=" + SystemImage.of(template).user());
      fields.add("cloud_init.ipconfig0=" + address);
      put(fields, "cloud_init.sshkeys", form.text("key"));
      put(fields, "cloud_init.password.secret", password(form));
    }
    return fields;
  }

  private static CardAddress address(FormData form) {
    return new CardAddress(form.text("address"), form.text("gateway"));
  }

  /**
   * Replaces a typed password with an encrypted one, which is all that the preview, its buttons and
   * the manifest get.
   */
  static FormData encrypted(FormData form, ProposalService service, LoggedInUser visitor) {
    String password = form.text(NewGuestPage.PASSWORD);
    if (!password.equals(form.text(NewGuestPage.REPEATED))) {
      throw new AccessRefused(false, "The two passwords differ. Type them again.");
    }
    if (password.isEmpty()) {
      return form;
    }
    if (password.codePointCount(0, password.length()) < SHORTEST_PASSWORD) {
      throw new AccessRefused(
          false, "The password needs at least " + SHORTEST_PASSWORD + " characters.");
    }
    String reference =
        service.encryptPassword(
            visitor, PageViews.number(form.text("of"), 0), isContainer(form), password);
    var fields = new HashMap<>(form.fields());
    fields.remove(NewGuestPage.PASSWORD);
    fields.remove(NewGuestPage.REPEATED);
    fields.put(NewGuestPage.ENCRYPTED, List.of(purpose(form) + reference));
    return new FormData(fields);
  }

  /** Names the only guest for which a password that is encrypted now will work. */
  private static String purpose(FormData form) {
    return (isContainer(form) ? "lxc/" : "vm/") + PageViews.number(form.text("of"), 0) + "/";
  }

  /** Returns the encrypted password; empty if there is none. */
  private static String password(FormData form) {
    String kept = form.text(NewGuestPage.ENCRYPTED);
    if (!kept.isEmpty() && !kept.startsWith(purpose(form))) {
      throw new AccessRefused(
          false, "The password was encrypted for another VMID or type of guest. Type it again.");
    }
    return kept.isEmpty() ? "" : kept.substring(purpose(form).length());
  }

  private static boolean hasPassword(FormData form) {
    return !form.text(NewGuestPage.ENCRYPTED).isEmpty();
  }

  private static boolean isContainer(FormData form) {
    return form.text("template").contains(":vztmpl/");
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
    put(fields, "options.onboot", form.text("onboot"));
    String address = address(form).parts();
    if (source[0].equals("vm")) {
      put(fields, "cloud_init.ipconfig0", form.text("address").isBlank() ? "" : address);
      put(fields, "cloud_init.sshkeys", form.text("key"));
      put(fields, "cloud_init.password.secret", password(form));
    } else if (hasPassword(form)) {
      throw new AccessRefused(
          false, "A container's clone keeps its template's password, so leave the password out.");
    } else if (address(form).isStatic() || !form.text("key").isBlank()) {
      throw new AccessRefused(
          false,
          "A container's clone keeps its template's address and keys, so leave both empty. You can change the address afterwards.");
    }
    return fields;
  }
}
