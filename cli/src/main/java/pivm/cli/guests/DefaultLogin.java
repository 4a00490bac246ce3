package pivm.cli.guests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.OwnSshKey;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.boot.SystemImage;
import pivm.engine.model.manifest.edit.NewGuestDefaults;
import pivm.engine.text.UserText;
import pivm.proxmox.GuestType;

/**
 * Gives a new guest the user's own SSH key, unless it has another.
 *
 * @param requested the fields that were typed or copied
 */
record DefaultLogin(
    CommandCall call,
    GuestType type,
    String template,
    List<String> requested,
    NewGuestDefaults defaults) {
  void addTo(List<String> fields) throws IOException {
    boolean container = type == GuestType.LXC;
    if (container
        ? NewGuestDefaults.isClone(template)
        : !NewGuestDefaults.getsProxmoxUserData(template, requested)) {
      return;
    }
    Stream<String> keyFields =
        container
            ? Stream.of("ssh_keys")
            : Stream.of(
                "ssh_keys", "cloud_init.sshkeys", "options.sshkeys", "cloud_init.user_data");
    Path key = keyFields.anyMatch(this::isSet) ? null : OwnSshKey.find(call);
    if (key != null) {
      call.printProgress(
          (container || SystemImage.of(template).needsCloudInit()
                  ? "It"
                  : "If its image has cloud-init, it")
              + " gets your key "
              + key
              + ".");
      fields.add(
          (container ? "ssh_keys=" : "cloud_init.sshkeys=")
              + UserText.forUnix(SafeFile.read(key)).strip());
    }
  }

  private boolean isSet(String field) {
    return defaults.declared().containsKey(field)
        || requested.stream().anyMatch(one -> one.startsWith(field + "="));
  }
}
