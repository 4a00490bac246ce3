package pivm.proxmox.command;

import java.util.Arrays;
import java.util.List;

/**
 * What a command has to change on its machine. It only matters in a {@link ServiceSandbox}.
 *
 * @param restrictions the settings of systemd.exec(5) under which the command still works
 */
public record WriteAccess(List<String> restrictions) {

  /** For package managers, the network and Proxmox's tasks, whose daemons inherit restrictions. */
  public static final WriteAccess SYSTEM = new WriteAccess(List.of());

  /** Files on storages, wherever those are mounted, but no programs or settings of the system. */
  public static final WriteAccess STORAGES =
      new WriteAccess(
          List.of("ProtectSystem=full", "ReadWritePaths=-/etc/pve", "NoNewPrivileges=yes"));

  /** For a look inside a container. There are many, so systemd doesn't log each one's unit. */
  static final WriteAccess CONTAINERS =
      new WriteAccess(
          List.of(
              "ProtectSystem=strict",
              "ProtectHome=read-only",
              "ReadWritePaths=-/run/lock -/run/lxc",
              "NoNewPrivileges=yes",
              "LogLevelMax=notice"));

  public WriteAccess {
    restrictions = List.copyOf(restrictions);
  }

  /** Files in the given folders, without access to devices or the kernel's settings. */
  public static WriteAccess to(String... folders) {
    List<String> quoted =
        Arrays.stream(folders)
            .map(folder -> "\"-" + folder.replace("\\", "\\\\").replace("\"", "\\\"") + "\"")
            .toList();
    return new WriteAccess(
        List.of(
            "ProtectSystem=strict",
            "ProtectHome=read-only",
            "ReadWritePaths=" + String.join(" ", quoted),
            "NoNewPrivileges=yes",
            "PrivateDevices=yes",
            "ProtectKernelTunables=yes",
            "PrivateTmp=yes",
            "SystemCallFilter=@system-service"));
  }
}
