package pivm.engine.manager.connection;

import java.io.IOException;
import java.util.List;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.WriteAccess;

/**
 * Unlocks guests by root's commands.
 *
 * @param node the node on which the runner runs commands; guests on other nodes stay locked
 */
record CommandUnlocker(String node, CommandRunner runner) implements GuestUnlocker {

  @Override
  public boolean unlock(String where, GuestType type, int vmid) {
    String tool = type == GuestType.QEMU ? "qm" : "pct";
    return done(where, List.of(tool, "unlock", Integer.toString(vmid)));
  }

  @Override
  public boolean destroyLocked(String where, int vmid) {
    return done(where, List.of("qm", "destroy", Integer.toString(vmid), "--skiplock", "1"));
  }

  private boolean done(String where, List<String> command) {
    if (!where.equals(node)) {
      return false;
    }
    try {
      return runner.needing(WriteAccess.SYSTEM).run(command).exitCode() == 0;
    } catch (IOException absent) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
