package pivm.engine.model.manifest.schema;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.RawLines;

/**
 * The keys of raw lines that Proxmox keeps. It drops other lines when it next writes the config
 * (pve-container, src/PVE/LXC/Config.pm {@code is_valid_lxc_conf_key}).
 */
public final class RawKeys {
  private static final List<String> FAMILIES =
      List.of("lxc.cgroup.", "lxc.cgroup2.", "lxc.net.", "lxc.prlimit.");

  private static final List<String> NAMES =
      Stream.of(
              """
              apparmor.allow_incomplete apparmor.allow_nesting apparmor.profile apparmor.raw arch autodev
              cap.drop cap.keep console.logfile console.path devtty.dir environment environment.hooks group
              hook.autodev hook.clone hook.destroy hook.mount hook.post-stop hook.pre-mount hook.pre-start
              hook.start hook.stop hook.version idmap include init.cmd kmsg log.file log.level mount.auto
              mount.entry mount.fstab pty.max rootfs.mount seccomp.notify.cookie seccomp.notify.proxy
              seccomp.profile selinux.context signal.reboot signal.stop start.auto start.delay start.order
              sysctl.fs.mqueue sysctl.kernel.msgmax sysctl.kernel.msgmnb sysctl.kernel.msgmni
              sysctl.kernel.sem sysctl.kernel.shm_rmid_forced sysctl.kernel.shmall sysctl.kernel.shmmax
              sysctl.kernel.shmmni tty.max uts.name
              """
                  .strip()
                  .split("\\s+", -1))
          .map("lxc."::concat)
          .toList();

  private RawKeys() {}

  /** Says why PIVM doesn't write a line, without quoting its value; null if it does. */
  public static @Nullable String refusal(String line) {
    String key = RawLines.key(line);
    if (key.equals("lxc.environment.runtime")) {
      return key + " must be set as options.env";
    }
    if (!NAMES.contains(key) && FAMILIES.stream().noneMatch(key::startsWith)) {
      return key + " is not a raw key that Proxmox supports" + NearestName.hint(key, NAMES);
    }
    return line.matches("[\\t -~]*") ? null : key + " may only contain printable ASCII characters";
  }

  /** Names the setting that does the same, and that Proxmox checks; null if there is none. */
  public static @Nullable String alternative(String key) {
    return switch (key) {
      case "lxc.idmap" ->
          "for a new container, move it to the list \"lxc\"; from Proxmox VE 9.2, idmap= on the mount point also works";
      case "lxc.mount.entry", "lxc.cgroup2.devices.allow" ->
          "use dev0 for a device, or mp0 for a folder";
      default -> null;
    };
  }
}
