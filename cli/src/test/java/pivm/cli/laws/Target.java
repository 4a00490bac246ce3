package pivm.cli.laws;

import java.util.Locale;

/** Which of a scene's two main guests a trait or request is about. */
enum Target {
  VM("qm", "qemu", "scsi0", "scsi1"),
  CT("pct", "lxc", "rootfs", "mp1");

  final String tool;
  final String type;
  final String systemDisk;
  final String dataDisk;

  Target(String tool, String type, String systemDisk, String dataDisk) {
    this.tool = tool;
    this.type = type;
    this.systemDisk = systemDisk;
    this.dataDisk = dataDisk;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  Target other() {
    return this == VM ? CT : VM;
  }
}
