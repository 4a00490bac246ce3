package pivm.engine.connect;

import java.io.IOException;
import java.util.List;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/** Unlocks guests by root's commands. */
record CommandUnlocker(OnNode commands) implements GuestUnlocker {
  /** Runs a command, and returns true if it succeeds. */
  interface OnNode {
    boolean run(String node, List<String> command) throws IOException, InterruptedException;
  }

  /** Guests on other nodes than the runner's stay locked. */
  CommandUnlocker(String node, CommandRunner runner) {
    this((where, command) ->
        where.equals(node) && runner.needing(WriteAccess.SYSTEM).run(command).exitCode() == 0);
  }

  CommandUnlocker(NodeShell shell) {
    this((where, command) -> shell.run(where, new NodeShell.Task(command, null, null)).ok());
  }

  @Override
  public boolean unlock(String where, GuestType type, int vmid) {
    return done(
        where, List.of(type == GuestType.QEMU ? "qm" : "pct", "unlock", Integer.toString(vmid)));
  }

  @Override
  public boolean destroyLocked(String where, int vmid) {
    return done(where, List.of("qm", "destroy", Integer.toString(vmid), "--skiplock", "1"));
  }

  private boolean done(String where, List<String> command) {
    try {
      return commands.run(where, command);
    } catch (IOException absent) {
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
