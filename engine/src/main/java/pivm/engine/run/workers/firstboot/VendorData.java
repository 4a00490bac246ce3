package pivm.engine.run.workers.firstboot;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.workers.script.GuestScript;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Creates the vendor data for cloud-init: a shell script with the VM's setup. cloud-init runs it
 * once at the first start, after everything in Proxmox's own user data (cc_scripts_vendor.py).
 */
final class VendorData {
  /**
   * The maximum size of a snippet file that Proxmox will read (qemu-server,
   * src/PVE/QemuServer/Cloudinit.pm).
   */
  static final int LARGEST = 1 << 20;

  private VendorData() {}

  /**
   * Returns the content of the file.
   *
   * @param own the manifest's script; may be empty
   * @param agent true if the VM gets a guest agent, which reports the result
   * @param format the VM's {@code citype}; null for Proxmox's default
   */
  static String text(
      String id, List<String> packages, String own, boolean agent, @Nullable String format) {
    String bytes = Integer.toString(own.getBytes(StandardCharsets.UTF_8).length);
    String script =
        """
        #!/bin/sh
        # What PIVM has this system install and run at its first start.
        PIVM_WAITS=yes
        export PIVM_WAITS
        setup=%s
        printf %%s %s | /bin/sh -c "$setup" %s begin %s %s "$setup" %s %s %s
        grep -q '^outcome done$' /var/lib/pivm-setup/%s/result
        """
            .formatted(
                quoted(GuestScript.SETUP.text()),
                quoted(own),
                GuestScript.SETUP_NAME,
                id,
                SetupWorker.LOCK_WAIT,
                quoted(String.join(" ", packages)),
                bytes,
                agent ? "agent" : "''",
                id);
    // The vendor data of a config drive is JSON (cloud-init, sources/helpers/openstack.py).
    return "configdrive2".equals(format)
        ? JsonText.write(Json.object().put("cloud-init", script).build())
        : script;
  }

  private static String quoted(String text) {
    return text.isEmpty() ? "''" : NodeCommand.quoted(text);
  }
}
