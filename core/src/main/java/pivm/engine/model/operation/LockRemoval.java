package pivm.engine.model.operation;

import java.util.List;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;

/** Removes the lock that a dead task has left on a guest. Proxmox only lets root do that. */
@JournalName("remove-lock")
public record LockRemoval(GuestType type, int vmid, String lock) implements Work {
  public static final ObjectKind KIND =
      new ObjectKind("locks", "lock", "guest", ObjectKind.CreationVerb.CREATED, false);

  public List<String> command() {
    return List.of(
        type == GuestType.QEMU ? "qm" : "pct",
        lock.equals("mounted") ? "unmount" : "unlock",
        Integer.toString(vmid));
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  @Override
  public WorkDescription description() {
    String action =
        switch (lock) {
          case "mounted" ->
              "unmount its disks from the node, where somebody may be working on them";
          case "backup" -> "remove the lock of an interrupted backup";
          default ->
              "remove the lock \""
                  + lock
                  + "\", whose task may have left the guest or a snapshot incomplete";
        };
    return WorkDescription.of("being unlocked", "unlocked")
        .asks(DestructiveAction.Kind.UNLOCK, action)
        .leaves(new UndoRemainder(subject(), "its lock isn't put back", ""))
        .is(WorkDescription.Trait.REPEATABLE);
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return List.of(RequiredPrivileges.on("/vms/" + vmid, "unlock it", "VM.Config.Options"));
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.guest(vmid), type.manifestName() + " " + vmid);
  }

  @Override
  public boolean needsShell() {
    return true;
  }

  @Override
  public List<String> commands(String node) {
    return List.of(String.join(" ", command()));
  }
}
