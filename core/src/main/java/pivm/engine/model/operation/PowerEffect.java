package pivm.engine.model.operation;

/** What a call does to its guest's power. */
public enum PowerEffect {
  NONE,
  START,
  STOP,
  /** Proxmox shuts the guest down and starts it again, which applies its pending changes. */
  REBOOT,
  /** The guest is briefly down for another reason, and runs afterwards. */
  INTERRUPTION;

  /** True if the guest starts from its configuration. */
  public boolean boots() {
    return this == START || this == REBOOT;
  }

  /** True if the guest goes down, and comes back by itself. */
  public boolean restarts() {
    return this == REBOOT || this == INTERRUPTION;
  }

  public boolean beginsDowntime() {
    return this == STOP || restarts();
  }

  public boolean endsDowntime() {
    return this == START || restarts();
  }
}
