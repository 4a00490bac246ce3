package pivm.proxmox;

/** The guest types of Proxmox VE. */
public enum GuestType {
  QEMU("qemu", "vm", "qm"),
  LXC("lxc", "lxc", "pct");

  private final String apiName;
  private final String manifestName;
  private final String command;

  GuestType(String apiName, String manifestName, String command) {
    this.apiName = apiName;
    this.manifestName = manifestName;
    this.command = command;
  }

  /** The name used in API paths and in {@code /cluster/resources}: {@code qemu} or {@code lxc}. */
  public String apiName() {
    return apiName;
  }

  /** The name used in manifests and plans: {@code vm} or {@code lxc}. */
  public String manifestName() {
    return manifestName;
  }

  /** The node's command line tool for this type: {@code qm} or {@code pct}. */
  public String command() {
    return command;
  }

  /** Returns the API path of a guest of this type. */
  public String path(String node, int vmid) {
    return "/nodes/" + node + "/" + apiName() + "/" + vmid;
  }

  /** Returns the name that Proxmox's lists make up for a guest whose config has none. */
  public String madeUpName(int vmid) {
    return (this == QEMU ? "VM " : "CT") + vmid;
  }
}
