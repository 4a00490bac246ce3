package pivm.simulator.config;

/** The guest types, with their names in Proxmox. */
public enum Kind {
  QEMU("qemu", "qemu-server", "VM", "[PENDING]"),
  LXC("lxc", "lxc", "CT", "[pve:pending]");

  private final String word;
  private final String folder;
  private final String label;
  private final String pendingSection;

  Kind(String word, String folder, String label, String pendingSection) {
    this.word = word;
    this.folder = folder;
    this.label = label;
    this.pendingSection = pendingSection;
  }

  /** The name in API paths and resource types. */
  public String word() {
    return word;
  }

  /** The name of the folder with the config files. */
  public String folder() {
    return folder;
  }

  /** The name in messages: VM or CT. */
  public String label() {
    return label;
  }

  /** The header of the config file section that holds pending changes. */
  String pendingSection() {
    return pendingSection;
  }
}
